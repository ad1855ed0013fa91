/** Selects the options of Node that a child process inherits. */

const PROCESS_OPTION =
  /^--(?:(?:max[-_]old[-_]space[-_]size|dns-result-order|tls-cipher-list)=|use-\w+-ca$|tls-m(?:in|ax)-|no-warnings$)/;

/** Returns the options that apply to a whole process. Others, such as `--require`, are meant for its entry file. */
export function processWideOptions(): string[] {
  return process.execArgv.filter((option) => PROCESS_OPTION.test(option));
}

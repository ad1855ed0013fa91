/** Selects the options of Node that a child process inherits. */

const LOADING_OPTION =
  /^--(?:openssl-legacy-provider|(?:enable|force)-fips|preserve-symlinks(?:-main)?)$/;
const PROCESS_OPTION =
  /^--(?:(?:max[-_]old[-_]space[-_]size|dns-result-order|tls-cipher-list)=|use-\w+-ca$|tls-m(?:in|ax)-|no-warnings$)/;

/**
 * Returns the options for memory, DNS, TLS, warnings and the loading of libraries. Others, such as `--require` and
 * `--env-file`, are meant for the parent's entry file and working directory.
 */
export function processWideOptions(): string[] {
  return process.execArgv.filter(
    (option) => PROCESS_OPTION.test(option) || LOADING_OPTION.test(option),
  );
}

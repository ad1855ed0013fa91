/** Reads the stack traces in the statuses of Kafka Connect. */

/** A stack frame, `... 12 more`, or a suppressed exception. Java indents the causes of the latter, too. */
const FRAME = /^\s+(?:at |\.\.\. |Suppressed: )/;

/**
 * Returns the exceptions of a trace without their frames, the root cause first. Java prints the root cause last, after
 * `Caused by:`. Odradek's worker prints it first, followed by `Wrapped by:`.
 */
export function causesRootFirst(trace: string): string[] {
  const causes: string[][] = [];
  let [current, isInFrames] = [[] as string[], false];
  causes.push(current);
  for (const line of trace.split(/\r?\n/)) {
    const [, link, message] = /^(Caused|Wrapped) by: (.*)$/.exec(line) ?? [];
    if (link !== undefined) {
      [current, isInFrames] = [[message!], false];
      if (link === 'Caused') causes.unshift(current);
      else causes.push(current);
    } else if (FRAME.test(line)) isInFrames = true;
    else if (!isInFrames && line !== '') current.push(line);
  }
  return causes.map((lines) => lines.join('\n')).filter((it) => it !== '');
}

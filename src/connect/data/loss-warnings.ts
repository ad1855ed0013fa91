/**
 * Some of Apache Kafka's converters and transforms change a value silently. Ours return the same result, so that a test
 * shows what production does, but they warn.
 */

/** `rule` must not contain the value, which may be confidential. */
export type OnLoss = (rule: string) => void;

/** Warns once about each rule. */
export function lossWarner(className: string, warn?: (message: string) => void): OnLoss {
  const seen = new Set<string>();
  return (rule) => {
    if (seen.has(rule)) return;
    seen.add(rule);
    warn?.(
      `${className} has changed a value, as Apache Kafka's does: ${rule}. The task logs this once.`,
    );
  };
}

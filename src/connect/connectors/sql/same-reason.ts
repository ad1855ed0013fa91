/** Returns the entries of `OtherSettings` for several names, which are separated by white space. */
export function sameReason(reason: string, names: string): Record<string, string> {
  return Object.fromEntries(names.split(/\s+/).map((name) => [name, reason]));
}

/**
 * Keeps the runner of a CI job from taking printed text for a workflow command. Keys, values and the names of clients and
 * groups are arbitrary text, and a command can forge an annotation, or hide the real ones.
 */

/** The runners of GitHub and Azure take `##[` and `##vso[` for a command anywhere in a line. */
const INSIDE_LINE = /#(?=#(?:vso)?\[)/g;
/** GitHub's runner also takes `::name::` or `::name properties::` for one, if only white space comes before it. */
const AT_LINE_START = /((?:^|[\r\n])(?:[^\S\r\n]|\u0085)*):(?=:[a-z][\w-]*(?: |::))/gi;

/** Replaces the first character of each command with its JSON escape, so JSON text keeps its value. */
export function withoutCommands(text: string): string {
  return withoutInlineCommands(text).replace(AT_LINE_START, '$1\\u003a');
}

/** The same for text that does not begin a line of the job's log. */
export function withoutInlineCommands(text: string): string {
  return text.replace(INSIDE_LINE, '\\u0023');
}

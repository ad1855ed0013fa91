/** Makes text that a client or a test has chosen safe to print in a CI job. */
import { printableText } from '../../../base/text/printable-text.ts';

/** The runners of GitHub and Azure take `##[` and `##vso[` for a command anywhere in a line. */
const COMMAND_START = /#(?=#(?:vso)?\[)/g;

export function reportText(text: string): string {
  return printableText(text).replace(COMMAND_START, '\\x23');
}

/** Returns JSON text with the same value. */
export function withoutCommands(json: string): string {
  return json.replace(COMMAND_START, '\\u0023');
}

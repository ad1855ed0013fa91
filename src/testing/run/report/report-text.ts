/** Makes text that a client or a test has chosen safe to print in a CI job. */
import { printableText } from '../../../base/text/printable-text.ts';
import { withoutInlineCommands } from '../../../base/text/workflow-commands.ts';

export function reportText(text: string): string {
  return withoutInlineCommands(printableText(text));
}

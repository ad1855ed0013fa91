/** Formats schemas for display. */
import type { SchemaVersionView } from '../../api-types.ts';

/** Returns a schema for display. JSON is indented, because registries store it on one line. */
export function readableSchema({
  type,
  schema,
}: Pick<SchemaVersionView, 'type' | 'schema'>): string {
  return type === 'PROTOBUF' ? schema.trimEnd() : indentedJson(schema);
}

/** Indents JSON by changing only whitespace, so that numbers keep their digits and members their order. */
export function indentedJson(json: string): string {
  let text = '';
  let depth = 0;
  let isOpened = false;
  const newLine = (): string => `\n${'  '.repeat(depth)}`;
  for (const [part] of json.matchAll(/"(?:[^"\\]|\\.)*"|[{}[\],:]|[^\s{}[\],:"]+/g)) {
    const isEnd = part === '}' || part === ']';
    if (isEnd && depth > 0) depth--;
    // An empty array or object stays on one line.
    if (isOpened !== isEnd) text += newLine();
    isOpened = part === '{' || part === '[';
    if (isOpened) depth++;
    text += part === ':' ? ': ' : part;
    if (part === ',') text += newLine();
  }
  return text;
}

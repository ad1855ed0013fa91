/**
 * Explains the compatibility messages of any registry with Confluent's API. They locate an Avro field by its position
 * and a Protobuf field by its number, and hide what has changed within a union. So the two schemas are compared again,
 * and each message that this comparison repeats is replaced with its reasons. The verdict always stays the registry's.
 */
import { printableText } from '../../base/text/printable-text.ts';
import { type Incompatibility, reasonText } from './incompatibility.ts';
import { compareBothWays, type ParsedSchema } from './schema.ts';

export type SchemaPair = { readonly next: ParsedSchema; readonly old: ParsedSchema };

/** The error message of a refused registration, split into its first sentence and its compatibility messages. */
export type Refusal = { readonly summary: string; readonly messages: readonly string[] };

const REFUSAL =
  /^(Schema being registered is incompatible .*?), details: \[(.*)\](?:; error code: \d+)*$/s;
/** Matches the messages that describe the check, and not a difference. */
const CONTEXT = /^\{(?:oldSchema|validateFields:|compatibility:)/;
const DIFFERENCE =
  /^\{errorType:["'](\w+)["'], description:["'](.*?)["'](?:, additionalInfo:'(.*)')?\}$/s;
const REFUSAL_REASONS_MAX = 10;

/** Returns null for any other error message. */
export function parseRefusal(message: string): Refusal | null {
  const [, summary, details] = REFUSAL.exec(message) ?? [];
  if (summary === undefined) return null;
  // The old schema goes first, because its text may contain anything.
  const messages = details!
    .replace(/, \{oldSchema: '.*'\}(?=, \{(?:validateFields|compatibility): )/s, '')
    .split(/, (?=\{(?:errorType|oldSchema|oldSchemaVersion|validateFields|compatibility):)/);
  return { summary, messages };
}

/** Returns the version with which the schema is incompatible, or null if the messages do not name it. */
export function oldVersionIn(messages: readonly string[]): number | null {
  const version = firstMatch(messages, /^\{oldSchemaVersion: (\d+)\}$/);
  return version === undefined ? null : Number(version);
}

/** Names the version and the compatibility level of the check, as in `version 2 (BACKWARD)`. Either may be missing. */
export function describeCheck(messages: readonly string[]): string {
  const version = oldVersionIn(messages);
  const level = firstMatch(messages, /^\{(?:validateFields: '\w+', )?compatibility: '(\w+)'\}$/);
  const other = version === null ? 'the subject' : `version ${version}`;
  return level === undefined ? other : `${other} (${level})`;
}

/** Returns one line for each difference. Without `schemas`, the lines have the registry's own descriptions. */
export function explainMessages(messages: readonly string[], schemas: SchemaPair | null): string[] {
  const own =
    schemas === null ? [] : Object.values(compareBothWays(schemas.next, schemas.old)).flat();
  const byMessage = new Map<string, Incompatibility[]>();
  for (const it of own) byMessage.set(it.message, [...(byMessage.get(it.message) ?? []), it]);
  const reasons = [...new Set(messages)]
    .filter((it) => !CONTEXT.test(it))
    .flatMap(
      (message) =>
        byMessage.get(message)?.flatMap((it) => it.reasons()) ?? [descriptionOf(message)],
    );
  return [...new Set(reasons)].map(printableText);
}

/** Returns the error message for a refused registration, on one line. */
export function explainRefusal({ summary, messages }: Refusal, schemas: SchemaPair | null): string {
  const reasons = explainMessages(messages, schemas);
  const shown = reasons.slice(0, REFUSAL_REASONS_MAX);
  if (shown.length < reasons.length) shown.push(`and ${reasons.length - shown.length} more`);
  const check = oldVersionIn(messages) === null ? '' : `, ${describeCheck(messages)}`;
  return `${summary}${check}: ${shown.join('; ')}`;
}

function descriptionOf(message: string): string {
  const [, errorType, description, info] = DIFFERENCE.exec(message) ?? [];
  if (errorType === undefined) return message;
  const isNews = info !== undefined && !description!.includes(`'${info}'`);
  return reasonText(undefined, isNews ? `${description}: ${info}` : description!, errorType);
}

function firstMatch(messages: readonly string[], pattern: RegExp): string | undefined {
  return messages.map((it) => pattern.exec(it)?.[1]).find((it) => it !== undefined);
}

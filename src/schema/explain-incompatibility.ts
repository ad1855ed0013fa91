/** Explains why a registry has found a schema incompatible, after loading the two schemas that it has compared. */
import { UserError } from '../base/user-error.ts';
import {
  describeCheck,
  explainMessages,
  explainRefusal,
  oldVersionIn,
  parseRefusal,
  type SchemaPair,
} from './core/compatibility-messages.ts';
import type { StoredSchema } from './core/registered-schema.ts';
import { InvalidSchemaError, type ParsedSchema, parseSchema } from './core/schema.ts';
import { type FoundSchema, loadReferences, type SchemaSource } from './schema-source.ts';

/** Returns the lines that report a failed compatibility check: the verdict, and then the indented reasons. */
export async function explainFailedCheck(
  source: SchemaSource,
  subject: string,
  schema: StoredSchema,
  messages: readonly string[],
): Promise<string[]> {
  // The registry reports a schema that it cannot parse as the only reason.
  if (messages.length === 1 && messages[0]!.startsWith('Invalid schema')) return [...messages];
  const reasons = explainMessages(messages, await loadSchemas(source, subject, schema, messages));
  return [`incompatible with ${describeCheck(messages)}`, ...reasons.map((it) => `  ${it}`)];
}

/** Rewrites the error message of a registration. One in an unknown format is returned unchanged. */
export async function explainRefusedSchema(
  source: SchemaSource,
  subject: string,
  schema: StoredSchema,
  message: string,
): Promise<string> {
  const refusal = parseRefusal(message);
  if (refusal === null) return message;
  return explainRefusal(refusal, await loadSchemas(source, subject, schema, refusal.messages));
}

/** Returns null if either schema is unavailable, as for a caller who may write the subject but not read it. */
async function loadSchemas(
  source: SchemaSource,
  subject: string,
  schema: StoredSchema,
  messages: readonly string[],
): Promise<SchemaPair | null> {
  const version = oldVersionIn(messages);
  if (version === null) return null;
  const parse = async (it: FoundSchema): Promise<ParsedSchema> =>
    parseSchema(it.schemaType ?? 'AVRO', it.schema, await loadReferences(source, it), true);
  try {
    const old = await parse(await source.versionOf(subject, version));
    return { old, next: await parse({ subject, ...schema }) };
  } catch (error) {
    if (error instanceof UserError || error instanceof InvalidSchemaError) return null;
    throw error;
  }
}

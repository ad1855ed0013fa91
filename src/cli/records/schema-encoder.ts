/**
 * `odradek produce --schema`: encodes JSON keys and values with the latest schemas of the topic's subjects
 * (TopicNameStrategy).
 */
import { isUtf8 } from 'node:buffer';
import { UserError } from '../../base/user-error.ts';
import type { ProducerRecord } from '../../client/producer/producer-types.ts';
import { InvalidRecordError, InvalidSchemaError } from '../../schema/core/parsed-schema.ts';
import { withSchemaId } from '../../schema/core/schema-id.ts';
import { RegistryResponseError } from '../../schema/registry-client.ts';
import { printNote } from '../output.ts';
import type { RegistryOptions } from '../schemas/registry-client.ts';
import { openSchema } from '../schemas/registry-schemas.ts';

/** Encodes a record's JSON key and value. Throws a `UserError` that describes any mismatch with the schema. */
export type RecordEncoder = (record: ProducerRecord) => ProducerRecord;

type BytesEncoder = (json: Buffer) => Buffer;

const SUBJECT_NOT_FOUND = 40401;

export type SchemaOptions = RegistryOptions & {
  /** The Protobuf message type of values. Default: the first message of the schema. */
  readonly message?: string | undefined;
  readonly keyMessage?: string | undefined;
};

export async function openRecordEncoder(
  topicName: string,
  options: SchemaOptions,
): Promise<RecordEncoder> {
  const encodeValue = await openEncoder(`${topicName}-value`, options, options.message);
  const { keyMessage } = options;
  const openingKey = openEncoder(`${topicName}-key`, options, keyMessage);
  const encodeKey = await openingKey.catch((error: Error) => {
    const isMissing = error instanceof RegistryResponseError && error.code === SUBJECT_NOT_FOUND;
    // If the topic has no key subject, keys are produced as plain text, as in most topics.
    if (isMissing && keyMessage === undefined) return null;
    throw error;
  });
  return (record) => ({
    ...record,
    key: record.key === null || encodeKey === null ? record.key : encodeKey(record.key),
    value: record.value === null ? null : encodeValue(record.value),
  });
}

async function openEncoder(
  subject: string,
  options: RegistryOptions,
  messageName: string | undefined,
): Promise<BytesEncoder> {
  const path = `/subjects/${encodeURIComponent(subject)}/versions/latest`;
  const opening = openSchema(options, path, messageName ?? null);
  const { id, type, codec } = await opening.catch((error: Error) => {
    throw error instanceof InvalidSchemaError
      ? new UserError(`${subject}: ${error.message}`)
      : error;
  });
  if (messageName !== undefined && type !== 'PROTOBUF') {
    throw new UserError(`cannot select a message type: ${subject} is not a Protobuf schema`);
  }
  let hasWarned = false;
  const warnOnce = (warning: string): void => {
    if (!hasWarned) printNote(`odradek: warning: ${subject}: ${warning}`);
    hasWarned = true;
  };
  return (json) => {
    if (!isUtf8(json)) throw new UserError('invalid UTF-8: JSON input must be UTF-8');
    try {
      return withSchemaId(id!, codec.encode(json.toString(), 'readable', warnOnce));
    } catch (error) {
      if (error instanceof InvalidSchemaError) throw new UserError(`${subject}: ${error.message}`);
      if (!(error instanceof InvalidRecordError)) throw error;
      throw new UserError(`the data does not match the schema of ${subject}: ${error.message}`);
    }
  };
}

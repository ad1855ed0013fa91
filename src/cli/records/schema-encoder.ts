/** `odradek produce --schema`: encodes JSON keys and values with the latest schemas of the topic's subjects. */
import { isUtf8 } from 'node:buffer';
import { UserError } from '../../base/user-error.ts';
import type { ProducerRecord } from '../../client/producer/producer-types.ts';
import type { ValueType } from '../../schema/core/data/value-type.ts';
import { NATURAL, type View } from '../../schema/core/data/view.ts';
import { InvalidRecordError, InvalidSchemaError } from '../../schema/core/parsed-schema.ts';
import type { RecordPart } from '../../schema/core/schema-id.ts';
import { topicSubject } from '../../schema/core/subject-strategy.ts';
import { isSubjectMissing } from '../../schema/schema-source.ts';
import { Serde } from '../../schema/serde.ts';
import { findRegistry, type RegistryOptions } from '../schemas/registry-client.ts';

export type RecordEncoder = {
  /** The type of the key's schema, or null if the topic has no key subject. */
  readonly keyType: ValueType | null;
  readonly valueType: ValueType;
  /** Encodes a record's JSON key and value. Throws a `UserError` that describes any mismatch with the schema. */
  encode(record: ProducerRecord): ProducerRecord;
};

type PartEncoder = { readonly type: ValueType; encode(json: Buffer): Buffer };

export type SchemaOptions = RegistryOptions & {
  /** The Protobuf message type of values. Default: the first message of the schema. */
  readonly message?: string | undefined;
  readonly keyMessage?: string | undefined;
  /** The view that the input is in. Default: either. */
  readonly view?: 'natural' | 'encoded' | undefined;
};

/** `consume --schema` prints the encoded view and people write the natural one, so input may be in either. */
const EITHER_VIEW: View = {
  namesBranches: true,
  acceptsBinaryStrings: true,
  refusesQuotedDecimals: true,
};

export async function openRecordEncoder(
  topic: string,
  options: SchemaOptions,
): Promise<RecordEncoder> {
  const { message, keyMessage } = options;
  const serde = new Serde(await findRegistry(options));
  const view = options.view === 'natural' ? NATURAL : (options.view ?? EITHER_VIEW);
  const subject = topicSubject(topic, 'value');
  const value = await openEncoder(serde, topic, 'value', message, view).catch((error: unknown) => {
    if (!isSubjectMissing(error)) throw error;
    throw new UserError(
      `Subject '${subject}' not found. Register its schema with "odradek schemas register ${subject} FILE"`,
    );
  });
  const key = await openEncoder(serde, topic, 'key', keyMessage, view).catch((error: unknown) => {
    // If the topic has no key subject, keys are produced as plain text, as in most topics.
    if (isSubjectMissing(error) && keyMessage === undefined) return null;
    throw error;
  });
  return {
    keyType: key?.type ?? null,
    valueType: value.type,
    encode: (record) => ({
      ...record,
      key: record.key === null || key === null ? record.key : key.encode(record.key),
      value: record.value === null ? null : value.encode(record.value),
    }),
  };
}

async function openEncoder(
  serde: Serde,
  topic: string,
  part: RecordPart,
  messageName: string | undefined,
  view: View,
): Promise<PartEncoder> {
  const subject = topicSubject(topic, part);
  const registered = await serde.byVersion(subject, 'latest');
  const schema = withUserErrors(subject, () => registered.forMessage(messageName ?? null));
  return {
    type: withUserErrors(subject, () => schema.codec.valueType()),
    encode(json) {
      if (!isUtf8(json)) throw new UserError('invalid UTF-8: JSON input must be UTF-8');
      return withUserErrors(subject, () => {
        try {
          return schema.serialize(json, view);
        } catch (error) {
          const other = messageName === undefined && schema.codec.findMessage?.(json.toString());
          if (other && error instanceof InvalidRecordError)
            error.message += `. Another message fits: add --${part === 'key' ? 'key-' : ''}message ${other}`;
          throw error;
        }
      });
    },
  };
}

function withUserErrors<Result>(subject: string, work: () => Result): Result {
  try {
    return work();
  } catch (error) {
    if (error instanceof InvalidSchemaError) throw new UserError(`${subject}: ${error.message}`);
    if (!(error instanceof InvalidRecordError)) throw error;
    throw new UserError(`the data does not match the schema of ${subject}: ${error.message}`);
  }
}

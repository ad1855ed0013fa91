/** The decoders that a user can choose for keys and values, in place of the automatic detection. */

import { BadRequestError } from '../../http/query.ts';
import { InvalidRecordError } from '../../schema/core/parsed-schema.ts';
import { findVersion } from '../../schema-registry/core/lookup.ts';
import type { RegistryView } from '../../schema-registry/core/registry-state.ts';
import {
  DECODER_NAMES,
  type DecoderName,
  SCHEMA_TYPE_NAMES,
  SUBJECT_DECODER,
} from '../api-types.ts';
import { codecOf, type SchemaData } from '../schemas/record-schemas.ts';

export type Decoder = (bytes: Buffer) => SchemaData;

/** The decoders of a query. Null selects the automatic detection. */
export type Decoders = { readonly key: Decoder | null; readonly value: Decoder | null };

type Decode = (bytes: Buffer) => string;

/** The largest number of significant digits that a 32-bit float needs. */
const FLOAT_DIGITS_MAX = 9;
/** The message index list that selects the first message type of a Protobuf schema. */
const FIRST_MESSAGE = Buffer.from([0]);

/** Numbers are big-endian, as Kafka's serializers write them. */
const DECODE: { readonly [name in DecoderName]: Decode } = {
  string: (bytes) => bytes.toString('utf8'),
  latin1: (bytes) => bytes.toString('latin1'),
  hex: (bytes) => bytes.toString('hex'),
  base64: (bytes) => bytes.toString('base64'),
  int16: ofSize(2, (bytes) => String(bytes.readInt16BE())),
  int32: ofSize(4, (bytes) => String(bytes.readInt32BE())),
  int64: ofSize(8, (bytes) => String(bytes.readBigInt64BE())),
  float: ofSize(4, (bytes) => floatText(bytes.readFloatBE())),
  double: ofSize(8, (bytes) => String(bytes.readDoubleBE())),
  uuid: ofSize(16, (bytes) =>
    bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-'),
  ),
};

/**
 * Returns the decoder with this name, or null for the empty name. `subject:NAME` decodes data that has no schema id
 * with the latest schema of that subject.
 *
 * @throws BadRequestError If there is no such decoder or subject.
 */
export async function openDecoder(
  name: string,
  readSchemas: () => Promise<RegistryView>,
): Promise<Decoder | null> {
  if (name === '') return null;
  if (name.startsWith(SUBJECT_DECODER)) {
    return subjectDecoder(await readSchemas(), name.slice(SUBJECT_DECODER.length));
  }
  if (Object.hasOwn(DECODE, name)) {
    return decoderOf(DECODER_NAMES[name as DecoderName], DECODE[name as DecoderName]);
  }
  const names = `${Object.keys(DECODE).join(', ')} or ${SUBJECT_DECODER}NAME`;
  throw new BadRequestError(`unknown decoder "${name}": expected ${names}`);
}

function subjectDecoder(view: RegistryView, subject: string): Decoder {
  const version = findVersion(view, subject, 'latest');
  if (version === null) throw new BadRequestError(`there is no subject ${subject}`);
  const codec = codecOf(view, version);
  if (typeof codec === 'string') throw new BadRequestError(`cannot use ${subject}: ${codec}`);
  const isProtobuf = version.schemaType === 'PROTOBUF';
  return decoderOf(
    `${SCHEMA_TYPE_NAMES[version.schemaType]}, version ${version.version} of ${subject}`,
    (bytes) => codec.decode(isProtobuf ? Buffer.concat([FIRST_MESSAGE, bytes]) : bytes, 'readable'),
  );
}

function decoderOf(note: string, decode: Decode): Decoder {
  return (bytes) => {
    try {
      return { json: decode(bytes), note, subject: null };
    } catch (error) {
      if (!(error instanceof InvalidRecordError)) throw error;
      return { json: null, note: `${note}: ${error.message}`, subject: null };
    }
  };
}

function ofSize(sizeBytes: number, decode: Decode): Decode {
  return (bytes) => {
    if (bytes.length === sizeBytes) return decode(bytes);
    throw new InvalidRecordError(`expected ${sizeBytes} bytes, found ${bytes.length}`);
  };
}

/** Returns the shortest text that parses to the same 32-bit float: `0.1`, not `0.10000000149011612`. */
function floatText(value: number): string {
  for (let digits = 1; digits <= FLOAT_DIGITS_MAX; digits++) {
    const rounded = Number(value.toPrecision(digits));
    if (Math.fround(rounded) === value) return String(rounded);
  }
  return String(value);
}

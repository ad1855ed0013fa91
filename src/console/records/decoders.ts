/** The decoders that a user can choose for keys and values, in place of the automatic detection. */

import { BadRequestError } from '../../http/query.ts';
import { NATURAL } from '../../schema/core/data/view.ts';
import { KAFKA_SERDES } from '../../schema/core/kafka-serdes.ts';
import { InvalidRecordError } from '../../schema/core/parsed-schema.ts';
import type { RegistryView } from '../../schema/core/registry/registry-state.ts';
import { findVersion } from '../../schema-registry/core/lookup.ts';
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

/** The message index list that selects the first message type of a Protobuf schema. */
const FIRST_MESSAGE = Buffer.from([0]);

const DECODE: { readonly [name in DecoderName]: Decode } = {
  ...KAFKA_SERDES,
  latin1: (bytes) => bytes.toString('latin1'),
  hex: (bytes) => bytes.toString('hex'),
  base64: (bytes) => bytes.toString('base64'),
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
  if (Object.hasOwn(DECODER_NAMES, name)) {
    return decoderOf(DECODER_NAMES[name as DecoderName], DECODE[name as DecoderName]);
  }
  const names = `${Object.keys(DECODER_NAMES).join(', ')} or ${SUBJECT_DECODER}NAME`;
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
    (bytes) => codec.decode(isProtobuf ? Buffer.concat([FIRST_MESSAGE, bytes]) : bytes, NATURAL),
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

/** Decodes the formats of Apache Kafka's built-in serializers (`Serdes`) to text. Their numbers are big-endian. */
import { shortestFloat } from '../../base/text/shortest-float.ts';
import { InvalidRecordError } from './parsed-schema.ts';
import { formatUuid } from './uuid-text.ts';

export type SerdeName =
  | 'string'
  | 'boolean'
  | 'int16'
  | 'int32'
  | 'int64'
  | 'float'
  | 'double'
  | 'uuid';

type Decode = (bytes: Buffer) => string;

/** The size of a UUID as text, which is how Kafka's `UUIDSerializer` writes it. */
const UUID_TEXT_BYTES = 36;

const binaryUuid: Decode = ofSize(16, formatUuid);

/** The decoders by name. Each throws `InvalidRecordError` for data of the wrong size. */
export const KAFKA_SERDES: { readonly [name in SerdeName]: Decode } = {
  string: (bytes) => bytes.toString('utf8'),
  boolean: ofSize(1, (bytes) => String(bytes[0] !== 0)),
  int16: ofSize(2, (bytes) => String(bytes.readInt16BE())),
  int32: ofSize(4, (bytes) => String(bytes.readInt32BE())),
  int64: ofSize(8, (bytes) => String(bytes.readBigInt64BE())),
  float: ofSize(4, (bytes) => String(shortestFloat(bytes.readFloatBE()))),
  double: ofSize(8, (bytes) => String(bytes.readDoubleBE())),
  uuid: (bytes) => (bytes.length === UUID_TEXT_BYTES ? bytes.toString('utf8') : binaryUuid(bytes)),
};

function ofSize(sizeBytes: number, decode: Decode): Decode {
  return (bytes) => {
    if (bytes.length === sizeBytes) return decode(bytes);
    throw new InvalidRecordError(`expected ${sizeBytes} bytes, found ${bytes.length}`);
  };
}

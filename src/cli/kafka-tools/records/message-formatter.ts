/** Formats records as the console consumer's DefaultMessageFormatter does. */

import { javaNumberText } from '../../../base/text/java-number.ts';
import { shortestFloat } from '../../../base/text/shortest-float.ts';
import { UserError } from '../../../base/user-error.ts';
import type { FetchedRecord } from '../../../client/consumer/fetched-batch.ts';
import { TimestampType } from '../../../protocol/records/record-batch.ts';
import type { RecordPrinter } from '../../records/record-printer.ts';
import { type ByteText, toByteText } from '../../records/record-text.ts';
import { isTrue } from '../client-properties.ts';

const SERIALIZATION = 'org.apache.kafka.common.serialization.';

export const FORMATTER_PROPERTIES: readonly string[] = [
  ...['print.timestamp', 'print.key', 'print.offset', 'print.delivery', 'print.epoch'],
  ...['print.partition', 'print.headers', 'print.value', 'key.separator', 'line.separator'],
  ...['headers.separator', 'null.literal', 'key.deserializer', 'value.deserializer'],
  'headers.deserializer',
];

type Deserializer = (bytes: Buffer) => string;

function fixedSize(sizeBytes: number, read: (bytes: Buffer) => string): Deserializer {
  return (bytes) => {
    if (bytes.length === sizeBytes) return read(bytes);
    throw new UserError(`cannot deserialize ${bytes.length} bytes: expected ${sizeBytes} bytes`);
  };
}

const DESERIALIZERS: { readonly [name: string]: Deserializer | null } = {
  StringDeserializer: null,
  ByteArrayDeserializer: null,
  BytesDeserializer: null,
  LongDeserializer: fixedSize(8, (bytes) => String(bytes.readBigInt64BE())),
  IntegerDeserializer: fixedSize(4, (bytes) => String(bytes.readInt32BE())),
  ShortDeserializer: fixedSize(2, (bytes) => String(bytes.readInt16BE())),
  DoubleDeserializer: fixedSize(8, (bytes) => javaNumberText(bytes.readDoubleBE())),
  FloatDeserializer: fixedSize(4, (bytes) => javaNumberText(shortestFloat(bytes.readFloatBE()))),
  BooleanDeserializer: fixedSize(1, (bytes) => String(bytes[0] !== 0)),
};

export function newMessageFormatter(properties: ReadonlyMap<string, string>): RecordPrinter {
  const isPrinted = (what: string): boolean => isTrue(properties.get(`print.${what}`));
  const text = (name: string, fallback: string): ByteText =>
    toByteText(properties.get(name) ?? fallback);
  const columnEnd = text('key.separator', '\t');
  const lineEnd = text('line.separator', '\n');
  const headersSeparator = text('headers.separator', ',');
  const nullLiteral = text('null.literal', 'null');
  const printerOf = (name: string): ((bytes: Buffer | null) => ByteText) => {
    const deserialize = findDeserializer(properties.get(name));
    return (bytes) => {
      if (bytes === null) return nullLiteral;
      return deserialize === null ? bytes.toString('latin1') : deserialize(bytes);
    };
  };
  const keyText = printerOf('key.deserializer');
  const valueText = printerOf('value.deserializer');
  const headerText = printerOf('headers.deserializer');
  const columns: ((record: FetchedRecord) => ByteText)[] = [];
  if (isPrinted('timestamp')) columns.push(timestampText);
  if (isPrinted('partition')) columns.push(({ partition }) => `Partition:${partition}`);
  if (isPrinted('offset')) columns.push(({ offset }) => `Offset:${offset}`);
  if (isPrinted('delivery')) columns.push(deliveryText);
  if (isPrinted('epoch')) columns.push(() => 'Epoch:NOT_PRESENT');
  if (isPrinted('headers')) {
    columns.push(({ headers }) => {
      const pairs = headers.map(({ key, value }) => `${toByteText(key)}:${headerText(value)}`);
      return pairs.length === 0 ? 'NO_HEADERS' : pairs.join(headersSeparator);
    });
  }
  if (isPrinted('key')) columns.push(({ key }) => keyText(key));
  if (properties.get('print.value') === undefined || isPrinted('value')) {
    columns.push(({ value }) => valueText(value));
  }
  return (record) => {
    const line = columns.map((column) => column(record)).join(columnEnd);
    return columns.length === 0 ? '' : line + lineEnd;
  };
}

function deliveryText({ deliveryCount }: FetchedRecord): ByteText {
  return `Delivery:${deliveryCount ?? 'NOT_PRESENT'}`;
}

function timestampText({ timestampType, timestamp }: FetchedRecord): ByteText {
  if (timestamp < 0) return 'NO_TIMESTAMP';
  const isCreateTime = timestampType === TimestampType.CREATE_TIME;
  return `${isCreateTime ? 'CreateTime' : 'LogAppendTime'}:${timestamp}`;
}

/** Returns the equivalent of a Java deserializer class, or null if the bytes are printed unchanged. */
export function findDeserializer(className: string | undefined): Deserializer | null {
  if (className === undefined) return null;
  const name = className.startsWith(SERIALIZATION)
    ? className.slice(SERIALIZATION.length)
    : className;
  const found = DESERIALIZERS[name];
  if (found !== undefined) return found;
  const known = Object.keys(DESERIALIZERS).join(', ');
  throw new UserError(`unsupported deserializer ${className}: expected one of ${known}`);
}

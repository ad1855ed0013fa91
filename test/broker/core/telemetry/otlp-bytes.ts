/** Writes `MetricsData` as clients do. */
import { WireWriter } from '../../../../src/protocol/wire-writer.ts';

export type Point = {
  readonly name: string;
  readonly value: number;
  /** The temporality of a sum. Omit it for a gauge. */
  readonly sum?: 'delta' | 'cumulative';
  readonly attributes?: Readonly<Record<string, string>>;
  /** Encodes the value as sfixed64 instead of double. */
  readonly isInteger?: boolean;
};

function varint(value: number): Buffer {
  const writer = new WireWriter(16);
  writer.unsignedVarint(value);
  return writer.toBuffer();
}

export function field(number: number, bytes: Buffer | string): Buffer {
  const content = Buffer.from(bytes);
  return Buffer.concat([varint(number * 8 + 2), varint(content.length), content]);
}

function attribute([key, value]: [string, string]): Buffer {
  return Buffer.concat([field(1, key), field(2, field(1, value))]);
}

function pointBytes({ value, attributes = {}, isInteger = false }: Point): Buffer {
  const number = Buffer.alloc(9);
  number[0] = (isInteger ? 6 : 4) * 8 + 1;
  if (isInteger) number.writeBigInt64LE(BigInt(value), 1);
  else number.writeDoubleLE(value, 1);
  const said = Object.entries(attributes).map((it) => field(7, attribute(it)));
  return Buffer.concat([number, ...said]);
}

function metricBytes(point: Point): Buffer {
  const { name, sum } = point;
  const data = [field(1, pointBytes(point))];
  if (sum !== undefined) data.push(Buffer.from([2 * 8, sum === 'delta' ? 1 : 2, 3 * 8, 1]));
  return Buffer.concat([
    field(1, name),
    field(3, 'ms'),
    field(sum === undefined ? 5 : 7, Buffer.concat(data)),
  ]);
}

export function metricsData(
  points: readonly Point[],
  resource: Readonly<Record<string, string>> = {},
): Buffer {
  const attributes = Object.entries(resource).map((it) => field(1, attribute(it)));
  const scope = Buffer.concat(points.map((it) => field(2, metricBytes(it))));
  return field(1, Buffer.concat([field(1, Buffer.concat(attributes)), field(2, scope)]));
}

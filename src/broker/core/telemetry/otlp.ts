/**
 * Decodes pushed client metrics: `MetricsData` of the OpenTelemetry protocol (OTLP 1.x, metrics.proto) in the Protobuf
 * wire format. Clients send sums and gauges (KIP-714). Histograms, summaries and unneeded fields are skipped.
 */
import { ProtocolError } from '../../../protocol/protocol-error.ts';
import { fieldsOf } from './protobuf.ts';

export type OtlpPoint = {
  readonly name: string;
  readonly unit: string;
  /** The client's resource attributes, followed by the data point's own. */
  readonly attributes: ReadonlyMap<string, string>;
  readonly value: number;
  /** True if the metric is a counter, which OTLP calls a monotonic sum. */
  readonly isCounter: boolean;
  /** True if the value is the increase since the last push. */
  readonly isDelta: boolean;
};

/**
 * The maximum number of data points in one push. It bounds memory, because a point can take two bytes on the wire and a
 * hundred times that when decoded.
 */
const POINTS_MAX = 20_000;
const ATTRIBUTES_MAX = 32;
const ATTRIBUTE_CHARS_MAX = 500;
const DELTA = 1;

/** Returns the data points of a push. Throws a `ProtocolError` if the bytes are malformed or exceed the limits. */
export function readOtlpMetrics(bytes: Buffer): OtlpPoint[] {
  const points: OtlpPoint[] = [];
  for (const field of fieldsOf(bytes)) {
    if (field.number === 1) readResourceMetrics(field.message(), points);
  }
  return points;
}

function readResourceMetrics(bytes: Buffer, points: OtlpPoint[]): void {
  const attributes = new Map<string, string>();
  const scopes: Buffer[] = [];
  for (const field of fieldsOf(bytes)) {
    if (field.number === 1) readResource(field.message(), attributes);
    else if (field.number === 2) scopes.push(field.message());
  }
  for (const scope of scopes) {
    for (const field of fieldsOf(scope)) {
      if (field.number === 2) readMetric(field.message(), attributes, points);
    }
  }
}

function readResource(bytes: Buffer, attributes: Map<string, string>): void {
  for (const field of fieldsOf(bytes)) {
    if (field.number === 1) readAttribute(field.message(), attributes);
  }
}

function readMetric(
  bytes: Buffer,
  ofClient: ReadonlyMap<string, string>,
  points: OtlpPoint[],
): void {
  let name = '';
  let unit = '';
  let gauge: Buffer | null = null;
  let sum: Buffer | null = null;
  for (const field of fieldsOf(bytes)) {
    if (field.number === 1) name = field.message().toString();
    else if (field.number === 3) unit = field.message().toString();
    else if (field.number === 5) gauge = field.message();
    else if (field.number === 7) sum = field.message();
  }
  const data = sum ?? gauge;
  if (data === null) return;
  const found: Buffer[] = [];
  let isDelta = false;
  let isCounter = false;
  for (const field of fieldsOf(data)) {
    if (field.number === 1) found.push(field.message());
    else if (field.number === 2) isDelta = field.integer() === DELTA;
    else if (field.number === 3) isCounter = field.integer() === 1;
  }
  if (points.length + found.length > POINTS_MAX) {
    throw new ProtocolError(`more than ${POINTS_MAX} values`);
  }
  for (const point of found) {
    const attributes = new Map(ofClient);
    const value = readPoint(point, attributes);
    points.push({ name, unit, attributes, value, isCounter, isDelta });
  }
}

function readPoint(bytes: Buffer, attributes: Map<string, string>): number {
  let value = 0;
  for (const field of fieldsOf(bytes)) {
    if (field.number === 4) value = field.double();
    else if (field.number === 6) value = field.fixedInteger();
    else if (field.number === 7) readAttribute(field.message(), attributes);
  }
  return value;
}

function readAttribute(bytes: Buffer, attributes: Map<string, string>): void {
  let key = '';
  let value: string | null = null;
  for (const field of fieldsOf(bytes)) {
    if (field.number === 1) key = field.message().toString();
    else if (field.number === 2) value = readValue(field.message());
  }
  if (value === null) return;
  attributes.set(key, value);
  if (attributes.size > ATTRIBUTES_MAX || key.length + value.length > ATTRIBUTE_CHARS_MAX) {
    throw new ProtocolError('attributes of a metric are too many or too long');
  }
}

/** Returns an attribute value as a string, or null for arrays and maps. */
function readValue(bytes: Buffer): string | null {
  let value: string | null = null;
  for (const field of fieldsOf(bytes)) {
    if (field.number === 1) value = field.message().toString();
    else if (field.number === 2) value = String(field.integer() === 1);
    else if (field.number === 3) value = String(field.integer());
    else if (field.number === 4) value = String(field.double());
  }
  return value;
}

/**
 * Checks codec samples, one `{message, version, hex, json}` object per line. The bytes must decode to the JSON, and the
 * JSON must encode to the bytes.
 */
import { isDeepStrictEqual } from 'node:util';
import {
  type MessageCodec,
  messageRegistry,
} from '../../src/protocol/generated/message-registry.ts';
import { readSchemas } from '../../src/protocol/generator/generate.ts';
import type { Field, Message } from '../../src/protocol/generator/parse-schema.ts';
import { ExactWireReader } from '../../src/protocol/wire-reader.ts';
import { WireWriter } from '../../src/protocol/wire-writer.ts';
import { type JsonObject, messageFromJson, parseJsonExactly } from './message-json.ts';

type JsonValues = Record<string, unknown>;

export type CodecSample = {
  readonly message: string;
  readonly version: number;
  readonly hex: string;
  readonly json: JsonObject;
};

export function parseSamples(text: string): CodecSample[] {
  const lines = text.split('\n').filter((line) => line.trim() !== '');
  return lines.map((line) => parseJsonExactly(line) as CodecSample);
}

export class SampleChecker {
  private readonly schemaByName: Map<string, Message>;

  constructor() {
    this.schemaByName = new Map();
    for (const message of [...readSchemas().values()].flat()) {
      this.schemaByName.set(message.name, message);
    }
  }

  /** Returns the problem with a sample, or `null` if it passes. */
  check(sample: CodecSample): string | null {
    const schema = this.schemaByName.get(sample.message);
    const codec = messageRegistry.get(sample.message);
    if (schema === undefined || codec === undefined) return 'unknown message';
    if (sample.version < codec.minVersion || sample.version > codec.maxVersion) {
      return `version ${sample.version} is not in ${codec.minVersion}-${codec.maxVersion}`;
    }
    const expected = messageFromJson(schema, sample.json, sample.version);
    return checkDecode(sample, codec, schema, expected) ?? checkEncode(sample, codec, expected);
  }
}

/**
 * Copies `records` fields from the decoded message into the expected one, because Kafka's JSON has only an empty string
 * for a response's records. The encoding check still verifies their bytes.
 */
function adoptRecords(fields: readonly Field[], expected: JsonValues, decoded: JsonValues): void {
  for (const field of fields) {
    const value = expected[field.name];
    const other = decoded[field.name];
    if (field.type === 'records') {
      const empty = Buffer.isBuffer(value) && value.length === 0;
      if (empty && Buffer.isBuffer(other)) expected[field.name] = other;
    } else if (field.struct !== null && Array.isArray(value) && Array.isArray(other)) {
      const count = Math.min(value.length, other.length);
      for (let i = 0; i < count; i++) adoptRecords(field.struct.fields, value[i], other[i]);
    }
  }
}

function checkDecode(
  sample: CodecSample,
  codec: MessageCodec,
  schema: Message,
  expected: JsonValues,
): string | null {
  const bytes = Buffer.from(sample.hex, 'hex');
  // Disable the allocation budget, because some of Kafka's samples are denser than any real client's requests.
  const r = new ExactWireReader(bytes, 0, bytes.length, Number.POSITIVE_INFINITY);
  let decoded: unknown;
  try {
    decoded = codec.read(r, sample.version);
  } catch (error) {
    return `does not decode: ${(error as Error).message}`;
  }
  if (r.position !== bytes.length) return `decoded ${r.position} of ${bytes.length} bytes`;
  adoptRecords(schema.fields, expected, decoded as JsonValues);
  if (isDeepStrictEqual(decoded, expected)) return null;
  return `decodes to ${printed(decoded)}\n  instead of  ${printed(expected)}`;
}

function checkEncode(sample: CodecSample, codec: MessageCodec, message: unknown): string | null {
  const w = new WireWriter();
  try {
    codec.write(w, message as never, sample.version);
  } catch (error) {
    return `does not encode: ${(error as Error).message}`;
  }
  const hex = w.toBuffer().toString('hex');
  return hex === sample.hex ? null : `encodes to ${hex}\n  instead of  ${sample.hex}`;
}

function printed(value: unknown): string {
  return JSON.stringify(value, (_key, each) => (typeof each === 'bigint' ? `${each}` : each));
}

/**
 * The codec fuzzer. Each case is determined by the seed and the case number alone. It encodes a random message of a
 * random version, which must decode to itself and fail to decode when truncated. It then mutates the bytes. Decoding
 * them must either yield a message that can be encoded again or throw a ProtocolError, within the allocation budget and
 * a time limit.
 */
import { isDeepStrictEqual } from 'node:util';
import { Prng } from '../../src/base/prng.ts';
import {
  type MessageCodec,
  messageRegistry,
} from '../../src/protocol/generated/message-registry.ts';
import { readCodecSchemas } from '../../src/protocol/generator/generate.ts';
import type { Message } from '../../src/protocol/generator/parse-schema.ts';
import { ProtocolError } from '../../src/protocol/protocol-error.ts';
import { WireReader } from '../../src/protocol/wire-reader.ts';
import { WireWriter } from '../../src/protocol/wire-writer.ts';
import { randomMessage } from './fuzz-messages.ts';
import { type Mutated, mutate } from './fuzz-mutations.ts';
import type { JsonObject } from './message-json.ts';

export type FuzzFailure = {
  readonly seed: number;
  readonly caseNumber: number;
  readonly message: string;
  readonly version: number;
  readonly problem: string;
  readonly hex: string;
};

export type FuzzResult = {
  readonly cases: number;
  readonly decoded: number;
  readonly refused: number;
  readonly failures: readonly FuzzFailure[];
};

type Subject = { readonly schema: Message; readonly codec: MessageCodec; readonly version: number };

/** Time limit for one decode. It is generous, because a garbage collection may occur during it. */
const DECODE_MS_MAX = 2000;
const TRUNCATED_MAX = 400;
const FAILURES_MAX = 20;

function encode(codec: MessageCodec, message: unknown, version: number): Buffer {
  const w = new WireWriter();
  codec.write(w, message as never, version);
  return w.toBuffer();
}

class Fuzzer {
  private readonly schemas: readonly Message[];
  private readonly seed: number;
  decoded: number;
  refused: number;
  /** The input of the last decode, for the failure report. */
  bytes: Buffer;
  subject: Subject | null;

  constructor(seed: number) {
    this.schemas = [...readCodecSchemas().values()].flat();
    this.seed = seed;
    this.decoded = 0;
    this.refused = 0;
    this.bytes = Buffer.alloc(0);
    this.subject = null;
  }

  /** Runs one case. Returns the problem, or `null` if it passes. */
  run(caseNumber: number): string | null {
    const prng = new Prng(
      (Math.imul(this.seed, 0x9e3779b1) ^ Math.imul(caseNumber, 0x85ebca6b)) | 0,
    );
    const schema = this.schemas[prng.below(this.schemas.length)]!;
    const codec = messageRegistry.get(schema.name)!;
    const version = codec.minVersion + prng.below(codec.maxVersion - codec.minVersion + 1);
    this.subject = { schema, codec, version };
    const message = randomMessage(prng, schema, version);
    this.bytes = encode(codec, message, version);
    const valid = this.bytes;
    const problem = this.checkRoundTrip(this.subject, message, valid);
    if (problem !== null) return problem;
    if (prng.chance(0.05)) {
      const truncated = this.checkTruncated(this.subject, valid);
      if (truncated !== null) return truncated;
    }
    const mutated = mutate(prng, valid, (r) => codec.read(r, version));
    this.bytes = mutated.bytes;
    return this.checkMutated(this.subject, mutated, message);
  }

  private checkRoundTrip(subject: Subject, message: JsonObject, bytes: Buffer): string | null {
    const r = new WireReader(bytes);
    const decoded = subject.codec.read(r, subject.version);
    if (r.position !== bytes.length) return `round trip read ${r.position} of ${bytes.length}`;
    if (!isDeepStrictEqual(decoded, message)) return 'round trip changed the message';
    const again = encode(subject.codec, decoded, subject.version);
    return again.equals(bytes) ? null : 'round trip changed the bytes';
  }

  private checkTruncated(subject: Subject, bytes: Buffer): string | null {
    const step = Math.max(1, Math.floor(bytes.length / TRUNCATED_MAX));
    for (let end = 0; end < bytes.length; end += step) {
      this.bytes = bytes.subarray(0, end);
      try {
        subject.codec.read(new WireReader(bytes, 0, end), subject.version);
        return `decodes although truncated at ${end} of ${bytes.length}`;
      } catch (error) {
        if (!(error instanceof ProtocolError)) return `truncated at ${end}: ${error}`;
      }
    }
    return null;
  }

  private checkMutated(subject: Subject, mutated: Mutated, message: JsonObject): string | null {
    const { bytes, kind, unchanged } = mutated;
    const r = new WireReader(bytes);
    const startMs = performance.now();
    let decoded: unknown;
    try {
      decoded = subject.codec.read(r, subject.version);
    } catch (error) {
      this.refused++;
      if (!(error instanceof ProtocolError)) return `${kind}: ${(error as Error).stack}`;
      return unchanged ? `${kind}: refused: ${error.message}` : null;
    }
    this.decoded++;
    if (performance.now() - startMs > DECODE_MS_MAX) return `${kind}: decoding took too long`;
    if (r.budgetBytes < 0) return `${kind}: decoded beyond the allocation budget`;
    if (r.position > bytes.length) return `${kind}: decoded beyond the end`;
    if (unchanged && !isDeepStrictEqual(decoded, message))
      return `${kind}: decodes to a different message`;
    return checkEncodes(subject, decoded, kind);
  }
}

/**
 * Checks that a decoded message can be encoded again, because the broker may have to echo anything that a client sends.
 */
function checkEncodes(subject: Subject, decoded: unknown, kind: string): string | null {
  try {
    const bytes = encode(subject.codec, decoded, subject.version);
    // Decode without an allocation budget, because the re-encoded message may be shorter and so get a smaller budget.
    const r = new WireReader(bytes, 0, bytes.length, Number.POSITIVE_INFINITY);
    const again = subject.codec.read(r, subject.version);
    return isDeepStrictEqual(again, decoded) ? null : `${kind}: encodes to a different message`;
  } catch (error) {
    return `${kind}: does not encode again: ${(error as Error).stack}`;
  }
}

export function runFuzz(seed: number, firstCase: number, cases: number): FuzzResult {
  const fuzzer = new Fuzzer(seed);
  const failures: FuzzFailure[] = [];
  // Disable stack traces: most cases throw, and capturing a stack takes longer than decoding. A failure report shows
  // how to rerun one case with its stack.
  const { stackTraceLimit } = Error;
  if (cases > 1) Error.stackTraceLimit = 0;
  for (let caseNumber = firstCase; caseNumber < firstCase + cases; caseNumber++) {
    let problem: string | null;
    try {
      problem = fuzzer.run(caseNumber);
    } catch (error) {
      problem = `${(error as Error).stack}`;
    }
    if (problem === null) continue;
    const { subject, bytes } = fuzzer;
    const message = subject?.schema.name ?? '';
    const hex = bytes.toString('hex');
    failures.push({ seed, caseNumber, message, version: subject?.version ?? 0, problem, hex });
    if (failures.length >= FAILURES_MAX) break;
  }
  Error.stackTraceLimit = stackTraceLimit;
  return { cases, decoded: fuzzer.decoded, refused: fuzzer.refused, failures };
}

export function describeFailure(failure: FuzzFailure): string {
  const { seed, caseNumber, message, version, problem, hex } = failure;
  const again = `npm run suite -- fuzz --seed ${seed} --first ${caseNumber} --cases 1`;
  return `seed ${seed} case ${caseNumber} ${message} v${version}: ${problem}\n  ${hex}\n  ${again}`;
}

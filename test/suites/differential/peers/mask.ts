/**
 * Turns a response into plain data that is the same on every correct broker and in every run. Labels replace the ids,
 * addresses and times that a broker chooses, and listings lose the entries of other sequences.
 */
import { crc32c } from '../../../../src/base/crc32c.ts';
import { isUuid, ZERO_UUID } from '../../../../src/base/uuid.ts';
import { errorName } from '../../../../src/protocol/error-codes.ts';
import type { Field } from '../../../../src/protocol/generator/parse-schema.ts';
import { includes } from '../../../../src/protocol/generator/versions.ts';
import { decodeBatches } from '../../../../src/protocol/records/decode-batch.ts';
import { CRC_START } from '../../../../src/protocol/records/record-batch.ts';
import { type ApiName, schemaOf } from '../../../simulator/messages.ts';
import type { Message } from '../../../support/tcp-client.ts';
import { isMessage, valuesAt } from '../step.ts';
import { PROBE } from './deployment.ts';
import { type Names, UNKNOWN_TOPIC_ID } from './names.ts';

/** The numbers of which only the sign is the same on both brokers. A compressor decides the size of a partition. */
const ARBITRARY =
  /^(port|sessionId|controllerId|totalBytes|usableBytes|partitionSize|finalizedFeaturesEpoch)$/;
/** A generated member id is a client id or an instance id, and a uuid of Java. */
const CLASSIC_MEMBER_ID = /^(.*)-[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;
/** Smaller numbers in a field of time are durations, or the timestamps 0 and -1. */
const EARLIEST_CLOCK_MS = 1e12;

export class Mask {
  private readonly names: Names;
  private readonly directory: string;

  /** `directory` contains the broker's log directories. */
  constructor(names: Names, directory: string) {
    this.names = names;
    this.directory = directory;
  }

  response(api: ApiName, version: number, response: Message): Message {
    return this.struct(schemaOf(`${api}Response`).fields, response, version);
  }

  private struct(fields: readonly Field[], struct: Message, version: number): Message {
    const masked: Message = {};
    for (const field of fields)
      if (includes(field.versions, version))
        masked[field.name] = this.value(field, struct[field.name], version);
    // All sequences write to the internal topics.
    if (
      String(masked['name']).startsWith('__') &&
      valuesAt(masked, 'partitions.partitionSize').length > 0
    )
      return { name: masked['name'] };
    return masked;
  }

  private value(field: Field, value: unknown, version: number): unknown {
    if (Array.isArray(value))
      return value.filter((it) => !this.isForeign(it)).map((it) => this.value(field, it, version));
    if (Buffer.isBuffer(value))
      return field.type === 'records'
        ? this.batches(value)
        : this.names.abbreviate(value.toString('latin1'));
    if (isMessage(value)) return this.struct(field.struct!.fields, value, version);
    if (typeof value === 'number') return this.number(field.name, value);
    if (typeof value !== 'string') return value;
    return field.type === 'uuid' ? this.uuid(value) : this.text(field.name, value);
  }

  private isForeign(element: unknown): boolean {
    const texts = isMessage(element)
      ? [...Object.values(element), ...valuesAt(element, 'entity.entityName')]
      : [];
    return texts.some(
      (it) => it === PROBE || (typeof it === 'string' && this.names.belongsToAnotherSequence(it)),
    );
  }

  private number(key: string, value: number): unknown {
    if (/errorCode$/i.test(key)) return errorName(value);
    if (key === 'producerId' && value >= 0)
      return this.names.findLabel(value) ?? 'another producer';
    if (ARBITRARY.test(key) && value > 0) return 'positive';
    if (/time/i.test(key) && value > EARLIEST_CLOCK_MS) return this.names.timeLabel(value);
    return value;
  }

  private uuid(value: string): string {
    if (value === ZERO_UUID) return 'zero';
    return value === UNKNOWN_TOPIC_ID ? 'unknown' : (this.names.findLabel(value) ?? 'another id');
  }

  private text(key: string, value: string): string {
    const text = this.names.abbreviate(value);
    if (key === 'memberId' || key === 'leader') {
      const stem = isUuid(text) ? 'member' : CLASSIC_MEMBER_ID.exec(text)?.[1];
      if (stem !== undefined) return this.names.label(value, stem);
    }
    if (text.includes(this.directory))
      return text.replace(/\S*[\\/](?:kafka|odradek)-(\d)/g, 'directory $1');
    return text.replace(/127\.0\.0\.1:\d+/g, 'address');
  }

  /** Kafka may end the bytes with a part of a batch, which every client discards. */
  private batches(bytes: Buffer): Message[] {
    let position = 0;
    return decodeBatches(bytes).map((batch) => {
      const crc = crc32c(bytes, position + CRC_START, position + batch.sizeBytes);
      position += batch.sizeBytes;
      const content = (part: Buffer | null): string | undefined =>
        part !== null && part.length > 8
          ? `${part.length} bytes, CRC ${crc32c(part, 0, part.length)}`
          : part?.toString('hex');
      const time = (timeMs: number): unknown => this.number('timestamp', timeMs);
      return {
        baseOffset: batch.baseOffset,
        lastOffset: batch.lastOffset,
        leaderEpoch: batch.partitionLeaderEpoch,
        attributes: batch.attributes,
        hasValidCrc: crc >>> 0 === batch.crc >>> 0,
        baseTimestamp: time(batch.baseTimestamp),
        maxTimestamp: time(batch.maxTimestamp),
        producerId: this.number('producerId', batch.producerId),
        producerEpoch: batch.producerEpoch,
        baseSequence: batch.baseSequence,
        content: batch.records
          .map(
            (it) =>
              `${it.offset} ${time(it.timestamp)} ${content(it.key) ?? null}=${content(it.value) ?? null}`,
          )
          .join('; '),
      };
    });
  }
}

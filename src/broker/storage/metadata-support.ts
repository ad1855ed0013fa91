/**
 * Finds metadata that this release does not support: a record of an unknown type or version, or a finalized feature
 * level outside the supported range. A newer release writes such batches. Their CRCs are valid, so they are not damage,
 * and neither a repair nor another fetch helps.
 *
 * Only a feature's last level counts, because an operator can downgrade it in order to run this release.
 */

import { MetadataRecordKey } from '../../protocol/generated/metadata-record-keys.ts';
import type { KafkaRelease } from '../../protocol/kafka-release.ts';
import { ProtocolError } from '../../protocol/protocol-error.ts';
import { batchSizeBytes, isControlBatch } from '../../protocol/records/record-batch.ts';
import { RecordCursor } from '../../protocol/records/record-cursor.ts';
import {
  KRAFT_VERSION_FEATURE,
  METADATA_VERSION_FEATURE,
  MetadataVersion,
  SUPPORTED_FEATURES,
  supportedFeatures,
} from '../core/metadata/features.ts';
import {
  decodeMetadataRecord,
  metadataRecordKey,
  UnknownRecordError,
} from '../core/metadata/record-codec.ts';
import { metadataVersionName } from '../core/metadata/release-versions.ts';
import { decodeControlRecord } from '../core/raft/control-record.ts';
import { findFrameFault } from '../log/scan/batch-frame.ts';

const DECODED_KEYS: ReadonlySet<number> = new Set([
  MetadataRecordKey.FeatureLevelRecord,
  MetadataRecordKey.RegisterBrokerRecord,
  MetadataRecordKey.UnregisterBrokerRecord,
]);

export class MetadataSupport {
  /** The brokers that are registered after the batches so far. */
  readonly brokerIds: Set<number> = new Set();
  private readonly cursor: RecordCursor = new RecordCursor();
  private readonly levels: Map<string, number> = new Map();
  private unknownRecord: string | null = null;

  /** Whether the batches so far have set `metadata.version`, so that the bootstrap records no longer matter. */
  get hasLevels(): boolean {
    return this.levels.has(METADATA_VERSION_FEATURE);
  }

  /** What is unsupported, as the object of "the log has …", or null. A level explains more than a record does. */
  get problem(): string | null {
    const names = [METADATA_VERSION_FEATURE, ...this.levels.keys()];
    const problems = names.map((name) => levelProblem(name, this.levels.get(name) ?? 0));
    const problem = problems.find((it) => it !== null);
    if (problem !== undefined || this.unknownRecord === null) return problem ?? null;
    const latest = levelText(METADATA_VERSION_FEATURE, MetadataVersion.LATEST);
    return `a ${this.unknownRecord}, but this release of Odradek supports only the records up to metadata.version ${latest}`;
  }

  /** Like `problem`, for a level that a node which is limited to `release` does not support. */
  problemFor(release: KafkaRelease): string | null {
    const supported = supportedFeatures(release);
    for (const [name, level] of this.levels) {
      const max = supported.find((it) => it.name === name)?.maxSupportedVersion ?? 0;
      if (level > max)
        return `${name} ${levelText(name, level)}, which Kafka ${release.name} does not support`;
    }
    return null;
  }

  /** Reads the batches in `bytes` up to the first damaged or incomplete one. */
  addAll(bytes: Buffer): this {
    let at = 0;
    for (; findFrameFault(bytes, at, bytes.length) === null; at += batchSizeBytes(bytes, at))
      this.add(bytes, at);
    return this;
  }

  /** Reads a batch whose CRC is valid. */
  add(buffer: Buffer, at: number): void {
    const { cursor } = this;
    try {
      cursor.reset(buffer, at);
      const isControl = isControlBatch(buffer, at);
      while (cursor.next()) {
        const value = cursor.value();
        if (value !== null && isControl) this.addControl(cursor.key(), value);
        else if (value !== null) this.addRecord(value);
      }
    } catch (error) {
      // The caller reports a malformed batch when it decodes the records.
      if (!(error instanceof ProtocolError)) throw error;
    }
  }

  private addControl(key: Buffer | null, value: Buffer): void {
    const control = key === null ? null : decodeControlRecord(key, value);
    if (control?.kind === 'KRaftVersion')
      this.levels.set(KRAFT_VERSION_FEATURE, control.record.kRaftVersion);
  }

  private addRecord(value: Buffer): void {
    try {
      if (!DECODED_KEYS.has(metadataRecordKey(value))) return;
    } catch (error) {
      if (!(error instanceof UnknownRecordError)) throw error;
      this.unknownRecord ??= error.message;
      return;
    }
    const record = decodeMetadataRecord(value, 0, value.length);
    if (record.kind === 'FeatureLevelRecord') this.levels.set(record.name, record.featureLevel);
    else if (record.kind === 'RegisterBrokerRecord') this.brokerIds.add(record.brokerId);
    else if (record.kind === 'UnregisterBrokerRecord') this.brokerIds.delete(record.brokerId);
  }
}

function levelProblem(name: string, level: number): string | null {
  if (level === 0) return null;
  const range = SUPPORTED_FEATURES.find((it) => it.name === name);
  const start = `${name} ${level}, but this release of Odradek`;
  if (range === undefined) return `${start} does not have that feature`;
  const { minSupportedVersion: min, maxSupportedVersion: max } = range;
  if (level >= min && level <= max) return null;
  return `${start} supports only ${levelText(name, min)} to ${levelText(name, max)}`;
}

function levelText(name: string, level: number): string {
  return name === METADATA_VERSION_FEATURE
    ? `${level} (${metadataVersionName(level)})`
    : `${level}`;
}

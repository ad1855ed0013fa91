/** Redacts the secrets in the metadata log and its snapshots for a recording, without changing their length. */
import { crc32c } from '../../../base/crc32c.ts';
import { MetadataRecordKey } from '../../../protocol/generated/metadata-record-keys.ts';
import {
  batchSizeBytes,
  CRC_START,
  compressionType,
  crc,
  HEADER_SIZE_BYTES,
  hasWholeBatch,
  isControlBatch,
  setCrc,
} from '../../../protocol/records/record-batch.ts';
import { RecordCursor } from '../../../protocol/records/record-cursor.ts';
import { decodeMetadataRecord, encodeMetadataRecord } from '../../core/metadata/record-codec.ts';
import { isSecretConfig, type PasswordRedactor } from './password-redactor.ts';

const METADATA_LOG = /\/__cluster_metadata-0\/\d+\.log/;
const SNAPSHOT = /\.checkpoint(?:\.part)?$/;
/** The position of a metadata record's API key, after the one-byte frame version. */
const KEY_POSITION = 1;

export function hasMetadataRecords(path: string): boolean {
  return METADATA_LOG.test(path) || SNAPSHOT.test(path);
}

/**
 * Redacts, in place, the bytes at `positionBytes` of a metadata log or snapshot file. Returns whether anything was
 * redacted. Nodes transfer snapshots in chunks that can start inside a batch, so every snapshot chunk but the first is
 * zeroed entirely.
 */
export function redactFileChunk(
  path: string,
  positionBytes: number,
  bytes: Buffer,
  passwords: PasswordRedactor,
): boolean {
  if (positionBytes === 0 || !SNAPSHOT.test(path)) return redactBatches(bytes, passwords);
  bytes.fill(0);
  return true;
}

/**
 * Redacts record batches in place. `bytes` must start at a batch boundary. A truncated or corrupt batch keeps only its
 * header. Returns whether there was anything to redact, even if it had been redacted before.
 */
export function redactBatches(bytes: Buffer, passwords: PasswordRedactor): boolean {
  let isHidden = false;
  let at = 0;
  while (hasWholeBatch(bytes, at, bytes.length)) {
    const end = at + batchSizeBytes(bytes, at);
    if (redactBatch(bytes.subarray(at, end), passwords)) isHidden = true;
    at = end;
  }
  const restStart = at + HEADER_SIZE_BYTES;
  if (restStart >= bytes.length) return isHidden;
  bytes.fill(0, restStart);
  return true;
}

function redactBatch(batch: Buffer, passwords: PasswordRedactor): boolean {
  const isIntact = crc32c(batch, CRC_START, batch.length) === crc(batch, 0);
  if (!isIntact || compressionType(batch, 0) !== 0) {
    batch.fill(0, HEADER_SIZE_BYTES);
    return true;
  }
  if (isControlBatch(batch, 0)) return false;
  const cursor = new RecordCursor();
  cursor.reset(batch, 0);
  let isHidden = false;
  while (cursor.next()) {
    const { valueStart, valueSizeBytes } = cursor;
    const value = batch.subarray(valueStart, valueStart + valueSizeBytes);
    if (redactRecord(value, passwords)) isHidden = true;
  }
  if (isHidden) setCrc(batch, 0, crc32c(batch, CRC_START, batch.length));
  return isHidden;
}

function redactRecord(value: Buffer, passwords: PasswordRedactor): boolean {
  const key = value[KEY_POSITION];
  const { ConfigRecord, UserScramCredentialRecord } = MetadataRecordKey;
  if (key !== ConfigRecord && key !== UserScramCredentialRecord) return false;
  const record = decodeMetadataRecord(value, 0, value.length);
  if (record.kind === 'UserScramCredentialRecord') {
    record.storedKey.fill(0);
    record.serverKey.fill(0);
    return true;
  }
  if (record.kind !== 'ConfigRecord' || record.value === null) return false;
  if (!isSecretConfig(record.resourceType, record.name)) return false;
  const hidden = passwords.redactConfig(record.name, record.value);
  value.fill(0);
  encodeMetadataRecord({ ...record, value: hidden }, 0).copy(value);
  return true;
}

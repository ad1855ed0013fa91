/**
 * Redacts passwords and derived secrets in the responses of other nodes for a recording, without changing their length.
 */

import { ApiKey, responseHeaderVersion } from '../../protocol/api-keys.ts';
import { envelope } from '../../protocol/generated/envelope.ts';
import { type FetchResponse, fetch } from '../../protocol/generated/fetch.ts';
import { fetchSnapshot } from '../../protocol/generated/fetch-snapshot.ts';
import { readResponseHeader } from '../../protocol/generated/headers.ts';
import { saslAuthenticate } from '../../protocol/generated/sasl-authenticate.ts';
import { ProtocolError } from '../../protocol/protocol-error.ts';
import { WireReader } from '../../protocol/wire-reader.ts';
import type { RecordsData } from '../../protocol/wire-writer.ts';
import type { KafkaConfig } from '../core/config/kafka-config.ts';
import { readTokenKey, tokenHmac } from '../core/metadata/delegation-token.ts';
import type { PasswordRedactor } from '../security/authentication/password-redactor.ts';
import { redactBatches } from '../security/authentication/redact-metadata-records.ts';
import type { AwaitedReply } from './peer-connection.ts';

/** Matches a delegation token id, which is a Uuid in base64. */
const TOKEN_ID = /[\w-]{22}/g;
const CORRELATION_ID_BYTES = 4;

/** Returns a redacted copy of a response frame, or the frame itself if it cannot contain secrets. */
export function redactResponse(
  frame: Buffer,
  { role, apiKey, apiVersion }: AwaitedReply,
  passwords: PasswordRedactor,
  config: KafkaConfig,
): Buffer {
  // Fetch responses from brokers contain only topic records, which `ConnectRedactor` examines.
  if (role !== 'controller' && apiKey !== ApiKey.SaslAuthenticate) return frame;
  const copy = Buffer.from(frame);
  const reader = new WireReader(copy);
  try {
    readResponseHeader(reader, responseHeaderVersion(apiKey, apiVersion));
    redactBody(reader, apiKey, apiVersion, passwords, config);
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    copy.fill(0xff, CORRELATION_ID_BYTES);
  }
  return copy;
}

/** Decodes a whole Fetch response frame. The records are views of the frame. */
export function readFetchedTopics(
  reader: WireReader,
  apiVersion: number,
): FetchResponse['responses'] {
  readResponseHeader(reader, responseHeaderVersion(ApiKey.Fetch, apiVersion));
  return fetch.read(reader, apiVersion).responses;
}

function redactBody(
  reader: WireReader,
  apiKey: number,
  apiVersion: number,
  passwords: PasswordRedactor,
  config: KafkaConfig,
): void {
  const hideMetadata = (records: RecordsData): void => {
    if (Buffer.isBuffer(records)) redactBatches(records, passwords);
  };
  switch (apiKey) {
    case ApiKey.SaslAuthenticate:
      passwords.redactSaslMessage(saslAuthenticate.read(reader, apiVersion).authBytes);
      return;
    case ApiKey.Fetch:
      for (const { partitions } of fetch.read(reader, apiVersion).responses) {
        for (const { records } of partitions) hideMetadata(records);
      }
      return;
    case ApiKey.FetchSnapshot:
      for (const { partitions } of fetchSnapshot.read(reader, apiVersion).topics) {
        for (const { position, unalignedRecords } of partitions) {
          // Zero every snapshot chunk but the first. The assembled snapshot is redacted when it is read back from disk.
          if (position === 0) hideMetadata(unalignedRecords);
          else if (Buffer.isBuffer(unalignedRecords)) unalignedRecords.fill(0);
        }
      }
      return;
    case ApiKey.Envelope:
      redactTokens(envelope.read(reader, apiVersion).responseData, readTokenKey(config));
      return;
    default:
  }
}

/**
 * Zeroes the HMAC of a new delegation token in a forwarded response. It locates the HMAC by computing it from the token
 * id in the same response.
 */
function redactTokens(reply: Buffer | null, key: Buffer | null): void {
  if (reply === null || key === null) return;
  for (const [id] of reply.toString('latin1').matchAll(TOKEN_ID)) {
    const secret = tokenHmac(key, id);
    const at = reply.indexOf(secret);
    if (at >= 0) reply.fill(0, at, at + secret.length);
  }
}

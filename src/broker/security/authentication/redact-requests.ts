/** Redacts the passwords, tokens and keys in requests for a recording, without changing their length. */

import type { Api } from '../../../protocol/api.ts';
import { ApiKey, HEADER_PREFIX_BYTES, requestHeaderVersion } from '../../../protocol/api-keys.ts';
import { ConfigResourceType } from '../../../protocol/config/resource-type.ts';
import { alterConfigs, alterConfigsApi } from '../../../protocol/generated/alter-configs.ts';
import { alterUserScramCredentialsApi } from '../../../protocol/generated/alter-user-scram-credentials.ts';
import { createTopics, createTopicsApi } from '../../../protocol/generated/create-topics.ts';
import { envelopeApi } from '../../../protocol/generated/envelope.ts';
import { expireDelegationTokenApi } from '../../../protocol/generated/expire-delegation-token.ts';
import { readRequestHeader } from '../../../protocol/generated/headers.ts';
import {
  incrementalAlterConfigs,
  incrementalAlterConfigsApi,
} from '../../../protocol/generated/incremental-alter-configs.ts';
import { renewDelegationTokenApi } from '../../../protocol/generated/renew-delegation-token.ts';
import { saslAuthenticateApi } from '../../../protocol/generated/sasl-authenticate.ts';
import { ProtocolError } from '../../../protocol/protocol-error.ts';
import { WireReader } from '../../../protocol/wire-reader.ts';
import { WireWriter } from '../../../protocol/wire-writer.ts';
import { isSecretConfig, type PasswordRedactor, type TokenHolder } from './password-redactor.ts';

type RedactionContext = { readonly passwords: PasswordRedactor; readonly tokens: TokenHolder };

/**
 * Redacts a request in place; its byte fields are views of the frame. Returns true if a string changed, which requires
 * re-encoding.
 */
type Redact<Request> = (request: Request, known: RedactionContext) => boolean;

/** Redacts the request body that starts at the reader's position. */
type RedactBody = (reader: WireReader, apiVersion: number, known: RedactionContext) => void;

type Config = { readonly name: string; value: string | null };

const REDACTOR_BY_API: ReadonlyMap<number, RedactBody> = new Map([
  redactorFor(saslAuthenticateApi, null, ({ authBytes }, { passwords }) => {
    passwords.redactSaslMessage(authBytes);
    return false;
  }),
  redactorFor(alterUserScramCredentialsApi, null, ({ upsertions }) => {
    for (const { saltedPassword } of upsertions) saltedPassword.fill(0);
    return false;
  }),
  redactorFor(renewDelegationTokenApi, null, redactToken),
  redactorFor(expireDelegationTokenApi, null, redactToken),
  redactorFor(envelopeApi, null, ({ requestData }, { passwords, tokens }) => {
    redactRequest(requestData, passwords, tokens).copy(requestData);
    return false;
  }),
  redactorFor(alterConfigsApi, alterConfigs, redactResources),
  redactorFor(incrementalAlterConfigsApi, incrementalAlterConfigs, redactResources),
  redactorFor(createTopicsApi, createTopics, ({ topics }, { passwords }) => {
    const areHidden = topics.map((it) =>
      redactConfigs(ConfigResourceType.TOPIC, it.configs, passwords),
    );
    return areHidden.includes(true);
  }),
]);

/** The size of the length prefix of a frame. */
const LENGTH_BYTES = 4;

/**
 * Returns whether an outbound chunk is this node's own SaslAuthenticate request. A replay uses a redacted password, so
 * such a request matches the recorded one only in length.
 */
export function isSaslAuthenticateRequest(chunk: Uint8Array): boolean {
  return apiKeyOf(chunk) === ApiKey.SaslAuthenticate;
}

/** Returns whether an outbound chunk is an Envelope. The forwarded request may contain any secret. */
export function isEnvelopeRequest(chunk: Uint8Array): boolean {
  return apiKeyOf(chunk) === ApiKey.Envelope;
}

function apiKeyOf(chunk: Uint8Array): number {
  return chunk.length < LENGTH_BYTES + 2
    ? -1
    : (chunk[LENGTH_BYTES]! << 8) | chunk[LENGTH_BYTES + 1]!;
}

/**
 * Returns a redacted copy of a request frame, or the frame itself if its API has no secrets. `tokens` provides the
 * config and metadata of the receiving broker, to look up delegation tokens.
 */
export function redactRequest(
  frame: Buffer,
  passwords: PasswordRedactor,
  tokens: TokenHolder,
): Buffer {
  if (frame.length < HEADER_PREFIX_BYTES) return frame;
  const apiKey = frame.readInt16BE(0);
  const hide = REDACTOR_BY_API.get(apiKey);
  if (hide === undefined) return frame;
  const copy = Buffer.from(frame);
  const apiVersion = copy.readInt16BE(2);
  const reader = new WireReader(copy);
  let bodyStart = HEADER_PREFIX_BYTES;
  try {
    readRequestHeader(reader, requestHeaderVersion(apiKey, apiVersion));
    bodyStart = reader.position;
    hide(reader, apiVersion, { passwords, tokens });
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    // The request is malformed, so overwrite its whole body. The copy is malformed too, so a replay also rejects it.
    copy.fill(0xff, bodyStart);
  }
  return copy;
}

/**
 * Builds the entry of `REDACTOR_BY_API` that redacts one API's requests. The codec `served` decodes the request, and the
 * codec `asked` re-encodes it if `hide` changed a string. `asked` is null if `hide` changes only byte fields.
 */
function redactorFor<Request>(
  served: Api<Request, never>,
  asked: Api<unknown, Request> | null,
  hide: Redact<Request>,
): readonly [number, RedactBody] {
  const hideInBody: RedactBody = (reader, apiVersion, known) => {
    const { buffer, position } = reader;
    if (apiVersion < 0 || apiVersion > served.maxVersion) {
      throw new ProtocolError(`${served.name} version ${apiVersion} is not supported`);
    }
    const request = served.read(reader, apiVersion);
    if (!hide(request, known) || asked === null) return;
    const writer = new WireWriter();
    asked.write(writer, request, apiVersion);
    buffer.fill(0, position);
    writer.toBuffer().copy(buffer, position);
  };
  return [served.key, hideInBody];
}

function redactToken(
  { hmac }: { readonly hmac: Buffer },
  { passwords, tokens }: RedactionContext,
): boolean {
  passwords.redactTokenHmac(hmac, tokens).copy(hmac);
  return false;
}

function redactResources(
  request: {
    readonly resources: readonly { readonly resourceType: number; readonly configs: Config[] }[];
  },
  { passwords }: RedactionContext,
): boolean {
  const areHidden = request.resources.map(({ resourceType, configs }) =>
    redactConfigs(resourceType, configs, passwords),
  );
  return areHidden.includes(true);
}

/** Redacts the secret values among `configs`. Returns whether there were any. */
function redactConfigs(
  resourceType: number,
  configs: readonly Config[],
  passwords: PasswordRedactor,
): boolean {
  let isHidden = false;
  for (const config of configs) {
    if (config.value === null || !isSecretConfig(resourceType, config.name)) continue;
    config.value = passwords.redactConfig(config.name, config.value);
    isHidden = true;
  }
  return isHidden;
}

/**
 * SCRAM credentials (ScramControlManager, KIP-554). A client sends the salted password. The controller stores only the
 * StoredKey and ServerKey, from which the password cannot be recovered (RFC 5802).
 */
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import type {
  AlterUserScramCredentialsRequest,
  AlterUserScramCredentialsRequestScramCredentialUpsertion,
  AlterUserScramCredentialsResponse,
} from '../../../../protocol/generated/alter-user-scram-credentials.ts';
import type {
  DescribeUserScramCredentialsRequest,
  DescribeUserScramCredentialsResponse,
} from '../../../../protocol/generated/describe-user-scram-credentials.ts';
import {
  SCRAM_ITERATIONS_MAX,
  SCRAM_ITERATIONS_MIN,
  SCRAM_MECHANISMS,
  type ScramMechanism,
  scramCredential,
} from '../../../../protocol/sasl/scram-mechanism.ts';
import { MetadataVersion } from '../../metadata/features.ts';
import { type MetadataImageView, metadataVersionOf } from '../../metadata/image.ts';
import type { MetadataRecord, MetadataRecordOf } from '../../metadata/metadata-record.ts';
import { type ApiError, apiError, NO_ERROR } from '../api-error.ts';
import { recordsError } from '../record-limits.ts';

type Change =
  | { readonly kind: 'deletion'; readonly name: string; readonly mechanism: number }
  | ({ readonly kind: 'upsertion' } & AlterUserScramCredentialsRequestScramCredentialUpsertion);

export function decideAlterScramCredentials(
  image: MetadataImageView,
  request: AlterUserScramCredentialsRequest,
  records: MetadataRecord[],
): AlterUserScramCredentialsResponse {
  const changes: Change[] = [
    ...request.deletions.map((it) => ({ kind: 'deletion' as const, ...it })),
    ...request.upsertions.map((it) => ({ kind: 'upsertion' as const, ...it })),
  ];
  const changeByUser = new Map<string, Change>();
  const errorByUser = new Map<string, ApiError>();
  for (const change of changes) {
    const { name } = change;
    if (errorByUser.has(name)) continue;
    const error = changeByUser.delete(name) ? DUPLICATE_USER : changeError(image, change);
    if (error === null) changeByUser.set(name, change);
    else errorByUser.set(name, error);
  }
  const results: AlterUserScramCredentialsResponse['results'] = [];
  const newRecords: MetadataRecord[] = [];
  for (const change of changeByUser.values()) {
    const { name, mechanism } = change;
    results.push({ user: name, ...NO_ERROR });
    newRecords.push(
      change.kind === 'deletion'
        ? { kind: 'RemoveUserScramCredentialRecord', name, mechanism }
        : credentialRecord(change),
    );
  }
  for (const [user, error] of errorByUser) results.push({ user, ...error });
  const excess = recordsError(image, newRecords);
  if (excess !== null) {
    return { throttleTimeMs: 0, results: results.map(({ user }) => ({ user, ...excess })) };
  }
  for (const record of newRecords) records.push(record);
  return { throttleTimeMs: 0, results };
}

const DUPLICATE_USER = apiError(
  ErrorCode.DUPLICATE_RESOURCE,
  'A user credential cannot be altered twice in the same request',
);

function changeError(image: MetadataImageView, change: Change): ApiError | null {
  if (metadataVersionOf(image) < MetadataVersion.SCRAM) {
    const message = 'The current metadata.version does not support SCRAM';
    return apiError(ErrorCode.UNSUPPORTED_VERSION, message);
  }
  const { name, mechanism } = change;
  if (name === '') return unacceptable('Username must not be empty');
  if (mechanismOf(mechanism) === undefined) {
    return apiError(ErrorCode.UNSUPPORTED_SASL_MECHANISM, 'Unknown SCRAM mechanism');
  }
  if (change.kind === 'upsertion') {
    if (change.iterations < SCRAM_ITERATIONS_MIN) return unacceptable('Too few iterations');
    return change.iterations > SCRAM_ITERATIONS_MAX ? unacceptable('Too many iterations') : null;
  }
  if (image.scram.get(mechanism)?.has(name) === true) return null;
  const message = 'Attempt to delete a user credential that does not exist';
  return apiError(ErrorCode.RESOURCE_NOT_FOUND, message);
}

function unacceptable(message: string): ApiError {
  return apiError(ErrorCode.UNACCEPTABLE_CREDENTIAL, message);
}

function mechanismOf(type: number): ScramMechanism | undefined {
  return SCRAM_MECHANISMS.find((mechanism) => mechanism.type === type);
}

/**
 * Builds the UserScramCredentialRecord for a credential, whose `mechanism` must be valid. Both the controller and the
 * `format --add-scram` command call this function.
 */
export function credentialRecord(
  upsertion: AlterUserScramCredentialsRequestScramCredentialUpsertion,
): MetadataRecordOf<'UserScramCredentialRecord'> {
  const { name, mechanism, iterations, salt, saltedPassword } = upsertion;
  const known = mechanismOf(mechanism)!;
  const credential = scramCredential(known, Buffer.from(salt), iterations, saltedPassword);
  return { kind: 'UserScramCredentialRecord', name, mechanism, ...credential };
}

/** Describes users' mechanisms and iteration counts, never their keys or salts (ScramImage.describe). */
export function describeScramCredentials(
  image: MetadataImageView,
  { users }: DescribeUserScramCredentialsRequest,
): DescribeUserScramCredentialsResponse {
  const countByUser = new Map<string, number>();
  for (const { name } of users ?? []) countByUser.set(name, (countByUser.get(name) ?? 0) + 1);
  if (users === null || users.length === 0) {
    for (const byName of image.scram.values()) {
      for (const name of byName.keys()) countByUser.set(name, 1);
    }
  }
  const results: DescribeUserScramCredentialsResponse['results'] = [];
  for (const [user, count] of countByUser) {
    if (count > 1) {
      const message = `Cannot describe SCRAM credentials for the same user twice in a single request: ${user}`;
      const error = apiError(ErrorCode.DUPLICATE_RESOURCE, message);
      results.push({ user, ...error, credentialInfos: [] });
      continue;
    }
    const credentialInfos = SCRAM_MECHANISMS.flatMap(({ type }) => {
      const credential = image.scram.get(type)?.get(user);
      return credential === undefined ? [] : { mechanism: type, iterations: credential.iterations };
    });
    const error =
      credentialInfos.length > 0
        ? DESCRIBED
        : apiError(
            ErrorCode.RESOURCE_NOT_FOUND,
            `Attempt to describe a user credential that does not exist: ${user}`,
          );
    results.push({ user, ...error, credentialInfos });
  }
  return { throttleTimeMs: 0, ...DESCRIBED, results };
}

/** The success result of DescribeUserScramCredentials. Apache Kafka sends an empty error message in it, not null. */
const DESCRIBED = apiError(ErrorCode.NONE, '');

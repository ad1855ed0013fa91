/** Describes and alters SCRAM credentials (KIP-554). Passwords are salted here, so the broker never receives them. */

import { pbkdf2Sync, randomBytes } from 'node:crypto';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { alterUserScramCredentials } from '../../protocol/generated/alter-user-scram-credentials.ts';
import { describeUserScramCredentials } from '../../protocol/generated/describe-user-scram-credentials.ts';
import {
  findScramMechanism,
  SCRAM_ITERATIONS_MIN,
  SCRAM_MECHANISMS,
  type ScramMechanism,
} from '../../protocol/sasl/scram-mechanism.ts';
import type { Client } from '../client.ts';
import { checkResponse, KafkaError } from '../kafka-error.ts';
import { checkResult, type Result } from './result.ts';

export type Credential = {
  readonly user: string;
  /** `SCRAM-SHA-256` or `SCRAM-SHA-512`. */
  readonly mechanism: string;
  readonly iterations: number;
};

export type DescribedUser = Result & {
  readonly user: string;
  readonly credentials: readonly Credential[];
};

export type NewCredential = {
  readonly mechanism: string;
  readonly password: string;
  /** The number of PBKDF2 iterations. Default and minimum: 4096. */
  readonly iterations?: number | undefined;
};

export type CredentialChanges = {
  readonly set?: readonly NewCredential[];
  /** The names of the mechanisms whose credentials are deleted. */
  readonly deleted?: readonly string[];
};

export class UserAdmin {
  private readonly client: Client;

  constructor(client: Client) {
    this.client = client;
  }

  /** Returns whether the cluster can store SCRAM credentials. KRaft clusters before Kafka 3.5 cannot. */
  async isSupported(): Promise<boolean> {
    return (await this.client.connectionToAny()).supportsApi(describeUserScramCredentials);
  }

  /** Returns a result for each of the named users, or for all users if `names` is empty. */
  async describe(names: readonly string[]): Promise<Result & { readonly users: DescribedUser[] }> {
    const response = await this.client.request(describeUserScramCredentials, {
      users: names.length === 0 ? null : names.map((name) => ({ name })),
    });
    const users = response.results.map(({ user, errorCode, errorMessage, credentialInfos }) => {
      const credentials = credentialInfos.map(({ mechanism, iterations }) => {
        const known = SCRAM_MECHANISMS.find(({ type }) => type === mechanism);
        return { user, mechanism: known?.name ?? String(mechanism), iterations };
      });
      return { user, errorCode, errorMessage, credentials };
    });
    return { errorCode: response.errorCode, errorMessage: response.errorMessage, users };
  }

  /** Like `describe`, but returns the credentials sorted by user, and throws for any error. */
  async credentials(names: readonly string[] = []): Promise<Credential[]> {
    const described = await this.describe(names);
    checkResponse('the users', described.errorCode, described.errorMessage);
    for (const { user, errorCode, errorMessage } of described.users) {
      if (errorCode === ErrorCode.RESOURCE_NOT_FOUND) {
        throw new KafkaError(`user ${user} does not exist`);
      }
      checkResponse(`user ${user}`, errorCode, errorMessage);
    }
    return described.users
      .flatMap(({ credentials }) => credentials)
      .sort((a, b) => (a.user < b.user ? -1 : a.user > b.user ? 1 : 0));
  }

  /**
   * Sets and deletes SCRAM credentials of a user.
   *
   * @throws {ResultError} If the broker returns an error.
   */
  async alter(user: string, { set = [], deleted = [] }: CredentialChanges): Promise<void> {
    const upsertions = set.map(({ mechanism, password, iterations = SCRAM_ITERATIONS_MIN }) => {
      const { type, hash, keyBytes } = getMechanism(mechanism);
      if (iterations < SCRAM_ITERATIONS_MIN) {
        throw new KafkaError(
          `Iterations ${iterations} is less than the minimum ${SCRAM_ITERATIONS_MIN} required for ${mechanism}`,
        );
      }
      const salt = randomBytes(keyBytes);
      const saltedPassword = pbkdf2Sync(password, salt, iterations, keyBytes, hash);
      return { name: user, mechanism: type, iterations, salt, saltedPassword };
    });
    const deletions = deleted.map((name) => ({ name: user, mechanism: getMechanism(name).type }));
    const request = { deletions, upsertions };
    const { results } = await this.client.request(alterUserScramCredentials, request);
    for (const result of results) checkResult(result);
  }
}

function getMechanism(name: string): ScramMechanism {
  const mechanism = findScramMechanism(name);
  if (mechanism === undefined) throw new KafkaError(`unknown SCRAM mechanism ${name}`);
  return mechanism;
}

/** One row of the permission table (`auth-table.ts`), and the resource names that all rows use. */
import type { ApiKey } from '../../../../src/protocol/api-keys.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';

export const TOPIC = 'orders';
export const GROUP = 'readers';

export type AuthRow = {
  readonly apiKey: ApiKey;
  readonly version?: number;
  readonly onController?: true;
  readonly request: object;
  /** A request that a super user sends first, to create the resource to be denied. */
  readonly before?: Pick<AuthRow, 'apiKey' | 'request'>;
  /** The error code that appears in the response for a principal without permissions. */
  readonly denied: number;
  /** The required permissions, such as `READ TOPIC orders`. All of them are needed. */
  readonly needs: readonly string[];
};

const { TOPIC_AUTHORIZATION_FAILED, GROUP_AUTHORIZATION_FAILED } = ErrorCode;

export function authRow(
  apiKey: ApiKey,
  denied: number,
  needs: readonly string[],
  request: object,
  version?: number,
): AuthRow {
  return version === undefined
    ? { apiKey, denied, needs, request }
    : { apiKey, denied, needs, request, version };
}

export function onTopic(
  apiKey: ApiKey,
  operation: string,
  request: object,
  version?: number,
): AuthRow {
  return authRow(
    apiKey,
    TOPIC_AUTHORIZATION_FAILED,
    [`${operation} TOPIC ${TOPIC}`],
    request,
    version,
  );
}

export function onGroup(
  apiKey: ApiKey,
  operation: string,
  request: object,
  version?: number,
): AuthRow {
  return authRow(
    apiKey,
    GROUP_AUTHORIZATION_FAILED,
    [`${operation} GROUP ${GROUP}`],
    request,
    version,
  );
}

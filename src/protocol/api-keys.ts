/** Kafka's API keys, the properties of each API, and the header versions of its requests and responses. */
import { type ApiInfo, ApiKey, type ApiName, apis } from './generated/api-keys.ts';

export type { ApiInfo, ApiName } from './generated/api-keys.ts';
export { ApiKey, apis } from './generated/api-keys.ts';

/** Size of the API key, version and correlation id, which precede the client id in every request. */
export const HEADER_PREFIX_BYTES = 8;

/** Returns the API with this key, or `undefined` if Apache Kafka does not define it. */
export function findApi(apiKey: number): ApiInfo | undefined {
  return apis[apiKey];
}

export function apiName(apiKey: number): ApiName | undefined {
  return apis[apiKey]?.name;
}

function isFlexible(apiKey: number, version: number): boolean {
  const api = apis[apiKey];
  return api !== undefined && version >= api.flexibleVersion;
}

/**
 * Returns the request header version, which depends only on the API key and version. For an unknown API it returns 1,
 * because the fields of that header version are common to all requests.
 */
export function requestHeaderVersion(apiKey: number, version: number): 1 | 2 {
  return isFlexible(apiKey, version) ? 2 : 1;
}

/**
 * Returns the response header version. The ApiVersions response header is never flexible, because the client must parse
 * it before it knows the broker's versions (KIP-511).
 */
export function responseHeaderVersion(apiKey: number, version: number): 0 | 1 {
  return apiKey !== ApiKey.ApiVersions && isFlexible(apiKey, version) ? 1 : 0;
}

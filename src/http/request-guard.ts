/**
 * The Host and Origin check of every HTTP server. It keeps out web pages that are open in a browser which can reach the
 * server: a page can send cross-origin requests, and with DNS rebinding it can also read the responses. A rebound request
 * carries the page's own public name in its Host header.
 */
import type { IncomingHttpHeaders } from 'node:http';
import { hostname } from 'node:os';
import { isIP } from '../base/ip-address.ts';
import { ForbiddenError } from './query.ts';

export type GuardPolicy = {
  /**
   * Selects how strictly requests are checked.
   *
   * `api`: programs may use any host name, as scrapers and serializers do in production; only browsers need a trusted
   * one. Cross-origin requests are left to the browser's preflight, because every request with a body must be JSON.
   *
   * `local`: every client needs a trusted host name, and an Origin must be the server's own.
   */
  readonly audience: 'api' | 'local';
  /** Returns whether the operator has configured this lower-case host name. */
  readonly isOwnName: (name: string) => boolean;
};

/** Matches host names that cannot be registered in the public DNS, and so cannot be used for DNS rebinding. */
const PRIVATE_NAME = /^[\w-]+$|^[\w.-]+\.(?:localhost|local|internal|test)$/;

/**
 * Checks a request's Host and Origin headers against the policy, to prevent DNS rebinding and cross-origin requests.
 * @throws ForbiddenError
 */
export function guardRequest(headers: IncomingHttpHeaders, policy: GuardPolicy): void {
  const { host, origin } = headers;
  const isLocal = policy.audience === 'local';
  if (host !== undefined && (isLocal || isFromBrowser(headers)) && !isTrusted(host, policy)) {
    throw new ForbiddenError(
      `host ${host} is refused to prevent DNS rebinding: use an IP address, localhost or an advertised host name`,
    );
  }
  if (isLocal && origin !== undefined && !isSameOrigin(origin, host)) {
    throw new ForbiddenError(`a cross-origin request from ${origin} is refused`);
  }
}

function isTrusted(host: string, { isOwnName }: GuardPolicy): boolean {
  const name = host
    .replace(/:\d*$/, '')
    .replace(/^\[(.*)\]$/, '$1')
    .toLowerCase();
  if (name === '') return false;
  return (
    isIP(name) || PRIVATE_NAME.test(name) || name === hostname().toLowerCase() || isOwnName(name)
  );
}

/**
 * Returns true if the Origin header matches the Host header. The scheme is not compared, because a proxy may terminate
 * TLS.
 */
export function isSameOrigin(origin: string, host: string | undefined): boolean {
  return URL.canParse(origin) && new URL(origin).host === host?.toLowerCase();
}

/**
 * Returns whether a request may come from a web page that uses DNS rebinding. Such a request is detected by
 * Accept-Language, the only browser header that a page cannot remove. Other headers do not work: a same-origin GET over
 * plain HTTP has neither Origin nor Sec-Fetch-*, and a page can suppress Referer and, in Firefox, replace User-Agent.
 *
 * The `fetch` of Node and Deno also sends Accept-Language, but together with Sec-Fetch-Mode or with Brotli in
 * Accept-Encoding. Requests with either are not counted as browser requests: a browser sends neither to a public host
 * name over plain HTTP, and a page cannot set them.
 */
function isFromBrowser(headers: IncomingHttpHeaders): boolean {
  if (headers['accept-language'] === undefined) return false;
  return (
    headers['sec-fetch-mode'] === undefined && !/\bbr\b/.test(headers['accept-encoding'] ?? '')
  );
}

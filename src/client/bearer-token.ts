/**
 * Obtains the token for OAUTHBEARER as Java's clients do: from a file, from an issuer's endpoint with the
 * client's credentials (DefaultJwtRetriever, RFC 6749 4.4), or else as an unsigned token.
 */

import { readFile } from 'node:fs/promises';
import { wallMs } from '../platform/real-time.ts';
import { KafkaError } from './kafka-error.ts';

const URL_KEY = 'sasl.oauthbearer.token.endpoint.url';
const ID_KEY = 'sasl.oauthbearer.client.credentials.client.id';
const SECRET_KEY = 'sasl.oauthbearer.client.credentials.client.secret';
const TIMEOUT_MS = 10_000;
/** Matches a claim option such as `unsecuredLoginStringClaim_sub="alice"`. */
const CLAIM = /^unsecuredLogin(String|Number)Claim_(.+)$/;

type Properties = ReadonlyMap<string, string>;

/** Returns the OAUTHBEARER token. `options` are the JAAS options of the login module. Throws a `KafkaError`. */
export async function fetchBearerToken(
  properties: Properties,
  options: Properties,
): Promise<string> {
  const text = properties.get(URL_KEY)?.trim();
  if (text === undefined) return unsecuredToken(options);
  const url = URL.canParse(text) ? new URL(text) : null;
  try {
    if (url?.protocol === 'file:') return (await readFile(url, 'utf8')).trim();
    if (url !== null && /^https?:$/.test(url.protocol)) {
      return await requestToken(url, properties, options);
    }
  } catch (error) {
    const { message, cause } = error as Error;
    const why = cause instanceof Error ? cause.message : message;
    throw new KafkaError(`${URL_KEY}: cannot get a token from ${text}: ${why}`);
  }
  throw new KafkaError(`${URL_KEY}: ${text} is not an https, http or file URL`);
}

async function requestToken(
  url: URL,
  properties: Properties,
  options: Properties,
): Promise<string> {
  const id = properties.get(ID_KEY) ?? options.get('clientId') ?? '';
  const secret = properties.get(SECRET_KEY) ?? options.get('clientSecret') ?? '';
  const scope = properties.get('sasl.oauthbearer.scope') ?? options.get('scope');
  const response = await fetch(url, {
    method: 'POST',
    headers: { authorization: `Basic ${Buffer.from(`${id}:${secret}`).toString('base64')}` },
    body: new URLSearchParams({
      grant_type: 'client_credentials',
      ...(scope === undefined ? {} : { scope }),
    }),
    // Following a redirect would send the secret to another host.
    redirect: 'error',
    signal: AbortSignal.timeout(TIMEOUT_MS),
  });
  if (!response.ok) throw new Error(`the token endpoint returned HTTP ${response.status}`);
  const answer: unknown = await response.json();
  const { access_token: token } = answer as { access_token?: unknown };
  if (typeof token === 'string' && token !== '') return token;
  throw new Error('the response has no access_token');
}

/** Builds an unsigned token from the login options (OAuthBearerUnsecuredLoginCallbackHandler). */
function unsecuredToken(options: Properties): string {
  const nowSeconds = Math.floor(wallMs() / 1000);
  const lifetimeSeconds = Number(options.get('unsecuredLoginLifetimeSeconds') ?? 3600);
  const claims: Record<string, string | number> = {
    iat: nowSeconds,
    exp: nowSeconds + lifetimeSeconds,
  };
  for (const [option, value] of options) {
    const [, type, name] = CLAIM.exec(option) ?? [];
    if (name !== undefined) claims[name] = type === 'Number' ? Number(value) : value;
  }
  const principal = options.get('unsecuredLoginPrincipalClaimName') ?? 'sub';
  if (claims[principal] === undefined) {
    const needed = `unsecuredLoginStringClaim_${principal}`;
    throw new KafkaError(
      `sasl.jaas.config: the token has no principal: set ${needed}, or ${URL_KEY}`,
    );
  }
  const parts = [{ alg: 'none' }, claims];
  const texts = parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'));
  return `${texts.join('.')}.`;
}

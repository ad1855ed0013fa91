/** The request for a token, in each of the grants that Java's `JwtRetriever` classes implement. */
import { hasAssertion, readAssertion } from './assertion.ts';
import type { LoginSettings } from './login-settings.ts';

export type TokenRequest = { readonly authorization: string | null; readonly form: string };

const CREDENTIALS = 'sasl.oauthbearer.client.credentials.client.';
const SCOPE_KEY = 'sasl.oauthbearer.scope';

/** Returns a function that builds a request. Each attempt needs its own, because an issuer may accept an assertion only once. */
export function readTokenRequest(
  settings: LoginSettings,
  isJwtBearerGrant: boolean,
): () => TokenRequest {
  const read = (key: string, option: string): string | null =>
    settings.optional(key) ?? (settings.option(option)?.trim() || null);
  if (isJwtBearerGrant) {
    const [assertion, scope] = [readAssertion(settings), settings.optional(SCOPE_KEY)];
    const grant = 'urn:ietf:params:oauth:grant-type:jwt-bearer';
    return () => requestOf({ grant_type: grant, assertion: assertion(), scope });
  }
  const [id, scope] = [read(`${CREDENTIALS}id`, 'clientId'), read(SCOPE_KEY, 'scope')];
  if (hasAssertion(settings)) {
    const assertion = readAssertion(settings);
    return () =>
      requestOf({
        client_assertion_type: 'urn:ietf:params:oauth:client-assertion-type:jwt-bearer',
        client_assertion: assertion(),
        grant_type: 'client_credentials',
        client_id: id,
        scope,
      });
  }
  const isEncoded = settings.isOn('sasl.oauthbearer.header.urlencode');
  const login = [id ?? '', read(`${CREDENTIALS}secret`, 'clientSecret') ?? ''];
  const basic = Buffer.from((isEncoded ? login.map(formEncode) : login).join(':'));
  // Without `urlencode`, Java sends the scope as it is, so a scope that is already encoded must stay so.
  const scopeText = isEncoded ? scope && formEncode(scope) : scope?.replace(/[^!-~]+/g, formEncode);
  const form = `grant_type=client_credentials${scopeText ? `&scope=${scopeText}` : ''}`;
  return () => ({ authorization: `Basic ${basic.toString('base64')}`, form });
}

function requestOf(fields: Readonly<Record<string, string | null>>): TokenRequest {
  const pairs = Object.entries(fields).flatMap(([name, value]) =>
    value === null ? [] : `${name}=${formEncode(value)}`,
  );
  return { authorization: null, form: pairs.join('&') };
}

function formEncode(text: string): string {
  return new URLSearchParams({ '': text }).toString().slice('='.length);
}

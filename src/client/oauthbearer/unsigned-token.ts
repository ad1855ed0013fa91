/** Builds unsigned tokens from the JAAS options (OAuthBearerUnsecuredLoginCallbackHandler). */
import { wallMs } from '../../platform/real-time.ts';
import { propertyError } from '../kafka-error.ts';
import { encodeJwtParts } from './jwt.ts';
import type { LoginSettings } from './login-settings.ts';
import { URL_KEY } from './token-endpoint.ts';

/** Returns a function that builds a token that is valid from now on. Throws a `KafkaError`. */
export function readUnsignedToken(settings: LoginSettings): () => string {
  const claims: Record<string, unknown> = {};
  for (const [name, text] of settings.optionsWithPrefix('unsecuredLoginStringClaim_'))
    claims[name] = text;
  for (const [name, text] of settings.optionsWithPrefix('unsecuredLoginNumberClaim_'))
    claims[name] = numberOf(`unsecuredLoginNumberClaim_${name}`, text);
  // The first character of a list is its separator.
  for (const [name, text] of settings.optionsWithPrefix('unsecuredLoginListClaim_'))
    claims[name] = text.length > 1 ? text.slice(1).split(text[0]!) : [];
  const principal = settings.option('unsecuredLoginPrincipalClaimName')?.trim() || 'sub';
  if (claims[principal] === undefined) {
    const needed = `unsecuredLoginStringClaim_${principal}`;
    throw propertyError(
      'sasl.jaas.config',
      `the token has no principal: set ${needed}, or ${URL_KEY}`,
    );
  }
  const lifetime = 'unsecuredLoginLifetimeSeconds';
  const lifetimeSeconds = numberOf(lifetime, settings.option(lifetime) ?? '3600');
  return () => {
    const iat = Math.floor(wallMs() / 1000);
    return `${encodeJwtParts({ alg: 'none' }, { iat, exp: iat + lifetimeSeconds, ...claims })}.`;
  };
}

function numberOf(option: string, text: string): number {
  if (text.trim() !== '' && Number.isFinite(Number(text))) return Number(text);
  throw propertyError('sasl.jaas.config', `the option ${option} is not a number`);
}

/** Reads a listener's rules for validating OAUTHBEARER tokens from its configs and its login module options. */
import { ConfigError } from '../../../protocol/config/config-value.ts';
import type { LoginModule } from '../../../protocol/sasl/jaas.ts';
import { OAUTHBEARER } from '../../../protocol/sasl/login-modules.ts';
import type { ListenerConfig } from '../config/listener-config.ts';
import type { UnsecuredTokenRules } from './unsecured-token.ts';

const PACKAGE = 'org.apache.kafka.common.security.oauthbearer';
/** The `sasl.server.callback.handler.class` that selects validation of signed tokens. */
export const SIGNED_HANDLER: string = `${PACKAGE}.OAuthBearerValidatorCallbackHandler`;
export const UNSECURED_HANDLER: string = `${PACKAGE}.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler`;

/** The rules for validating signed JWTs (BrokerJwtValidator). */
export type SignedTokenRules = {
  /** The URL of the JSON Web Key Set: http, https or file. */
  readonly jwksUrl: URL;
  /** The config key that set `jwksUrl`, for error messages. */
  readonly jwksUrlKey: string;
  readonly refreshMs: number;
  readonly retryBackoffMs: number;
  readonly retryBackoffMaxMs: number;
  /** The accepted audiences; a token must match one. If the list is empty, a token must have no `aud` claim. */
  readonly audiences: readonly string[];
  /** `sasl.oauthbearer.allow.unverified.audience`: an empty list accepts any `aud` claim. */
  readonly allowsAnyAudience: boolean;
  /** The expected issuer; null accepts any issuer. */
  readonly issuer: string | null;
  /** `sasl.oauthbearer.allow.unverified.issuer`: the operator intends `issuer` to be null. */
  readonly allowsAnyIssuer: boolean;
  readonly scopeClaimName: string;
  readonly principalClaimName: string;
  readonly clockSkewSeconds: number;
};

export type BearerRules =
  | ({ readonly kind: 'unsecured' } & UnsecuredTokenRules)
  | ({ readonly kind: 'signed' } & SignedTokenRules);

const URL_KEY = 'sasl.oauthbearer.jwks.endpoint.url';
const VALIDATOR_KEY = 'sasl.oauthbearer.jwt.validator.class';
/** The supported validator classes. With a JWKS URL, DefaultJwtValidator behaves as BrokerJwtValidator. */
const VALIDATORS: readonly string[] = [
  `${PACKAGE}.DefaultJwtValidator`,
  `${PACKAGE}.BrokerJwtValidator`,
];
const REFRESH_KEY = 'sasl.oauthbearer.jwks.endpoint.refresh.ms';
const URL_PROTOCOLS: readonly string[] = ['http:', 'https:', 'file:'];

/** Returns the listener's token validation rules. Throws a `ConfigError` for an invalid config. */
export function readBearerRules(
  listener: ListenerConfig,
  isSigned: boolean,
  { options }: LoginModule,
): BearerRules {
  if (isSigned) {
    checkNoTlsOptions(listener, options);
    return { kind: 'signed', ...readSignedRules(listener) };
  }
  const text = (name: string): string => options.get(`unsecuredValidator${name}`)?.trim() ?? '';
  const clockSkewMs = Number(text('AllowableClockSkewMs'));
  if (!Number.isInteger(clockSkewMs) || clockSkewMs < 0) {
    const key = listener.keyOf('sasl.jaas.config', OAUTHBEARER);
    const message = `${key}: unsecuredValidatorAllowableClockSkewMs is not a valid number of milliseconds`;
    throw new ConfigError(key, null, message, 'a whole number, 0 or more');
  }
  return {
    kind: 'unsecured',
    principalClaimName: text('PrincipalClaimName') || 'sub',
    scopeClaimName: text('ScopeClaimName') || 'scope',
    requiredScope: text('RequiredScope')
      .split(' ')
      .filter((scope) => scope !== ''),
    clockSkewMs,
  };
}

/**
 * Throws a `ConfigError` if the JAAS login module has an `ssl.*` option. Apache Kafka uses these options to connect to
 * the token issuer, so ignoring them would make the broker trust other CAs than the configured ones.
 */
function checkNoTlsOptions(listener: ListenerConfig, options: LoginModule['options']): void {
  const option = [...options.keys()].find((name) => name.startsWith('ssl.'));
  if (option === undefined) return;
  const key = listener.keyOf('sasl.jaas.config', OAUTHBEARER);
  const why =
    'the issuer is verified against the CA certificates of Node; add yours with NODE_EXTRA_CA_CERTS';
  throw new ConfigError(
    key,
    null,
    `${key}: ${option} is not supported: ${why}`,
    'no ssl.* options',
  );
}

function readSignedRules(listener: ListenerConfig): SignedTokenRules {
  const number = (key: string): number => Number(listener.findFor(OAUTHBEARER, key));
  const text = (key: string): string => String(listener.findFor(OAUTHBEARER, key) ?? '').trim();
  const validator = text(VALIDATOR_KEY);
  if (!VALIDATORS.includes(validator)) {
    const key = listener.setKeyOf(VALIDATOR_KEY, OAUTHBEARER);
    const message = `${key}: ${validator} cannot be loaded: Odradek does not run Java classes`;
    throw new ConfigError(key, validator, message, VALIDATORS[0]!);
  }
  const audiences = listener.findFor(OAUTHBEARER, 'sasl.oauthbearer.expected.audience');
  const refreshMs = number(REFRESH_KEY);
  if (refreshMs < 1) throw refuseRefresh(listener, refreshMs);
  return {
    ...readJwksUrl(listener, text(URL_KEY)),
    refreshMs,
    retryBackoffMs: number('sasl.oauthbearer.jwks.endpoint.retry.backoff.ms'),
    retryBackoffMaxMs: number('sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms'),
    audiences: Array.isArray(audiences) ? audiences : [],
    issuer: text('sasl.oauthbearer.expected.issuer') || null,
    allowsAnyAudience: text('sasl.oauthbearer.allow.unverified.audience') === 'true',
    allowsAnyIssuer: text('sasl.oauthbearer.allow.unverified.issuer') === 'true',
    scopeClaimName: text('sasl.oauthbearer.scope.claim.name'),
    principalClaimName: text('sasl.oauthbearer.sub.claim.name'),
    clockSkewSeconds: number('sasl.oauthbearer.clock.skew.seconds'),
  };
}

/** Returns a warning for each claim that is not verified although Apache Kafka would refuse to start for that. */
export function unverifiedClaimWarnings(rules: SignedTokenRules): string[] {
  const warning = (claim: string, effect: string): string =>
    `sasl.oauthbearer.expected.${claim} is not set, so ${effect}. Apache Kafka refuses to start with this configuration: ` +
    `set it, or set sasl.oauthbearer.allow.unverified.${claim}=true to accept any ${claim}`;
  const warnings: string[] = [];
  if (rules.audiences.length === 0 && !rules.allowsAnyAudience)
    warnings.push(warning('audience', 'only tokens without an audience are accepted'));
  if (rules.issuer === null && !rules.allowsAnyIssuer)
    warnings.push(warning('issuer', 'tokens of any issuer are accepted'));
  return warnings;
}

function readJwksUrl(
  listener: ListenerConfig,
  text: string,
): Pick<SignedTokenRules, 'jwksUrl' | 'jwksUrlKey'> {
  const jwksUrlKey = listener.setKeyOf(URL_KEY, OAUTHBEARER);
  const refuse = (why: string): ConfigError => {
    const valid = 'the URL of a JSON Web Key Set: https, http or file';
    return new ConfigError(jwksUrlKey, text, `${jwksUrlKey}: ${why}`, valid);
  };
  if (text === '') throw refuse('no URL is set, so token signatures cannot be verified');
  const jwksUrl = URL.canParse(text) ? new URL(text) : null;
  if (jwksUrl === null || !URL_PROTOCOLS.includes(jwksUrl.protocol)) {
    throw refuse(`${text} is not an https, http or file URL`);
  }
  return { jwksUrl, jwksUrlKey };
}

function refuseRefresh(listener: ListenerConfig, refreshMs: number): ConfigError {
  const key = listener.setKeyOf(REFRESH_KEY, OAUTHBEARER);
  const message = `${key}: invalid refresh interval of ${refreshMs} ms`;
  return new ConfigError(key, String(refreshMs), message, '>= 1');
}

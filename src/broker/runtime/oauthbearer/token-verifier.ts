/** Validates the signed tokens (JWT) of one listener, like Kafka's BrokerJwtValidator. */
import type { JWTPayload, JWTVerifyOptions } from 'jose';
import type { BrokerLogger } from '../../../base/logger.ts';
import { ConfigError } from '../../../protocol/config/config-value.ts';
import { invalidToken, type TokenValidationResult } from '../../../protocol/sasl/sasl-work.ts';
import {
  type SignedTokenRules,
  unverifiedClaimWarnings,
} from '../../core/authentication/bearer-config.ts';
import { validateSignedClaims } from '../../core/authentication/signed-token.ts';
import { IssuerKeys } from './issuer-keys.ts';
import { jose } from './jose.ts';

export class TokenVerifier {
  private readonly rules: SignedTokenRules;
  private readonly keys: IssuerKeys;
  private readonly options: JWTVerifyOptions;

  constructor(rules: SignedTokenRules, logger: BrokerLogger) {
    const { audiences, issuer, clockSkewSeconds } = rules;
    for (const warning of unverifiedClaimWarnings(rules)) logger.warn(warning);
    this.rules = rules;
    this.keys = new IssuerKeys(rules, logger);
    this.options = {
      clockTolerance: clockSkewSeconds,
      requiredClaims: ['exp', 'iat'],
      ...(issuer === null ? {} : { issuer }),
      ...(audiences.length === 0 ? {} : { audience: [...audiences] }),
    };
  }

  /**
   * Loads the keys. Throws a `ConfigError` if their file cannot be used. Unlike in Apache Kafka, an unreachable JWKS
   * endpoint does not fail startup, because the issuer may be starting at the same time.
   */
  async open(): Promise<void> {
    const { jwksUrl, jwksUrlKey } = this.rules;
    const loaded = this.keys.load();
    if (jwksUrl.protocol !== 'file:') {
      loaded.catch(() => {});
      return;
    }
    try {
      await loaded;
    } catch {
      const message = `${jwksUrlKey}: ${jwksUrl.href} is not a readable JSON Web Key Set file`;
      throw new ConfigError(jwksUrlKey, jwksUrl.href, message, 'the URL of a JSON Web Key Set');
    }
  }

  close(): void {
    this.keys.close();
  }

  async validateToken(token: string): Promise<TokenValidationResult> {
    try {
      return validateSignedClaims(await this.verify(token), this.rules);
    } catch (error) {
      return invalidToken(error instanceof Error ? error.message : String(error));
    }
  }

  private async verify(token: string): Promise<JWTPayload> {
    const { decodeProtectedHeader, jwtVerify, errors } = jose();
    let failure: Error = new errors.JWKSNoMatchingKey();
    // A token without `kid` may match several keys.
    for (const key of await this.keys.find(decodeProtectedHeader(token))) {
      try {
        return (await jwtVerify(token, key, this.options)).payload;
      } catch (error) {
        if (!(error instanceof errors.JWSSignatureVerificationFailed)) throw error;
        failure = error;
      }
    }
    throw failure;
  }
}

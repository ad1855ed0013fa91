/**
 * Replaces passwords, tokens and keys with substitutes for a recording. Equal secrets get equal substitutes, so the
 * recording contains no secret and its replay still has the same outcomes.
 */
import { hmac } from '../../../base/hash.ts';
import { javaTrim } from '../../../base/text/java-trim.ts';
import { findBrokerDefinition } from '../../../protocol/config/config-definitions.ts';
import { ConfigResourceType } from '../../../protocol/config/resource-type.ts';
import { JaasError, mapJaasOptionValues, parseJaasConfig } from '../../../protocol/sasl/jaas.ts';
import { AUTHORIZER_KEYS } from '../../core/config/kafka-config.ts';
import { readTokenKey, tokenHmac } from '../../core/metadata/delegation-token.ts';
import type { NodeView } from '../../node/node-view.ts';

const JAAS_KEY = /(^|\.)sasl\.jaas\.config$/;
/** The prefix that scopes a config to one SASL mechanism of one listener. Any config can have it. */
const MECHANISM_PREFIX = /^listener\.name\.[^.]*\.[^.]*\./;
/** The JAAS login module options that the broker reads and that are not secret. */
const NON_SECRET_OPTION = /^(?:username|tokenauth|unsecured\w*)$/;
/** Matches the token in an OAUTHBEARER message. */
const BEARER_TOKEN = /auth=bearer +([ -~]+)/di;
/** Matches a JWT with an empty signature. It is not redacted: the broker itself must parse it, and it is not secret. */
const UNSIGNED_TOKEN = /^[^.]*\.[^.]*\.$/;
/**
 * Matches the proof in each side's final SCRAM message. Together with the salt, it allows offline password guessing.
 */
const PROOF = /(?:,p|^v)=([^,]*)$/d;

/** The config and image from which delegation tokens are looked up. */
export type TokenHolder = Pick<NodeView, 'config' | 'image'>;

/** Returns whether a config's value is secret. An unknown broker config counts as secret, as in DescribeConfigs. */
export function isSecretConfig(resourceType: number, name: string): boolean {
  const definition =
    findBrokerDefinition(name) ?? findBrokerDefinition(name.replace(MECHANISM_PREFIX, ''));
  if (definition === undefined) {
    return resourceType === ConfigResourceType.BROKER && !AUTHORIZER_KEYS.includes(name);
  }
  return definition.type === 'PASSWORD';
}

export class PasswordRedactor {
  private readonly key: Buffer;

  /** `key` must be random and never stored, so that passwords cannot be guessed from their substitutes. */
  constructor(key: Buffer) {
    this.key = key;
  }

  /** Returns a node's config properties with the secret values redacted. */
  redactProperties(properties: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
    return new Map(
      [...properties].map(([name, value]) => {
        const isSecret = isSecretConfig(ConfigResourceType.BROKER, name);
        return [name, isSecret ? this.redactConfig(name, value) : value];
      }),
    );
  }

  /** Redacts the value of a secret config (`isSecretConfig`), keeping its length in bytes. */
  redactConfig(name: string, value: string): string {
    if (JAAS_KEY.test(name) && isJaasConfig(value)) {
      return mapJaasOptionValues(value, (option, it) =>
        NON_SECRET_OPTION.test(option) ? it : this.substitute(it, Buffer.byteLength(it)),
      );
    }
    // The config parser trims values, so the secret is the trimmed text. Replace only that text, and leave the
    // whitespace around it unchanged.
    const secret = javaTrim(value);
    return value.replace(secret, () => this.substitute(secret, Buffer.byteLength(secret)));
  }

  /** Redacts a SASL message in place: the PLAIN password, the OAUTHBEARER token, or the SCRAM proof. */
  redactSaslMessage(token: Buffer): void {
    if (token.includes(0)) {
      this.inPlainLogin(token);
      return;
    }
    const text = token.toString('latin1');
    const [start = 0, end = 0] = BEARER_TOKEN.exec(text)?.indices?.[1] ?? [];
    const bearer = text.slice(start, end);
    if (bearer === '') redactProof(token, text);
    else if (!UNSIGNED_TOKEN.test(bearer)) {
      const hidden = this.substitute(bearer, bearer.length);
      // Replace only base64url characters. Dots and other characters determine whether the token is well-formed.
      token.write(
        bearer.replace(/[-\w]/g, (_, at: number) => hidden[at]!),
        start,
        'latin1',
      );
    }
  }

  /** Returns the substitute for a delegation token's HMAC: the HMAC of the token id under the redacted key. */
  redactTokenHmac(secret: Buffer, { config, image }: TokenHolder): Buffer {
    const key = readTokenKey(config);
    if (key !== null) {
      for (const id of image.delegationTokens.keys()) {
        if (!tokenHmac(key, id).equals(secret)) continue;
        return tokenHmac(Buffer.from(this.substitute(key.toString(), key.length)), id);
      }
    }
    return Buffer.alloc(secret.length);
  }

  /**
   * Redacts the password of a SASL/PLAIN message in place: everything after the second NUL (RFC 4616), or after the
   * first if there is only one. Messages of other mechanisms contain no NUL.
   */
  private inPlainLogin(token: Buffer): void {
    const nameStart = token.indexOf(0) + 1;
    let start = token.indexOf(0, nameStart) + 1 || nameStart;
    while (start > 0 && start < token.length) {
      const next = token.indexOf(0, start);
      const end = next < 0 ? token.length : next;
      token.write(
        this.substitute(token.toString('utf8', start, end), end - start),
        start,
        'latin1',
      );
      start = next + 1;
    }
  }

  private substitute(secret: string, sizeBytes: number): string {
    let text = '';
    for (let part = 0; text.length < sizeBytes; part++) {
      text += hmac('sha256', this.key, Buffer.from(`${part} ${secret}`)).toString('base64url');
    }
    return text.slice(0, sizeBytes);
  }
}

/**
 * Overwrites a SCRAM proof with valid base64. A replay does not need the proof, because the recording stores whether it
 * was correct (`Secrets.areEqual`).
 */
function redactProof(token: Buffer, text: string): void {
  const [start = 0, end = 0] = PROOF.exec(text)?.indices?.[1] ?? [];
  token.write(text.slice(start, end).replace(/[A-Za-z0-9+/]/g, 'A'), start, 'latin1');
}

function isJaasConfig(text: string): boolean {
  try {
    parseJaasConfig(text);
    return true;
  } catch (error) {
    if (error instanceof JaasError) return false;
    throw error;
  }
}

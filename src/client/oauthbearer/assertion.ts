/**
 * The signed assertion with which a client authenticates to the issuer (RFC 7523, KIP-1139, KIP-1258). Its files are read
 * for each request, so that they can be rotated.
 */
import { type KeyObject, randomUUID, sign } from 'node:crypto';
import { messageOf } from '../../base/error-message.ts';
import { parseWithBigInts } from '../../base/json/exact-json.ts';
import { isObject } from '../../base/json/is-object.ts';
import { readUserPem, readUserText } from '../../platform/files/user-file.ts';
import { wallMs } from '../../platform/real-time.ts';
import { privateKeyOf } from '../../platform/tls/pem.ts';
import { KafkaError, propertyError } from '../kafka-error.ts';
import { encodeJwtParts, type JsonRecord } from './jwt.ts';
import type { LoginSettings } from './login-settings.ts';

type Template = { readonly header?: JsonRecord; readonly payload?: JsonRecord };

const PREFIX = 'sasl.oauthbearer.assertion.';
const FILE_KEY = `${PREFIX}file`;
const PRIVATE_KEY = `${PREFIX}private.key.file`;
const PASSPHRASE_KEY = `${PREFIX}private.key.passphrase`;
const TEMPLATE_KEY = `${PREFIX}template.file`;

/** Whether the client credentials grant uses an assertion in place of the secret. */
export function hasAssertion(settings: LoginSettings): boolean {
  return settings.has(FILE_KEY) || settings.has(`${PREFIX}claim.iss`);
}

/** Returns a function that returns a current assertion, or throws a `KafkaError`. */
export function readAssertion(settings: LoginSettings): () => string {
  const file = settings.optional(FILE_KEY);
  if (file !== null) return () => fromFile(FILE_KEY, file, (text) => text.trim());
  const keyFile = settings.optional(PRIVATE_KEY);
  if (keyFile === null) throw new KafkaError(`an assertion requires ${PRIVATE_KEY} or ${FILE_KEY}`);
  const passphrase = settings.text(PASSPHRASE_KEY);
  const templateFile = settings.optional(TEMPLATE_KEY);
  const alg = settings.text(`${PREFIX}algorithm`)!.toUpperCase();
  const [expSeconds, nbfSeconds] = ['exp', 'nbf'].map((it) =>
    settings.number(`${PREFIX}claim.${it}.seconds`),
  );
  const hasId = settings.find(`${PREFIX}claim.jti.include`) === true;
  const [aud, iss, sub] = ['aud', 'iss', 'sub'].map(
    (it) => settings.optional(`${PREFIX}claim.${it}`) ?? undefined,
  );
  return () => {
    const key = fromFile(
      PRIVATE_KEY,
      keyFile,
      (text) => signingKeyOf(text, passphrase, alg),
      readUserPem,
    );
    const template = templateFile === null ? {} : fromFile(TEMPLATE_KEY, templateFile, templateOf);
    const iat = Math.floor(wallMs() / 1000);
    const times = { iat, exp: iat + expSeconds!, nbf: iat - nbfSeconds! };
    const content = encodeJwtParts(
      { ...template.header, alg, typ: 'JWT' },
      { aud, iss, sub, ...template.payload, ...times, ...(hasId && { jti: randomUUID() }) },
    );
    const signature = sign('sha256', Buffer.from(content), { key, dsaEncoding: 'ieee-p1363' });
    return `${content}.${signature.toString('base64url')}`;
  };
}

/** Reads and parses the file of the setting `key`. Throws a `KafkaError` that names the setting. */
export function fromFile<Result>(
  key: string,
  path: string,
  parse: (text: string) => Result,
  read: (path: string) => string = readUserText,
): Result {
  try {
    return parse(read(path));
  } catch (error) {
    throw propertyError(key, messageOf(error));
  }
}

/** Java also takes the Base64 of a PKCS #8 key without the lines around it. */
function signingKeyOf(text: string, passphrase: string | null, alg: string): KeyObject {
  const name = passphrase === null ? 'PRIVATE KEY' : 'ENCRYPTED PRIVATE KEY';
  const pem = text.includes('-BEGIN')
    ? text
    : `-----BEGIN ${name}-----${text}-----END ${name}-----`;
  const key = privateKeyOf(pem, passphrase, PASSPHRASE_KEY);
  const fits =
    alg === 'RS256'
      ? key.asymmetricKeyType === 'rsa'
      : key.asymmetricKeyDetails?.namedCurve === 'prime256v1';
  if (fits) return key;
  const wanted = alg === 'RS256' ? 'an RSA key' : 'an EC key on the curve P-256';
  throw new Error(`${PREFIX}algorithm is ${alg}, which requires ${wanted}`);
}

function templateOf(text: string): Template {
  try {
    const template = parseWithBigInts(text);
    if (
      isObject(template) &&
      isObject(template['header'] ?? {}) &&
      isObject(template['payload'] ?? {})
    )
      return template;
  } catch {
    // The parser's message would quote the file, which may be a key that was named by mistake.
  }
  throw new Error('expected a JSON object with the objects "header" and "payload"');
}

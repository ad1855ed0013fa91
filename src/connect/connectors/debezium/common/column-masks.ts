/** The settings that hide a column's value. Their names contain their arguments, as in `column.mask.with.8.chars`. */
import { createHash, getHashes } from 'node:crypto';
import type { Problem, RawConfig } from '../../../data/config.ts';
import type { Schema, Value } from '../../../data/data.ts';
import { checkPatterns, matchesAny } from '../../sql/name-patterns.ts';

export type Mask = { readonly parameters: Record<string, string>; apply(value: Value): Value };

const TRUNCATE = /^column\.truncate\.to\.(\d{1,9})\.chars$/;
const STARS = /^column\.mask\.with\.(\d{1,6})\.chars$/;
const HASH = /^column\.mask\.hash\.(v2\.)?([^.]+)\.with\.salt\.(.+)$/;

function maskSettings(raw: RawConfig): [string, string][] {
  return Object.entries(raw).flatMap(([key, list]) =>
    /^column\.(mask|truncate)\./.test(key) && list ? [[key, list]] : [],
  );
}

/** Converts a Java algorithm name, such as SHA-256 or SHA-512/224, to OpenSSL's. */
function hashName(javaName: string): string {
  return javaName.toLowerCase().replace(/^sha-/, 'sha').replace('/', '-');
}

export function checkColumnMasks(raw: RawConfig): Problem[] {
  return maskSettings(raw).flatMap(([key, list]) => {
    const algorithm = HASH.exec(key)?.[2];
    const isValid = algorithm
      ? getHashes().includes(hashName(algorithm))
      : TRUNCATE.test(key) || STARS.test(key);
    const reason = isValid
      ? checkPatterns(list)
      : 'The name has an invalid length or hash algorithm';
    return reason === undefined ? [] : [{ key, message: `${key}: ${reason}` }];
  });
}

/** Returns the mask of a column, or null. Masks apply to strings, and truncation also to bytes. A hash is cut to `lengthMax`. */
export function maskOf(
  raw: RawConfig,
  column: string,
  schema: Schema,
  lengthMax: number | undefined,
): Mask | null {
  const [key = ''] = maskSettings(raw).find(([, list]) => matchesAny(list)(column)) ?? [];
  const length = TRUNCATE.exec(key)?.[1];
  if (
    length !== undefined &&
    schema.name === undefined &&
    (schema.type === 'string' || schema.type === 'bytes')
  ) {
    const apply = (value: Value): Value =>
      (value as string | Uint8Array | null)?.slice(0, Number(length)) ?? null;
    return { parameters: { truncateLength: length }, apply };
  }
  if (schema.type !== 'string') return null;
  const parameters = { masked: 'true' };
  const starCount = STARS.exec(key)?.[1];
  if (starCount !== undefined) return { parameters, apply: () => '*'.repeat(Number(starCount)) };
  const [, isV2, algorithm, salt] = HASH.exec(key) ?? [];
  if (algorithm === undefined) return null;
  const digest = (text: string): string =>
    createHash(hashName(algorithm))
      .update(salt!)
      .update(isV2 ? text : javaSerialized(text))
      .digest('hex');
  return {
    parameters,
    apply: (value) => (value === null ? null : digest(value as string).slice(0, lengthMax)),
  };
}

/** The first version of the hash covers a string as Java's `ObjectOutputStream` writes it, in modified UTF-8. */
function javaSerialized(text: string): Buffer {
  const bytes: number[] = [];
  for (let at = 0; at < text.length; at++) {
    const unit = text.charCodeAt(at);
    if (unit > 0 && unit < 0x80) bytes.push(unit);
    else if (unit < 0x800) bytes.push(0xc0 | (unit >> 6), 0x80 | (unit & 0x3f));
    else bytes.push(0xe0 | (unit >> 12), 0x80 | ((unit >> 6) & 0x3f), 0x80 | (unit & 0x3f));
  }
  const length = bytes.length.toString(16);
  const header =
    bytes.length <= 0xffff ? `74${length.padStart(4, '0')}` : `7c${length.padStart(16, '0')}`;
  return Buffer.concat([Buffer.from(`aced0005${header}`, 'hex'), Buffer.from(bytes)]);
}

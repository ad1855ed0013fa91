/** Reads CA certificates from where OpenSSL takes them: a PEM file, or a directory. */
import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { UserError } from '../../base/user-error.ts';
import { listUserDirectory, readUserPem } from '../files/user-file.ts';

/** OpenSSL trusts only the files of a directory that are named after the hash of their subject. */
const HASHED_NAME = /^[0-9a-f]{8}\.\d+$/;

/** Returns the certificates as PEM text. Throws a `UserError`. */
export function readCaCertificates(path: string): string {
  if (!existsSync(path) || !statSync(path).isDirectory()) return readUserPem(path);
  const files = listUserDirectory(path)
    .filter((name) => HASHED_NAME.test(name))
    .map((name) => join(path, name))
    .filter((file) => existsSync(file));
  if (files.length > 0) return files.map(readUserPem).join('\n');
  throw new UserError(
    `the directory ${path} has no certificate under a hashed name: run "openssl rehash ${path}", or name a file`,
  );
}

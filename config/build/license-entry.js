// Returns a package's entry for LICENSES.txt. A package that ships without a licence file needs one in `licenses/`.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../..', import.meta.url));
/**
 * The folders with the licences of prebuilt addons, whose own packages have none.
 * @type {readonly (readonly [prefix: string, folder: string])[]}
 */
const ADDONS = [
  ['@antoniomuso/lz4-napi-', 'node_modules/lz4-napi'],
  ['@node-rs/crc32-', 'node_modules/@node-rs/crc32'],
  ['@koromix/', 'config/release/koffi'],
];

/**
 * Throws if no text is found, because the package could then not be distributed.
 * @param {string} directory The folder of the package.
 * @returns {string}
 */
export function licenseEntry(directory) {
  const { name, version, license } = JSON.parse(
    readFileSync(join(directory, 'package.json'), 'utf8'),
  );
  const addon = ADDONS.find(([prefix]) => name.startsWith(prefix));
  const folder = addon === undefined ? directory : join(root, addon[1]);
  const shipped = readdirSync(folder).find((it) => /^licen[cs]e/i.test(it));
  const kept = `config/build/licenses/${name.replace('/', '+')}.txt`;
  const path = shipped === undefined ? join(root, kept) : join(folder, shipped);
  const text = existsSync(path) ? readFileSync(path, 'utf8').trim() : '';
  if (text === '') throw new Error(`${name} ${version} has no licence text: add ${kept}`);
  return `${name} ${version} (${license})\n\n${text}\n`;
}

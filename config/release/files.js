// File and process helpers of the release scripts.
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { createWriteStream, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { fileURLToPath } from 'node:url';
import { ZipFile } from 'yazl';

/**
 * A file to put into an archive.
 * @typedef {{ path: string, content: Buffer, isExecutable?: boolean }} Entry
 */

export const root = fileURLToPath(new URL('../..', import.meta.url));
/**
 * The links are missing until the project has a public repository.
 * @type {{ version: string, license: string, keywords: string[], homepage?: string, bugs?: string, repository?: { url: string } }}
 */
export const manifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
export const { version } = manifest;

/** The timestamp of all zip entries, so that the same input produces the same archive. */
const ZIP_TIME = new Date(2020, 0, 1);

/** Returns the version in the form of PEP 440: `1.0.0-rc.1` becomes `1.0.0rc1`. */
export function pythonVersion() {
  const found = /^([\d.]+)(?:-(?:(a)lpha|(b)eta|(rc))\.(\d+))?$/.exec(version);
  if (found !== null) return found.slice(1).join('');
  throw new Error(`version ${version} has no Python form: use -alpha.N, -beta.N or -rc.N`);
}

/**
 * Runs a command and resolves to its standard output. Rejects with all of its output if it fails.
 * @param {string} command
 * @param {readonly string[]} args
 * @param {string} cwd
 * @returns {Promise<string>}
 */
export function run(command, args, cwd) {
  return new Promise((resolve, reject) => {
    execFile(command, args, { cwd, maxBuffer: Number.POSITIVE_INFINITY }, (error, stdout) => {
      if (error === null) resolve(stdout);
      else if (error.code === 'ENOENT') reject(new Error(`${command} is not on the PATH`));
      else reject(new Error(`${error.message}${stdout}`));
    });
  });
}

/**
 * @param {Buffer | string} content
 * @param {'hex' | 'base64url'} encoding
 */
export function sha256(content, encoding = 'hex') {
  return createHash('sha256').update(content).digest(encoding);
}

/**
 * Reads all files below a directory, sorted by path.
 * @param {string} directory
 * @returns {Entry[]}
 */
export function readTree(directory) {
  return readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => relative(directory, join(entry.parentPath, entry.name)))
    .sort()
    .map((path) => ({ path, content: readFileSync(join(directory, path)) }));
}

/**
 * @param {string} directory
 * @param {readonly Entry[]} entries
 */
export function writeTree(directory, entries) {
  for (const { path, content, isExecutable } of entries) {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), content, { mode: isExecutable ? 0o755 : 0o644 });
  }
}

/**
 * Moves entries into a directory of the archive.
 * @param {string} directory
 * @param {readonly Entry[]} entries
 * @returns {Entry[]}
 */
export function below(directory, entries) {
  return entries.map((entry) => ({ ...entry, path: `${directory}/${entry.path}` }));
}

/**
 * @param {string} path
 * @param {readonly string[]} lines
 * @returns {Entry}
 */
export function textEntry(path, lines) {
  return { path, content: Buffer.from(`${lines.join('\n')}\n`) };
}

/**
 * Returns the index with which a launcher unpacks entries into the cache: a content hash that names the cache
 * directory, and then the size and path of each file, one per line.
 * @param {readonly Entry[]} entries
 */
export function indexOf(entries) {
  const hash = sha256(entries.map(({ path, content }) => `${sha256(content)} ${path}\n`).join(''));
  const lines = entries.map(({ path, content }) => `${content.length} ${path}`);
  return textEntry('index.txt', [`${version}-${hash.slice(0, 16)}`, ...lines]);
}

/**
 * @param {string} file
 * @param {readonly Entry[]} entries
 */
export async function writeZip(file, entries) {
  const zip = new ZipFile();
  for (const { path, content, isExecutable } of entries) {
    const mode = isExecutable ? 0o100755 : 0o100644;
    zip.addBuffer(content, path, { mode, mtime: ZIP_TIME, forceDosTimestamp: true });
  }
  zip.end();
  await pipeline(zip.outputStream, createWriteStream(file));
}

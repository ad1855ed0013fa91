// Downloads the builds for macOS from the Node project's site, or from the mirror in NODEJS_ORG_MIRROR. The npm packages
// of these builds lack Node's recent security fixes.
import { once } from 'node:events';
import { Parser } from 'tar';
import { sha256 } from './files.js';
import { NODE_22, PLATFORMS } from './platforms.js';

/** @import { Entry } from './files.js' */
/** @import { MacosNode, Platform } from './platforms.js' */

const SITE = (process.env['NODEJS_ORG_MIRROR'] || 'https://nodejs.org/dist').replace(/\/$/, '');
const EXECUTABLE = 'bin/node';
/** The files of an archive that a release needs. */
const NEEDED = [EXECUTABLE, 'LICENSE'];
const DOWNLOAD_TIMEOUT_MS = 10 * 60_000;

/** Resolves to the text of macos-node.json for the Node project's builds of `NODE_22`. */
export async function macosNodePin() {
  /** @type {MacosNode} */
  const pin = { source: 'nodejs.org', version: NODE_22, sha256: { x64: '', arm64: '' } };
  for (const platform of PLATFORMS.filter(({ os }) => os === 'darwin')) {
    for (const { path, content } of await downloadFromSite(platform, NODE_22))
      if (path === EXECUTABLE) pin.sha256[platform.cpu] = sha256(content);
  }
  return `${JSON.stringify(pin, null, 2)}\n`;
}

/**
 * Resolves to Node's executable and licence. Rejects unless their archive has the checksum that the site lists.
 * @param {Platform} platform
 * @param {string} version
 */
export async function downloadFromSite({ os, cpu }, version) {
  const name = `node-v${version}-${os}-${cpu}`;
  const file = `${name}.tar.gz`;
  const sumsUrl = `${SITE}/v${version}/SHASUMS256.txt`;
  const lines = String(await download(sumsUrl)).split('\n');
  const [checksum] = lines.map((it) => it.split(/\s+/)).find((it) => it[1] === file) ?? [];
  if (checksum === undefined) throw new Error(`${sumsUrl} does not list ${file}`);
  const archive = await download(`${SITE}/v${version}/${file}`);
  if (sha256(archive) !== checksum)
    throw new Error(`${file} does not have the SHA-256 checksum that ${sumsUrl} lists`);
  const entries = await readNeeded(archive, name);
  const missing = NEEDED.find((path) => !entries.some((it) => it.path === path));
  if (missing !== undefined) throw new Error(`${file} does not contain ${missing}`);
  return entries;
}

/** @param {string} url */
async function download(url) {
  try {
    const response = await fetch(url, { signal: AbortSignal.timeout(DOWNLOAD_TIMEOUT_MS) });
    if (!response.ok) throw new Error(`HTTP ${response.status}`);
    return Buffer.from(await response.arrayBuffer());
  } catch (error) {
    const { message, cause } = /** @type {Error & { cause?: Error }} */ (error);
    throw new Error(`cannot download ${url}: ${cause?.message || message}`);
  }
}

/**
 * @param {Buffer} archive
 * @param {string} folder The folder that has all files of the archive.
 * @returns {Promise<Entry[]>}
 */
async function readNeeded(archive, folder) {
  /** @type {Promise<Entry>[]} */
  const entries = [];
  const parser = new Parser({
    strict: true,
    filter: (path) => NEEDED.some((it) => path === `${folder}/${it}`),
    onReadEntry: (entry) => {
      const path = entry.path.slice(folder.length + 1);
      const isExecutable = path === EXECUTABLE;
      entries.push(entry.concat().then((content) => ({ path, content, isExecutable })));
    },
  });
  await Promise.all([once(parser, 'end'), parser.end(archive)]);
  return Promise.all(entries);
}

// Builds the blob of an executable with a startup snapshot. Node runs launcher/snapshot.js for that.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const TIMEOUT_MS = 300_000;

/**
 * @param {string} node
 * @param {readonly string[]} args The arguments with which Node builds the blob.
 * @param {string} work The directory that contains the package as `app`.
 * @param {string} blob The file that Node writes.
 */
export async function buildSnapshot(node, args, work, blob) {
  // The output goes to a file, because Node uses a socket for a pipe.
  const logPath = join(work, 'snapshot.log');
  const log = openSync(logPath, 'w');
  // The environment is empty, because the broker and Node read settings from it.
  const builder = spawn(node, ['--expose-internals', '--no-warnings', ...args], {
    cwd: work,
    env: {},
    stdio: ['ignore', log, log],
    timeout: TIMEOUT_MS,
    killSignal: 'SIGKILL',
  });
  closeSync(log);
  const [code, signal] = await once(builder, 'exit');
  if (code !== 0) {
    throw new Error(`the snapshot's build ended with ${code ?? signal}\n${readFileSync(logPath)}`);
  }
  checkIsClean(readFileSync(blob), work);
}

/**
 * Throws if the blob contains the state of the broker that ran during the build: its paths or its ids.
 * @param {Buffer} blob
 * @param {string} work
 */
function checkIsClean(blob, work) {
  const properties = readFileSync(join(work, 'data', 'meta.properties'), 'utf8');
  const ids = properties.match(/(?<=^(cluster|directory)\.id=).+/gm) ?? [];
  if (ids.length !== 2)
    throw new Error('expected a cluster id and a directory id in meta.properties');
  const found = [join(work, 'data'), join(work, 'app'), ...ids].find((text) => blob.includes(text));
  if (found !== undefined) throw new Error(`the snapshot contains "${found}" from its build`);
}

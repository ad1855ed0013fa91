// Builds the stand-alone command: a Node single executable application for Linux and Windows, and an archive for macOS.
// Injecting into Node for macOS would break its code signature, and Node does not support injection on Intel Macs.
import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'rolldown';
import { buildSnapshot } from './build-snapshot.js';
import { below, indexOf, root, run, textEntry, version, writeTree } from './files.js';
import { nodeBuild } from './node-build.js';
import { notice, writeBill } from './notices.js';
import { hostPlatform } from './platforms.js';

/** @import { Runtime } from './runtime.js' */

/** The marker in Node's executable that postject flips to announce an injected application. */
const SEA_FUSE = 'NODE_SEA_FUSE_fce680ab2cc467b6e072b8b5df1996b2';
/** A V8 snapshot must be built by the target's own Node, so it is limited to the platform that builds and tests releases. */
const SNAPSHOT_PLATFORM = 'linux-x64';

/**
 * Resolves to the name of the file that it has written to `out`.
 * @param {Runtime} runtime
 * @param {string} out
 * @param {string} work
 */
export function buildExecutable(runtime, out, work) {
  const buildForm = runtime.platform.os === 'darwin' ? buildArchive : buildSingleFile;
  const name = `odradek-${version}-${runtime.platform.name}`;
  return buildForm(runtime, name, out, mkdtempSync(join(work, 'executable-')));
}

/**
 * @param {Runtime} runtime
 * @param {string} name
 * @param {string} out
 * @param {string} work
 */
async function buildSingleFile({ platform, node, app, licenses, components }, name, out, work) {
  const isWindows = platform.os === 'win32';
  const file = isWindows ? `${name}.exe` : name;
  const unpacked = [...app, notice, await writeBill(out, file, components), licenses];
  const assets = [indexOf(unpacked), ...unpacked];
  writeTree(work, assets);
  const config = {
    output: join(work, 'blob'),
    disableExperimentalSEAWarning: true,
    assets: Object.fromEntries(assets.map(({ path }) => [path, join(work, path)])),
  };
  const hasSnapshot = platform.name === SNAPSHOT_PLATFORM && platform === hostPlatform();
  // Relative paths keep the directories of the build machine out of the executable.
  const main = 'launcher.cjs';
  await build({
    cwd: root,
    platform: 'node',
    input: `config/release/launcher/${hasSnapshot ? 'snapshot' : 'plain'}.js`,
    output: { file: join(work, main), format: 'cjs' },
  });
  writeFileSync(
    join(work, 'sea.json'),
    JSON.stringify({ ...config, main, useSnapshot: hasSnapshot }),
  );
  const seaArgs = ['--experimental-sea-config', 'sea.json'];
  if (hasSnapshot) {
    // A snapshot contains the path of the Node that built it, which must not name the user's home directory.
    writeTree(work, [node]);
    await buildSnapshot(join(work, node.path), seaArgs, work, config.output);
  } else {
    // A blob without a snapshot is portable between platforms, but not between Node versions.
    const hostNode = await nodeBuild(hostPlatform(), platform.nodeVersion);
    await run(hostNode.path, seaArgs, work);
  }
  const content = isWindows ? withoutSignature(node.content) : node.content;
  writeFileSync(join(out, file), content, { mode: 0o755 });
  const postject = join(root, 'node_modules/postject/dist/cli.js');
  const args = [join(out, file), 'NODE_SEA_BLOB', config.output, '--sentinel-fuse', SEA_FUSE];
  await run(process.execPath, [postject, ...args], root);
  return file;
}

/**
 * Removes the Authenticode signature from a 64-bit Windows executable. Injection invalidates the signature, and Windows
 * treats an invalid one as tampering.
 * @param {Buffer} executable
 */
function withoutSignature(executable) {
  const optionalHeader = executable.readUInt32LE(0x3c) + 24;
  // The certificate table is the fifth data directory: a file offset and a size. The table itself ends the file.
  const directory = optionalHeader + 112 + 4 * 8;
  const unsigned = Buffer.from(
    executable.subarray(0, executable.readUInt32LE(directory) || undefined),
  );
  return unsigned.fill(0, directory, directory + 8);
}

/**
 * @param {Runtime} runtime
 * @param {string} name
 * @param {string} out
 * @param {string} work
 */
async function buildArchive({ node, app, licenses, components }, name, out, work) {
  const file = `${name}.tar.gz`;
  const command = textEntry('bin/odradek', [
    '#!/bin/sh',
    '# Follows symbolic links to this script. `readlink -f` requires macOS 12.3.',
    'script=$0',
    'while [ -L "$script" ]; do',
    '  target=$(readlink "$script")',
    '  case $target in /*) script=$target ;; *) script=$(dirname "$script")/$target ;; esac',
    'done',
    'libexec=$(dirname "$script")/../libexec',
    'exec "$libexec/node" "$libexec/app/bin/odradek.js" "$@"',
  ]);
  const entries = [
    { ...command, isExecutable: true },
    licenses,
    notice,
    await writeBill(out, file, components),
    ...below('libexec', [node, ...app]),
  ];
  writeTree(join(work, name), entries);
  await run('tar', ['czf', join(out, file), name], work);
  return file;
}

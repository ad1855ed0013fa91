// How the Node project's builds for macOS are pinned and downloaded, and how the release workflow insists on them.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { MACOS_NODE_FILE, NODE_22 } from '../../../config/release/platforms.js';
import { run, temporaryDirectory } from '../../support/run.js';
import {
  archiveOf,
  copyOfCheckout,
  executableOf,
  serveSite,
  sha256,
  siteFiles,
} from './node-site-mock.js';

const OUTDATED = JSON.stringify({ source: 'nodejs.org', version: '22.0.0', sha256: {} });
const PRINT_BUILD = `
  import { readFileSync } from 'node:fs';
  import { nodeBuild } from './config/release/node-build.js';
  import { PLATFORMS } from './config/release/platforms.js';
  const { content, directory } = await nodeBuild(PLATFORMS.find(({ name }) => name === 'macos-arm64'));
  console.log(\`\${content}, \${readFileSync(directory + '/LICENSE')}\`);`;

let cwd;
beforeEach(() => {
  cwd = copyOfCheckout(['config/release']);
  const repository = { url: 'git+https://github.com/example/odradek.git' };
  const manifest = { type: 'module', version: '3.0.0', repository };
  writeFileSync(join(cwd, 'package.json'), JSON.stringify(manifest));
  writeFileSync(join(cwd, MACOS_NODE_FILE), OUTDATED);
});

const node = (args, env, exitCode) => run(process.execPath, args, { cwd, env, exitCode });
const pin = async (files, exitCode) =>
  node(['config/release/pin-node.js'], await serveSite(files), exitCode);
const pinned = () => readFileSync(join(cwd, MACOS_NODE_FILE), 'utf8');

async function printBuild(files, exitCode) {
  const env = { ...(await serveSite(files)), RELEASE_CACHE: temporaryDirectory('cache') };
  return node(['--input-type=module', '--eval', PRINT_BUILD], env, exitCode);
}

it("a release takes the pinned Node for macOS from the Node project's site, and no other", async () => {
  await pin(siteFiles());
  expect(JSON.parse(pinned())).toEqual({
    source: 'nodejs.org',
    version: NODE_22,
    sha256: { x64: sha256(executableOf('x64')), arm64: sha256(executableOf('arm64')) },
  });
  expect(await printBuild(siteFiles())).toBe('Node for arm64, MIT\n');
  const replaced = siteFiles(() => 'replaced');
  expect(await printBuild(replaced, 1)).toContain(
    `does not have the SHA-256 checksum ${sha256(executableOf('arm64'))}`,
  );
});

it.each([
  ['a damaged archive', archiveOf('arm64'), 'damaged', /arm64\.tar\.gz does not have the SHA-256/],
  ['a missing archive', archiveOf('arm64'), undefined, /cannot download \S+\.gz: HTTP 404/],
  ['a page in place of the checksums', 'SHASUMS256.txt', '<html>', /does not list node-v/],
])('Node for macOS is not pinned after %s', async (_, name, content, message) => {
  expect(await pin(siteFiles().set(name, content), 1)).toMatch(message);
  expect(pinned()).toBe(OUTDATED);
});

it('Node for macOS is not pinned from an archive without the executable', async () => {
  const files = siteFiles(() => undefined);
  expect(await pin(files, 1)).toContain('does not contain bin/node');
});

it('the release workflow refuses an outdated Node, another repository and another tag', async () => {
  const workflow = {
    GITHUB_SERVER_URL: 'https://github.com',
    GITHUB_REPOSITORY: 'example/odradek',
    GITHUB_REF_TYPE: 'tag',
    GITHUB_REF_NAME: 'v3.0.0',
  };
  const check = (env, exitCode) =>
    node(['config/release/check-commit.js'], { ...workflow, ...env }, exitCode);
  expect(await check({}, 1)).toMatch(/^macOS has Node 22\.0\.0 .* run npm run release:node\n$/);
  await pin(siteFiles());
  expect(await check({})).toBe('');
  expect(await check({ GITHUB_REF_TYPE: 'branch', GITHUB_REF_NAME: 'main' })).toBe('');
  expect(await check({ GITHUB_REF_NAME: 'v3.0.1' }, 1)).toMatch(/^the tag is v3\.0\.1/);
  expect(await check({ GITHUB_REPOSITORY: 'Example/odradek' }, 1)).toMatch(
    /does not name the repo/,
  );
});

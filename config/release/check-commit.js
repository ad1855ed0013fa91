// Fails unless this commit can be released from the repository of the workflow that runs this script. A registry accepts a
// version only once, so a wrong name or an outdated Node could not be corrected afterwards.
import { readFileSync } from 'node:fs';
import { NODE_22, PLATFORMS } from './platforms.js';

const { GITHUB_SERVER_URL, GITHUB_REPOSITORY, GITHUB_REF_TYPE, GITHUB_REF_NAME } = process.env;
const manifest = JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8'));

const url = `git+${GITHUB_SERVER_URL}/${GITHUB_REPOSITORY}.git`;
if (manifest.repository?.url !== url)
  fail(`package.json does not name the repository ${url}: see docs/internals/releasing.md`);
if (GITHUB_REF_TYPE === 'tag' && GITHUB_REF_NAME !== `v${manifest.version}`)
  fail(`the tag is ${GITHUB_REF_NAME}, but package.json has the version ${manifest.version}`);
const outdated = PLATFORMS.find(
  ({ os, nodeVersion }) => os === 'darwin' && nodeVersion !== NODE_22,
);
if (outdated !== undefined)
  fail(`macOS has Node ${outdated.nodeVersion} instead of ${NODE_22}: run npm run release:node`);

/** @param {string} message */
function fail(message) {
  console.error(message);
  process.exitCode = 1;
}

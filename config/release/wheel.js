// Builds the Python wheel of one platform: src/sdk/python, with Node and the npm package as plain files. A wheel is a
// zip file with four metadata files, so a Python build backend would only add a toolchain to the release.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  below,
  manifest,
  pythonVersion,
  readTree,
  root,
  sha256,
  textEntry,
  writeZip,
} from './files.js';
import { notice, writeBill } from './notices.js';

/** @import { Runtime } from './runtime.js' */

const JAVASCRIPT_ONLY = ['vitest', 'jest'];

/**
 * Resolves to the name of the file that it has written to `out`.
 * @param {Runtime} runtime
 * @param {string} out
 */
export async function buildWheel({ platform, node, app, licenses, components }, out) {
  const name = `odradek-${pythonVersion()}`;
  const tag = `py3-none-${platform.wheelTag}`;
  const file = `${name}-${tag}.whl`;
  const sources = readTree(join(root, 'src/sdk/python/odradek')).filter(({ path }) =>
    /\.py$|^py\.typed$/.test(path),
  );
  const entries = [
    ...below('odradek', [...sources, ...below('_runtime', [node, ...app])]),
    ...below(`${name}.dist-info`, [
      ...metadata(tag),
      ...below('licenses', [licenses, notice]),
      // PEP 770 reserves this folder.
      ...below('sboms', [await writeBill(out, file, components)]),
    ]),
  ];
  const recordPath = `${name}.dist-info/RECORD`;
  const record = textEntry(recordPath, [
    ...entries.map(({ path, content }) => {
      return `${path},sha256=${sha256(content, 'base64url')},${content.length}`;
    }),
    `${recordPath},,`,
  ]);
  await writeZip(join(out, file), [...entries, record]);
  return file;
}

function projectUrls() {
  const { homepage, bugs, repository } = manifest;
  const source = repository?.url.replace(/^git\+|\.git$/g, '');
  return Object.entries({ Documentation: homepage, Source: source, Issues: bugs })
    .filter(([, url]) => url !== undefined)
    .map(([label, url]) => `Project-URL: ${label}, ${url}`);
}

/** @param {string} tag */
function metadata(tag) {
  return [
    textEntry('METADATA', [
      'Metadata-Version: 2.4',
      'Name: odradek',
      `Version: ${pythonVersion()}`,
      'Summary: An Apache-Kafka-compatible broker for tests, with a pytest plug-in',
      `Keywords: ${[...manifest.keywords.filter((it) => !JAVASCRIPT_ONLY.includes(it)), 'pytest']}`,
      ...projectUrls(),
      `License-Expression: ${manifest.license}`,
      'License-File: LICENSES.txt',
      'License-File: NOTICE',
      'Classifier: Framework :: Pytest',
      'Classifier: Programming Language :: Python :: 3',
      'Classifier: Topic :: Software Development :: Testing',
      'Classifier: Typing :: Typed',
      'Requires-Python: >=3.10',
      'Description-Content-Type: text/markdown',
      '',
      readFileSync(join(root, 'src/sdk/python/README.md'), 'utf8').trimEnd(),
    ]),
    textEntry('WHEEL', [
      'Wheel-Version: 1.0',
      'Generator: odradek',
      'Root-Is-Purelib: false',
      `Tag: ${tag}`,
    ]),
    textEntry('entry_points.txt', [
      '[console_scripts]',
      'odradek = odradek.__main__:main',
      '',
      '[pytest11]',
      'odradek = odradek.pytest_plugin',
    ]),
  ];
}

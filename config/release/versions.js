// Copies the version of package.json to the files that must repeat it. `npm version VERSION` runs this script. With
// `--check`, it changes nothing, and fails if a file has another version.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pythonVersion, root, version } from './files.js';

const VERSION = String.raw`\d+\.\d+\.\d+(?:-(?:alpha|beta|rc)\.\d+|(?:a|b|rc)\d+)?`;
/** The upgrade page names former versions on purpose. */
const MANUAL = ['docs', 'docker']
  .flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }).map(
      (path) => `${folder}/${path.replaceAll('\\', '/')}`,
    ),
  )
  .filter(
    (path) =>
      /\.md$|\/(?:pom\.xml|go\.mod|example\.yml)$/.test(path) &&
      path !== 'docs/operating/upgrading.md',
  )
  .concat('README.md');

/** Each place is a pattern for the text before the version, and optionally for the text after it. */
const PLACES = [
  { paths: ['src/base/version.ts'], before: "const VERSION = '" },
  { paths: ['package-lock.json'], before: String.raw`"name": "odradek",\s+"version": "` },
  { paths: ['config/deploy/helm/odradek/Chart.yaml'], before: '^(?:version|appVersion): "?' },
  { paths: MANUAL, before: String.raw`\bodradek(?:test|-junit|-spring)?-`, after: '(?!-py3-)' },
  { paths: MANUAL, before: String.raw`\bodradek-`, after: '(?=-py3-)', text: pythonVersion() },
  // Only an image in a registry: `odradek:8.0.0` is a local tag that Testcontainers' version checks accept.
  { paths: MANUAL, before: '/odradek:' },
  { paths: MANUAL, before: String.raw`<odradek\.version>` },
  { paths: MANUAL, before: String.raw`-DartifactId=odradek-\w+ -Dversion=` },
  { paths: MANUAL, before: String.raw`<artifactId>odradek-\w+</artifactId>\s*<version>` },
];

const isCheck = process.argv.includes('--check');
for (const { paths, before, after = '', text = version } of PLACES) {
  // The lookahead keeps the pattern from matching only the beginning of a version.
  const whole = String.raw`${VERSION}(?!\w|-(?:alpha|beta|rc)\.)`;
  const pattern = new RegExp(`(${before})${whole}${after}`, 'gm');
  const files = paths
    .map((path) => ({ path, old: readFileSync(join(root, path), 'utf8') }))
    .filter(({ old }) => old.search(pattern) >= 0);
  if (files.length === 0) fail(`no file has a version after /${before}/`);
  for (const { path, old } of files) {
    const current = old.replace(pattern, (_, prefix) => `${prefix}${text}`);
    if (current === old) continue;
    if (isCheck) fail(`${path} has another version than ${text}: run npm run version`);
    else writeFileSync(join(root, path), current);
  }
}

/** @param {string} message */
function fail(message) {
  console.error(message);
  process.exitCode = 1;
}

// Runs the console's browser tests. Installs Debian's Chromium if none is found. test/support/suite.js has the options.
//
//   npm run suite -- console --suite manage --case PATTERN   one file, and only the tests whose names match
//   npm run suite -- console --all                           every file; they need Java, Maven and PostgreSQL
//   SCREENSHOTS=1 npm run suite -- console                   also write the screenshots of docs/data/console.md
//   REVIEW=DIR npm run suite -- console                      also write screenshots of many pages, in two widths and themes
import { existsSync, readdirSync } from 'node:fs';
import { installDebianPackages, runVitest } from '../../support/run.js';
import { parseOptions, runSuite, selectByName } from '../../support/suite.js';

const PACKAGE = 'chromium-headless-shell';
const PATHS = [`/usr/bin/${PACKAGE}`, '/usr/bin/chromium', '/usr/bin/google-chrome'];
/** The short form: the main pages, destructive dialogs, passwords, dead letters, and the pages of a test broker. */
const SHORT = [
  'confirmations',
  'connector-form',
  'console',
  'dead-letters',
  'flow',
  'offsets',
  'overview',
  'testing',
];
const ENDING = '.browser.ts';

const options = parseOptions({ suite: { type: 'string', multiple: true } });
const writesPictures = 'SCREENSHOTS' in process.env || 'REVIEW' in process.env;
const findChromium = () => process.env['CHROMIUM'] ?? PATHS.find((path) => existsSync(path));

const files = readdirSync(import.meta.dirname)
  .filter((file) => file.endsWith(ENDING))
  .map((file) => file.slice(0, -ENDING.length))
  .map((name) => ({
    name,
    isLong: name.endsWith('.long') || !(SHORT.includes(name) || writesPictures),
  }));
const args = [
  ...selectByName(files, options.suite, options).map(({ name }) => `console/${name}${ENDING}`),
  ...(options.case === undefined ? [] : ['-t', options.case]),
];
// The files share one vitest process, which loads the broker once.
const run = (totals) => runVitest(totals, args, { CHROMIUM: findChromium() });

await runSuite(
  {
    cases: options.list ? files : [{ name: 'console', countsTests: true, run }],
    prepare: async () => findChromium() ?? installDebianPackages(PACKAGE),
  },
  options,
);

// Prepares a fresh clone for `npm start` and `npm test`: installs the dependencies from the lock file and builds the
// sources. It returns quickly if both are up to date. It is plain JavaScript, because it runs before anything is
// installed.
import { spawnSync } from 'node:child_process';
import { existsSync, statSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { exclusively } from './exclusively.js';

const root = fileURLToPath(new URL('../..', import.meta.url));
const installedMark = join(root, 'node_modules', '.package-lock.json');

const lockMs = statSync(join(root, 'package-lock.json')).mtimeMs;
const needsInstall = () => !existsSync(installedMark) || statSync(installedMark).mtimeMs < lockMs;

// Another process may have installed while this one waited.
if (needsInstall()) await exclusively(() => (needsInstall() ? install() : undefined));
// The quick tests run on the sources and pass `--no-build`.
if (!process.argv.includes('--no-build')) await import('./build.js');

function install() {
  console.error(
    'odradek: installing dependencies from package-lock.json, and then building; later runs skip both',
  );
  // Under NODE_ENV=production, npm would leave out the build tools.
  // On Windows, npm is a script that needs a shell. Node deprecates a list of arguments with one.
  const { error, status } = spawnSync('npm ci --include=dev --no-audit --no-fund', {
    cwd: root,
    stdio: ['ignore', 2, 2],
    shell: true,
  });
  if (error !== undefined) console.error(`odradek: npm: ${error.message}`);
  if (status !== 0) process.exit(status ?? 1);
  const now = new Date();
  utimesSync(installedMark, now, now);
}

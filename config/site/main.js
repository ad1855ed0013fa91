// npm run docs:site: builds the manual as a web site, in config/site/dist/html. A dead link fails the build.
//
//   SITE_BASE        the path under which the site is served. Default: /
//   SITE_SOURCE_URL  the URL of the repository's files, such as https://github.com/OWNER/NAME/blob/main. Without it, a
//                    link to a source file or an example becomes plain text.
import { execSync } from 'node:child_process';
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { writePages } from './pages.js';

const site = fileURLToPath(new URL('.', import.meta.url));

/** @type {(path: string) => number} */
function modifiedMs(path) {
  return statSync(join(site, path), { throwIfNoEntry: false })?.mtimeMs ?? 0;
}

const options = { cwd: site, stdio: 'inherit' };
if (modifiedMs('node_modules/.package-lock.json') < modifiedMs('package-lock.json')) {
  execSync('npm ci --ignore-scripts --prefer-offline', options);
}
writePages(join(site, 'dist/pages'), process.env.SITE_SOURCE_URL);
execSync('node node_modules/vitepress/bin/vitepress.js build', options);

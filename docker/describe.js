// describe.js BILL FILES: adds what the image takes from its base image to its bill of materials: Node, and the Debian
// package of each file that FILES lists. Fails if a file below /usr has no package, except in /usr/local.
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { nodeComponent } from './bill-of-materials.js';

const [billPath, listPath] = process.argv.slice(2);
/** dpkg lists some files under /bin and /lib, which are links into /usr. */
const merged = (path) => path.replace(/^\/(?=(?:s?bin|lib|lib64)\/)/, '/usr/');

// biome-ignore lint/suspicious/noTemplateCurlyInString: these are the placeholders of dpkg-query.
const FORMAT = '\t${Package} ${Version} ${Architecture}\n${db-fsys:Files}';
const installed = execFileSync('dpkg-query', ['--show', `--showformat=${FORMAT}`], {
  encoding: 'utf8',
  maxBuffer: Number.POSITIVE_INFINITY,
});
const packageByPath = new Map();
for (const entry of installed.split('\t').slice(1)) {
  const [heading, ...paths] = entry.split('\n');
  for (const path of paths) packageByPath.set(merged(path.trim()), heading);
}

const packages = new Set();
for (const path of readFileSync(listPath, 'utf8').trim().split('\n')) {
  if (!/^\/usr\/(?!local\/|share\/doc\/)/.test(path)) continue;
  if (!packageByPath.has(path)) throw new Error(`no Debian package contains ${path}`);
  packages.add(packageByPath.get(path));
}

const [, release] = /^VERSION_ID="(.+)"$/m.exec(readFileSync('/etc/os-release', 'utf8'));
const debianComponents = [...packages].sort().map((heading) => {
  const [name, version, architecture] = heading.split(' ');
  const [nameText, versionText] = [name, version].map((it) => it.replaceAll('+', '%2B'));
  const purl = `pkg:deb/debian/${nameText}@${versionText}?arch=${architecture}&distro=debian-${release}`;
  return { type: 'library', name, version, purl };
});

const bill = JSON.parse(readFileSync(billPath, 'utf8'));
for (const component of [nodeComponent(process.versions.node), ...debianComponents]) {
  bill.components.push({ 'bom-ref': component.purl, ...component });
}
writeFileSync(billPath, `${JSON.stringify(bill, null, 2)}\n`);

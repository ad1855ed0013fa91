// Installs the programs that judge the files in config/deploy.
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { cacheDirectory, installFromCondaForge } from '../connect/suite/servers/install.js';
import { installDebianPackages, root, run, temporaryDirectory } from '../support/run.js';

export const DEPLOY = join(root, 'config/deploy');

const prometheusRoot = join(cacheDirectory, 'prometheus');
const validatorRoot = join(cacheDirectory, 'kubernetes-validate');

export const tools = {
  helm: () => join(installFromCondaForge('kubernetes-helm=4'), 'bin/helm'),
  compose: () => join(installFromCondaForge('docker-compose'), 'bin/docker-compose'),
  prometheus: () => join(prometheusRoot, 'usr/bin/prometheus'),
  promtool: () => join(prometheusRoot, 'usr/bin/promtool'),
  kubernetesValidate: () => join(validatorRoot, 'bin/kubernetes-validate'),
};

export async function installTools({ withValidator }) {
  tools.helm();
  tools.compose();
  await installDebianPackages('curl', 'strace', 'systemd');
  await installOnce(prometheusRoot, unpackPrometheus);
  if (withValidator) await installOnce(validatorRoot, installValidator);
}

async function installOnce(directory, install) {
  const complete = join(directory, '.complete');
  if (existsSync(complete)) return;
  mkdirSync(directory, { recursive: true });
  await install();
  writeFileSync(complete, '');
}

/** Unpacks Debian's package, because installing it would start a system-wide server. conda-forge has no promtool. */
async function unpackPrometheus() {
  const cwd = temporaryDirectory('prometheus');
  const lists = ['-o', `Dir::State::Lists=${cwd}/lists`, '-o', `Dir::Cache=${cwd}/cache`];
  for (const folder of ['lists', 'cache/archives'])
    mkdirSync(join(cwd, folder, 'partial'), { recursive: true });
  await run('apt-get', ['-qq', ...lists, 'update']);
  // Debian 13 has promtool in a package of its own.
  const separate = await run('apt-cache', [...lists, 'pkgnames', 'promtool']);
  await run(
    'apt-get',
    ['-qq', ...lists, 'download', 'prometheus', ...separate.split('\n').filter(Boolean)],
    { cwd },
  );
  for (const file of readdirSync(cwd).filter((name) => name.endsWith('.deb'))) {
    await run('dpkg', ['-x', file, prometheusRoot], { cwd });
  }
}

async function installValidator() {
  await run('python3', ['-m', 'venv', validatorRoot]);
  await run(join(validatorRoot, 'bin/pip'), ['install', '-q', 'kubernetes-validate~=1.33']);
}

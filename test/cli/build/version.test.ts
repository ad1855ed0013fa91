// The version and the commit: where the build takes them from, and where users see them.
import { execFileSync, spawnSync } from 'node:child_process';
import {
  appendFileSync,
  cpSync,
  mkdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { builtCommit } from '../../../config/build/build-state.js';
import { findCommit } from '../../../config/build/commit.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { buildProgram, Odradek } from '../program-process.ts';

const root = join(import.meta.dirname, '../../..');
const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));

let directory: string;
beforeEach(() => {
  directory = temporaryDirectory();
});
afterEach(() => {
  vi.unstubAllEnvs();
});

function node(cwd: string, ...args: string[]) {
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd, encoding: 'utf8' });
  return { status, stdout, stderr };
}

describe('the files that repeat the version', () => {
  const SCRIPT = 'config/release/versions.js';

  it('have the version of package.json', () => {
    expect(node(root, SCRIPT, '--check')).toMatchObject({ status: 0, stderr: '' });
  });

  it('are reported when package.json changes, and one command rewrites them all', () => {
    const paths = [
      'src/base/version.ts',
      'package-lock.json',
      'config/deploy/helm/odradek/Chart.yaml',
      'docs/installing.md',
      'docs/operating/service.md',
      'docs/examples/quarkus/pom.xml',
    ];
    // The README of a published project installs by name.
    if (readFileSync(join(root, 'README.md'), 'utf8').includes(version)) paths.push('README.md');
    for (const path of [
      ...paths,
      SCRIPT,
      'config/release/files.js',
      'README.md',
      'docker/README.md',
    ])
      cpSync(join(root, path), join(directory, path));
    symlinkSync(join(root, 'node_modules'), join(directory, 'node_modules'), 'junction');
    writeFileSync(join(directory, 'package.json'), '{"type":"module","version":"77.1.0-beta.12"}');

    const { status, stderr } = node(directory, SCRIPT, '--check');
    expect([status, new Set(stderr.match(/^\S+/gm))]).toEqual([1, new Set(paths)]);
    expect(node(directory, SCRIPT)).toMatchObject({ status: 0, stderr: '' });
    const texts = paths.map((path) => readFileSync(join(directory, path), 'utf8'));
    expect(texts.filter((text) => !text.includes('77.1.0-beta.12'))).toEqual([]);
    const manual = texts.slice(3).join('\n');
    expect(manual).toContain('odradek-77.1.0b12-py3-none-');
    expect(manual).toContain('odradek-junit-77.1.0-beta.12-linux-x64.jar');
    expect(manual).not.toContain(version);
  });
});

describe('the commit of a build', () => {
  function commitAll(cwd: string): string {
    const settings = ['user.name=test', 'user.email=test@localhost', 'commit.gpgsign=false'];
    const git = (...args: string[]) =>
      execFileSync('git', [...settings.flatMap((it) => ['-c', it]), ...args], { cwd });
    mkdirSync(join(cwd, 'copy'), { recursive: true });
    writeFileSync(join(cwd, 'copy/file'), cwd);
    git('init', '-q');
    git('add', '-A');
    git('commit', '-q', '-m', 'First');
    return git('rev-parse', 'HEAD').toString().trim();
  }

  it('is that of a clean checkout, even in a Git hook of another repository', () => {
    const commit = commitAll(join(directory, 'own'));
    commitAll(join(directory, 'other'));
    vi.stubEnv('GIT_DIR', join(directory, 'other/.git'));
    vi.stubEnv('GIT_INDEX_FILE', join(directory, 'other/.git/index'));
    expect(findCommit(join(directory, 'own'))).toBe(commit);
  });

  it.each(['copy/file', 'untracked'])('is unknown after a write to %s', (path) => {
    commitAll(directory);
    appendFileSync(join(directory, path), 'more');
    expect(findCommit(directory)).toBeNull();
  });

  it('is unknown for a copy inside another repository, and without Git', () => {
    commitAll(directory);
    expect(findCommit(join(directory, 'copy'))).toBeNull();
    mkdirSync(join(directory, 'copy/.git'));
    expect(findCommit(join(directory, 'copy'))).toBeNull();
    vi.stubEnv('PATH', directory);
    expect(findCommit(directory)).toBeNull();
  });
});

describe('the built command', () => {
  /** Empty if the build is of a checkout with changes. The install suite checks a build of a known commit. */
  let commit: string;
  beforeAll(() => {
    buildProgram();
    commit = builtCommit() ?? '';
  });

  it('prints only the version on standard output, and the commit on standard error', () => {
    expect(node(root, 'bin/odradek.js', '--version')).toEqual({
      status: 0,
      stdout: `${version}\n`,
      stderr: commit && `commit ${commit}\n`,
    });
  });

  it('gives both in its first log line and in its metrics', async () => {
    const program = new Odradek(
      'start --memory --port=0 --admin-port=0 --log-level=info'.split(' '),
    );
    try {
      await program.serving();
      const adminUrl = /admin on (\S+)/.exec(program.output)![1]!;
      expect(await (await fetch(`${adminUrl}/metrics`)).text()).toContain(
        `\nodradek_build_info{version="${version}",commit="${commit}"} 1\n`,
      );
    } finally {
      await program.stop();
    }
    await expect
      .poll(() => /"msg":"(.*?)"/.exec(program.output)?.[1])
      .toBe(`starting odradek ${version}${commit && ` (commit ${commit})`}`);
  });
});

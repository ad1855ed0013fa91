/** Tests what `odradek compose` reads from a service's scripts. Bash runs each script too, with an `rm` that only records. */
import { spawnSync } from 'node:child_process';
import { chmodSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { ComposeService } from '../../../src/containers/compose/file/service.ts';
import { commandLines } from '../../../src/containers/compose/script-commands.ts';
import {
  alwaysDeletedTrees,
  deletedTrees,
} from '../../../src/containers/docker/deleting-script.ts';
import { relationOf, scriptPaths } from '../../../src/containers/docker/script-paths.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { plan } from './planned-project.ts';

const DATA = '/no-such-data';

function serviceOf(script: string, files: Record<string, string> = {}): ComposeService {
  const command = ['bash', '-c', script.replaceAll('$', '$$$$')];
  const job = { image: 'busybox', command, volumes: ['./scripts:/scripts'] };
  return plan({ job }, files).project.services[0]!;
}

/** Returns whether Bash passes the directory to `rm`. */
function deletesInBash(script: string): boolean {
  const cwd = temporaryDirectory();
  const log = join(cwd, 'log');
  writeFileSync(join(cwd, 'rm'), `#!/bin/sh\nprintf '%s\\n' "$@" >> '${log}'\n`);
  chmodSync(join(cwd, 'rm'), 0o755);
  const env = { PATH: `${cwd}:${process.env['PATH']}` };
  // With a socket as its input, Bash would read the user's .bashrc.
  const { error } = spawnSync('bash', ['--norc', '-c', script], { cwd, env, stdio: 'ignore' });
  expect(error).toBeUndefined();
  return existsSync(log) && readFileSync(log, 'utf8').split('\n').includes(DATA);
}

it.each<[string, 'always' | 'maybe' | 'never']>([
  [`rm -rf ${DATA}`, 'always'],
  [`echo start; rm -r \\\n "${DATA}"`, 'always'],
  [`export A='/no-such-other ${DATA}'; rm -rf $A`, 'always'],
  [`cat > notes <<EOF\nrm -rf ${DATA}\nEOF`, 'never'],
  [`cat <<'EOF'\n$(rm -rf ${DATA})\nEOF`, 'never'],
  [`echo "first\nrm -rf ${DATA}"`, 'never'],
  [`grep 'rm -rf ${DATA}' /dev/null`, 'never'],
  [`true # rm -rf ${DATA}`, 'never'],
  [`export A='/no-such-other ${DATA}'; rm -rf "$A"`, 'never'],
  [`A=/no-such-other; (A=${DATA}); rm -rf $A`, 'never'],
  [`A=/no-such-other; A=${DATA} true; rm -rf $A`, 'never'],
  [`cat <<EOF\n$(rm -rf ${DATA})\nEOF`, 'maybe'],
  [`sh <<EOF\nrm -rf ${DATA}\nEOF`, 'maybe'],
  [`cat <<EOF | sh\nrm -rf ${DATA}\nEOF`, 'maybe'],
  [`cat > a.sh <<EOF\nrm -rf ${DATA}\nEOF\nsh a.sh`, 'maybe'],
  [`cat <<EOF | tee a.sh\nrm -rf ${DATA}\nEOF\nsh a.sh`, 'maybe'],
  [`cat > a.sh <<EOF\nrm -rf ${DATA}\nEOF\ncp a.sh b.sh; sh b.sh`, 'maybe'],
  [`cat > a.sh <<EOF\nrm -rf ${DATA}\nEOF\nmkdir b; mv a.sh b; sh b/a.sh`, 'maybe'],
  [`A=(rm -rf); A+=(${DATA}); "\${A[@]}"`, 'maybe'],
  [`export A=(${DATA}); rm -rf "\${A[@]}"`, 'maybe'],
  [`A=(rm -rf ${DATA}); sh -c "\${A[*]}"`, 'maybe'],
  [`A=(/no-such-other ${DATA}); rm -rf "\${A[*]}"`, 'never'],
  [`A=(/no-such- other); rm -rf "\${A[0]}data"`, 'maybe'],
  [`A=(/no-such- other); for N in 0 1; do rm -rf "\${A[$N]}data"; done`, 'maybe'],
  [`A=(${DATA} /no-such-other); rm -rf "\${A[1]}"`, 'never'],
  [`A=(/no-such-other ${DATA}); rm -rf $A "\${A}"`, 'never'],
  [`cat > a.sh <<EOF\nrm -rf ${DATA}\nEOF\nmkdir b; cp -t b a.sh; sh b/a.sh`, 'maybe'],
  [`A=('' ${DATA}); rm -rf "\${A[1]}"`, 'maybe'],
  [`cat > a.sh <<EOF\nrm -rf ${DATA}\nEOF\ncp a.sh -t`, 'never'],
  [`A=('' ${DATA} /no-such-other); rm -rf "\${A[1]}"`, 'maybe'],
  [`A=($(true) /no-such-other ${DATA}); rm -rf "\${A[1]}"`, 'maybe'],
  [`cat > a.sh <<EOF\nrm -rf ${DATA}\nEOF\ncat >> a.sh <<EOF\ntrue\nEOF\nsh a.sh`, 'maybe'],
  [`cat > a.sh <<EOF\nrm -rf ${DATA}\nEOF\ntee -a a.sh <<EOF\ntrue\nEOF\nsh a.sh`, 'maybe'],
  [`cat > a.sh <<EOF\nrm -rf ${DATA}\nEOF\ncat > a.sh <<EOF\ntrue\nEOF\nsh a.sh`, 'never'],
  [`cat > a.sh <<EOF\nrm -rf ${DATA}\nEOF\nchmod +x a.sh; nohup ./a.sh`, 'maybe'],
  [`cat > a.sh <<EOF\nrm -rf ${DATA}\nEOF\nchmod +x ./a.sh`, 'never'],
  [`cat > a.sh <<EOF\nrm -rf ${DATA}\nEOF\n/bin/cp a.sh b.sh; sh b.sh`, 'maybe'],
  [`A='rm -rf'; A+=' ${DATA}'; true; $A`, 'maybe'],
  [`A=${DATA}; if [ -n "$B" ]; then A=/no-such-other; fi; rm -rf $A`, 'maybe'],
  [`A=${DATA}; [ -n "$B" ] && A=/no-such-other; rm -rf $A`, 'maybe'],
  [`A=${DATA}; if true; then true; fi; A=/no-such-other; rm -rf $A`, 'never'],
  [`export A=${DATA}; echo a && export A=/no-such-other && rm -rf $A`, 'never'],
  [`wipe() { rm -rf "$1"; }; wipe ${DATA}`, 'maybe'],
  [`(rm -rf ${DATA})`, 'maybe'],
  [`echo "$(rm -rf ${DATA})"`, 'maybe'],
  [`sh -c "echo a; rm -rf '${DATA}'"`, 'maybe'],
  [`nice sh -ec 'rm -rf ${DATA}'`, 'maybe'],
  [`nice rm -rf ${DATA}`, 'maybe'],
  [`eval "rm -rf ${DATA}"`, 'maybe'],
  [`trap 'rm -rf ${DATA}' EXIT`, 'maybe'],
  [`for it in /no-such-other ${DATA}; do rm -rf $it; done`, 'maybe'],
  [`rm -rf ${DATA}\nif then (`, 'maybe'],
])('the script %j deletes its directory: %s', (script, expected) => {
  const service = serviceOf(script);
  expect(deletedTrees(service).includes(DATA)).toBe(expected !== 'never');
  expect(alwaysDeletedTrees(service).includes(DATA)).toBe(expected === 'always');
  if (process.platform !== 'win32') expect(deletesInBash(script)).toBe(expected !== 'never');
});

it("a here-document's command removes nothing, and its paths count as read", () => {
  expect(scriptPaths(serviceOf('cat > /a/run <<EOF\nrm -rf /data/certs\nEOF'))).toMatchObject({
    removed: [],
    written: ['/a/run'],
    read: expect.arrayContaining(['/data/certs']),
  });
});

it('the directory of a subshell ends with it', () => {
  const script = 'cd /a; (cd /b; touch x); touch "y z"; [[ -f w ]]';
  expect(scriptPaths(serviceOf(script))).toMatchObject({
    changed: ['/b/x', '/a/y z'],
    tested: ['/a/w'],
    onlyPrepares: true,
  });
});

it('a script that cannot be parsed may read every path that it names', () => {
  expect(scriptPaths(serviceOf('mkdir /a; echo "open; cat /b/key'))).toMatchObject({
    read: expect.arrayContaining(['/b/key']),
    onlyPrepares: false,
  });
});

it('a mounted script counts even if it runs from a copy', () => {
  const files = { 'scripts/a.sh': `rm -rf ${DATA}` };
  const service = serviceOf('cp /scripts/a.sh /tmp/b && /tmp/b', files);
  expect([deletedTrees(service), alwaysDeletedTrees(service)]).toEqual([[DATA], []]);
});

it('a mounted script keeps the arguments that have spaces, because it may run them', () => {
  const files = { 'scripts/a.sh': 'exec rpk "$@"' };
  const service = serviceOf('sh /scripts/a.sh "--seeds b:1" "cat /a/key"', files);
  expect(commandLines(service)).toContain('--seeds b:1');
  expect(scriptPaths(service).read).toContain('/a/key');
});

it('a word that is longer than any path is no pattern', () => {
  const { read } = scriptPaths(serviceOf(`cat /b - <<EOF\n{"a":"${'x'.repeat(70_000)}"}\nEOF`));
  expect(new Set(read.filter((it) => relationOf(it, '/b') !== null))).toEqual(new Set(['/b']));
});

it.each([
  ['calls itself', 'f() { f; f; }; f; sh /scripts/a.sh'],
  ['doubles a variable', `A=a; ${'A=$A$A; '.repeat(60)}`],
  ['doubles an array', `A=(a); ${`A+=("\${A[@]}"); `.repeat(60)}`],
  ['appends a variable to itself', `A=a; ${'true && A+=$A; '.repeat(60)}`],
  ['multiplies a loop', `for A in 1 2 3 4 5; do echo ${'$A'.repeat(60)}; done`],
])('reading ends for a script that %s', (_, script) => {
  const files = { 'scripts/a.sh': 'sh /scripts/a.sh; sh /scripts/a.sh' };
  expect(deletedTrees(serviceOf(`${script}\nrm -rf ${DATA}`, files))).toEqual([DATA]);
});

it.each([
  ['/a/*', '/a/.b/c', 'above'],
  ['/a/{b,c}.p?m', '/a/c.pem', 'same'],
  ['/a/b*/c', '/a/bb', 'below'],
  ['/a/*.pem', '/a/b.jks', null],
  ['/a/!*', '/a/b', null],
])('the pattern %s and the path %s: %s', (pattern, path, expected) => {
  expect(relationOf(pattern, path)).toBe(expected);
});

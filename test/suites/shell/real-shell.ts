/** Runs scripts in the real Bash, each in an empty directory of its own. One driver process runs a whole batch. */
import { execFile, execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import * as fs from 'node:fs';
import { constants, tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import {
  type Answer,
  DIRECTORY,
  ENVIRONMENT,
} from '../../containers/shell/differential/outcome.ts';

/** A script finds only these programs, none of which reaches the network. */
const PROGRAMS: readonly string[] = `awk basename bash cat chmod cp cut date dirname echo egrep env
  expr false grep head jq ls mkdir mv nohup printf rm sed seq sleep sort tail tee test timeout touch
  tr true wc which xargs`.split(/\s+/);

/** The output goes through a pipe, because `/dev/stdout` cannot be opened on Node's socket. */
const DRIVER = `
ulimit -S -t 20 -f 20000 -c 0
while IFS= read -rd '' script; do
  cd "$1/$((count++))" || exit
  bash --norc -c "$script" bash </dev/null 2>/dev/null
  printf '%s%d%s' "$2" $? "$2"
done <"$1/scripts" | cat`;

let paths: readonly string[] | undefined;

/** Returns whether the script's last program ran out of CPU time, as GNU's `grep` does on some nested repetitions. */
export function isOutOfTime({ status }: Answer): boolean {
  return status === 128 + constants.signals.SIGXCPU;
}

export async function runInBash(scripts: readonly string[]): Promise<Answer[]> {
  paths ??= execFileSync('which', PROGRAMS, { encoding: 'utf8' }).trimEnd().split('\n');
  const root = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), 'odradek-shell-')));
  try {
    const bin = join(root, 'bin');
    fs.mkdirSync(bin);
    for (const path of paths) fs.symlinkSync(path, join(bin, basename(path)));
    fs.symlinkSync('bash', join(bin, 'sh'));
    for (const at of scripts.keys()) fs.mkdirSync(join(root, String(at)));
    fs.writeFileSync(join(root, 'scripts'), scripts.map((it) => `${it}\0`).join(''));
    const mark = randomUUID();
    const { stdout } = await promisify(execFile)('bash', ['--norc', '-c', DRIVER, '', root, mark], {
      env: { ...ENVIRONMENT, PATH: bin },
      encoding: 'latin1',
      maxBuffer: 2 ** 28,
    });
    const pieces = stdout.split(mark);
    return scripts.map((_, at) =>
      answerOf(join(root, String(at)), pieces[2 * at]!, Number(pieces[2 * at + 1])),
    );
  } finally {
    fs.rmSync(root, { recursive: true });
  }
}

function answerOf(directory: string, stdout: string, status: number): Answer {
  const portable = (text: string): string => text.replaceAll(directory, DIRECTORY);
  const files = fs
    .readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .filter((it) => fs.statSync(join(directory, it)).isFile())
    .map((it) => [it, portable(fs.readFileSync(join(directory, it), 'latin1'))]);
  return { status, stdout: portable(stdout), files: Object.fromEntries(files) };
}

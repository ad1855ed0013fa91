/** Tests that temporary files are private, and that their removal spares the files of others. */
import { spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { withTemporaryDirectory } from '../../../src/cli/temporary-directory.ts';
import {
  openWorkDirectory,
  writeGeneratedFile,
} from '../../../src/containers/docker/work-directory.ts';
import { MemoryFiles } from '../../../src/containers/image/memory-files.ts';
import { Confinement } from '../../../src/containers/stack/confinement.ts';
import { isPrivate, keepTemporaryFile } from '../../../src/platform/files/temporary-files.ts';
import { logPath } from '../../../src/start/detached/control-files.ts';
import { keepLog, keptLogPath } from '../../../src/start/detached/log-files.ts';
import { removeCrashed } from '../../../src/start/detached/stop-broker.ts';
import { readBrokerEntries } from '../../../src/start/project/broker-entries.ts';
import { privateDirectory, privatePath } from '../../../src/start/project/private-directory.ts';
import { TemporaryCa } from '../../../src/start/security/broker-tls.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const DAY_SECONDS = 24 * 3600;

let top: string;

beforeEach(() => {
  top = temporaryDirectory();
  for (const name of ['TMPDIR', 'TEMP']) vi.stubEnv(name, top);
  return () => vi.unstubAllEnvs();
});

const modeOf = (path: string): number => fs.statSync(path).mode & 0o777;

/** Resolves after each file that is already kept has been checked, because timers of one length fire in order. */
function nextCheck(): Promise<void> {
  return new Promise((resolve) => {
    const release = keepTemporaryFile(join(top, 'check', 'absent'), () => {
      release();
      resolve();
    });
  });
}

function makeDirectory(path: string, mode: number): void {
  fs.mkdirSync(path);
  fs.chmodSync(path, mode);
}

describe('among other users', () => {
  /** What another user may put in place of a deleted directory. */
  const TAKEOVERS: ((path: string) => void)[] = [
    ...[0o777, 0o740, 0o720, 0o710, 0o704, 0o702, 0o701].map(
      (mode) => (path: string) => makeDirectory(path, mode),
    ),
    (path) => fs.symlinkSync(fs.mkdtempSync(join(top, 'target')), path),
  ];

  it('a deleted file returns only into a private directory, and not after its release', async () => {
    const kept = (name: string): [string, () => void] => {
      const path = join(top, name, 'secret');
      const release = keepTemporaryFile(path, () => fs.writeFileSync(path, ''));
      onTestFinished(release);
      return [path, release];
    };
    const refused = TAKEOVERS.map((takeOver, index) => {
      takeOver(join(top, `taken-${index}`));
      return kept(`taken-${index}`)[0];
    });
    const [[restored], [released, release]] = [kept('deleted'), kept('released')];
    release();
    const [ca, confinement] = [new TemporaryCa('ca'), new Confinement(new MemoryFiles())];
    onTestFinished(() => ca.remove());
    onTestFinished(() => confinement.close());
    for (const path of [ca.caFile, confinement.write('key', 'secret')]) {
      fs.rmSync(dirname(path), { recursive: true });
      makeDirectory(dirname(path), 0o777);
      refused.push(path);
    }
    const [stoppedCa, closed] = [new TemporaryCa('ca'), new Confinement(new MemoryFiles())];
    refused.push(stoppedCa.caFile, closed.write('key', 'old'), closed.write('key', 'new'));
    stoppedCa.remove();
    closed.close();
    await nextCheck();
    expect([restored, released, ...refused].filter(fs.existsSync)).toEqual([restored]);
    expect(modeOf(dirname(restored))).toBe(0o700);
  });

  it("another user's directory is not private, and neither is a file", () => {
    fs.writeFileSync(join(top, 'file'), '', { mode: 0o600 });
    expect([top, join(top, 'file'), join(top, 'absent')].filter(isPrivate)).toEqual([top]);
    const own = privatePath('brokers');
    const getuid = vi.spyOn(process, 'getuid').mockReturnValue(fs.statSync(top).uid + 1);
    onTestFinished(() => getuid.mockRestore());
    expect(isPrivate(top)).toBe(false);
    expect(privatePath('brokers')).not.toBe(own);
  });

  it.each([...TAKEOVERS.entries()])('no command uses the taken directory %i', (_, takeOver) => {
    takeOver(privatePath('brokers'));
    fs.writeFileSync(join(privatePath('brokers'), '1.json'), JSON.stringify({ pid: process.pid }));
    expect(() => privateDirectory('brokers')).toThrow('other users have access to it');
    expect(readBrokerEntries()).toEqual([]);

    const confinement = new Confinement(new MemoryFiles());
    onTestFinished(() => confinement.close());
    const taken = confinement.directory;
    fs.rmdirSync(taken);
    takeOver(taken);
    expect(modeOf(dirname(confinement.write('key', 'secret')))).toBe(0o700);
    expect(fs.readdirSync(taken)).toEqual([]);
  });

  it('only the user can read the files that odradek compose generates', () => {
    const { path } = openWorkDirectory({ ODRADEK_CACHE: top });
    expect([path, writeGeneratedFile(path, 'shop', 'a')].map(modeOf)).toEqual([0o700, 0o600]);
  });
});

it('the removal of a temporary directory spares its neighbours, also after a failure', async () => {
  fs.writeFileSync(join(top, 'notes.txt'), '');
  const failing = withTemporaryDirectory(async (directory) => {
    await fs.promises.writeFile(join(directory, 'records'), '');
    throw new Error('the work failed');
  });
  await expect(failing).rejects.toThrow('the work failed');
  const [ca, otherCa] = [new TemporaryCa('a'), new TemporaryCa('b')];
  onTestFinished(() => otherCa.remove());
  const confinement = new Confinement(new MemoryFiles());
  const paths = [ca.caFile, confinement.write('key', ''), otherCa.caFile];
  ca.remove();
  confinement.close();
  expect(paths.map(fs.existsSync)).toEqual([false, false, true]);
  expect(fs.readdirSync(top).sort()).toEqual(['notes.txt', basename(dirname(otherCa.caFile))]);
});

it('Ctrl-C removes a temporary directory, which may hold a copy of a topic', async () => {
  const exit = vi.spyOn(process, 'exit').mockImplementation(((code: number) => {
    process.listeners('exit').at(-1)!(code);
  }) as never);
  onTestFinished(() => exit.mockRestore());
  await withTemporaryDirectory(async (directory) => {
    fs.writeFileSync(join(directory, 'records'), '');
    process.listeners('SIGINT').at(-1)!('SIGINT');
    expect([exit.mock.calls, fs.readdirSync(top)]).toEqual([[[130]], []]);
  });
});

it('only the entry of a broker that has exited is removed', () => {
  const directory = privateDirectory('brokers');
  const { pid: exited } = spawnSync(process.execPath, ['--version']);
  const texts = { running: `{"pid":${process.pid}}`, exited: `{"pid":${exited}}`, writing: '{' };
  for (const [name, text] of Object.entries(texts)) fs.writeFileSync(join(directory, name), text);
  expect(readBrokerEntries()).toEqual([{ pid: process.pid }]);
  expect(fs.readdirSync(directory).sort()).toEqual(['running', 'writing']);
});

it("a project's log replaces its last one, and other logs go a week after their brokers' exit", () => {
  const keep = (project: string, text: string, ageDays: number, isRunning: boolean): void => {
    const [path, seconds] = [join(top, text), Date.now() / 1000 - ageDays * DAY_SECONDS];
    fs.writeFileSync(path, text);
    fs.utimesSync(path, seconds, seconds);
    keepLog(path, project);
    if (!isRunning) fs.rmSync(path);
  };
  keep('/recent', 'recent', 6.9, false);
  keep('/idle', 'idle', 30, true);
  keep('/old', 'old', 7.1, false);
  keep('/shop', 'earlier', 1, false);
  keep('/shop', 'latest', 0, false);
  const left = ['/recent', '/idle', '/old', '/shop'].map(keptLogPath).filter(fs.existsSync);
  expect(left.map((it) => fs.readFileSync(it, 'utf8'))).toEqual(['recent', 'idle', 'latest']);
});

it('the clean-up after a crashed broker returns its log, and spares the logs of others', () => {
  privateDirectory('detached');
  for (const pid of [12, 123]) fs.writeFileSync(logPath(pid), `the log of ${pid}\n`);
  expect(removeCrashed(12)).toBe('the log of 12');
  expect([12, 123].filter((it) => fs.existsSync(logPath(it)))).toEqual([123]);
});

/** What people do to a local data directory needs no operator: they copy, archive, check out and tidy it. */
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { startBroker, startCluster } from '../../../src/index.ts';
import { buildProgram, Odradek } from '../../cli/program-process.ts';
import { runCommand } from '../../cli/run-command.ts';
import { SAMPLED, shareOf } from '../../support/tier.ts';
import { until } from '../../support/until.js';

type Action = (directory: string) => void;
/** `sound` is `whole`, and `odradek verify` must find nothing either. `empty` keeps the topic, and `new` does not. */
type Outcome = 'sound' | 'whole' | 'empty' | 'new';

const CONFIG = {
  'offsets.topic.num.partitions': 1,
  'group.initial.rebalance.delay.ms': 0,
  'log.segment.delete.delay.ms': 0,
};

const each =
  (pattern: RegExp, act: (path: string) => void): Action =>
  (directory) => {
    const names = fs.readdirSync(directory, { recursive: true, encoding: 'utf8' });
    const matching = names.filter((name) => pattern.test(basename(name)));
    expect(matching).not.toEqual([]);
    for (const name of matching) act(join(directory, name));
  };
const eachFile = (act: (path: string, content: Buffer) => void): Action =>
  each(/./, (path) => fs.statSync(path).isFile() && act(path, fs.readFileSync(path)));
const remove = (pattern: RegExp): Action =>
  each(pattern, (path) => fs.rmSync(path, { recursive: true }));
/** Like git, this takes a file without a zero byte for text. */
const editText = (edit: (text: string) => string): Action =>
  eachFile((path, content) => {
    if (content.length > 0 && !content.includes(0)) fs.writeFileSync(path, edit(String(content)));
  });
const touch = (seconds: number): Action =>
  eachFile((path) => fs.utimesSync(path, seconds, seconds));

function moveAndLink(path: string): void {
  fs.renameSync(path, `${path} moved`);
  fs.symlinkSync(`${path} moved`, path, 'junction');
}

const addDesktopFiles = eachFile((path) => {
  for (const name of ['.DS_Store', 'Thumbs.db', `._${basename(path)}`])
    fs.writeFileSync(join(dirname(path), name), 'x');
});
const addOlderCopies = each(/\.log$/, (path) =>
  fs.writeFileSync(
    path.replace(/log$/, 'sync-conflict.log'),
    fs.readFileSync(path).subarray(0, 50),
  ),
);

const ACTIONS: [string, Outcome, Action][] = [
  ['a checkout with CRLF', 'sound', editText((text) => text.replaceAll('\n', '\r\n'))],
  ['the removal of partition.metadata', 'whole', remove(/^partition\.metadata$/)],
  ['a .gitignore with *.log', 'new', remove(/\.log$/)],
  ['a copy to another path', 'sound', () => {}],
  ['an editor that adds a BOM', 'sound', editText((text) => `\ufeff${text}`)],
  ['a hook that adds final newlines', 'sound', editText((text) => `${text.trimEnd()}\n`)],
  ['an archive without times', 'sound', touch(1)],
  ['a machine whose clock is ahead', 'sound', touch(4e9)],
  ['an archive without dot files', 'sound', remove(/^\./)],
  [
    'a cache without empty files',
    'whole',
    eachFile((path, { length }) => length === 0 && fs.rmSync(path)),
  ],
  ['a visit by Finder and Explorer', 'sound', addDesktopFiles],
  ['a sync tool that keeps conflicting copies', 'sound', addOlderCopies],
  ['a symbolic link to the directory', 'sound', moveAndLink],
  ['a symbolic link to a partition', 'sound', each(/^t-0$/, moveAndLink)],
  ['the removal of the indexes', 'whole', remove(/index$|\.snapshot$/)],
  ['the removal of the checkpoints', 'whole', remove(/checkpoint$/)],
  ['the removal of quorum-state', 'whole', remove(/^quorum-state$/)],
  ["the removal of the topic's directory", 'empty', remove(/^t-0$/)],
  ['the removal of the metadata directory', 'new', remove(/^__cluster_metadata-0$/)],
  ['the removal of all subdirectories', 'new', remove(/-0$/)],
];

describe.each([1, 3])('the data directory of %i broker(s)', (brokers) => {
  let root: string;

  async function start(dataDir: string) {
    const options = { dataDir, config: CONFIG };
    const kafka = await (brokers === 1
      ? startBroker({ port: 0, ...options })
      : startCluster({ brokers, ...options }));
    const run = async (line: string, input = ''): Promise<string> => {
      const words = [...line.split(' '), '-b', kafka.bootstrapServers];
      return String((await runCommand(words, [Buffer.from(input)])).stdout);
    };
    return { run, [Symbol.asyncDispose]: () => kafka.stop() };
  }

  function copy(source: string, action: Action): string {
    const directory = join(fs.mkdtempSync(join(root, 'copy')), 'data');
    fs.cpSync(join(root, source), directory, { recursive: true });
    action(directory);
    return directory;
  }

  beforeAll(async () => {
    root = fs.mkdtempSync(join(tmpdir(), 'odradek-actions-'));
    {
      await using first = await start(join(root, 'stopped'));
      await first.run('produce t', 'a\nb\nc\n');
    }
    await using second = await start(join(root, 'stopped'));
    await second.run('consume t --from-beginning --group g --max-records 1');
    fs.cpSync(join(root, 'stopped'), join(root, 'running'), { recursive: true });
  });

  afterAll(() => fs.rmSync(root, { recursive: true }));

  describe.each(['stopped', 'running'])(`copied while %s${SAMPLED}`, (source) => {
    const actions = shareOf(ACTIONS, brokers - (source === 'stopped' ? 1 : 0), 4);
    it.each(actions)('after %s is %s', async (name, outcome, action) => {
      const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
      onTestFinished(() => warn.mockRestore());
      const directory = copy(source, action);
      if (outcome === 'sound') {
        const { stdout } = await runCommand(['verify', directory]);
        expect(String(stdout)).not.toMatch(/damaged|malformed|missing/);
      }
      await using kafka = await start(directory);
      if (brokers > 1)
        expect(/Every \.log file/.test(warn.mock.calls.join())).toBe(name.includes('*.log'));
      expect(/^t\b/m.test(await kafka.run('topics list'))).toBe(outcome !== 'new');
      await kafka.run('produce t', 'd\n');
      const isKept = outcome === 'sound' || outcome === 'whole';
      const consume = 'consume t --from-beginning --exit --format %s';
      expect(await kafka.run(consume)).toBe(isKept ? 'abcd' : 'd');
      if (isKept) expect(await kafka.run(`${consume} --group g`)).toBe('bcd');
    });
  });

  if (brokers > 1) {
    it("keeps the records if only one node's .log files are removed, and that node does not start alone", async () => {
      const directory = copy('stopped', each(/^broker-1$/, remove(/\.log$/)));
      await expect(startBroker({ port: 0, dataDir: join(directory, 'broker-1') })).rejects.toThrow(
        'is lost',
      );
      await using kafka = await start(directory);
      expect(await kafka.run('consume t --from-beginning --exit --format %s')).toBe('abc');
    });
  } else {
    it('is whole without any stored topic id after a clean shutdown', async () => {
      await using kafka = await start(
        copy('stopped', remove(/^partition\.metadata$|-checkpoint$/)),
      );
      expect(await kafka.run('consume t --from-beginning --exit --format %s')).toBe('abc');
    });

    it('starts over with an error in its log if every .log file is gone', async () => {
      await buildProgram();
      const directory = copy('stopped', remove(/\.log$/));
      const broker = new Odradek(['start', '--port', '0', '--data-dir', directory]);
      onTestFinished(() => void broker.kill());
      await broker.serving();
      await broker.stop();
      expect(broker.output).toContain(`Every .log file in ${directory} is missing or empty`);
    });

    it('is refused without its metadata log while it has records', async () => {
      const directory = copy('stopped', each(/^__cluster_metadata-0$/, remove(/\.log$/)));
      await expect(start(directory)).rejects.toThrow('Restore a backup');
    });

    it('stays online when a topic behind a symbolic link is deleted', async () => {
      const directory = copy('stopped', each(/^t-0$/, moveAndLink));
      await using kafka = await start(directory);
      await kafka.run('topics delete t');
      await until(
        'the deletion',
        10_000,
        () => !fs.readdirSync(directory).some((it) => /^t-0$|-delete$/.test(it)),
      );
      expect(fs.readdirSync(join(directory, 't-0 moved'))).toEqual([]);
      await kafka.run('produce u', 'a\n');
    });
  }
});

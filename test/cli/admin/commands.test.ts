import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { type Broker, startBroker } from '../../../src/index.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { runCommand } from '../run-command.ts';

let dataDir: string;
let broker: Broker;

beforeEach(async () => {
  dataDir = temporaryDirectory();
  broker = await startBroker({
    port: 0,
    dataDir,
    config: { 'offsets.topic.num.partitions': '2' },
  });
});

afterEach(() => broker.stop());

async function outputOf(words: readonly string[]): Promise<string> {
  const { stdout, stderr } = await runCommand(words);
  return stdout.toString() + stderr;
}

function run(...words: string[]): Promise<string> {
  return outputOf([...words, '-b', broker.bootstrapServers]);
}

async function runJson(...words: string[]): Promise<unknown> {
  return JSON.parse(await run(...words, '--json'));
}

describe('commands against one broker', () => {
  describe('topics', () => {
    it('creates, lists, describes, alters and deletes topics', async () => {
      expect(await run('topics', 'list')).toBe('no topics\n');
      expect(await run('topics', 'create', 'one', '-p', '3', '-c', 'retention.ms=1000000')).toBe(
        'created one, 3 partitions\n',
      );
      expect(await run('topics', 'create', 'one', '--if-not-exists')).toBe('one exists\n');
      await expect(run('topics', 'create', 'one')).rejects.toThrow("Topic 'one' already exists.");
      expect(await run('topics', 'list')).toMatch(/^TOPIC {2}PARTITIONS {2}REPLICAS\none +3 +1\n$/);
      expect(await runJson('topics', 'describe', 'one')).toMatchObject([
        {
          name: 'one',
          internal: false,
          configs: { 'retention.ms': '1000000' },
          partitions: [{ partition: 0, leader: 1, isr: [1] }, { partition: 1 }, { partition: 2 }],
        },
      ]);
      const alter = ['--partitions', '4', '-c', 'cleanup.policy=compact'];
      expect(await run('topics', 'alter', 'one', ...alter, '--delete-config', 'retention.ms')).toBe(
        'altered one\n',
      );
      expect(await runJson('topics', 'describe', 'one')).toMatchObject([
        { configs: { 'cleanup.policy': 'compact' }, partitions: { length: 4 } },
      ]);
      expect(await run('topics', 'alter', 'one', '--delete-config', 'cleanup.polcy')).toBe(
        'altered nothing\nunknown config cleanup.polcy is ignored: did you mean cleanup.policy?\n',
      );
      expect(await run('topics', 'delete', 'one')).toBe('deleted one\n');
      await expect(run('topics', 'describe', 'one')).rejects.toThrow('topic one does not exist');
      await expect(run('topics', 'delete', 'one')).rejects.toThrow('topic one does not exist');
      expect(await run('topics', 'delete', 'one', '--if-exists')).toBe('one does not exist\n');
    });

    it('rejects a topic with an invalid name or config with a clear error', async () => {
      await expect(run('topics', 'create', 'no/slash')).rejects.toThrow('INVALID_TOPIC_EXCEPTION');
      await expect(run('topics', 'create', 'bad', '-c', 'retention.ms=x')).rejects.toThrow(
        'Invalid value x for configuration retention.ms: Not a number of type LONG',
      );
    });
  });

  describe('produce and consume', () => {
    it('consumes what was produced, with every codec', async () => {
      for (const codec of ['none', 'gzip', 'snappy', 'lz4', 'zstd']) {
        const topic = `codec-${codec}`;
        await run('topics', 'create', topic);
        const values = Array.from({ length: 50 }, (_, i) => `value ${i} ${'x'.repeat(100)}`);
        expect(await run('produce', topic, ...values, '-z', codec)).toBe(
          `50 records to ${topic}-0, offsets 0 to 49\n`,
        );
        expect(await run('consume', topic, '--exit')).toBe(values.map((v) => `${v}\n`).join(''));
      }
    });

    it('preserves keys, headers, timestamps, nulls and partitions', async () => {
      await run('topics', 'create', 'all', '-p', '2', '-c', 'retention.ms=-1');
      const record = ['-k', 'key', '-H', 'a=1', '-H', 'b=2', '-t', '1700000000000', '-p', '1'];
      await run('produce', 'all', 'välue', ...record);
      await run('produce', 'all', 'NIL', '--null-value', 'NIL', '-p', '1', '-t', '1700000000001');
      const lines = (await run('consume', 'all', '-x', '--json')).trim().split('\n');
      expect(lines.map((line) => JSON.parse(line))).toEqual([
        {
          topic: 'all',
          partition: 1,
          offset: 0,
          timestamp: 1_700_000_000_000,
          key: 'key',
          value: 'välue',
          headers: [
            { key: 'a', value: '1' },
            { key: 'b', value: '2' },
          ],
        },
        {
          topic: 'all',
          partition: 1,
          offset: 1,
          timestamp: 1_700_000_000_001,
          key: null,
          value: null,
          headers: [],
        },
      ]);
      expect(await run('consume', 'all', '-x', '--show', 'all', '-n', '1')).toBe(
        '2023-11-14T22:13:20.000Z\tall\tp1\t#0\t[a=1,b=2]\tkey\tvälue\n',
      );
      await expect(run('produce', 'all', 'x', '-p', '2')).rejects.toThrow(
        'the last partition is 1',
      );
    });

    it('consumes from the requested offset or time', async () => {
      await run('topics', 'create', 'places', '-c', 'retention.ms=-1');
      for (let i = 0; i < 5; i++) {
        await run('produce', 'places', `${i}`, '-t', `${1_700_000_000_000 + i * 1000}`);
      }
      const consumed = (...words: string[]): Promise<string> =>
        run('consume', 'places', '-x', '-f', '%s,', ...words);
      expect(await consumed()).toBe('0,1,2,3,4,');
      expect(await consumed('--from-beginning')).toBe('0,1,2,3,4,');
      expect(await consumed('-o', '3')).toBe('3,4,');
      expect(await consumed('-o', '-2')).toBe('3,4,');
      expect(await consumed('-o', 'latest')).toBe('');
      expect(await consumed('-s', '1700000002000')).toBe('2,3,4,');
      expect(await consumed('-s', '2023-11-14T22:13:23.500Z')).toBe('4,');
      expect(await consumed('-n', '2')).toBe('0,1,');
      await expect(consumed('-o', '9')).rejects.toThrow(
        'offset 9 is out of range for partition 0: expected 0 to 5',
      );
      expect(await consumed('-o', 'beginning', '-n', '1')).toBe('0,');
      expect(await consumed('-o', 'end')).toBe('');
      expect(await consumed('-s', '1h')).toBe('');
      await expect(consumed('-p', '1')).rejects.toThrow('partition 1 does not exist');
      await expect(run('consume', 'nowhere')).rejects.toThrow('topic nowhere does not exist');
    });
  });

  describe('several topics', () => {
    it('consumes several topics by name and by pattern', async () => {
      await run('topics', 'create', 'eu.orders', 'us.orders', 'eu.bills', '-p', '2');
      for (const topic of ['eu.orders', 'us.orders', 'eu.bills']) {
        await run('produce', topic, `of ${topic}`, '-k', topic);
      }
      const consumed = async (...words: string[]): Promise<string[]> =>
        (await run('consume', ...words, '-x', '-f', '%t=%s\\n')).trim().split('\n').sort();
      const all = ['eu.bills=of eu.bills', 'eu.orders=of eu.orders', 'us.orders=of us.orders'];
      expect(await consumed('eu.bills', '.*[.]orders')).toEqual(all);
      expect(await consumed('eu.orders', 'us.orders')).toEqual(all.slice(1));
      expect(await consumed('(?i)EU.*', '-g', 'eu')).toEqual(all.slice(0, 2));
      expect(await consumed('(?i)EU.*', '-g', 'eu')).toEqual(['']);
      await run('groups', 'delete', 'eu');
      await expect(consumed('asia-*')).rejects.toThrow('no topic matches');
    });
  });

  describe('keys', () => {
    it('--key filters records by key, or prints the keys', async () => {
      await run('topics', 'create', 'keyed');
      for (const key of ['a', 'b', 'a']) await run('produce', 'keyed', `of ${key}`, '-k', key);
      expect(await run('consume', 'keyed', '-x', '--key', 'a')).toBe('of a\nof a\n');
      expect(await run('consume', 'keyed', '-k', 'b', '-n', '1', '--from-beginning')).toBe(
        'of b\n',
      );
      expect(await run('consume', 'keyed', '-x', '-n', '2', '--key')).toBe('a\tof a\nb\tof b\n');
    });
  });

  describe('old records', () => {
    it('counts and deletes old records', async () => {
      await run('topics', 'create', 'old', '-p', '2', '-c', 'retention.ms=-1');
      for (let i = 0; i < 4; i++) {
        await run('produce', 'old', `${i}`, '-p', '0', '-t', `${1_700_000_000_000 + i * 1000}`);
      }
      expect(await run('topics', 'describe', 'old')).toMatch(
        / +PARTITION +LEADER.*FIRST +NEXT +RECORDS\n +0 .* 0 +4 +4\n +1 .* 0 +0 +0\n/,
      );
      const deleted = await runJson('topics', 'delete-records', 'old:0', '--before-offset', '1');
      expect(deleted).toEqual([{ topic: 'old', partition: 0, firstOffset: 1, error: null }]);
      await run('topics', 'delete-records', 'old', '--before-time', '1700000003000');
      expect(await runJson('topics', 'describe', 'old')).toMatchObject([
        {
          partitions: [
            { firstOffset: 3, nextOffset: 4, records: 1 },
            { firstOffset: 0, nextOffset: 0, records: 0 },
          ],
        },
      ]);
      await run('topics', 'empty', 'old');
      expect(await run('consume', 'old', '-x')).toBe('');
      await expect(run('topics', 'delete-records', 'old')).rejects.toThrow(
        'specify either --before-offset',
      );
      await expect(run('topics', 'delete-records', 'old', '--before-offset', '9')).rejects.toThrow(
        'deleting records failed for 2 of 2 partitions',
      );
    });

    it('refuses to delete records from a compacted topic', async () => {
      await run('topics', 'create', 'compacted', '-c', 'cleanup.policy=compact');
      await expect(run('topics', 'empty', 'compacted')).rejects.toThrow(
        'records cannot be deleted from a compacted topic',
      );
    });
  });

  describe('groups', () => {
    it('commits the offsets of a group and shows its lag', async () => {
      await run('topics', 'create', 'grouped', '-p', '2');
      await run('produce', 'grouped', 'a', 'b', 'c', '-p', '0');
      const asGroup = ['-x', '-g', 'readers', '-f', '%s,'];
      expect(await run('consume', 'grouped', ...asGroup)).toBe('a,b,c,');
      await run('produce', 'grouped', 'd', '-p', '0');
      expect(await runJson('groups', 'describe', 'readers')).toMatchObject([
        {
          group: 'readers',
          state: 'Empty',
          members: [],
          offsets: [{ topic: 'grouped', partition: 0, committedOffset: 3, endOffset: 4, lag: 1 }],
        },
      ]);
      expect(await run('consume', 'grouped', ...asGroup)).toBe('d,');
      expect(await runJson('groups', 'list')).toMatchObject([{ group: 'readers', state: 'Empty' }]);
    });
  });

  describe('configs', () => {
    it('describes and alters topic configs', async () => {
      await run('topics', 'create', 'configured');
      const set = ['--set', 'retention.ms=5000', '--append', 'cleanup.policy=compact'];
      expect(await run('configs', 'alter', '--topic', 'configured', ...set)).toBe(
        'altered retention.ms, cleanup.policy\n',
      );
      const described = await run('configs', 'describe', '--topic', 'configured');
      expect(described).toMatch(/cleanup\.policy +delete,compact +topic\n/);
      expect(described).toMatch(/retention\.ms +5000 +topic\n/);
      await run('configs', 'alter', '--topic', 'configured', '--delete', 'retention.ms');
      const all = await run('configs', 'describe', '--topic', 'configured', '--all');
      expect(all).toMatch(/retention\.ms +604800000 +default\n/);
      const slip = ['--delete', 'cleanup.polcy'];
      expect(await run('configs', 'alter', '--topic', 'configured', ...slip)).toBe(
        'altered nothing\nunknown config cleanup.polcy is ignored: did you mean cleanup.policy?\n',
      );
    });

    it('describes broker configs', async () => {
      const described = await run('configs', 'describe', '--broker', '1');
      expect(described).toMatch(/offsets\.topic\.num\.partitions +2 +broker \(static\)\n/);
      await expect(run('configs', 'describe', '--broker', '9')).rejects.toThrow(
        'broker 9 is not available',
      );
    });

    it('lists Odradek-specific configs only while they are overridden', async () => {
      const name = 'odradek.client.metrics';
      const described = () => runJson('configs', 'describe', '--broker', '1');
      const altered = expect.objectContaining({ name, value: 'true', readOnly: false });
      await run('configs', 'alter', '--broker', '1', '--set', `${name}=true`);
      await expect.poll(described).toContainEqual(altered);
      expect(await run('configs', 'alter', '--broker', '1', '--delete', name)).toBe(
        `altered ${name}\n`,
      );
      await expect.poll(described).not.toContainEqual(expect.objectContaining({ name }));
    });

    it('stores a config with a misspelled odradek.* name, with a warning', async () => {
      const slip = 'odradek.client.metric';
      expect(await run('configs', 'alter', '--broker-defaults', '--set', `${slip}=true`)).toBe(
        `altered ${slip}\nunknown config ${slip} is ignored: did you mean odradek.client.metrics?\n`,
      );
      expect(await run('configs', 'alter', '--broker-defaults', '--delete', slip)).toBe(
        `altered ${slip}\n`,
      );
    });

    it('rejects invalid configs immediately', async () => {
      await run('topics', 'create', 'configured');
      await expect(
        run('configs', 'alter', '--topic', 'configured', '--set', 'retention.ms=-5'),
      ).rejects.toThrow('Value must be at least -1');
    });
  });

  describe('dump-log', () => {
    it('shows the records of a segment, and decodes the metadata log', async () => {
      await run('topics', 'create', 'dumped');
      await run('produce', 'dumped', 'a', 'b', '-k', 'k', '-z', 'gzip');
      const text = await outputOf(['dump-log', join(dataDir, 'dumped-0'), '--records']);
      expect(text).toMatch(/batch baseOffset=0 lastOffset=1 count=2 .*compression=gzip/);
      expect(text).toMatch(/record offset=1 timestamp=\d+ key=k value=b/);
      const metadata = await outputOf([
        'dump-log',
        join(dataDir, '__cluster_metadata-0', '00000000000000000000.log'),
        '--records',
      ]);
      expect(metadata).toMatch(/value=\{"TopicRecord":\{"name":"dumped"/);
      expect(metadata).not.toContain('undecodable');
      expect(process.exitCode).toBeUndefined();
    });
  });
});

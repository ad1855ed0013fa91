/** A user's folders and files in a log directory, whose names look like those of partitions. */
import { describe, expect, it } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import type { Disk } from '../../../src/broker/log/disk.ts';
import { findRemovedLogs } from '../../../src/broker/storage/removed-metadata.ts';
import { listFiles } from '../../../src/broker/storage/saved-snapshot.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { requestNode } from '../../simulator/request-node.ts';
import { SimBroker } from '../../simulator/sim-broker.ts';
import { SimCluster } from '../../simulator/sim-cluster.ts';
import { SimDisk } from '../../simulator/sim-disk.ts';
import { batchOf, createTopicsRequest, fetch, produce, valuesOf } from '../../simulator/topics.ts';

const { NONE, INVALID_TOPIC_EXCEPTION, KAFKA_STORAGE_ERROR } = ErrorCode;
const SEGMENT = '00000000000000000000.log';
const DELETE_DELAY_MS = 60_000;

function put(disk: Disk, ...paths: string[]): void {
  for (const path of paths) {
    disk.makeDirectory(path.slice(0, path.lastIndexOf('/')));
    disk.writeFileAtomic(path, Buffer.from('mine'), true);
  }
}

/** Returns the paths of all files that `put` has written, wherever they are now. */
function usersFiles(disk: Disk, root = '/data'): string[] {
  const paths = listFiles(disk, root).map(({ path }) => `${root}/${path}`);
  return paths.filter((path) => String(disk.readFile(path)) === 'mine').sort();
}

function namesIn(disk: Disk, directory: string, prefix = ''): string[] {
  return disk.list(directory).flatMap(({ name }) => (name.startsWith(prefix) ? name : []));
}

function create(sim: SimBroker, name: string, partitions = 1) {
  return sim.requestOnce('CreateTopics', 7, createTopicsRequest([name], partitions)).topics[0]!;
}

function deleteTopic(sim: SimBroker, name: string): void {
  sim.requestOnce('DeleteTopics', 5, { topicNames: [name], timeoutMs: 5000 });
}

function write(sim: SimBroker, topic: string, value: string): number {
  return produce(sim, sim.connect(), topic, 0, batchOf([value])).errorCode;
}

function read(sim: SimBroker, topic: string): string[] {
  return valuesOf(fetch(sim, sim.connect(), topic, 0, 0));
}

function refusal(path: string) {
  return { errorCode: INVALID_TOPIC_EXCEPTION, errorMessage: expect.stringContaining(path) };
}

describe('startup', () => {
  it.each(['clean', 'process'] as const)('leaves a user’s folders alone (%s restart)', (kind) => {
    const sim = new SimBroker();
    const marked = `/data/old-0.${'d'.repeat(32)}`;
    const paths = [
      ...['/data/2024-01/notes.log', '/data/2024-01/mail.deleted', '/data/plain-0'],
      '/data/export-0/20240101120000000000.log',
      ...[`/data/backup-1/orders-0/${SEGMENT}`, `/data/copy-0/${SEGMENT}.bak`],
      ...['delete', 'stray', 'future'].flatMap((it) => [`${marked}-${it}/a`, `/data/x-0-${it}/a`]),
    ].sort();
    put(sim.disk, ...paths);
    sim.restart(kind);
    sim.runFor(DELETE_DELAY_MS + 1000);
    expect(usersFiles(sim.disk)).toEqual(paths);
    expect(namesIn(sim.disk, '/data/2024-01')).toEqual(['mail.deleted', 'notes.log']);
  });

  it('still marks an empty folder and a partition without a topic as stray', () => {
    const sim = new SimBroker();
    sim.disk.makeDirectory('/data/gone-0');
    put(sim.disk, '/data/gone-1/partition.metadata.tmp');
    sim.restart('process');
    const names = namesIn(sim.disk, '/data', 'gone').map((it) => it.replace(/\..*-/, ' '));
    expect(names).toEqual(['gone-0 stray', 'gone-1 stray']);
  });

  it('removes no file of a user from a partition’s directory', () => {
    const sim = new SimBroker();
    create(sim, 'release');
    write(sim, 'release', 'a');
    const names = ['00000000000000000009.old.index', `${SEGMENT}.bak.cleaned`, 'mail.deleted'];
    const paths = names.map((name) => `/data/release-0/${name}`).sort();
    put(sim.disk, ...paths);
    sim.restart('process');
    expect(usersFiles(sim.disk)).toEqual(paths);
    expect(read(sim, 'release')).toEqual(['a']);
  });

  it('keeps a partition offline that a folder has replaced, and then reports its lost records', () => {
    const sim = new SimBroker();
    create(sim, 'release');
    write(sim, 'release', 'a');
    sim.stop();
    sim.disk.rename('/data/release-0', '/data/lost');
    put(sim.disk, '/data/release-0/notes.txt');
    sim.revive();
    expect(write(sim, 'release', 'b')).toBe(KAFKA_STORAGE_ERROR);
    expect(sim.linesWith('release-0 is offline: /data/release-0')).toHaveLength(1);
    sim.disk.rename('/data/release-0', '/data/moved');
    sim.runFor(3000);
    expect(sim.linesWith('leads release-0 with a log that ends at offset 0')).toHaveLength(1);
    expect(write(sim, 'release', 'b')).toBe(NONE);
  });

  it('does not overwrite a partition that returns in place of a folder, and loads it after a restart', () => {
    const sim = new SimBroker();
    create(sim, 'release');
    write(sim, 'release', 'a');
    sim.stop();
    sim.disk.rename('/data/release-0', '/data/unmounted');
    put(sim.disk, '/data/release-0/NOT_MOUNTED');
    sim.revive();
    sim.disk.rename('/data/release-0', '/data/mount-point');
    sim.disk.rename('/data/unmounted', '/data/release-0');
    sim.runFor(3000);
    expect(write(sim, 'release', 'b')).toBe(KAFKA_STORAGE_ERROR);
    expect(
      sim.linesWith('/data/release-0 has records that were not there at startup'),
    ).toHaveLength(1);
    sim.restart('clean');
    sim.runFor(3000);
    expect(write(sim, 'release', 'b')).toBe(NONE);
    expect(read(sim, 'release')).toEqual(['a', 'b']);
  });

  it('does not let a new topic overwrite a segment that was copied in after startup', () => {
    const sim = new SimBroker();
    put(sim.disk, `/data/release-0/${SEGMENT}`);
    create(sim, 'release');
    expect(write(sim, 'release', 'b')).toBe(KAFKA_STORAGE_ERROR);
    expect(usersFiles(sim.disk)).toEqual([`/data/release-0/${SEGMENT}`]);
  });

  it('does not take a user’s notes.log for records when every segment has been removed', () => {
    const sim = new SimBroker();
    sim.stop();
    sim.disk.remove(`/data/__cluster_metadata-0/${SEGMENT}`);
    const outdated = findRemovedLogs(sim.disk, ['/data']);
    expect(outdated).not.toEqual([]);
    put(sim.disk, '/data/2024-01/notes.log', '/data/plain-0');
    expect(findRemovedLogs(sim.disk, ['/data'])).toEqual(outdated);
  });
});

describe('a new partition', () => {
  it.each([
    ['a folder', '/data/release-1/notes.log'],
    ['a folder with only sub-folders', '/data/release-1/drafts/notes.txt'],
    ['a plain file', '/data/release-1'],
  ])('CreateTopics fails and names %s that has the name of a partition', (_, path) => {
    const sim = new SimBroker();
    put(sim.disk, path);
    expect(create(sim, 'release', 2)).toMatchObject(refusal('/data/release-1'));
    sim.restart('clean');
    expect(create(sim, 'release', 2)).toMatchObject(refusal('/data/release-1'));
    expect(usersFiles(sim.disk)).toEqual([path]);
    sim.disk.rename('/data/release-1', '/data/moved');
    expect(create(sim, 'release', 2).errorCode).toBe(NONE);
  });

  it('CreatePartitions fails and names the folder, and the topic keeps its partitions', () => {
    const sim = new SimBroker();
    put(sim.disk, '/data/release-2/notes.txt');
    expect(create(sim, 'release').errorCode).toBe(NONE);
    const grow = (count: number) => {
      const topics = [{ name: 'release', count, assignments: null }];
      return sim.requestOnce('CreatePartitions', 3, { topics, timeoutMs: 5000 }).results[0]!;
    };
    expect(grow(4)).toMatchObject(refusal('/data/release-2'));
    expect(grow(2).errorCode).toBe(NONE);
  });

  it.each([
    [{}, INVALID_TOPIC_EXCEPTION],
    [{ 'odradek.strict': 'false' }, INVALID_TOPIC_EXCEPTION],
    [{ 'odradek.strict': 'true' }, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
  ])('automatic creation fails with %j, and the log names the folder', (properties, errorCode) => {
    const sim = new SimBroker({ properties });
    put(sim.disk, '/data/release-0/notes.txt');
    const request = { topics: [{ name: 'release' }], allowAutoTopicCreation: true };
    expect(sim.requestOnce('Metadata', 12, request).topics[0]!.errorCode).toBe(errorCode);
    sim.runFor(100);
    expect(sim.linesWith('/data/release-0')).not.toEqual([]);
    expect(sim.broker.image.topicsByName.has('release')).toBe(false);
  });

  it('CreateTopics names a folder that differs only in case, on a case-insensitive disk', () => {
    const rules = { ignoresCase: true };
    const disk = new SimDisk(new Prng(1), { writeLaterProbability: 0, delayMax: 0, rules });
    const sim = new SimBroker({ disk });
    put(sim.disk, '/data/Release-0/notes.txt');
    expect(create(sim, 'release')).toMatchObject(refusal('/data/Release-0'));
  });

  it('CreateTopics accepts the name of an empty folder, and that of a topic just deleted', () => {
    const sim = new SimBroker();
    sim.disk.makeDirectory('/data/release-0');
    expect(create(sim, 'release').errorCode).toBe(NONE);
    deleteTopic(sim, 'release');
    expect(create(sim, 'release').errorCode).toBe(NONE);
    expect(write(sim, 'release', 'a')).toBe(NONE);
  });
});

describe('a deleted topic', () => {
  const endings = {
    'the delay': (sim: SimBroker) => sim.runFor(DELETE_DELAY_MS + 1000),
    'a restart': (sim: SimBroker) => sim.restart('clean'),
  };

  function deleteWith(ending: keyof typeof endings, ...names: string[]): SimBroker {
    const sim = new SimBroker();
    create(sim, 'release');
    write(sim, 'release', 'a');
    put(sim.disk, ...names.map((name) => `/data/release-0/${name}`));
    deleteTopic(sim, 'release');
    endings[ending](sim);
    return sim;
  }

  it.each(['the delay', 'a restart'] as const)('a user’s files outlast %s', (ending) => {
    const names = [`${SEGMENT}.bak`, `drafts/${SEGMENT}`, 'notes.log'];
    const sim = deleteWith(ending, ...names);
    const [kept] = namesIn(sim.disk, '/data', 'release');
    expect(kept).toMatch(/^release-0\..*-stray$/);
    expect(listFiles(sim.disk, `/data/${kept}`).map(({ path }) => path)).toEqual(names);
    expect(sim.linesWith(`kept in /data/${kept}`)).toHaveLength(1);
    expect(create(sim, 'release').errorCode).toBe(NONE);
  });

  it('the files of Finder and Explorer do not keep a deleted partition’s directory', () => {
    const sim = deleteWith('the delay', '.DS_Store', 'Thumbs.db', `._${SEGMENT}`);
    expect(namesIn(sim.disk, '/data', 'release')).toEqual([]);
  });
});

describe('several log directories', () => {
  function start() {
    const sim = new SimBroker({ properties: { 'log.dirs': '/a,/b' } });
    create(sim, 'release');
    write(sim, 'release', 'a');
    const place = (): string | undefined => sim.broker.logs.findLog('release', 0)?.directory;
    const other = place() === '/a/release-0' ? '/b' : '/a';
    const move = (): number => {
      const dirs = [{ path: other, topics: [{ name: 'release', partitions: [0] }] }];
      const { results } = sim.requestOnce('AlterReplicaLogDirs', 2, { dirs });
      return results[0]!.partitions[0]!.errorCode;
    };
    return { sim, place, other, move };
  }

  it.each(['/a', '/b'])('CreateTopics finds a folder in the log directory %s', (root) => {
    const { sim } = start();
    put(sim.disk, `${root}/docs-0/notes.txt`);
    expect(create(sim, 'docs')).toMatchObject(refusal(`${root}/docs-0`));
  });

  it('a partition works beside a folder of its name, and is not moved onto it', () => {
    const { sim, other, move } = start();
    put(sim.disk, `${other}/release-0/notes.txt`);
    sim.restart('clean');
    expect(move()).toBe(INVALID_TOPIC_EXCEPTION);
    expect(sim.linesWith(`not moved: ${other}/release-0`)).toHaveLength(1);
    expect(usersFiles(sim.disk, other)).toEqual([`${other}/release-0/notes.txt`]);
    expect(read(sim, 'release')).toEqual(['a']);
  });

  it('a move waits while a folder that has appeared meanwhile is in its way', () => {
    const { sim, place, other } = start();
    const { logs } = sim.broker;
    const before = place();
    logs.moves.moveLog(logs.findLog('release', 0)!, logs.directories[other === '/a' ? 0 : 1]!);
    put(sim.disk, `${other}/release-0/notes.txt`);
    sim.runFor(5000);
    expect([place(), write(sim, 'release', 'b')]).toEqual([before, NONE]);
    expect(sim.linesWith(`waits: ${other}/release-0`)).toHaveLength(1);
    sim.disk.rename(`${other}/release-0`, `${other}/moved`);
    sim.runUntil(() => place() === `${other}/release-0`);
    expect(read(sim, 'release')).toEqual(['a', 'b']);
  });

  it('the only copy of an interrupted move keeps its records until the folder is gone', () => {
    const { sim, place } = start();
    const path = place()!;
    sim.stop();
    sim.disk.rename(path, `${path}.${'0'.repeat(32)}-future`);
    put(sim.disk, `${path}/notes.txt`);
    sim.revive();
    sim.runFor(3000);
    expect(write(sim, 'release', 'b')).toBe(KAFKA_STORAGE_ERROR);
    sim.restart('clean');
    sim.disk.rename(path, `${path}.moved`);
    sim.runFor(3000);
    expect(read(sim, 'release')).toEqual(['a']);
  });
});

describe('a cluster', () => {
  function start() {
    const cluster = new SimCluster().start();
    const controllerId = cluster.findController()!.nodeId;
    const otherId = (controllerId % 3) + 1;
    const createOn = (brokerIds: number[]) => {
      const assignments = [{ partitionIndex: 0, brokerIds }];
      const topics = [{ name: 'release', numPartitions: -1, replicationFactor: -1, assignments }];
      return requestNode(cluster, otherId, 'CreateTopics', 7, { topics, timeoutMs: 10_000 })
        .topics[0]!;
    };
    const partition = () =>
      cluster.node(controllerId).sim.broker.image.topicsByName.get('release')!.partitions[0]!;
    return { cluster, controllerId, otherId, createOn, partition };
  }

  it('a folder on the controller’s node fails only an assignment that includes that node', () => {
    const { cluster, controllerId, otherId, createOn } = start();
    put(cluster.node(controllerId).sim.disk, '/data/release-0/notes.txt');
    expect(createOn([otherId, controllerId])).toMatchObject(refusal('/data/release-0'));
    expect(createOn([otherId]).errorCode).toBe(NONE);
  });

  it.each([1, 2])('one of %i replicas is offline until another node’s folder is moved', (count) => {
    const { cluster, controllerId, otherId, createOn, partition } = start();
    const { sim } = cluster.node(otherId);
    put(sim.disk, '/data/release-0/notes.txt');
    expect(createOn([otherId, controllerId].slice(0, count)).errorCode).toBe(NONE);
    cluster.runFor(3000);
    expect(partition().leader).toBe(count === 1 ? -1 : controllerId);
    expect(sim.linesWith('release-0 is offline: /data/release-0')).toHaveLength(1);
    expect(namesIn(sim.disk, '/data/release-0')).toEqual(['notes.txt']);
    sim.disk.rename('/data/release-0', '/data/moved');
    cluster.runFor(5000);
    expect(partition().isr).toHaveLength(count);
    expect(partition().leader).toBe(count === 1 ? otherId : controllerId);
  });
});

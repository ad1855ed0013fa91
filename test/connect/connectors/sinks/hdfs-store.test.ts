/** Tests which files the owner of a partition moves and removes in HDFS. The Connect suite does the same with Hadoop. */
import { posix } from 'node:path';
import { expect, it } from 'vitest';
import { HdfsStore } from '../../../../src/connect/connectors/hdfs/hdfs-store.ts';
import { NotFoundError } from '../../../../src/connect/connectors/hdfs/webhdfs-client.ts';

const LAYOUT = {
  logDirectory: '/logs',
  temporaryDirectory: '/tmp',
  topicDirectory: '/topic',
  pathOf: ({ firstOffset }: { firstOffset: number }) => `/topic/day/${firstOffset}`,
  lastOffsetOf: (name: string) => (/^\d+$/.test(name) ? Number(name) : null),
};

/** The calls of `WebHdfsClient` that a store makes. A directory has the content null. */
class MemoryHdfs {
  readonly entries = new Map<string, string | null>();
  beforeChange = (_path: string): unknown => undefined;

  async makeDirectories(path: string) {
    await this.beforeChange(path);
    for (let it = path; it !== '/'; it = posix.dirname(it)) this.entries.set(it, null);
  }

  async write(path: string, bytes: Buffer) {
    await this.beforeChange(path);
    this.require(posix.dirname(path));
    this.entries.set(path, String(bytes));
  }

  async rename(from: string, to: string) {
    await this.beforeChange(to);
    for (const it of [from, posix.dirname(to)]) this.require(it);
    this.entries.set(to, this.entries.get(from)!).delete(from);
  }

  async remove(path: string) {
    await this.beforeChange(path);
    for (const it of this.entries.keys())
      if (`${it}/`.startsWith(`${path}/`)) this.entries.delete(it);
  }

  exists = async (path: string) => this.entries.has(path);
  read = async (path: string) =>
    this.entries.has(path) ? Buffer.from(this.entries.get(path)!) : null;

  async *list(directory: string) {
    for (const [path, content] of [...this.entries].filter(
      ([it]) => posix.dirname(it) === directory,
    ))
      yield { pathSuffix: posix.basename(path), type: content === null ? 'DIRECTORY' : 'FILE' };
  }

  open = () => HdfsStore.open(this as never, LAYOUT);
  contentsBelow = (directory: string) =>
    [...this.entries].flatMap(([path, content]) => (path.startsWith(directory) && content) || []);

  private require(path: string): void {
    if (!this.entries.has(path)) throw new NotFoundError(path);
  }
}

/** Commits a file for each of the offsets 0 and 1. */
async function rotate(store: HdfsStore): Promise<void> {
  const files = [0, 1].map((firstOffset) => ({ firstOffset }));
  for (const file of files)
    await store.upload(file as never, Buffer.from(`${file.firstOffset}`), true);
  await store.commit({ files: files as never, firstOffset: 0, nextOffset: 2, lastTimestamp: 7 });
}

it('a new owner finds all files of a rotation or none, wherever its predecessor has stopped', async () => {
  const seen = new Set<unknown>();
  for (let count = 0, hasFailed = true; hasFailed; count++) {
    const hdfs = new MemoryHdfs();
    const first = await hdfs.open();
    await hdfs.write('/logs/notes', Buffer.from('notes'));
    let changesLeft = count;
    hdfs.beforeChange = () => changesLeft-- === 0 && Promise.reject(new Error('killed'));
    await rotate(first).catch(() => {});
    hasFailed = changesLeft < 0;
    changesLeft = -1;
    const { nextOffset, lastTimestamp } = await hdfs.open();
    seen.add(JSON.stringify([nextOffset, lastTimestamp, hdfs.contentsBelow('/topic')]));
    expect([hdfs.contentsBelow('/tmp'), hdfs.entries.get('/logs/notes')]).toEqual([[], 'notes']);
  }
  expect([...seen]).toEqual(['[null,null,[]]', '[2,7,["0","1"]]']);
});

it('a previous owner commits nothing, and an owner that is overtaken at once does not start', async () => {
  const hdfs = new MemoryHdfs();
  const previous = await hdfs.open();
  let latest: Promise<HdfsStore> | undefined;
  hdfs.beforeChange = (path) => {
    if (!hdfs.entries.has(path)) return;
    hdfs.beforeChange = () => {};
    latest = hdfs.open();
    return latest;
  };
  await expect(hdfs.open()).rejects.toThrow('another task is taking over');
  await expect(rotate(previous)).rejects.toThrow('another task has taken over');
  await rotate((await latest)!);
  expect(hdfs.contentsBelow('/topic')).toEqual(['0', '1']);
});

it.each([true, false])(
  'a file that vanishes before its move is an error unless it has arrived: %s',
  async (hasArrived) => {
    const hdfs = new MemoryHdfs();
    hdfs.beforeChange = (path) => {
      if (path !== '/topic/day/1') return;
      hdfs.entries.delete([...hdfs.entries.keys()].find((it) => it.endsWith('/1.0'))!);
      if (hasArrived) hdfs.entries.set(path, '1');
    };
    const rotation = rotate(await hdfs.open());
    await (hasArrived ? rotation : expect(rotation).rejects.toThrow(NotFoundError));
    expect(hdfs.contentsBelow('/topic')).toEqual(hasArrived ? ['0', '1'] : ['0']);
  },
);

it("an owner resumes after another connector's files, and overwrites none", async () => {
  const hdfs = new MemoryHdfs();
  await hdfs.makeDirectories('/topic/day');
  await hdfs.write('/topic/day/0', Buffer.from('earlier'));
  const store = await hdfs.open();
  await expect(rotate(store)).rejects.toThrow('has files beyond offset 0');
  expect([store.nextOffset, hdfs.contentsBelow('/topic')]).toEqual([1, ['earlier']]);
});

it('a new owner neither fails nor brings back a directory that a user has deleted', async () => {
  const hdfs = new MemoryHdfs();
  await rotate(await hdfs.open());
  await hdfs.remove('/topic/day');
  expect([(await hdfs.open()).nextOffset, hdfs.entries.has('/topic/day')]).toEqual([2, false]);
});

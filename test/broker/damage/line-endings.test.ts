/** The text files whose loss `ordinary-actions.test.ts` would not notice also accept CRLF and a byte order mark. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { BrokerLogger } from '../../../src/base/logger.ts';
import { parseClaim } from '../../../src/broker/core/tiering/claim.ts';
import { parseManifest } from '../../../src/broker/core/tiering/object-layout.ts';
import { readTopicIds } from '../../../src/broker/log/recovery/topic-id-checkpoint.ts';
import { CommittedOffsetFile } from '../../../src/broker/quorum/committed-offset-file.ts';
import type { RecordMarks } from '../../../src/broker/quorum/record-marks.ts';
import { MemoryDisk } from '../../../src/broker/runtime/disk/memory-disk.ts';
import { readFlushedEnd, writeFlushedEnd } from '../../../src/broker/storage/flushed-offset.ts';
import { parseHolder, readLock } from '../../../src/platform/files/lock-file.ts';
import { StateDirectory } from '../../../src/streams/runtime/state-directory.ts';
import { archivedFiles } from '../log/golden.ts';

const converted = (content: Buffer | string): Buffer =>
  Buffer.from(`\ufeff${String(content).replaceAll('\n', '\r\n')}`);

function diskWith(name: string, text: string): MemoryDisk {
  const disk = new MemoryDisk();
  disk.makeDirectory('/data');
  disk.writeFileAtomic(`/data/${name}`, converted(text), true);
  return disk;
}

function newDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'odradek-line-endings-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}

it('a converted flushed-offset is valid, also after it is overwritten in place', () => {
  const disk = diskWith('flushed-offset', '00000000000000000041 0000000001 2c3a3c83\n');
  expect(readFlushedEnd(disk, '/data')).toEqual({ endOffset: 41, epoch: 1 });
  writeFlushedEnd(disk, '/data', { endOffset: 42, epoch: 2 }, false);
  expect(readFlushedEnd(disk, '/data')).toEqual({ endOffset: 42, epoch: 2 });
});

it('a converted committed-offset is valid, also after it is overwritten in place', () => {
  const disk = diskWith('committed-offset', '00000000000000000041 0000000001 0000000007\n');
  const marks = { at: () => ({ epoch: 1, fingerprint: 7 }) } as unknown as RecordMarks;
  const file = new CommittedOffsetFile(disk, '/data', marks, {} as BrokerLogger);
  expect(file.readEndOffset()).toBe(42);
  file.write(50);
  expect(file.readEndOffset()).toBe(51);
});

it('a converted topic-id-checkpoint has its ids', () => {
  const disk = diskWith('topic-id-checkpoint', 't 0 prz4QIN4QQmRUJXwGfvn9g\n');
  expect(readTopicIds(disk, '/data').get('t-0')).toBe('prz4QIN4QQmRUJXwGfvn9g');
});

it.each([
  ['.json', parseClaim],
  ['.rsm-manifest', parseManifest],
])('a converted %s of the tier means the same', (suffix, parse) => {
  const files = [...archivedFiles('odradek-d55860c-cluster-tiered.tar.gz', 'tier/')];
  const [, content] = files.find(([name]) => name.endsWith(suffix))!;
  expect(parse(converted(content))).toEqual(parse(content));
});

it('a converted lock file names its holder', () => {
  const path = join(newDirectory(), '.lock');
  writeFileSync(path, converted('12 34\n'));
  expect(parseHolder(readLock(path)!.text)).toMatchObject({ processId: 12, processStart: '34' });
});

it('a converted manifest of a Streams task has the text that its checksum covers', () => {
  const folder = new StateDirectory(newDirectory()).open('0_0');
  folder.writeManifest(String(converted('1\n{}')));
  expect(folder.readManifest()).toBe('1\n{}');
});

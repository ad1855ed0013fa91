/** Tests that `odradek dump-log` calls only a damaged checkpoint damaged. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { writeLines } from '../../../src/broker/log/checkpoints.ts';
import { MemoryDisk } from '../../../src/broker/runtime/disk/memory-disk.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { runCommand } from '../run-command.ts';

const TOPIC_ID = 'fdsBZ7QzTaeRKZQYw5NvnQ';

function checkpointOf(line: string): string {
  const disk = new MemoryDisk();
  disk.makeDirectory('/data');
  writeLines(disk, '/data/file', [line], true);
  return String(disk.readFile('/data/file'));
}

/** Resolves to the exit code and the lines after the file's name. */
async function dump(name: string, text: string): Promise<unknown[]> {
  const directory = temporaryDirectory();
  writeFileSync(join(directory, name), text);
  const { stdout } = await runCommand(['dump-log', directory]);
  return [process.exitCode ?? 0, ...(String(stdout).match(/(?<=^ {2}).*/gm) ?? [])];
}

it.each([
  ['offset-gap-checkpoint', 'lost 7 9'],
  ['catch-up-checkpoint', '7 2'],
  ['short-log-checkpoint', `t 0 ${TOPIC_ID} 7 5 -1`],
])('prints the entries of %s, unless its checksum is wrong', async (name, line) => {
  expect(await dump(name, checkpointOf(line))).toEqual([0, line]);
  const changed = checkpointOf(line).replace('7 ', '6 ');
  expect(await dump(name, changed)).toEqual([1, 'damaged reason=malformed']);
});

it('prints the topic ids', async () => {
  const line = `t 0 ${TOPIC_ID}`;
  expect(await dump('topic-id-checkpoint', `${line}\n`)).toEqual([0, line]);
});

it.each(['cleaner-offset-checkpoint', 'leader-epoch-checkpoint'])(
  "accepts Apache Kafka's empty %s, but not a truncated one",
  async (name) => {
    expect(await dump(name, '')).toEqual([0]);
    expect(await dump(name, '0\n1\n')).toEqual([1, 'damaged reason=malformed']);
  },
);

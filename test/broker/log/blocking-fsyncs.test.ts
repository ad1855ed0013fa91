/** The work that blocks the broker for a new partition does not grow with the number of partitions. */
import { expect, it, vi } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import { randomUuid } from '../../../src/base/uuid.ts';
import type { Log } from '../../../src/broker/log/log.ts';
import { defaultLogConfig } from '../../../src/broker/log/log-config.ts';
import { SimDisk } from '../../simulator/sim-disk.ts';
import { batchOf, cleanUp, newManager, ROOT, settle, WALL_MS } from './store.ts';

const CHECKPOINT = `${ROOT}/topic-id-checkpoint`;

function newStore() {
  const prng = new Prng(1);
  const disk = new SimDisk(prng, { writeLaterProbability: 0, delayMax: 0 });
  const { manager } = newManager(disk);
  const create = (topic: string): Log =>
    manager.openLog(topic, 0, randomUuid(prng), defaultLogConfig, WALL_MS);
  const write = (log: Log): Log => {
    log.appendAsLeader(batchOf(['v']), 0, WALL_MS);
    settle(disk, manager);
    return log;
  };
  return { disk, manager, create, write };
}

it("the first write to a new partition does not write the other partitions' topic ids again", () => {
  const { disk, create, write } = newStore();
  write(create('first'));
  const rewrite = vi.spyOn(disk, 'writeFileAtomic');
  const logs = ['a', 'b', 'c'].map((topic) => write(create(topic)));
  expect(rewrite.mock.calls.map(([path]) => path)).not.toContain(CHECKPOINT);
  for (const { directory } of logs) disk.remove(`${directory}/partition.metadata`);
  disk.crash('process');
  const { manager } = newManager(disk);
  for (const { topic, topicId } of logs) expect(manager.findLog(topic, 0)!.topicId).toBe(topicId);
});

it('topic-id-checkpoint stays small and current while a topic is created again and again', () => {
  const { disk, manager, create, write } = newStore();
  for (let i = 0; i < 300; i++) manager.deleteLog(write(create('t')));
  const { directory, topicId } = write(create('t'));
  expect(String(disk.readFile(CHECKPOINT)).split('\n').length).toBeLessThan(150);
  disk.remove(`${directory}/partition.metadata`);
  disk.crash('process');
  expect(newManager(disk).manager.findLog('t', 0)!.topicId).toBe(topicId);
});

it('the first roll of a partition that retention has seen does not block on an fsync', () => {
  const { disk, manager, create, write } = newStore();
  const old = write(create('old'));
  const background = vi.spyOn(disk, 'requestFlushDirectory');
  for (let run = 0; run < 2; run++) {
    cleanUp(disk, manager, WALL_MS);
    settle(disk, manager);
  }
  expect(background.mock.calls.map(([path]) => path)).toEqual([old.directory]);
  const young = write(create('young'));
  const blocking = vi.spyOn(disk, 'flushDirectorySync');
  for (const log of [old, young]) log.roll(WALL_MS);
  expect(blocking.mock.calls).toEqual([[young.directory]]);
});

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { Prng } from '../../src/base/prng.ts';
import type { Entry } from '../../src/streams/core/stores/engine.ts';
import { MemoryEngine } from '../../src/streams/core/stores/memory-engine.ts';
import { LmdbEngine } from '../../src/streams/runtime/lmdb-engine.ts';

it('the LMDB engine behaves like the in-memory engine, also with empty and very long keys, and after reopening', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'odradek-lmdb-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const prng = new Prng(1);
  // The lengths lie around the point at which the engine hashes the tail of a key.
  const randomKey = (): string =>
    'k'.repeat([0, 0, 1888, 3000][prng.below(4)]!) +
    Array.from({ length: prng.below(5) }, () => '\0k\xff'[prng.below(3)]).join('');
  const model = new MemoryEngine().open('0_1');
  let engine = new LmdbEngine(directory);
  engine.open('0_10').commit(new Map([['s/rows', [['other', 'task']]]]), new Map());
  for (let round = 0; round < 6; round++) {
    const entries = new Map(
      Array.from(
        { length: 60 },
        (_, at): Entry<string | null> => [
          randomKey(),
          prng.chance(0.3) ? null : 'v'.repeat(at % 4),
        ],
      ),
    );
    const checkpoints = new Map([['changelog-1', { offset: round, topicId: 'id' }]]);
    for (const storage of [model, engine.open('0_1')])
      storage.commit(new Map([['s/rows', entries]]), checkpoints);
    await engine.close();
    engine = new LmdbEngine(directory);
    expect(engine.open('0_1').checkpoints).toEqual(checkpoints);
    const [wanted, actual] = [model.table('s/rows'), engine.open('0_1').table('s/rows')];
    for (let read = 0; read < 100; read++) {
      const range = [
        randomKey(),
        prng.chance(0.3) ? null : randomKey(),
        1 + prng.below(9),
        prng.chance(0.5),
      ] as const;
      expect(actual.page(...range)).toEqual(wanted.page(...range));
      expect(actual.get(range[0])).toBe(wanted.get(range[0]));
    }
  }
  expect(engine.taskIds()).toEqual(['0_1', '0_10']);
  engine.delete('0_1');
  expect([engine.taskIds(), engine.open('0_1').checkpoints.size]).toEqual([['0_10'], 0]);
  await engine.close();
});

/** Replays the stored sequences against Odradek, with Apache Kafka's recorded responses on the other side. */
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { accepts, type Scene } from './accepted/entry.ts';
import { ACCEPTED } from './accepted/list.ts';
import { runInLockstep } from './lockstep.ts';
import { Deployment } from './peers/deployment.ts';
import { LivePeer } from './peers/live-peer.ts';
import { newNamespace } from './peers/names.ts';
import { RecordedPeer } from './peers/recorded-peer.ts';
import { SETUPS } from './setups.ts';
import { findProblem, readStoredSequences } from './stored.ts';

const stored = readStoredSequences();

/** Returns the scene with a value that no broker has given in place of Odradek's, and then of Kafka's. */
function withOtherValues(scene: Scene): Scene[] {
  return (['odradek', 'kafka'] as const).map((side) => {
    const other = typeof scene.difference[side] === 'number' ? 987_654 : 'ANOTHER_VALUE';
    return { ...scene, difference: { ...scene.difference, [side]: other } };
  });
}

describe.each(SETUPS.filter((setup) => stored.some((it) => it.setup === setup)))(
  'set-up $name',
  (setup) => {
    let odradek: Deployment;
    beforeAll(async () => {
      odradek = new Deployment('odradek', setup);
      await odradek.start();
    });
    afterAll(() => odradek.stop());

    it.each(stored.filter((it) => it.setup === setup).map((it) => [it.name, it] as const))(
      '%s',
      async (_, sequence) => {
        const peers = {
          kafka: new RecordedPeer(sequence.steps),
          odradek: new LivePeer(odradek, newNamespace()),
        };
        const rules = { setup, accepted: ACCEPTED, restart: () => odradek.restart() };
        const outcome = await runInLockstep(sequence.steps, peers, rules);
        expect(findProblem(sequence, outcome)).toBeNull();
        const tooWide = outcome.accepted.filter(({ entry, scene }) =>
          withOtherValues(scene).some((it) => accepts(entry, it)),
        );
        expect(tooWide.map(({ entry }) => `${entry.name} accepts any value`)).toEqual([]);
      },
    );
  },
);

describe('the list of accepted differences', () => {
  it('has one entry for each stored sequence of an accepted difference', () => {
    const sequences = stored.map(({ name }) => name).filter((name) => name.startsWith('accepted/'));
    expect(ACCEPTED.map(({ name }) => `accepted/${name}`).sort()).toEqual(sequences.sort());
  });

  it('is named in the manual, wherever an ordinary call reaches a difference', () => {
    const manual = [
      'reference/compatibility.md',
      'reference/kafka-versions.md',
      'testing/kafka-versions.md',
    ]
      .map((page) => readFileSync(new URL(`../../../docs/${page}`, import.meta.url), 'utf8'))
      .join()
      .replace(/\s+/g, ' ');
    const missing = ACCEPTED.filter(
      ({ manual: words }) => words !== undefined && !manual.includes(words),
    );
    expect(missing.map(({ name }) => name)).toEqual([]);
  });
});

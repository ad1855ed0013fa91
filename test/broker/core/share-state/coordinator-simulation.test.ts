/**
 * A seeded simulation of the share coordinator. Leaders with current and stale epochs send valid and invalid state,
 * while snapshots are written and the log is pruned. The pruned log must always rebuild the same state, and a completed
 * record must stay completed until its share-partition is initialized again.
 */
import { expect, it } from 'vitest';
import { assert } from '../../../../src/base/assert.ts';
import { Prng } from '../../../../src/base/prng.ts';
import type { EncodedRecord, Outbox } from '../../../../src/broker/core/outbox.ts';
import {
  decide,
  newShareStateSoft,
  type ShareStateCommand,
  type ShareStateResult,
  type ShareStateSoft,
} from '../../../../src/broker/core/share-state/share-state-coordinator.ts';
import {
  newShareStateHard,
  redundantBefore,
  replay,
  type ShareStateHard,
  type ShareStateRecord,
  shareKey,
} from '../../../../src/broker/core/share-state/share-state-hard.ts';
import {
  decodeShareStateRecord,
  encodeShareStateRecord,
} from '../../../../src/broker/core/share-state/share-state-record-codec.ts';
import { Choices } from '../../../simulator/choices.ts';
import { runSeeds, seedsOf } from '../../../support/seeds.ts';
import { topicIdOf } from '../group/fake-cluster.ts';

const STEPS = 300;
const TOPIC_IDS = ['a', 'b'].map(topicIdOf);

class Simulation extends Choices {
  private hard: ShareStateHard = newShareStateHard();
  private readonly soft: ShareStateSoft;
  private log: (EncodedRecord & { readonly offset: number })[] = [];
  /** The offsets whose completion the coordinator has confirmed, by share-partition. */
  private readonly completed: Map<string, Set<number>> = new Map();
  private endOffset = 0;
  private nowMs = 0;

  constructor(seed: number) {
    super(new Prng(seed));
    const updatesPerSnapshot = this.pick([0, 3, 500]);
    const config = { updatesPerSnapshot, coldSnapshotIntervalMs: 1000, writeTimeoutMs: 5000 };
    this.soft = newShareStateSoft(config);
  }

  run(): void {
    this.decide({ kind: 'activated' });
    for (let step = 0; step < STEPS; step++) {
      this.nowMs += this.prng.below(this.usually(50, [3000]));
      while (this.soft.nextSnapshotsAtMs <= this.nowMs) this.decide({ kind: 'deadline' });
      if (this.prng.chance(0.05)) this.pruneAndReload();
      if (this.prng.chance(0.01))
        this.decide({ kind: 'topicsDeleted', topicIds: new Set(this.some(TOPIC_IDS)) });
      this.request();
      this.checkCompleted();
    }
  }

  private request(): void {
    const { prng } = this;
    const at = { groupId: 'g', topicId: this.pick(TOPIC_IDS), partition: this.usually(0, [1, -1]) };
    const known = this.hard.byKey.get(shareKey(at));
    const near = (value = 0): number => this.usually(value, [value - 1, value + 1, -1], 0.2);
    const startOffset = near(known?.snapshot.startOffset);
    const stateBatches = this.few(() => {
      const firstOffset = this.usually(startOffset + prng.below(20), [-3]);
      const lastOffset = this.usually(firstOffset + prng.below(5), [firstOffset - 1, 2 ** 62]);
      const deliveryState = this.pick([0, 2, 4]);
      // A record is completed in its last delivery.
      const deliveryCount = deliveryState === 0 ? 1 + prng.below(3) : 3;
      return { firstOffset, lastOffset, deliveryState, deliveryCount };
    });
    const others = ['initialize', 'initialize', 'read', 'read', 'summarize', 'delete'] as const;
    const kind = this.usually('write', others, 0.4);
    const epochs = { stateEpoch: near(known?.stateEpoch), leaderEpoch: near(known?.leaderEpoch) };
    const { errorCode } = this.decide({
      ...at,
      ...epochs,
      kind,
      ticket: 1,
      isKnown: this.usually(true, [false]),
      startOffset,
      deliveryCompleteCount: 0,
      stateBatches,
    })!;
    if (errorCode !== 0) return;
    if (kind === 'initialize') this.completed.set(shareKey(at), new Set());
    if (kind !== 'write') return;
    for (const { firstOffset, lastOffset, deliveryState } of stateBatches) {
      for (let offset = firstOffset; deliveryState !== 0 && offset <= lastOffset; offset++)
        this.completed.get(shareKey(at))!.add(offset);
    }
  }

  private decide(command: ShareStateCommand): ShareStateResult | undefined {
    const out: Outbox<ShareStateRecord> = { records: [], replies: [] };
    decide(this.hard, this.soft, command, this.nowMs, this.nowMs, out);
    for (const record of out.records) {
      const offset = this.endOffset++;
      replay(this.hard, record, offset);
      this.log.push({ offset, ...encodeShareStateRecord(record) });
    }
    return out.replies[0]?.response as ShareStateResult | undefined;
  }

  private pruneAndReload(): void {
    const startOffset = redundantBefore(this.hard, this.endOffset - this.prng.below(3));
    this.log = this.log.filter(({ offset }) => offset >= startOffset);
    const loaded = newShareStateHard();
    for (const { key, value, offset } of this.log)
      replay(loaded, decodeShareStateRecord(key, value)!, offset);
    expect(snapshotsOf(loaded)).toEqual(snapshotsOf(this.hard));
    this.hard = loaded;
  }

  private checkCompleted(): void {
    for (const [key, { snapshot }] of this.hard.byKey) {
      for (const offset of this.completed.get(key)!) {
        const isCompleted = snapshot.stateBatches.some(
          (it) => it.firstOffset <= offset && offset <= it.lastOffset && it.deliveryState !== 0,
        );
        assert(offset < snapshot.startOffset || isCompleted, `${key} has lost offset ${offset}`);
      }
    }
  }
}

function snapshotsOf({ byKey }: ShareStateHard): object {
  const encoded = Array.from(byKey, ([key, state]) => {
    const { value } = encodeShareStateRecord({ ...state, kind: 'snapshot', value: state.snapshot });
    return [key, value!.toString('hex')];
  });
  return Object.fromEntries(encoded);
}

it('the share coordinator keeps its invariants in a seeded simulation', () => {
  runSeeds(seedsOf(6, 200), (seed) => new Simulation(seed).run());
});

/**
 * A seeded simulation of the transaction coordinator's error paths. Producers of both transaction versions send current,
 * retried and stale requests near the end of their epochs, while writes fail, markers are late or fenced, and the
 * coordinator fails over. No epoch may get two outcomes, and in the end no transaction may be left unfinished.
 */
import { expect, it } from 'vitest';
import { assert } from '../../../../src/base/assert.ts';
import { Prng } from '../../../../src/base/prng.ts';
import type { TransactionRequest } from '../../../../src/broker/core/transaction/transaction-command.ts';
import {
  isPrepared,
  NO_TIMEOUT_MS,
  TransactionStatus,
} from '../../../../src/broker/core/transaction/transaction-hard.ts';
import { PRODUCER_EPOCH_MAX } from '../../../../src/protocol/records/record-batch.ts';
import { Choices } from '../../../simulator/choices.ts';
import { runSeeds, seedsOf } from '../../../support/seeds.ts';
import { defaultTransactionConfig, TransactionHarness } from './transaction-harness.ts';

const STEPS = 200;
const IDS = ['x', 'y'];
const TIMEOUT_MS = 20_000;

class Simulation extends Choices {
  private readonly harness: TransactionHarness;
  private readonly waiting: Set<number> = new Set();
  /** Whether the markers with a producer id and epoch commit. Only transaction version 2 makes that unique. */
  private readonly outcomes: Map<string, boolean> = new Map();
  private nextTicket = 1;

  constructor(seed: number) {
    super(new Prng(seed));
    this.harness = new TransactionHarness({
      ...defaultTransactionConfig,
      transactionalIdExpirationMs: 60_000,
      removeExpiredIntervalMs: 30_000,
      twoPhaseCommitEnable: this.prng.chance(0.5),
      transactionVersion: this.pick([0, 1, 2, 2]),
    });
  }

  run(): void {
    const { harness, prng } = this;
    for (let step = 0; step < STEPS; step++) {
      harness.refusesWrites = prng.chance(harness.refusesWrites ? 0.6 : 0.04);
      if (prng.chance(0.05)) harness.isHeld = true;
      else if (prng.chance(0.4)) harness.commit();
      const roll = prng.below(100);
      if (roll < 65) this.request();
      else if (roll < 85) this.writeMarkers(true);
      else if (roll < 93)
        harness.advanceTo(harness.nowMs + prng.below(this.usually(9000, [1e5], 0.2)));
      else if (roll < 94) harness.run({ kind: 'clockSet' });
      else if (roll < 97) this.exhaustEpochs();
      else this.failOver();
      this.deliver();
    }
    harness.refusesWrites = false;
    harness.commit();
    this.deliver();
    expect([...this.waiting], 'requests without a response').toEqual([]);
    // After a fenced marker, only the next coordinator completes the transaction.
    this.failOver();
    harness.advanceTo(harness.nowMs + 2 * TIMEOUT_MS);
    while (harness.markers.length > 0) this.writeMarkers(false);
    const unfinished = [...harness.hard.metadataById.values()].filter(
      (it) =>
        isPrepared(it) ||
        (it.status === TransactionStatus.ONGOING && it.transactionTimeoutMs !== NO_TIMEOUT_MS),
    );
    expect(unfinished).toEqual([]);
  }

  private request(): void {
    const ticket = this.nextTicket++;
    this.waiting.add(ticket);
    this.harness.run(this.randomRequest(ticket));
  }

  private randomRequest(ticket: number): TransactionRequest {
    const { prng, harness } = this;
    const transactionalId = this.pick(IDS);
    const known = harness.hard.metadataById.get(transactionalId);
    const [id, epoch] = [known?.producerId ?? 1, known?.producerEpoch ?? 0];
    const stale = [
      [id, epoch - 1],
      [id, epoch - 2],
      [id + 1, epoch],
      [known?.previousProducerId ?? 1, PRODUCER_EPOCH_MAX - 1],
    ] as const;
    const [producerId, producerEpoch] = this.usually([id, epoch] as const, stale, 0.3);
    const clientTransactionVersion = this.usually(harness.config.transactionVersion & 2, [0], 0.2);
    const common = { ticket, transactionalId, newProducerId: -1 };
    const producer = { ...common, producerId, producerEpoch, clientTransactionVersion };
    const roll = prng.below(100);
    if (roll < 20) {
      const isNew = prng.chance(0.5);
      return {
        ...common,
        kind: 'initProducerId',
        transactionTimeoutMs: this.usually(TIMEOUT_MS, [0, 2 ** 30]),
        enable2Pc: prng.chance(0.05),
        keepPreparedTxn: prng.chance(0.03),
        expectedProducerId: isNew ? -1 : producerId,
        expectedProducerEpoch: isNew ? -1 : producerEpoch,
      };
    }
    if (roll < 55) {
      const topics = this.few(() => ({
        topic: this.pick(['a', 'b']),
        partitions: this.some([0, 1]),
      }));
      return { ...producer, kind: 'addPartitions', topics, isVerifyOnly: prng.chance(0.2) };
    }
    if (roll < 90) return { ...producer, kind: 'endTransaction', isCommit: prng.chance(0.5) };
    if (roll < 95) return { ...common, kind: 'describeTransaction' };
    return {
      ticket,
      kind: 'listTransactions',
      stateFilters: this.some(['Ongoing', 'Empty', 'Unknown'], 0.3),
      producerIdFilters: this.some([producerId]),
      durationFilterMs: this.pick([-1, 1000]),
      transactionalIdPattern: null,
    };
  }

  /** Completes any requested markers, including those of an earlier coordinator. */
  private writeMarkers(mayFail: boolean): void {
    const { harness, prng } = this;
    const [markers] = harness.markers.splice(prng.below(harness.markers.length || 1), 1);
    if (markers === undefined) return;
    const { transactionalId, producerId, producerEpoch, isCommit } = markers;
    if (markers.transactionVersion === 2) {
      const key = `${producerId}:${producerEpoch}`;
      assert((this.outcomes.get(key) ?? isCommit) === isCommit, `${key} commits and aborts`);
      this.outcomes.set(key, isCommit);
    }
    if (mayFail && prng.chance(0.2)) harness.markers.push(markers);
    const producer = { transactionalId, producerId, producerEpoch };
    for (const { topic, partitions } of markers.topics) {
      for (const partition of partitions) {
        const outcome = this.usually('written', ['gone', 'fenced'] as const, mayFail ? 0.04 : 0);
        harness.run({ kind: 'markerDone', ...producer, topic, partition, outcome });
      }
    }
  }

  /** Skips the thousands of transactions after which a producer needs a new id. */
  private exhaustEpochs(): void {
    const transactionalId = this.pick(IDS);
    const known = this.harness.hard.metadataById.get(transactionalId);
    const producerEpoch = PRODUCER_EPOCH_MAX - 1 - this.prng.below(2);
    if (known === undefined || isPrepared(known) || known.producerEpoch >= producerEpoch) return;
    if (this.harness.refusesWrites) return;
    this.harness.seed({ transactionalId, value: { ...known, producerEpoch } });
  }

  private failOver(): void {
    this.deliver();
    this.waiting.clear();
    this.harness.reload(this.prng.chance(0.5));
  }

  private deliver(): void {
    for (const { ticket } of this.harness.replies.splice(0))
      assert(this.waiting.delete(ticket), `ticket ${ticket} got two responses`);
  }
}

it('the transaction coordinator keeps its invariants in a seeded simulation', () => {
  runSeeds(seedsOf(10, 200), (seed) => new Simulation(seed).run());
});

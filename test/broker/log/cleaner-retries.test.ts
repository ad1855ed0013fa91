/** Compaction must not make a broker forget the batches that a producer may still retry. */
import { expect, it } from 'vitest';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { SimBroker } from '../../simulator/sim-broker.ts';
import { batchOf, fetch, produce, valuesOf } from '../../simulator/topics.ts';
import { createSimTopic } from '../../support/create-topic.ts';

it.each(['before', 'after'])(
  'a retry of a superseded batch is a duplicate, with a restart %s the compaction',
  (when) => {
    const sim = new SimBroker({ properties: { 'log.cleaner.backoff.ms': '100' } });
    createSimTopic(sim, sim.connect(), 't', 1, { 'cleanup.policy': 'compact' });
    const send = (baseSequence: number) => {
      const records = [{ key: 'k', value: `v${baseSequence}` }];
      const batch = batchOf(records, { producerId: 7, producerEpoch: 0, baseSequence });
      return produce(sim, sim.connect(), 't', 0, batch);
    };
    for (let sequence = 0; sequence < 8; sequence++) send(sequence);
    if (when === 'before') sim.restart('clean');
    sim.broker.logs.findLog('t', 0)!.roll(sim.clock.wallMs);
    sim.runUntil(() => sim.linesWith('Cleaned /data/t-0').length > 0);
    if (when === 'after') sim.restart('clean');

    expect(valuesOf(fetch(sim, sim.connect(), 't', 0, 0))).toEqual(['v7']);
    expect(send(3)).toMatchObject({ errorCode: ErrorCode.NONE, baseOffset: 3 });
    expect(send(2).errorCode).toBe(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
  },
);

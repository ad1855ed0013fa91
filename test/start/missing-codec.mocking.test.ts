/** A broker whose native lz4 addon is missing, as after an install on another platform. */
import { Module } from 'node:module';
import { expect, it } from 'vitest';
import { ErrorCode } from '../../src/protocol/error-codes.ts';
import { SimBroker } from '../simulator/sim-broker.ts';
import { batchOf, PRODUCE_BY_NAME } from '../simulator/topics.ts';
import { createSimTopic } from '../support/create-topic.ts';

const load = Module.prototype.require;
Module.prototype.require = function (name: string): unknown {
  if (name === 'lz4-napi') throw new Error('Cannot find native binding.\nRequire stack: …');
  return load.call(this, name);
};

it('names the missing codec package in the response and in a warning', () => {
  const sim = new SimBroker();
  const connection = sim.connect();
  createSimTopic(sim, connection, 'orders', 1, { 'compression.type': 'lz4' });
  const records = batchOf(['x']);
  const topicData = [{ name: 'orders', partitionData: [{ index: 0, records }] }];
  const { responses } = sim.request(connection, 'Produce', PRODUCE_BY_NAME, {
    acks: 1,
    timeoutMs: 1000,
    topicData,
  });
  const reason = expect.stringMatching(/^lz4 is unavailable: .* Cannot find native binding\.$/);
  expect(responses[0]!.partitionResponses).toMatchObject([
    { errorCode: ErrorCode.UNSUPPORTED_COMPRESSION_TYPE, errorMessage: reason },
  ]);
  expect(sim.linesWith('rejected a produced batch')).toMatchObject([
    { level: 'warn', fields: { reason } },
  ]);
});

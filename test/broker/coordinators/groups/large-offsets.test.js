/** The broker keeps an offset as a number, so it refuses one that a number would round. */
import { beforeEach, expect, it } from 'vitest';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { SimBroker } from '../../../simulator/sim-broker.ts';
import { createTopicRequest } from '../../../support/create-topic.ts';

const LONG_MAX = 2n ** 63n - 1n;
const INEXACT = [2n ** 53n + 1n, LONG_MAX - 1n, -(2n ** 53n) - 1n];

let sim;
beforeEach(() => {
  sim = new SimBroker();
  sim.requestOnce('CreateTopics', 7, createTopicRequest('orders'));
  sim.requestOnce('FindCoordinator', 3, { key: 'g', keyType: 0 });
  sim.settle();
});

function commit(committedOffset) {
  const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, committedOffset }] }];
  return sim.requestOnce('OffsetCommit', 8, { groupId: 'g', topics }).topics[0].partitions[0]
    .errorCode;
}

const committed = () =>
  sim.requestOnce('OffsetFetch', 7, { groupId: 'g', topics: null }).topics[0].partitions[0]
    .committedOffset;

it.each(INEXACT)('refuses a commit of %s, and keeps the previous offset', (offset) => {
  expect(commit(5)).toBe(ErrorCode.NONE);
  expect(commit(offset)).toBe(ErrorCode.INVALID_COMMIT_OFFSET_SIZE);
  expect(committed()).toBe(5);
});

it.each([2n ** 53n - 1n, LONG_MAX])('stores a commit of %s across a restart', (offset) => {
  expect(commit(offset)).toBe(ErrorCode.NONE);
  sim.crash('process');
  sim.revive();
  sim.settle();
  expect(committed()).toBe(Number(offset));
});

it.each(INEXACT)('refuses %s as the start offset of a share group', (startOffset) => {
  const topics = [{ topicName: 'orders', partitions: [{ partitionIndex: 0, startOffset }] }];
  const { responses } = sim.requestOnce('AlterShareGroupOffsets', 0, { groupId: 's', topics });
  expect(responses[0].partitions[0].errorCode).toBe(ErrorCode.INVALID_COMMIT_OFFSET_SIZE);
});

/** How long a request to a share coordinator on another broker is retried. */
import { expect, it } from 'vitest';
import {
  type ShareStateCall,
  ShareStateClient,
  type ShareStateTag,
} from '../../../../src/broker/coordinators/share-state/share-state-client.ts';
import type { ShareStateHost } from '../../../../src/broker/coordinators/share-state/share-state-host.ts';
import type { NodeView } from '../../../../src/broker/node/node-view.ts';
import type { ResponseQueue } from '../../../../src/broker/node/response-queue.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';

const { NONE, COORDINATOR_NOT_AVAILABLE, FENCED_STATE_EPOCH } = ErrorCode;

/** An error code of the coordinator, a failed connection, or a response without the partition. */
type Result = number | 'disconnected' | 'empty';

/** Runs a call to its end. The last of the results repeats. */
function call(kind: ShareStateCall['kind'], results: readonly Result[], isStopping = false) {
  const node = {
    nodeId: 1,
    nowMs: 0,
    isStopping,
    image: { brokers: new Map([[2, { endPoints: [{ name: 'NODES' }] }]]) },
    config: { int: () => 30_000, interBrokerListenerName: 'NODES' },
  };
  const sent: ShareStateTag[] = [];
  const errors: number[] = [];
  const put = (_: number, { errorCode }: { errorCode: number }) => errors.push(errorCode);
  const client = new ShareStateClient(
    node as unknown as NodeView,
    { topic: { partitionCount: 1, leaderFor: () => 2 } } as unknown as ShareStateHost,
    { send: ({ tag }) => sent.push(tag) },
    { open: () => -1, openAll: () => [] },
    { put } as unknown as ResponseQueue,
  );
  client.submit(1, { kind, groupId: 'g', topicId: 'id', partition: 0 } as ShareStateCall);
  for (const [attempt, tag] of sent.entries()) {
    const result = results[attempt] ?? results.at(-1)!;
    const response = {
      results: result === 'empty' ? [] : [{ partitions: [{ errorCode: result }] }],
    };
    if (result === 'disconnected') client.onOutcome(tag, { kind: 'failed', tag, reason: result });
    else client.onOutcome(tag, { kind: 'replied', tag, response, frame: Buffer.alloc(0) });
    if (client.nextDeadlineMs() === Infinity) break;
    expect(client.nextDeadlineMs()).toBeGreaterThan(node.nowMs);
    node.nowMs = client.nextDeadlineMs();
    client.onDeadlines(node.nowMs);
  }
  return { errors, attempts: sent.length, seconds: Math.floor(node.nowMs / 1000) };
}

it.each<Result>([
  'disconnected',
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  COORDINATOR_NOT_AVAILABLE,
])('a request is retried after %s', (failure) => {
  expect(call('write', [failure, NONE])).toMatchObject({ errors: [NONE], attempts: 2 });
});

it.each<[Result, number, boolean]>([
  [FENCED_STATE_EPOCH, FENCED_STATE_EPOCH, false],
  ['empty', COORDINATOR_NOT_AVAILABLE, false],
  ['disconnected', COORDINATOR_NOT_AVAILABLE, true],
])('a request ends at once after %s with error %i; in a shutdown: %s', (result, error, stops) => {
  expect(call('write', [result, NONE], stops)).toMatchObject({ errors: [error], attempts: 1 });
});

it.each([
  ['read', { seconds: 30 }],
  ['write', { seconds: 30 }],
  ['initialize', { attempts: 6 }],
  ['delete', { attempts: 6 }],
  ['summarize', { attempts: 6 }],
] as const)('a request to %s the state fails after %j', (kind, limit) => {
  expect(call(kind, ['disconnected'])).toMatchObject({
    errors: [COORDINATOR_NOT_AVAILABLE],
    ...limit,
  });
});

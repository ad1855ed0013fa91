/** Producers without transactions. */
import { ErrorCode, errorName, isRetriable } from '../../../../src/protocol/error-codes.ts';
import {
  RecordBatchBuilder,
  type RecordBatchOptions,
} from '../../../../src/protocol/records/record-batch-builder.ts';
import type { PartialRequest, ResponseOf } from '../../messages.ts';
import type { Ledger } from '../judge/ledger.ts';
import type { Transaction } from '../judge/transactions.ts';
import { Violation } from '../judge/violation.ts';
import type { Stage } from '../stage.ts';
import type { Agent, Script } from './agent.ts';
import { anyBroker, checkErrorCode, type Leader, type Route } from './routing.ts';

/** The number of batches that an idempotent producer may have in flight, and that a broker retains per producer. */
const IN_FLIGHT_MAX = 5;
const KEY_COUNT = 6;
export const PRODUCE_BY_ID = 13;

export type SentBatch = { readonly ids: readonly string[]; readonly bytes: Buffer };

/** The keys of each partition that were written once, and wait for their tombstone. */
const shortLivedKeys = new WeakMap<Ledger, string[]>();

/** Only the first recurring key gets tombstones. A short-lived key is never rewritten, so the judge notices if it returns. */
function drawKey(stage: Stage, ledger: Ledger): { key: string; isTombstone: boolean } {
  const { prng } = stage;
  if (prng.chance(0.75)) {
    const key = `k${prng.below(KEY_COUNT)}`;
    return { key, isTombstone: key === 'k0' && prng.chance(0.5) };
  }
  const keys = shortLivedKeys.get(ledger) ?? [];
  shortLivedKeys.set(ledger, keys);
  if (keys.length > 2) return { key: keys.shift()!, isTombstone: true };
  keys.push(stage.unique('s'));
  return { key: keys.at(-1)!, isTombstone: false };
}

/** Builds a batch of new records, and tells the judge about them. */
export function newBatch(
  stage: Stage,
  ledger: Ledger,
  options: RecordBatchOptions & { readonly timestamp?: number },
  session: object,
  transaction: Transaction | null = null,
): SentBatch {
  const { prng, wallMs: timestamp } = stage;
  const builder = new RecordBatchBuilder(options);
  const records = Array.from({ length: 1 + prng.below(3) }, () => {
    const id = stage.unique('r');
    const { key, isTombstone } = drawKey(stage, ledger);
    const headers = [{ key: 'id', value: Buffer.from(id) }];
    builder.append(
      options.timestamp ?? timestamp,
      Buffer.from(key),
      isTombstone ? null : Buffer.from(id),
      headers,
    );
    return { id, key, isTombstone, timestamp, session, transaction };
  });
  const bytes = builder.build();
  for (const it of records) ledger.onSent({ ...it, sizeBytes: bytes.length / records.length });
  return { ids: records.map(({ id }) => id), bytes };
}

export function produceRequest(
  { topic, index }: Route,
  { topicId }: Leader,
  { bytes }: SentBatch,
): PartialRequest<'Produce'> {
  const topicData = [{ name: topic, topicId, partitionData: [{ index, records: bytes }] }];
  return { acks: -1, timeoutMs: 2000, topicData };
}

/** Tells the judge about a response to a batch with `acks=all`. Returns its error code. */
export function onProduced(
  { ledger, nodeId }: Leader,
  { ids }: SentBatch,
  response: ResponseOf<'Produce'>,
): number {
  const { errorCode, baseOffset } = response.responses[0]!.partitionResponses[0]!;
  checkErrorCode(ledger.name, nodeId, errorCode);
  if (errorCode === ErrorCode.NONE) ledger.onAcknowledged(ids, baseOffset, nodeId);
  else ledger.note(`node ${nodeId} returned ${errorName(errorCode)} for ${ids}`);
  return errorCode;
}

/** Runs an idempotent producer for one partition. */
export function* produce(agent: Agent, route: Route): Script {
  for (;;) yield* produceWithOneId(agent, route);
}

type Pending = SentBatch & {
  readonly builtAtMs: number;
  attempts: number;
  errorCode: number | null;
};

/**
 * Pipelines batches, and retries the unacknowledged ones in order. No batch is more than five ahead of the oldest
 * unacknowledged one. After an error that is not retriable, or its delivery timeout, the producer abandons its batches and its id.
 */
function* produceWithOneId(agent: Agent, route: Route): Script {
  const { stage } = agent;
  const { producerId, producerEpoch } = yield* initProducer(agent);
  const { ledger } = yield* route.find();
  const session = { startedAtMs: stage.wallMs };
  const inFlight: Pending[] = [];
  for (let baseSequence = 0; ; ) {
    const leader = yield* route.find();
    if (leader.ledger !== ledger) return;
    for (const count = stage.usually(1, [2, 3, IN_FLIGHT_MAX], 0.3); inFlight.length < count; ) {
      const batch = newBatch(stage, ledger, { producerId, producerEpoch, baseSequence }, session);
      baseSequence += batch.ids.length;
      inFlight.push({ ...batch, builtAtMs: stage.nowMs, attempts: 0, errorCode: null });
    }
    const [oldest] = inFlight as [Pending];
    if (stage.nowMs - oldest.builtAtMs > stage.world.deliveryTimeoutMs) return;
    yield* sendAll(agent, route, leader, inFlight);
    if (isFatal(stage, leader, oldest, session.startedAtMs)) return;
    while (inFlight[0]?.errorCode === ErrorCode.NONE) inFlight.shift();
    if (inFlight.length > 0) yield* route.retry();
    else yield agent.pause();
  }
}

function* sendAll(agent: Agent, route: Route, leader: Leader, inFlight: Pending[]): Script {
  const batches = inFlight.filter(({ errorCode }) => errorCode !== ErrorCode.NONE);
  for (const batch of batches)
    Object.assign(batch, { attempts: batch.attempts + 1, errorCode: null });
  const onResponse = (response: ResponseOf<'Produce'>, i: number): void => {
    const batch = batches[i]!;
    batch.errorCode = onProduced(leader, batch, response);
    if (batch.errorCode !== ErrorCode.NONE) return;
    agent.successes++;
    if (batch.attempts > 1) agent.stage.reached.add('a retried batch is acknowledged');
  };
  const bodies = batches.map((batch) => produceRequest(route, leader, batch));
  const { nodeId } = leader;
  yield { nodeId, apiName: 'Produce', apiVersion: PRODUCE_BY_ID, bodies, onResponse };
}

/** Returns whether the error of the oldest batch ends the session. Throws if the promise does not allow it. */
function isFatal(
  stage: Stage,
  leader: Leader,
  { errorCode, ids }: Pending,
  sinceMs: number,
): boolean {
  if (errorCode === null || errorCode === ErrorCode.NONE || isRetriable(errorCode)) return false;
  const { ledger, nodeId } = leader;
  const mayBeUnknown = ledger.mayHaveRewoundSince(sinceMs) || ledger.mayHaveDeleted(ids[0]!);
  if (errorCode === ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER && mayBeUnknown) {
    stage.reached.add('a producer finds a gap in its sequence');
    return true;
  }
  throw new Violation(ledger.name, `node ${nodeId} returned ${errorName(errorCode)} to a producer`);
}

function* initProducer(agent: Agent): Script<ResponseOf<'InitProducerId'>> {
  for (; ; yield agent.backoff()) {
    const request = { transactionalId: null, transactionTimeoutMs: 60_000 };
    const response = yield* agent.ask(anyBroker(agent), 'InitProducerId', 4, request);
    if (response?.errorCode === ErrorCode.NONE) return response;
  }
}

/** Writes records without timestamps with `acks=all`. It has no producer id, so it never retries. */
export function* produceWithoutTimestamps(agent: Agent, route: Route): Script {
  for (; ; yield agent.pause()) {
    const leader = yield* route.find();
    const batch = newBatch(agent.stage, leader.ledger, { timestamp: -1 }, {});
    const request = produceRequest(route, leader, batch);
    const reply = yield* agent.ask(leader.nodeId, 'Produce', PRODUCE_BY_ID, request);
    if (reply !== null && onProduced(leader, batch, reply) === ErrorCode.NONE) agent.successes++;
    else yield* route.retry();
  }
}

/** Writes with `acks=1` and never retries. Nothing is promised for these records, which give leaders longer tails. */
export function* produceWithAcksOne(agent: Agent, route: Route): Script {
  for (;;) {
    const leader = yield* route.find();
    const batch = newBatch(agent.stage, leader.ledger, {}, {});
    for (const id of batch.ids) agent.stage.acksOneIds.add(id);
    const request = produceRequest(route, leader, batch);
    const reply = yield* agent.ask(leader.nodeId, 'Produce', PRODUCE_BY_ID, {
      ...request,
      acks: 1,
    });
    if (reply?.responses[0]?.partitionResponses[0]?.errorCode === ErrorCode.NONE) agent.successes++;
    else yield* route.retry();
    yield agent.pause();
  }
}

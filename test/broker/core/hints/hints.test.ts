/** The rules of the hints for orders of events that a real client produces only now and then. */
import { expect, it } from 'vitest';
import { AbortedTransactions } from '../../../../src/broker/core/hints/aborted-transactions.ts';
import type { ClientEvent, ErrorEvent } from '../../../../src/broker/core/hints/client-events.ts';
import { errorInHeaders } from '../../../../src/broker/core/hints/dead-letters.ts';
import { Hints } from '../../../../src/broker/core/hints/hints.ts';
import { LastErrors } from '../../../../src/broker/core/hints/last-errors.ts';
import { possibleCauses } from '../../../../src/broker/core/hints/possible-causes.ts';
import { ApiKey } from '../../../../src/protocol/api-keys.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';

const PLACE = { topic: 'orders', partition: 0 };
const from = (connection: string) => ({ clientId: 'shop', library: null, connection });
const at = (offset: number) => [{ ...PLACE, offset }];

function written(offset: number, isTransactional = false): ClientEvent {
  return { kind: 'written', ...from('producer'), offsets: at(offset), isTransactional };
}

/** A member joins a new group, and starts at the end. Its connection has the name of the group. */
function started(group: string, offset: number): ClientEvent[] {
  return [
    { kind: 'groupActive', group },
    { kind: 'join', ...from(group), group, topics: ['orders'] },
    { kind: 'committed', ...from(group), group, offsets: at(-1) },
    { kind: 'listedEnd', ...from(group), offsets: at(offset) },
    { kind: 'fetched', ...from(group), offsets: at(offset) },
  ];
}

function received(group: string, offset: number, endOffset: number): ClientEvent[] {
  const ranges = [{ ...PLACE, offset, endOffset, wallMs: 100 }];
  return [true, false].map((isOngoing) => ({
    kind: 'received',
    ...from(group),
    ranges,
    isOngoing,
  }));
}

function left(group: string, committed: number): ClientEvent {
  return { kind: 'groupLeft', group, offsets: at(committed), wallMs: 200 };
}

function causesOf(...events: (ClientEvent | ClientEvent[])[]): string[] {
  const hints = new Hints();
  for (const event of events.flat()) hints.add(event);
  const causes = possibleCauses({ hints: hints.findings(null), facts: null, includesAudit: false });
  return causes.map(({ sentence }) => sentence);
}

it('does not count the response to the last fetch of a group that has left as received', () => {
  const first = [started('first', 0), written(0), received('first', 0, 1), left('first', 1)];
  expect(causesOf(...first, written(1), received('first', 1, 2), started('late', 2))).toEqual([
    expect.stringMatching(/^group late .* skipped offset 1, /),
  ]);
});

it('names a group that has received nothing before a later one that has', () => {
  const first = [written(0), started('first', 1)];
  const second = [written(1), started('second', 2), received('second', 2, 3)];
  expect(causesOf(...first, ...second)).toEqual([
    expect.stringMatching(/^group first .* skipped offset 0, /),
    expect.stringMatching(/^group second .* skipped offset 1, /),
  ]);
});

it.each([
  [false, ['group billing received offset 1 of orders-0, and left without a commit']],
  [true, []],
])(
  'takes one uncommitted offset for a marker only after a transactional write: %s',
  (isTransactional, causes) => {
    const reading = [written(0, isTransactional), received('billing', 0, 2), left('billing', 1)];
    expect(causesOf(started('billing', 0), ...reading)).toEqual(causes);
  },
);

it('keeps an uncommitted record when the teardown deletes its topic, but not if that came first', () => {
  const reading = [started('billing', 0), written(0), received('billing', 0, 2)];
  const deleted: ClientEvent = { kind: 'deleteTopics', topics: ['orders'] };
  expect(causesOf(...reading, left('billing', 1), deleted)).toHaveLength(1);
  expect(causesOf(...reading, deleted, left('billing', 1))).toEqual([]);
});

it.each([
  ['order', 'orders'],
  ['odrers', 'orders'],
  ['Orders', 'orders'],
  ['orders-2', null],
  ['orders-b', null],
  ['orders-dlq', null],
])('suggests for the missing topic %s: %s', (topic, likely) => {
  const hints = new Hints();
  hints.add({ kind: 'createTopics', topics: ['orders', 'orders-1', 'orders-a'] });
  expect(hints.findings(null).likelyTopicOf(topic)).toBe(likely);
});

function refused(
  connection: string,
  apiKey: number,
  errorCode: ErrorCode,
  closedAfterMs: number,
  wallMs = 0,
): ClientEvent[] {
  const error = {
    apiKey,
    errorCode,
    topic: connection,
    partition: 0,
    group: null,
    message: null,
    principal: 'User:shop',
  };
  return [
    {
      kind: 'error',
      ...from(connection),
      ...error,
      isRetriedHere: false,
      isOfConsumer: false,
      mayCreateTopics: false,
      wallMs,
    },
    { kind: 'closed', connection, afterMs: closedAfterMs },
  ];
}

it('puts an error after which the client has closed at once behind the other causes', () => {
  const poison = [started('billing', 0), received('billing', 0, 2), left('billing', 1)];
  const causes = causesOf(
    refused('salaries', ApiKey.Produce, ErrorCode.TOPIC_AUTHORIZATION_FAILED, 4000),
    ...poison,
    refused('images', ApiKey.Produce, ErrorCode.MESSAGE_TOO_LARGE, 5),
  );
  expect(causes.map((it) => /salaries|billing|images/.exec(it)![0])).toEqual([
    'salaries',
    'billing',
    'images',
  ]);
});

it.each([
  ['has received nothing', [received('first', 0, 1), started('late', 1)]],
  [
    'has missed only the first record',
    [left('first', 0), started('late', 1), received('late', 1, 2)],
  ],
])('omits the skip of a group that %s after a typo, but not after an error', (_, reading) => {
  const tests = [started('first', 0), written(0), ...reading];
  const skip = expect.stringMatching(/^group late .* skipped offset 0, /);
  const denial = refused('salaries', ApiKey.Produce, ErrorCode.TOPIC_AUTHORIZATION_FAILED, 4000);
  expect(causesOf(...tests, denial)).toEqual([expect.stringContaining('salaries'), skip]);
  expect(causesOf(...tests, misspelled('refund', 'refunds'))).toEqual([
    expect.stringContaining('Did you mean refunds?'),
  ]);
});

function misspelled(topic: string, meant: string): ClientEvent[] {
  const offsets = [{ topic: meant, partition: 0, offset: 0 }];
  return [
    { kind: 'written', ...from('producer'), offsets, isTransactional: false },
    { kind: 'autoCreated', ...from('typo'), topics: [topic] },
    { kind: 'join', ...from('typo'), group: 'typo', topics: [topic] },
  ];
}

function causesOfTest(name: string, ...events: (ClientEvent | ClientEvent[])[]): string[] {
  const hints = new Hints();
  for (const event of events.flat()) hints.add(event);
  const evidence = { hints: hints.findings(null), facts: null, includesAudit: false, isWait: true };
  return possibleCauses({ ...evidence, name }).map(({ sentence }) => sentence);
}

it("lets no other test on a shared broker hide a test's cause", () => {
  const reading = ['own', 'other'].flatMap((group) => [
    started(group, 0),
    received(group, 0, 1),
    { kind: 'groupLeft', group, offsets: [], wallMs: 200 } as const,
  ]);
  expect(causesOfTest('own', ...reading)).toEqual([expect.stringMatching(/^group own received /)]);
  const late = [written(0), started('own', 1), received('own', 1, 2), left('own', 2)];
  expect(causesOfTest('own', ...late, misspelled('refund', 'refunds'))).toEqual([
    expect.stringMatching(/^group own .* skipped /),
  ]);
});

it("does not name another test's group that has started at the same time", () => {
  const [other, own] = [started('other', 1), started('own', 1)];
  const events = [written(0), other.slice(0, 3), own];
  expect(causesOf(...events)).toEqual([expect.stringMatching(/^group other or own /)]);
  expect(causesOfTest('own', ...events)).toEqual([expect.stringMatching(/^group own \(/)]);
});

it('blames a group that has committed in another topic of its subscription', () => {
  const join: ClientEvent = {
    kind: 'join',
    ...from('billing'),
    group: 'billing',
    topics: ['orders', 'refunds'],
  };
  const offsets = [{ topic: 'refunds', partition: 0, offset: 1 }];
  const reading = [started('billing', 0), join, received('billing', 0, 1)];
  expect(
    causesOf(...reading, { kind: 'groupLeft', group: 'billing', offsets, wallMs: 200 }),
  ).toEqual(['group billing received offset 0 of orders-0, and left without a commit']);
});

it('does not blame a group that has committed only in another topic', () => {
  const offsets = [{ topic: 'refunds', partition: 0, offset: 1 }];
  const reading = [started('billing', 0), received('billing', 0, 1)];
  expect(
    causesOf(...reading, { kind: 'groupLeft', group: 'billing', offsets, wallMs: 200 }),
  ).toEqual([]);
});

it.each([
  [4000, 1],
  [150, 0],
  // This producer had closed before the delivery, which says nothing about the end of its test.
  [50, 1],
])(
  'blames a group that tests with different topics share only if its test has waited: until %i ms',
  (wallMs, count) => {
    const other: ClientEvent = {
      kind: 'join',
      ...from('other'),
      group: 'test',
      topics: ['refunds'],
    };
    const closed: ClientEvent = {
      kind: 'writerClosed',
      connection: 'producer',
      topics: ['orders'],
      wallMs,
    };
    const reading = [
      started('test', 0),
      written(0),
      received('test', 0, 2),
      left('test', 1),
      closed,
    ];
    expect(causesOf(other, ...reading)).toHaveLength(count);
    expect(causesOf(...reading)).toHaveLength(1);
  },
);

it('puts a refused write first if it has ended a consumer', () => {
  const causes = causesOf(
    started('billing', 0),
    received('billing', 0, 1),
    refused('salaries', ApiKey.Produce, ErrorCode.TOPIC_AUTHORIZATION_FAILED, 5, 150),
    left('billing', -1),
    refused('images', ApiKey.Produce, ErrorCode.MESSAGE_TOO_LARGE, 5, 900),
  );
  expect(causes[0]).toContain('salaries');
});

it.each([
  ['another client', 'reports', 1],
  ['its own client', 'shop', 0],
])('counts a last error after the same request of %s has succeeded', (_, clientId, count) => {
  const [error] = refused('images', ApiKey.Produce, ErrorCode.MESSAGE_TOO_LARGE, 0);
  const success: ClientEvent = {
    kind: 'success',
    ...from('other'),
    clientId,
    principal: 'User:shop',
    apiKey: ApiKey.Produce,
    topics: ['images'],
    group: null,
  };
  expect(causesOf(error!, success)).toHaveLength(count);
});

it.each([
  [500, 0],
  [5000, 1],
])('counts a coordinator that has been unavailable for %i ms', (wallMs, count) => {
  const at = (ms: number): ClientEvent[] =>
    refused('a', ApiKey.FindCoordinator, ErrorCode.COORDINATOR_NOT_AVAILABLE, 0, ms);
  expect(causesOf(at(0), at(wallMs))).toHaveLength(count);
});

it("keeps a producer's first error when that has left a gap in its sequence", () => {
  const [first] = refused('images', ApiKey.Produce, ErrorCode.MESSAGE_TOO_LARGE, 0);
  const [next] = refused('images', ApiKey.Produce, ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, 0);
  expect(causesOf(first!, next!)).toEqual([expect.stringContaining('MESSAGE_TOO_LARGE')]);
});

it('does not expect a commit in a topic outside the subscription', () => {
  const place = { topic: 'totals', partition: 0 };
  const ranges = [{ ...place, offset: 0, endOffset: 2, wallMs: 100 }];
  const restore: ClientEvent[] = [
    { kind: 'committed', ...from('own'), group: 'own', offsets: [{ ...place, offset: -1 }] },
    { kind: 'fetched', ...from('own'), offsets: [{ ...place, offset: 0 }] },
    { kind: 'received', ...from('own'), ranges, isOngoing: true },
  ];
  expect(causesOfTest('', started('own', 0), restore, left('own', 0))).toEqual([]);
});

it.each([
  ['kafka_dlt-exception-message', 'boom'],
  ['__connect.errors.exception.message', 'boom'],
  ['__streams.errors.message', 'boom'],
  ['dead-letter-reason', 'boom'],
  ['x-error', 'boom'],
  ['errorMessage', 'boom'],
  ['dlq.error.class', 'boom'],
  ['kafka_dlt-exception-stacktrace', null],
  ['error-count', null],
  ['traceparent', null],
])('finds in the header %s the error %s', (key, error) => {
  expect(errorInHeaders([{ key, value: Buffer.from('boom') }])).toBe(error);
});

it('names the missing topic, and not the refused abort of a transaction that has not begun', () => {
  const failed = (connection: string, apiKey: number, errorCode: ErrorCode) => ({
    ...(refused(connection, apiKey, errorCode, 0)[0] as ErrorEvent),
    partition: null,
  });
  const id = { transactionalId: 'billing-tx' };
  const end = { ...id, isCommit: false, topics: [], startedAtMs: 0, wallMs: 0 };
  const causes = causesOf(
    failed('invoice', ApiKey.Metadata, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION),
    { kind: 'transactionEnd', ...from('coordinator'), ...end },
    { ...failed('coordinator', ApiKey.EndTxn, ErrorCode.INVALID_TXN_STATE), ...id, topic: null },
  );
  expect(causes).toEqual([expect.stringMatching(/^client shop requested topic invoice, /)]);
});

it('does not explain an abort with the error of an earlier one', () => {
  const aborts = new AbortedTransactions(new LastErrors());
  const id = { transactionalId: 'billing-tx' };
  const end = (topic: string, isCommit: boolean) => {
    const fields = { ...id, isCommit, topics: [topic], startedAtMs: 0, wallMs: 0 };
    aborts.onEnd({ kind: 'transactionEnd', ...from('coordinator'), ...fields });
    return aborts.list().map(({ topics, error }) => [topics, error?.errorCode]);
  };
  const [error] = refused('invoices', ApiKey.Produce, ErrorCode.MESSAGE_TOO_LARGE, 0);
  aborts.onError({ ...(error as ErrorEvent), ...id });
  end('invoices', false);
  expect(end('receipts', false)).toEqual([
    [['invoices'], ErrorCode.MESSAGE_TOO_LARGE],
    [['receipts'], undefined],
  ]);
  expect(end('invoices', true)).toEqual([[['receipts'], undefined]]);
  expect(end('receipts', true)).toEqual([]);
});

it("keeps the topic of an abort when the same error also aborts the record's dead letter", () => {
  const aborts = new AbortedTransactions(new LastErrors());
  const id = { transactionalId: 'billing-tx' };
  const [error] = refused('group', ApiKey.TxnOffsetCommit, ErrorCode.UNKNOWN_MEMBER_ID, 0);
  for (const topic of ['invoices', 'orders.dlq']) {
    aborts.onError({ ...(error as ErrorEvent), ...id });
    const end = { ...id, isCommit: false, topics: [topic], startedAtMs: 0, wallMs: 0 };
    aborts.onEnd({ kind: 'transactionEnd', ...from('coordinator'), ...end });
  }
  expect(aborts.list().map(({ topics }) => topics)).toEqual([['invoices', 'orders.dlq']]);
});

it.each([
  ['cannot reach postgres://shop:p@ss@db/x', 'cannot reach postgres://shop:***@db/x'],
  ['jdbc:mysql://db/x?password=hush&ssl=true', 'jdbc:mysql://db/x?password=***&ssl=true'],
  ['cannot parse {"password": "a \\" b", "id": 7}', 'cannot parse {"password": ***, "id": 7}'],
  ["refused {'token': 'a b', 'id': 7}", "refused {'token': ***, 'id': 7}"],
  ['dial {User:shop Password:hush Port:1}', 'dial {User:shop Password:*** Port:1}'],
  ['login with password="a b" failed', 'login with password=*** failed'],
  ['GET /x?api_key=a&access_token=b&id=7', 'GET /x?api_key=***&access_token=***&id=7'],
  ['Authorization: Bearer eyJhbGciOi.eyJzdWIiOi.c2ln', 'Authorization: Bearer ***'],
  ['Bearer token expired, unexpected token: }', 'Bearer token expired, unexpected token: }'],
  ['wrong password for http://db:80/a@b', 'wrong password for http://db:80/a@b'],
  ['\0\0\x01\x2c', null],
  ['Unexpected token \0\x1b', 'Unexpected token \\x00\\x1b'],
])('omits passwords and binary data from the error %j', (text, error) => {
  expect(errorInHeaders([{ key: 'error', value: Buffer.from(text) }])).toBe(error);
});

it.each([
  ["Subject 'invoices-value' not found", 'client shop then wrote 1 record to orders.dlq'],
  ['status 404', 'client shop wrote 1 record to orders.dlq, with the error: status 404'],
])("puts the registry's refusal before a dead letter with the error %j", (error, line) => {
  const request = { operation: 'lookup', subject: 'invoices-value', version: null } as const;
  const letter = { topic: 'orders.dlq', partition: 0, offset: 0, count: 1, isPartial: false };
  const causes = causesOf(
    { kind: 'registryRefusal', key: 'a', request, status: 404, errorCode: 40401, message: '' },
    { kind: 'deadLetter', ...from('producer'), ...letter, error, wallMs: 0 },
  );
  expect(causes).toEqual([expect.stringContaining('requested subject invoices-value'), line]);
});

it.each([
  [
    1,
    'client shop left group billing because it exceeded max.poll.interval.ms (6 s), and has not committed offset 1 of orders-0',
  ],
  [2, 'group billing received offset 2 of orders-0, and left without a commit'],
])(
  'names an exceeded poll interval only if the group has committed nothing since: %i',
  (committed, line) => {
    const overrun = {
      group: 'billing',
      intervalMs: 6000,
      isStated: true,
      offsets: at(1),
      wallMs: 150,
    };
    const causes = causesOf(
      started('billing', 0),
      received('billing', 0, 3),
      { kind: 'pollOverrun', ...from('billing'), ...overrun },
      left('billing', committed),
    );
    expect(causes).toEqual([line]);
  },
);

/** Which departures from a group the broker attributes to `max.poll.interval.ms`. */
import { expect, it } from 'vitest';
import type { ClientEvent } from '../../../../src/broker/core/hints/client-events.ts';
import { PollWatch } from '../../../../src/broker/server/client-watch/poll-watch.ts';
import { ApiKey } from '../../../../src/protocol/api-keys.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import type { ClientLibrary } from '../../../../src/protocol/libraries/known-clients.ts';

const { NONE, UNKNOWN_MEMBER_ID } = ErrorCode;

it.each<[ClientLibrary, string | null, number, ErrorCode, boolean[]]>([
  ['java', 'consumer poll timeout has expired.', 6100, NONE, [true]],
  ['java', 'the consumer is being closed', 6100, UNKNOWN_MEMBER_ID, []],
  ['librdkafka', null, 6100, UNKNOWN_MEMBER_ID, [false]],
  ['librdkafka', null, 6100, NONE, []],
  ['librdkafka', null, 5000, UNKNOWN_MEMBER_ID, []],
  ['kafkajs', null, 6100, UNKNOWN_MEMBER_ID, []],
])(
  '%s leaves with the reason %j after %i ms, and a commit gets error %i',
  (library, reason, afterMs, errorCode, stated) => {
    const events: ClientEvent[] = [];
    const broker = { nowMs: 0, wallMs: 0, groups: { statusOf: () => undefined } };
    const watch = new PollWatch(broker, (it) => events.push(it));
    const sender = { clientId: 'shop', connection: '1/1', library };
    const from: Parameters<PollWatch['onCommit']>[0] = { sender, onResponse: null };
    watch.onJoin(from, 'billing', 6000);
    broker.nowMs = afterMs;
    watch.onLeave(from, 'billing', [{ memberId: 'a', groupInstanceId: null, reason }]);
    watch.onCommit(from, ApiKey.OffsetCommit, 'billing');
    from.onResponse?.({ topics: [{ name: 'orders', partitions: [{ errorCode }] }] } as never);
    expect(events).toMatchObject(stated.map((isStated) => ({ isStated, intervalMs: 6000 })));
  },
);

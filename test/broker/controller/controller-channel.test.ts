/** Each request to a remote controller is retried until it ends in exactly one response. */
import { describe, expect, it } from 'vitest';
import { ZERO_UUID } from '../../../src/base/uuid.ts';
import type { Connections } from '../../../src/broker/connections/connections.ts';
import type { RequestContext } from '../../../src/broker/connections/request-context.ts';
import {
  ControllerChannel,
  type ControllerTag,
} from '../../../src/broker/controller/controller-channel.ts';
import type { ControllerHost } from '../../../src/broker/controller/controller-host.ts';
import { ControllerRegistrar } from '../../../src/broker/controller/controller-registrar.ts';
import type { NodeView } from '../../../src/broker/node/node-view.ts';
import type { ResponseQueue } from '../../../src/broker/node/response-queue.ts';
import type { PeerRequest } from '../../../src/broker/peers/peer-connection.ts';
import type { PeerFailure } from '../../../src/broker/peers/peers.ts';
import type { QuorumHost } from '../../../src/broker/quorum/quorum-host.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { brokerHeartbeat } from '../../../src/protocol/generated/broker-heartbeat.ts';
import { createTopics } from '../../../src/protocol/generated/create-topics.ts';

const SOCKET_TIMEOUT_MS = 400;
const OK = { errorCode: ErrorCode.NONE };

class Bench {
  readonly node = {
    nodeId: 1,
    nowMs: 0,
    config: { kafkaRelease: null, int: () => SOCKET_TIMEOUT_MS },
    image: { controllers: new Map<number, object>() },
  };
  readonly sent: PeerRequest<ControllerTag>[] = [];
  readonly responses: (object | null)[] = [];
  isClientConnected = true;
  readonly channel = new ControllerChannel(
    this.node as unknown as NodeView,
    { leaderId: 2, findLeaderAddress: () => ({ host: 'n2', port: 9093 }) } as unknown as QuorumHost,
    { isActive: false } as ControllerHost,
    { send: (request) => this.sent.push(request) },
    { findSlot: () => (this.isClientConnected ? {} : undefined) } as unknown as Connections,
    {
      put: (_: number, response: object) => this.responses.push(response),
      putNone: () => this.responses.push(null),
    } as unknown as ResponseQueue,
  );

  respond(response: object | PeerFailure): void {
    const { tag } = this.sent.at(-1)!;
    this.channel.onOutcome(
      tag,
      typeof response === 'string'
        ? { kind: 'failed', tag, reason: response }
        : { kind: 'replied', tag, response, frame: Buffer.alloc(0) },
    );
  }

  advanceTo(nowMs: number): void {
    this.node.nowMs = nowMs;
    this.channel.onDeadlines(nowMs);
  }

  expectIdle(): void {
    expect(this.channel.nextDeadlineMs()).toBe(Infinity);
    this.channel.notePlaces((ticket) => expect.fail(`ticket ${ticket} is still open`));
  }
}

it.each<object | PeerFailure>([
  'disconnected',
  'timedOut',
  { errorCode: ErrorCode.NOT_CONTROLLER },
  { topics: [{ errorCode: ErrorCode.NOT_CONTROLLER }] },
])('a request is sent again after %j and a backoff', (failure) => {
  const bench = new Bench();
  bench.channel.send(1, brokerHeartbeat, {}, 420);
  bench.respond(failure);
  expect(bench.channel.nextDeadlineMs()).toBe(50);
  bench.advanceTo(49);
  bench.advanceTo(50);
  expect(bench.sent.map(({ timeoutMs }) => timeoutMs)).toEqual([SOCKET_TIMEOUT_MS, 370]);
  bench.respond(OK);
  expect(bench.responses).toEqual([OK]);
  bench.expectIdle();
});

it.each(['disconnected', 'unsupportedVersion'] as const)(
  'a request that cannot succeed in time after %s ends without a response',
  (failure) => {
    const bench = new Bench();
    bench.channel.send(1, brokerHeartbeat, {}, failure === 'disconnected' ? 50 : 1000);
    bench.respond(failure);
    bench.advanceTo(50);
    expect(bench.responses).toEqual([null]);
    bench.expectIdle();
  },
);

it('a forwarded request is dropped when its client has disconnected', () => {
  const bench = new Bench();
  const bytes = Buffer.alloc(0);
  const envelope = { requestData: bytes, requestPrincipal: bytes, clientHostAddress: bytes };
  bench.channel.forward(7, 1, envelope, 1000);
  for (const nowMs of [50, 100]) {
    bench.respond('disconnected');
    bench.advanceTo(nowMs);
    bench.isClientConnected = false;
  }
  expect(bench.sent).toHaveLength(2);
  expect(bench.responses).toEqual([]);
  bench.expectIdle();
});

describe('a request on behalf of a client', () => {
  /** A response header, and a CreateTopics response with a throttle time of 9 ms and no topics. */
  const created = Buffer.from('00000001' + '00' + '00000009' + '01' + '00', 'hex');

  it.each([
    ['a response', ErrorCode.NONE, created, { throttleTimeMs: 9, topics: [] }],
    ['an error', ErrorCode.CLUSTER_AUTHORIZATION_FAILED, created, null],
    ['no response', ErrorCode.NONE, null, null],
    ['a response that is cut off', ErrorCode.NONE, created.subarray(0, 7), null],
  ])('ends with an Envelope that has %s', (_, errorCode, responseData, expected) => {
    const bench = new Bench();
    const requester = { principal: 'User:alice', isByToken: false, remoteAddress: '127.0.0.1' };
    const cause = { requester, correlationId: 1, clientId: 'c' } as RequestContext;
    const request = { topics: [], timeoutMs: 0, validateOnly: false };
    bench.channel.sendFor(cause, 1, createTopics, request, 1000);
    bench.respond({ errorCode: ErrorCode.NOT_CONTROLLER, responseData: null });
    bench.advanceTo(50);
    expect(bench.sent.map(({ lane }) => lane)).toEqual(['forwarding', 'forwarding']);
    bench.respond({ errorCode, responseData });
    expect(bench.responses).toEqual([expected]);
    bench.expectIdle();
  });
});

it('a controller registers until the metadata has its incarnation', () => {
  const { node, channel, sent } = new Bench();
  const tickets = { open: () => 1, openAll: () => [] };
  const view = node as unknown as NodeView;
  const registrar = new ControllerRegistrar(view, channel, tickets, ZERO_UUID, []);
  node.image.controllers.set(1, { incarnationId: 'earlier' });
  for (const [reply, delayMs] of [
    [null, 100],
    [{ errorCode: ErrorCode.UNSUPPORTED_VERSION }, 100],
    [OK, 60_000],
  ] as const) {
    node.nowMs = registrar.nextDeadlineMs();
    registrar.onDeadlines(node.nowMs - 1);
    expect(sent).toEqual([]);
    registrar.onDeadlines(node.nowMs);
    registrar.onDeadlines(node.nowMs);
    expect(sent.splice(0)).toMatchObject([{ request: { controllerId: 1 } }]);
    registrar.onRegistered(reply);
    expect(registrar.nextDeadlineMs()).toBe(node.nowMs + delayMs);
  }
  node.image.controllers.set(1, { incarnationId: ZERO_UUID });
  expect(registrar.nextDeadlineMs()).toBe(Infinity);
});

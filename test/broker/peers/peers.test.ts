/** Each request to another node has exactly one outcome, whatever that node sends. */
import { describe, expect, it } from 'vitest';
import { areBytesEqual, pbkdf2 } from '../../../src/base/hash.ts';
import type { Transport } from '../../../src/broker/connections/transport.ts';
import { KafkaConfig } from '../../../src/broker/core/config/kafka-config.ts';
import { PeerAuthenticator } from '../../../src/broker/peers/peer-authenticator.ts';
import type { PeerRequest } from '../../../src/broker/peers/peer-connection.ts';
import { type PeerOutcome, Peers } from '../../../src/broker/peers/peers.ts';
import { ApiKey } from '../../../src/protocol/api-keys.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import {
  type AllocateProducerIdsResponse,
  allocateProducerIds,
  writeAllocateProducerIdsResponse,
} from '../../../src/protocol/generated/allocate-producer-ids.ts';
import { writeApiVersionsResponse } from '../../../src/protocol/generated/api-versions.ts';
import { writeResponseHeader } from '../../../src/protocol/generated/headers.ts';
import { WireWriter } from '../../../src/protocol/wire-writer.ts';
import { SimSaslWorker } from '../../simulator/sim-sasl-worker.ts';

const CONNECTION_ID = -1;
const VERSIONS_CORRELATION_ID = 1;

/** A config without authentication. */
const CONFIG = new KafkaConfig(
  new Map([
    ['node.id', '1'],
    ['process.roles', 'broker,controller'],
    ['controller.listener.names', 'CONTROLLER'],
  ]),
);

class Bench {
  readonly peers: Peers<string>;
  readonly closed: number[] = [];
  readonly said: string[] = [];
  private lastConnectionId = 0;

  constructor() {
    const transport: Transport = {
      connect: () => --this.lastConnectionId,
      send: () => {},
      close: (connectionId) => this.closed.push(connectionId),
      pause: () => {},
      resume: () => {},
      onLoggedIn: () => {},
      unsentBytes: () => 0,
      holds: () => true,
      release: () => {},
    };
    const secrets = {
      randomBytes: (sizeBytes: number) => Buffer.alloc(sizeBytes),
      saltPassword: pbkdf2,
      areEqual: areBytesEqual,
    };
    const logins = new PeerAuthenticator({ config: CONFIG }, secrets, new SimSaslWorker());
    const note = (message: string): void => {
      this.said.push(message);
    };
    const logger = { debug() {}, info: note, warn: note, error: note };
    this.peers = new Peers(transport, 'test', logins, logger);
  }

  ask(tag: string, nowMs = 0): void {
    const request: PeerRequest<string> = {
      address: { host: 'other', port: 9092 },
      role: 'broker',
      lane: 'ids',
      api: allocateProducerIds,
      request: { brokerId: 1, brokerEpoch: 2 },
      timeoutMs: 1000,
      tag,
    };
    this.peers.send(request, nowMs);
  }

  outcomes(): string[] {
    return this.peers.takeOutcomes().map(textOf);
  }
}

function textOf(outcome: PeerOutcome<string>): string {
  if (outcome.kind === 'failed') return `${outcome.tag} ${outcome.reason}`;
  return `${outcome.tag} ${(outcome.response as AllocateProducerIdsResponse).producerIdStart}`;
}

function versionsReply(): Buffer {
  const writer = new WireWriter();
  writeResponseHeader(writer, { correlationId: VERSIONS_CORRELATION_ID }, 0);
  const response = {
    errorCode: ErrorCode.NONE,
    apiKeys: [{ apiKey: ApiKey.AllocateProducerIds, minVersion: 0, maxVersion: 0 }],
    throttleTimeMs: 0,
    supportedFeatures: [],
    finalizedFeaturesEpoch: -1,
    finalizedFeatures: [],
    zkMigrationReady: false,
  };
  writeApiVersionsResponse(writer, response, 3);
  return writer.toBuffer();
}

function idsReply(correlationId: number, producerIdStart: number): Buffer {
  const writer = new WireWriter();
  writeResponseHeader(writer, { correlationId }, 1);
  const response = {
    throttleTimeMs: 0,
    errorCode: ErrorCode.NONE,
    producerIdStart,
    producerIdLen: 1000,
  };
  writeAllocateProducerIdsResponse(writer, response, 0);
  return writer.toBuffer();
}

describe('requests to other nodes', () => {
  it('requests to other nodes complete in the order they were sent', () => {
    const bench = new Bench();
    bench.ask('a');
    bench.ask('b');
    bench.peers.onFrame(CONNECTION_ID, versionsReply());
    bench.peers.onFrame(CONNECTION_ID, idsReply(2, 5000));
    bench.peers.onFrame(CONNECTION_ID, idsReply(3, 6000));
    expect(bench.outcomes()).toEqual(['a 5000', 'b 6000']);
    expect(bench.closed).toEqual([]);
  });

  it('requests to other nodes fail, with all later requests, when a response cannot be parsed', () => {
    const whole = idsReply(2, 5000);
    const replies = [whole.subarray(0, 10), Buffer.alloc(0), idsReply(3, 5000)];
    for (const reply of replies) {
      const bench = new Bench();
      bench.ask('a');
      bench.ask('b');
      bench.peers.onFrame(CONNECTION_ID, versionsReply());
      bench.peers.onFrame(CONNECTION_ID, reply);
      expect(bench.outcomes()).toEqual(['a disconnected', 'b disconnected']);
      expect(bench.closed).toEqual([CONNECTION_ID]);
    }
  });

  it('requests to other nodes fail when the ApiVersions response is truncated', () => {
    const whole = versionsReply();
    for (let sizeBytes = 0; sizeBytes < whole.length; sizeBytes++) {
      const bench = new Bench();
      bench.ask('a');
      bench.peers.onFrame(CONNECTION_ID, whole.subarray(0, sizeBytes));
      expect(bench.outcomes(), `${sizeBytes} bytes`).toEqual(['a disconnected']);
    }
  });

  it("requests to other nodes back off exponentially when the peer's certificate is rejected, and log it once", () => {
    const bench = new Bench();
    const waitsMs: number[] = [];
    let nowMs = 0;
    for (let connectionId = -1; connectionId >= -4; connectionId--) {
      bench.ask('a', nowMs);
      bench.peers.onClosed(connectionId, 'certificate has expired');
      expect(bench.outcomes()).toEqual([]);
      const dueMs = bench.peers.nextDeadlineMs();
      waitsMs.push(dueMs - nowMs);
      nowMs = dueMs;
      bench.peers.onDeadlines(nowMs);
      expect(bench.outcomes()).toEqual(['a disconnected']);
    }
    expect(waitsMs).toEqual([100, 200, 400, 800]);
    bench.ask('a', nowMs);
    bench.peers.onFrame(-5, versionsReply());
    expect(bench.said).toEqual([
      'cannot connect to another node: certificate has expired',
      'connected to the other node',
    ]);
  });

  it('requests to other nodes time out when no response arrives', () => {
    const bench = new Bench();
    bench.ask('a');
    bench.peers.onFrame(CONNECTION_ID, versionsReply());
    expect(bench.peers.nextDeadlineMs()).toBe(1000);
    bench.peers.onDeadlines(999);
    expect(bench.outcomes()).toEqual([]);
    bench.peers.onDeadlines(1000);
    expect(bench.outcomes()).toEqual(['a timedOut']);
  });
});

import { describe, expect, it } from 'vitest';
import { ZERO_UUID } from '../../../src/base/uuid.ts';
import { BrokerLifecycle } from '../../../src/broker/controller/broker-lifecycle.ts';
import type { ControllerChannel } from '../../../src/broker/controller/controller-channel.ts';
import type { LogDirectory } from '../../../src/broker/log/log-directory.ts';
import type { LogManager } from '../../../src/broker/log/manager/log-manager.ts';
import type { NodeView } from '../../../src/broker/node/node-view.ts';
import type { PeerApi } from '../../../src/broker/peers/peer-connection.ts';
import { ApiKey } from '../../../src/protocol/api-keys.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { SimBroker } from '../../simulator/sim-broker.ts';

const { BrokerHeartbeat, BrokerRegistration } = ApiKey;
const REGISTERED = { throttleTimeMs: 0, errorCode: ErrorCode.NONE, brokerEpoch: 7 };
const UNFENCED = { errorCode: ErrorCode.NONE, isFenced: false, shouldShutDown: false };

/** A broker lifecycle that records its requests to the controller. */
class Bench {
  readonly asked: ApiKey[] = [];
  readonly warnings: string[] = [];
  readonly lifecycle: BrokerLifecycle;
  readonly directories: Pick<LogDirectory, 'error' | 'directoryId'>[] = [];
  readonly node: { nowMs: number; readonly config: object };

  constructor() {
    const node = {
      nowMs: 0,
      nodeId: 1,
      config: {
        kafkaRelease: null,
        int: () => 2000,
        long: () => 30_000,
        nullableString: () => null,
        dynamicForBroker: new Map(),
        advertisedListeners: [],
      },
      image: { brokers: new Map(), metadataOffset: 0 },
      logger: { info() {}, warn: (message: string) => this.warnings.push(message) },
    };
    this.node = node;
    const channel = { send: (_ticket: number, api: PeerApi) => this.asked.push(api.key) };
    this.lifecycle = new BrokerLifecycle(
      node as unknown as NodeView,
      { directories: this.directories } as unknown as LogManager,
      channel as unknown as ControllerChannel,
      { open: () => -1, openAll: () => [] },
      {
        clusterId: 'c',
        incarnationId: ZERO_UUID,
        endPoints: [],
        intactEpochs: [],
        previousBrokerEpoch: -1,
      },
    );
    this.lifecycle.onDeadlines(0);
  }

  /** Registers and unfences the broker, and leaves the next heartbeat in flight. */
  run(): void {
    this.lifecycle.onRegistered(REGISTERED);
    this.lifecycle.onHeartbeat(UNFENCED);
    this.lifecycle.onDeadlines(Number.MAX_SAFE_INTEGER);
    expect(this.lifecycle.phase).toBe('running');
    expect(this.asked).toEqual([BrokerRegistration, BrokerHeartbeat, BrokerHeartbeat]);
  }
}

describe('a broker that has stopped', () => {
  it('a stopped broker stays stopped when a late registration response arrives', () => {
    const { asked, lifecycle } = new Bench();
    lifecycle.beginControlledShutdown(10_000);
    lifecycle.onRegistered(REGISTERED);
    expect(lifecycle.phase).toBe('stopped');
    expect(asked).toEqual([BrokerRegistration]);
  });

  it('a broker that stops with its whole cluster does not register again, whatever the last heartbeat returns', () => {
    const bench = new Bench();
    bench.run();
    bench.lifecycle.skipControlledShutdown();
    bench.lifecycle.onHeartbeat({ ...UNFENCED, errorCode: ErrorCode.BROKER_ID_NOT_REGISTERED });
    expect(bench.lifecycle.phase).toBe('stopped');
    expect(bench.lifecycle.nextDeadlineMs()).toBe(Infinity);
  });
});

describe('a registration that fails', () => {
  const DUPLICATE = { ...REGISTERED, errorCode: ErrorCode.DUPLICATE_BROKER_REGISTRATION };

  it('is retried after a backoff, and each reason is logged once', () => {
    const { asked, lifecycle, node, warnings } = new Bench();
    for (const [attempt, reply] of [DUPLICATE, DUPLICATE, null].entries()) {
      lifecycle.onRegistered(reply);
      expect(lifecycle.nextDeadlineMs()).toBe(node.nowMs + 100);
      lifecycle.onDeadlines(node.nowMs + 99);
      expect(asked).toEqual(Array(attempt + 1).fill(BrokerRegistration));
      node.nowMs += 100;
      lifecycle.onDeadlines(node.nowMs);
      expect(lifecycle.nextDeadlineMs()).toBe(Infinity);
    }
    expect(warnings).toEqual([
      'broker registration failed, retrying: DUPLICATE_BROKER_REGISTRATION',
      'broker registration failed, retrying: the request timed out',
    ]);
  });

  it('halts the broker after initial.broker.registration.timeout.ms', () => {
    const { lifecycle, node } = new Bench();
    node.nowMs = 1999;
    lifecycle.onRegistered(DUPLICATE);
    node.nowMs = 2000;
    expect(() => lifecycle.onRegistered(DUPLICATE)).toThrow(
      'initial.broker.registration.timeout.ms: DUPLICATE_BROKER_REGISTRATION',
    );
  });
});

describe('a heartbeat that fails', () => {
  const UNKNOWN = { ...UNFENCED, errorCode: ErrorCode.BROKER_ID_NOT_REGISTERED };

  it('is retried after a backoff, and each reason is logged once', () => {
    const bench = new Bench();
    const { lifecycle, warnings } = bench;
    bench.run();
    const stale = { ...UNFENCED, errorCode: ErrorCode.STALE_BROKER_EPOCH };
    for (const reply of [stale, stale, null, UNFENCED, null]) {
      lifecycle.onHeartbeat(reply);
      expect(lifecycle).toMatchObject({ phase: 'running', isControllerSilent: reply === null });
      expect(lifecycle.nextDeadlineMs()).toBe(reply === UNFENCED ? 2000 : 100);
      lifecycle.onDeadlines(lifecycle.nextDeadlineMs());
    }
    expect(warnings.map((it) => it.split(': ')[1])).toEqual([
      'STALE_BROKER_EPOCH',
      'the request timed out',
      'the request timed out',
    ]);
  });

  it('makes the broker register again if the controller does not know it', () => {
    const bench = new Bench();
    bench.run();
    bench.lifecycle.onHeartbeat(UNKNOWN);
    bench.lifecycle.onDeadlines(100);
    expect(bench.asked.at(-1)).toBe(BrokerRegistration);
  });

  it('ends a controlled shutdown if the controller does not know the broker', () => {
    const bench = new Bench();
    bench.run();
    bench.lifecycle.beginControlledShutdown(10_000);
    bench.lifecycle.onHeartbeat(UNKNOWN);
    expect(bench.lifecycle).toMatchObject({ phase: 'stopped', hasGivenUp: false });
  });
});

describe('a controlled shutdown', () => {
  function stopping(): Bench {
    const bench = new Bench();
    bench.run();
    bench.lifecycle.beginControlledShutdown(5000);
    return bench;
  }

  it('ends with the approval of the controller, and does not begin again', () => {
    const { lifecycle } = stopping();
    lifecycle.onHeartbeat(UNFENCED);
    expect(lifecycle.phase).toBe('stopping');
    expect(lifecycle.nextDeadlineMs()).toBe(100);
    lifecycle.onDeadlines(100);
    lifecycle.onHeartbeat({ ...UNFENCED, shouldShutDown: true });
    lifecycle.beginControlledShutdown(10_000);
    lifecycle.onDeadlines(10_000);
    expect(lifecycle).toMatchObject({ phase: 'stopped', hasGivenUp: false });
  });

  it('waits two election timeouts for a silent controller', () => {
    const { lifecycle, warnings } = stopping();
    expect(lifecycle.nextDeadlineMs()).toBe(4000);
    lifecycle.onDeadlines(3999);
    expect(lifecycle.phase).toBe('stopping');
    lifecycle.onDeadlines(4000);
    expect(lifecycle).toMatchObject({ phase: 'stopped', hasGivenUp: true });
    expect(warnings).toEqual([expect.stringContaining('controlled shutdown timed out')]);
  });

  it('waits for a controller that responds only until the first deadline', () => {
    const { lifecycle, node } = stopping();
    node.nowMs = 3000;
    lifecycle.beginControlledShutdown(60_000);
    lifecycle.onHeartbeat(UNFENCED);
    lifecycle.onDeadlines(3100);
    expect(lifecycle.nextDeadlineMs()).toBe(5000);
  });
});

it.each([true, false])(
  'requests a controlled shutdown according to controlled.shutdown.enable=%s',
  (isEnabled) => {
    const sim = new SimBroker({ properties: { 'controlled.shutdown.enable': String(isEnabled) } });
    sim.broker.beginControlledShutdown();
    expect(sim.broker.isControlledShutdownDone).toBe(!isEnabled);
  },
);

it('registers again for an added listener, with a heartbeat between attempts and without a deadline', () => {
  const bench = new Bench();
  const { asked, lifecycle, node } = bench;
  bench.run();
  Object.assign(node.config, {
    dynamicForBroker: new Map([['listeners', 'ADDED://host:1']]),
    advertisedListeners: [{ name: 'ADDED', host: 'host', port: 1, securityProtocol: 'SSL' }],
  });
  node.nowMs = 1_000_000;
  asked.length = 0;
  for (const reply of [UNFENCED, null, UNFENCED, REGISTERED, UNFENCED]) {
    if (reply === UNFENCED) lifecycle.onHeartbeat(reply);
    else lifecycle.onRegistered(reply);
    lifecycle.onDeadlines(Number.MAX_SAFE_INTEGER);
  }
  const attempt = [BrokerRegistration, BrokerHeartbeat];
  expect(asked).toEqual([...attempt, ...attempt, BrokerHeartbeat]);
  expect(lifecycle.phase).toBe('running');
});

describe('a log directory that has failed', () => {
  function failing(): Bench {
    const bench = new Bench();
    bench.run();
    bench.directories.push({ error: 'EIO', directoryId: 'directory' });
    bench.lifecycle.onDirectoryFailed();
    return bench;
  }

  it('a failed log directory halts the broker if it cannot be reported within log.dir.failure.timeout.ms', () => {
    const { lifecycle } = failing();
    lifecycle.onDeadlines(29_999);
    expect(lifecycle.nextDeadlineMs()).toBe(30_000);
    expect(() => lifecycle.onDeadlines(30_000)).toThrow('could not report a failed log directory');
  });

  it('a failed log directory is reported immediately, and an earlier heartbeat does not count as its report', () => {
    const { asked, node, lifecycle } = failing();
    // The heartbeat in flight does not report the directory.
    lifecycle.onHeartbeat(UNFENCED);
    lifecycle.onDeadlines(node.nowMs);
    expect(asked.filter((apiKey) => apiKey === BrokerHeartbeat)).toHaveLength(3);
    expect(() => lifecycle.onDeadlines(30_000)).toThrow('could not report a failed log directory');
    lifecycle.onHeartbeat(UNFENCED);
    lifecycle.onDeadlines(30_000);
    expect(lifecycle.phase).toBe('running');
  });
});

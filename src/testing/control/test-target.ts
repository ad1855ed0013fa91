/** What a test controls, through the library or the testing API: one broker or a whole cluster. */
import type { AdminServer, ReachableProcess } from '../../broker/inspect/process-view.ts';
import type { EmbeddedConnect } from '../../connect/start/embedded-connect.ts';
import { keepProcessAlive } from '../../platform/process/keep-process-alive.ts';
import type { ClusterBroker } from '../../start/library/cluster-options.ts';
import type { NodeContext } from '../../start/nodes.ts';
import type { TestFaults } from '../faults/faults.ts';
import type { Snapshot } from '../snapshots/snapshot-type.ts';
import type { TestClock } from '../time/test-clock.ts';
import { type ClockTarget, testTime } from '../time/time.ts';
import type { TestTime } from '../time/time-types.ts';
import type { RegistryAddress } from '../topics/registry-records.ts';
import type { AwaitChange, WaitOptions } from '../wait.ts';
import { localChanges, type TickingProcess } from './changes.ts';

export type ControlSettings = {
  /** The snapshot that the nodes start from. */
  readonly from?: Snapshot | undefined;
  /** The default timeout of the methods that wait. */
  readonly timeoutMs?: number | undefined;
  /** Starts the admin server with the testing API. A cluster then has one admin server instead of one for each node. */
  readonly serveApi?: (target: TestTarget, host: string, port: number) => Promise<AdminServer>;
};

/** What a broker and a cluster implement differently. */
type Controls = {
  readonly faults: TestFaults;
  readonly clock: TestClock;
  /** Null for a single broker. */
  readonly cluster: ClusterControl | null;
  /** Throws with the reason once the broker or the cluster has stopped. */
  serving(): ClockTarget;
  running(): readonly (ReachableProcess & TickingProcess)[];
  brokers(): readonly Pick<ClusterBroker, 'nodeId' | 'bootstrapServers' | 'isRunning'>[];
  snapshot(): Promise<Snapshot>;
  restore(snapshot: Snapshot): Promise<void>;
  cutPower(): Promise<void>;
};

export type TestTarget = Controls & {
  /** The broker that the admin server's other routes describe. */
  readonly view: ReachableProcess;
  readonly time: TestTime;
  readonly awaitChange: AwaitChange;
  readonly nodeClient: NodeContext['spec']['nodeClient'];
  /** Returns the built-in schema registry, or null if there is none. The services start after the brokers. */
  findRegistry(): RegistryAddress | null;
  findConnect(): EmbeddedConnect | null;
};

export type ClusterControl = {
  readonly brokers: readonly ClusterBroker[];
  partition(...sides: readonly (readonly number[])[]): void;
  heal(): void;
  moveLeader(
    topic: string,
    partition: number,
    nodeId: number,
    options?: WaitOptions,
  ): Promise<void>;
  /** Returns the address of a broker on the largest side of the network partition, or null if there is none. */
  preferredServer(): string | null;
};

export function newTestTarget(
  { services, security, spec }: NodeContext,
  { view, ...controls }: Controls & { view(): ReachableProcess },
): TestTarget {
  controls.faults.causes.processes = controls.running;
  const { registry, causes } = controls.faults;
  services.registryPorts = { onEvent: (event) => causes.add(event), faults: registry };
  registry.hasRegistry = () => services.urls.schemaRegistryUrl !== undefined;
  // A broker with a data directory refuses snapshots, and a refusal must not restart the connectors.
  const withoutConnect = <Result>(work: () => Promise<Result>): Promise<Result> =>
    controls.running().every(({ config }) => config.boolean('odradek.memory'))
      ? services.withoutConnect(work)
      : work();
  return {
    ...controls,
    get view() {
      return view();
    },
    nodeClient: spec.nodeClient,
    time: testTime(controls.clock, controls.serving, controls.faults.timeoutMs),
    awaitChange: localChanges(controls.running, controls.faults.positions),
    findRegistry: () => {
      const { url, topic } = services.registry ?? {};
      return url === undefined ? null : { url, topic, ca: security.tls?.ca };
    },
    findConnect: () => services.connect,
    snapshot: () => withoutConnect(() => keepProcessAlive(controls.snapshot())),
    restore: (snapshot) =>
      withoutConnect(async () => {
        await keepProcessAlive(controls.restore(snapshot));
        controls.faults.causes.reset();
        controls.faults.positions.onRestore();
      }),
  };
}

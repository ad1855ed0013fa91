/** A single node with faults, a virtual clock and snapshots. */
import type { BrokerProcessOptions } from '../../broker/runtime/broker-process.ts';
import { keepProcessAlive } from '../../platform/process/keep-process-alive.ts';
import type { NodeContext } from '../../start/nodes.ts';
import { SingleNode } from '../../start/single-node.ts';
import { TestFaults } from '../faults/faults.ts';
import { MemorySnapshot } from '../snapshots/snapshot.ts';
import type { Snapshot } from '../snapshots/snapshot-type.ts';
import { TestProcess } from './test-process.ts';
import { type ControlSettings, newTestTarget, type TestTarget } from './test-target.ts';

export type ControlledBroker = SingleNode<TestProcess> & { readonly target: TestTarget };

/** Only the node refers to the process, so that its `release` frees the data. */
export function controlledBroker(
  context: NodeContext,
  { from, timeoutMs, serveApi }: ControlSettings,
): ControlledBroker {
  let faults!: TestFaults;
  const node = new SingleNode(context, (options: BrokerProcessOptions): TestProcess => {
    const { config } = options;
    faults = new TestFaults(timeoutMs, config.boolean('odradek.memory'));
    return new TestProcess({
      ...options,
      ...faults.portsOf(config),
      diskFaults: faults.disk,
      from: from === undefined ? undefined : brokerSnapshot(from),
      startAdmin:
        serveApi === undefined
          ? options.startAdmin
          : (_view, host, port) => serveApi(target, host, port),
    });
  });
  const serving = (): TestProcess => {
    node.process.checkServing();
    return node.process;
  };
  const running = (): TestProcess[] => (node.current === null ? [] : [node.current]);
  faults.events.attach({ running });
  const target: TestTarget = newTestTarget(context, {
    faults,
    clock: node.process.clock,
    cluster: null,
    view: () => node.process,
    serving,
    running,
    brokers: () =>
      node.addresses.brokers.map((it) => ({ ...it, isRunning: !node.process.isStopping })),
    snapshot: async () => serving().snapshot(),
    restore: async (snapshot) => serving().restore(brokerSnapshot(snapshot)),
    cutPower: async () => keepProcessAlive(serving().cutPower()),
  });
  return Object.assign(node, { target });
}

/** Returns a node that starts from a snapshot, but has no faults and no audit. */
export function restoredNode(context: NodeContext, from: Snapshot): SingleNode {
  return new SingleNode(
    context,
    (options) => new TestProcess({ ...options, from: brokerSnapshot(from) }),
  );
}

/** Checks the type of a snapshot, because a JavaScript caller can pass anything. */
function brokerSnapshot(snapshot: Snapshot): MemorySnapshot {
  if (snapshot instanceof MemorySnapshot) return snapshot;
  throw new TypeError('expected a snapshot of a test broker');
}

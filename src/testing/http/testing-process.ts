/** The broker of `odradek start --testing`: a test injects faults, produces, reads and restores snapshots over HTTP. */

import type { BrokerProcess } from '../../broker/runtime/broker-process.ts';
import { listenLazily } from '../../http/lazy-server.ts';
import { TestFaults } from '../faults/faults.ts';
import type { MemorySnapshot } from '../snapshot.ts';
import { TestProcess, type TestProcessOptions } from '../test-process.ts';
import { testTime } from '../time/time.ts';
import type { FindConnect, FindRegistry, TestTarget } from './test-target.ts';
import { newTestingApp } from './testing-app.ts';

export type TestingProcessOptions = Omit<TestProcessOptions, 'startAdmin'> & {
  readonly findRegistry?: FindRegistry;
  readonly findConnect?: FindConnect;
};

export type TestingProcess = BrokerProcess & { readonly target: TestTarget };

export function newTestingProcess(options: TestingProcessOptions): TestingProcess {
  const { config, findRegistry = () => null, findConnect = () => null } = options;
  const faults = new TestFaults(undefined, config.boolean('odradek.memory'));
  const process = new TestProcess({
    ...options,
    newFaultPort: () => faults.newPort(config.nodeId),
    diskFaults: faults.disk,
    storeFaults: faults.storeFaults(config),
    startAdmin: (_view, host, port) => listenLazily(host, port, () => newTestingApp(target, host)),
  });
  faults.events.attach({ running: () => [process] });
  const target: TestTarget = {
    view: process,
    faults,
    time: testTime(process.clock, () => process),
    cluster: null,
    findRegistry,
    findConnect,
    running: () => [process],
    brokers: () => {
      const { bootstrapServers, isStopping } = process;
      return [{ nodeId: config.nodeId, bootstrapServers, isRunning: !isStopping }];
    },
    snapshot: async () => process.snapshot(),
    restore: (snapshot) => process.restore(snapshot as MemorySnapshot),
    cutPower: () => process.cutPower(),
  };
  return Object.assign(process, { target });
}

/** Hands a broker or a cluster of a stack to the launcher: in a host for tests, and otherwise as a plain one. */

import { join } from 'node:path';
import type { BrokerProcess } from '../../../broker/runtime/broker-process.ts';
import type { Login } from '../../../client/caller-authorization.ts';
import { type Launch, prepareLaunch } from '../../../start/launch.ts';
import { LocalCluster } from '../../../start/local-cluster.ts';
import type { RunningService } from '../../../start/services/service-spec.ts';
import { plainNode } from '../../../start/single-node.ts';
import type { TestTarget } from '../../../testing/control/test-target.ts';
import type { TestPlan } from '../../../testing/http/test-launch.ts';
import type { Server, ServerContext } from '../server.ts';
import { dataDirName } from './data-dir-names.ts';
import { INNER_LISTENER, innerClient } from './node-layout.ts';

export type Launched = {
  readonly launch: Launch;
  /** The user of the inner listener, if that requires one. */
  readonly login: Login | null;
  /** The services beside the brokers, which the containers of a cluster share. */
  readonly services: Map<RunningService['kind'], Promise<RunningService>>;
  readonly target?: TestTarget;
  readonly ended?: Server['ended'];
  remove(): Promise<void>;
};

/** A container's running node. */
export type Node = Pick<Server, 'setPaused' | 'stop' | 'ended'> & {
  readonly nodeId: number;
  /** Null for a node that is only a controller. */
  readonly broker: { readonly launched: Launched; readonly process: BrokerProcess } | null;
};

type Nodes = Pick<TestPlan, 'overrides' | 'cluster' | 'from' | 'requiresAdmin'>;

/** `name` distinguishes the data directory from the others of the stack. */
export async function launchNodes(
  nodes: Nodes,
  name: string,
  login: Login | null,
  context: ServerContext,
): Promise<Launched> {
  const { settings, label, onLog, warn } = context;
  const { testing, dataDir, logLevel } = settings;
  const nodeClient = { listener: INNER_LISTENER, properties: innerClient(login) };
  const listenersFixedBecause =
    'a container that Odradek has replaced keeps its listeners and their key stores';
  const commandLineOverrides = {
    // `planBroker` reports what becomes of the listeners.
    configs: new Map(
      [...settings.overrides].filter(([key]) => !/^(?:advertised\.)?listeners$/.test(key)),
    ),
    replacedBecause: 'Odradek itself connects the nodes of a stack',
  };
  const plan = {
    ...nodes,
    listenersFixedBecause,
    logLevel,
    nodeClient,
    commandLineOverrides,
    onWarning: warn,
  };
  if (testing !== undefined) {
    const hosted = await testing.host.create({ ...plan, onLog });
    const adminUrl = hosted.announcement.adminUrl!;
    const readAudit = await testing.watch?.add({ name: label, adminUrl });
    return {
      ...hosted,
      login,
      services: new Map(),
      remove: () => Promise.resolve(readAudit?.()).then(hosted.remove),
    };
  }
  const storage =
    dataDir === undefined ? { memory: true } : { dataDir: join(dataDir, dataDirName(name)) };
  const launch = await prepareLaunch(
    { ...plan, ...storage, logOutput: { write: (line) => onLog(line.trimEnd()) } },
    (it) => (nodes.cluster === undefined ? plainNode(it) : new LocalCluster(it)),
  );
  await launch.start();
  return { launch, login, services: new Map(), remove: () => launch.stop() };
}

/** Resolves to the error with which a node has failed, or to null. */
export function failureOf({ closed }: BrokerProcess): Promise<Error | null> {
  return closed.then(
    () => null,
    (error: Error) => error,
  );
}

/** `odradek kafka-cluster`: ClusterTool of Apache Kafka. */
import type { Admin } from '../../client/admin/admin.ts';
import type { RegisteredBroker } from '../../client/admin/cluster.ts';
import { printLine } from '../output.ts';
import { printVersions } from './broker-api-versions.ts';
import { printColumns } from './columns.ts';
import {
  CONNECTION_OPTIONS,
  CONTROLLER_OPTION,
  checkConnection,
  type KafkaTool,
  subcommandOf,
  withToolAdmin,
} from './kafka-tool.ts';
import { type ToolOptions, UsageError } from './tool-options.ts';

export const clusterTool: KafkaTool = {
  about: 'The Kafka cluster tool.',
  shortNames: { b: 'bootstrap-server', C: 'bootstrap-controller', c: 'command-config', i: 'id' },
  subcommands: [
    'cluster-id',
    'unregister',
    'unregister-controller',
    'list-endpoints',
    'api-versions',
  ],
  options: {
    ...CONNECTION_OPTIONS,
    ...CONTROLLER_OPTION,
    id: ['id', 'With unregister and unregister-controller: the node id.'],
    'include-fenced-brokers': 'With list-endpoints: also list fenced brokers.',
  },
  actionsByOption: {
    id: ['unregister', 'unregister-controller'],
    'include-fenced-brokers': ['list-endpoints'],
  },
  async run(options) {
    const subcommand = subcommandOf(clusterTool, options);
    checkConnection(options);
    options.checkExclusive('include-fenced-brokers', ['bootstrap-controller']);
    const id = options.findNumber('id') ?? 0;
    if (subcommand.startsWith('unregister')) options.require('id');
    if (id !== (id | 0)) throw new UsageError(`argument --id/-i: '${id}' is not a 32-bit integer`);
    await withToolAdmin(options, async (admin) => {
      if (subcommand === 'cluster-id') printLine(`Cluster ID: ${await admin.cluster.clusterId()}`);
      else if (subcommand === 'unregister') {
        await admin.cluster.unregisterBroker(id);
        printLine(`Broker ${id} is no longer registered.`);
      } else if (subcommand === 'unregister-controller') {
        await admin.quorum.unregisterController(id);
        printLine(`Controller ${id} is no longer registered.`);
      } else {
        const nodes = await nodesOf(admin, options);
        if (subcommand === 'api-versions') await printVersions(admin, nodes);
        else printEndpoints(nodes, options.has('bootstrap-controller'));
      }
    });
    return 0;
  },
};

async function nodesOf(admin: Admin, options: ToolOptions): Promise<RegisteredBroker[]> {
  const nodes = await admin.cluster.registeredBrokers();
  return nodes.filter(({ isFenced }) => !isFenced || options.has('include-fenced-brokers'));
}

function printEndpoints(nodes: readonly RegisteredBroker[], areControllers: boolean): void {
  const unlessControllers = <T>(cell: T): T[] => (areControllers ? [] : [cell]);
  const rackWidth = nodes.some(({ rack }) => rack !== null) ? 1 : 10;
  printColumns(
    [10, 1, 10, rackWidth, ...unlessControllers(10), 15],
    [
      ['ID', 'HOST', 'PORT', 'RACK', ...unlessControllers('STATE'), 'ENDPOINT_TYPE'],
      ...nodes.map(({ nodeId, host, port, rack, isFenced }) => [
        ...[nodeId, host, port, rack ?? 'null'],
        ...unlessControllers(isFenced ? 'fenced' : 'unfenced'),
        areControllers ? 'controller' : 'broker',
      ]),
    ],
  );
}

/** `odradek kafka-cluster`: the subcommand of Apache Kafka's ClusterTool that health checks use. */
import { printLine } from '../output.ts';
import {
  CONNECTION_OPTIONS,
  CONTROLLER_OPTION,
  checkConnection,
  type KafkaTool,
  subcommandOf,
  withToolAdmin,
} from './kafka-tool.ts';

export const clusterTool: KafkaTool = {
  about: 'The Kafka cluster tool.',
  options: {
    ...CONNECTION_OPTIONS,
    ...CONTROLLER_OPTION,
  },
  shortNames: { b: 'bootstrap-server', C: 'bootstrap-controller', c: 'command-config' },
  subcommands: ['cluster-id'],
  async run(options) {
    subcommandOf(clusterTool, options);
    checkConnection(options);
    await withToolAdmin(options, async ({ cluster }) => {
      printLine(`Cluster ID: ${await cluster.clusterId()}`);
    });
    return 0;
  },
};

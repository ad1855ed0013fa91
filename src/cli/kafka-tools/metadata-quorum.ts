/** `odradek kafka-metadata-quorum`: MetadataQuorumCommand of Apache Kafka. */
import { UserError } from '../../base/user-error.ts';
import {
  addVoter,
  COLUMNS,
  fetchQuorum,
  printStatus,
  type QuorumTarget,
  removeVoter,
  replicationRows,
} from '../cluster/quorum.ts';
import { printLine } from '../output.ts';
import { tabbedText } from './columns.ts';
import {
  CONNECTION_OPTIONS,
  CONTROLLER_OPTION,
  connectionOf,
  hasBootstrapServer,
  type KafkaTool,
  subcommandOf,
} from './kafka-tool.ts';
import { type ToolOptions, UsageError } from './tool-options.ts';

export const metadataQuorumTool: KafkaTool = {
  about: 'This tool describes kraft metadata quorum status.',
  shortNames: { i: 'controller-id', d: 'controller-directory-id' },
  subcommands: ['describe', 'add-controller', 'remove-controller'],
  options: {
    ...CONNECTION_OPTIONS,
    ...CONTROLLER_OPTION,
    status: 'With describe: show a summary of the quorum.',
    replication: 'With describe: show the log end offset and lag of each replica.',
    'human-readable': 'With --replication: show timestamps relative to now.',
    'controller-id': ['id', 'With remove-controller: the node id of the controller.'],
    'controller-directory-id': ['id', 'With remove-controller: the id of its metadata directory.'],
    unregister: 'With remove-controller: also remove the registration of the controller.',
    'dry-run': 'Show the change without applying it.',
  },
  actionsByOption: {
    status: ['describe'],
    replication: ['describe'],
    'human-readable': ['describe'],
    'controller-id': ['remove-controller'],
    'controller-directory-id': ['remove-controller'],
    unregister: ['remove-controller'],
    'dry-run': ['add-controller', 'remove-controller'],
  },
  async run(options) {
    const subcommand = subcommandOf(metadataQuorumTool, options);
    if (!hasBootstrapServer(options)) {
      throw new UsageError(
        'one of the arguments --bootstrap-server --bootstrap-controller is required',
      );
    }
    const target = {
      ...connectionOf(options, options.find('user') ?? null),
      bootstrapController: options.find('bootstrap-controller'),
    };
    const dryRun = options.has('dry-run');
    if (subcommand === 'describe') await describe(target, options);
    else if (subcommand === 'add-controller') {
      const { commandConfig } = target;
      if (commandConfig === undefined) {
        throw new UserError(
          'You must supply the configuration file of the controller you are adding when using add-controller.',
        );
      }
      await addVoter({ ...target, commandConfig, dryRun });
    } else {
      const controllerId = options.findNumber('controller-id');
      const controllerDirectoryId = options.find('controller-directory-id');
      if (controllerId === undefined || controllerDirectoryId === undefined) {
        throw new UsageError('--controller-id and --controller-directory-id are required');
      }
      const unregister = options.has('unregister');
      await removeVoter({ ...target, controllerId, controllerDirectoryId, unregister, dryRun });
    }
    return 0;
  },
};

async function describe(target: QuorumTarget, options: ToolOptions): Promise<void> {
  const isReplication = options.has('replication');
  if (options.has('status') && isReplication) {
    throw new UserError(
      'Only one of --status or --replication should be specified with describe sub-command',
    );
  }
  if (!options.has('status') && !isReplication) {
    throw new UserError(
      'One of --status or --replication must be specified with describe sub-command',
    );
  }
  if (options.has('human-readable') && !isReplication) {
    throw new UserError('The option --human-readable is only supported along with --replication');
  }
  const quorum = await fetchQuorum(target);
  if (!isReplication) {
    printStatus(quorum);
    return;
  }
  const rows = replicationRows(quorum, options.has('human-readable'));
  for (const line of tabbedText([COLUMNS, ...rows])) printLine(line);
}

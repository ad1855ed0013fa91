/** `odradek kafka-reassign-partitions`: ReassignPartitionsCommand of Apache Kafka. */
import { UserError } from '../../../base/user-error.ts';
import type { Admin } from '../../../client/admin/admin.ts';
import { printLine } from '../../output.ts';
import {
  CONNECTION_OPTIONS,
  CONTROLLER_OPTION,
  hasBootstrapServer,
  type KafkaTool,
  withToolAdmin,
} from '../kafka-tool.ts';
import { type ToolOptions, UsageError } from '../tool-options.ts';
import { executeAssignment } from './execute-assignment.ts';
import { generateAssignment } from './generate-assignment.ts';
import { cancelAssignment, listAssignments, verifyAssignment } from './ongoing-reassignments.ts';
import { ReassignmentFailure } from './tool-output.ts';

type Action = {
  readonly required: readonly string[];
  /** The options that the action accepts besides the required ones and the connection options. */
  readonly optional: readonly string[];
  run(admin: Admin, options: ToolOptions): Promise<void>;
};

const FILE = 'reassignment-json-file';

const ACTIONS: { readonly [name: string]: Action } = {
  generate: {
    required: ['topics-to-move-json-file', 'broker-list'],
    optional: ['disable-rack-aware'],
    run: generateAssignment,
  },
  execute: {
    required: [FILE],
    optional: [
      'additional',
      'throttle',
      'replica-alter-log-dirs-throttle',
      'timeout',
      'disallow-replication-factor-change',
    ],
    run: executeAssignment,
  },
  verify: { required: [FILE], optional: ['preserve-throttles'], run: verifyAssignment },
  cancel: {
    required: [FILE],
    optional: ['bootstrap-controller', 'preserve-throttles', 'timeout'],
    run: cancelAssignment,
  },
  list: { required: [], optional: ['bootstrap-controller'], run: listAssignments },
};

export const reassignPartitionsTool: KafkaTool = {
  about: 'This tool helps to move topic partitions between replicas.',
  options: {
    ...CONNECTION_OPTIONS,
    ...CONTROLLER_OPTION,
    generate: 'Propose a reassignment, without starting it.',
    execute: 'Start the reassignment of --reassignment-json-file.',
    verify: 'Show whether the reassignment is complete, and if so remove its throttles.',
    cancel: 'Cancel the reassignment of --reassignment-json-file.',
    list: 'List the reassignments in progress.',
    [FILE]: [
      'file',
      '{"version": 1, "partitions": [{"topic": "foo", "partition": 1, "replicas": [1,2], "log_dirs": ["any","/d"]}]}',
    ],
    'topics-to-move-json-file': ['file', '{"version": 1, "topics": [{"topic": "foo"}]}'],
    'broker-list': ['ids', 'The brokers on which --generate places replicas, such as 1,2,3.'],
    'disable-rack-aware': 'Ignore racks when placing replicas.',
    throttle: ['bytes', 'Limit the movement between brokers to this many bytes per second.'],
    'replica-alter-log-dirs-throttle': [
      'bytes',
      'Limit the movement between log directories to this many bytes per second.',
    ],
    timeout: [
      'ms',
      'How long to wait for moves between log directories to start (default: 10000).',
    ],
    additional: 'Start the reassignment although others are in progress, or change its throttle.',
    'preserve-throttles': 'Do not remove the throttles of brokers and topics.',
    'disallow-replication-factor-change':
      'Fail for a partition whose replication factor would change.',
  },
  async run(options) {
    const action = chooseAction(options);
    try {
      await withToolAdmin(options, (admin) => action.run(admin, options));
      return 0;
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      // Kafka's tool prints its failures on standard output.
      printLine(error instanceof ReassignmentFailure ? error.message : `Error: ${error.message}`);
      return 1;
    }
  },
};

function chooseAction(options: ToolOptions): Action {
  const names = Object.keys(ACTIONS);
  const [name, other] = names.filter((it) => options.has(it));
  if (name === undefined || other !== undefined) {
    throw new UsageError(`Command must include exactly one action: --${names.join(', --')}`);
  }
  if (!hasBootstrapServer(options)) {
    throw new UsageError('Please specify either --bootstrap-server or --bootstrap-controller');
  }
  const action = ACTIONS[name]!;
  options.require(...action.required);
  const allowed = [
    name,
    ...action.required,
    ...action.optional,
    ...Object.keys(CONNECTION_OPTIONS),
  ];
  const [misplaced] = options.given.find(([option]) => !allowed.includes(option)) ?? [];
  if (misplaced === undefined) return action;
  throw new UsageError(`Option "[${misplaced}]" can't be used with action "[${name}]"`);
}

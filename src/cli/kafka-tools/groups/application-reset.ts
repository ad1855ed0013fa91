/**
 * `odradek kafka-streams-application-reset`: resets the offsets of a Kafka Streams application, and deletes its internal
 * topics. Unlike Kafka's StreamsResetter, it checks the topics to delete before it changes anything.
 */
import { inHashOrder } from '../../../base/text/java-hash.ts';
import { UserError } from '../../../base/user-error.ts';
import type { Admin } from '../../../client/admin/admin.ts';
import type { ResetTarget } from '../../../client/admin/offset-resets.ts';
import { hasInternalSuffix } from '../../../client/admin/streams-groups.ts';
import { checkResponse } from '../../../client/kafka-error.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { printLine } from '../../output.ts';
import { CONNECTION_OPTIONS, type KafkaTool, withToolAdmin } from '../kafka-tool.ts';
import { type ToolOptions, UsageError } from '../tool-options.ts';
import { parseTarget, planInputs, planSkips } from './application-offsets.ts';
import { exceptionOf } from './group-deletion.ts';
import { RESET_TARGET_OPTIONS } from './offset-reset.ts';

type Names = readonly string[];

type ApplicationReset = {
  readonly groupId: string;
  readonly inputs: Names;
  readonly intermediates: Names;
  /** The value of `--internal-topics`. If it is empty, all internal topics are deleted. */
  readonly specified: Names;
  readonly target: ResetTarget;
  readonly isDryRun: boolean;
  readonly isForced: boolean;
};

const { 'to-current': _, ...TARGET_OPTIONS } = RESET_TARGET_OPTIONS;

export const applicationResetTool: KafkaTool = {
  about:
    'Reset a stopped Kafka Streams application, so that it processes its input again. ' +
    'Each instance must also remove its local state, with KafkaStreams#cleanUp().',
  options: {
    ...CONNECTION_OPTIONS,
    'config-file': ['file', 'Deprecated: use --command-config.'],
    'application-id': ['id', 'REQUIRED: The application.id.'],
    'input-topics': ['list', 'Topics whose offsets are reset, by default to the earliest.'],
    'intermediate-topics': ['list', 'Deprecated: topics whose offsets are moved to the end.'],
    'internal-topics': ['list', 'Delete only these internal topics.'],
    ...TARGET_OPTIONS,
    force: 'Remove the members that are left in the group.',
    'dry-run': 'Print the actions without performing them.',
  },
  async run(options) {
    const reset = parseReset(options);
    if (options.has('config-file')) {
      printLine(
        'Option --config-file has been deprecated and will be removed in a future version. Use --command-config instead.',
      );
    }
    let hasAllTopics = true;
    await withToolAdmin(options, async (admin) => {
      const listed = (await admin.topics.list()).filter((it) => !it.isInternal);
      const topics = inHashOrder(listed.map((it) => it.name!));
      const internal = await findInternalTopics(admin, reset, topics);
      await emptyGroup(admin, reset);
      if (reset.isDryRun) {
        printLine(
          '----Dry run displays the actions which will be performed when running Streams Reset Tool----',
        );
      }
      hasAllTopics = await resetOffsets(admin, reset, new Set(topics));
      await deleteTopics(admin, reset, internal);
    });
    return hasAllTopics ? 0 : 1;
  },
};

function parseReset(options: ToolOptions): ApplicationReset {
  const groupId = options.find('application-id');
  if (!groupId) throw new UsageError('Missing required option(s) [application-id]');
  options.checkExclusive('config-file', ['command-config']);
  const listOf = (name: string): Names =>
    options.all(name).flatMap((it) => it.split(',').filter((topic) => topic !== ''));
  return {
    groupId,
    inputs: listOf('input-topics'),
    intermediates: listOf('intermediate-topics'),
    specified: listOf('internal-topics'),
    target: parseTarget(options),
    isDryRun: options.has('dry-run'),
    isForced: options.has('force'),
  };
}

/** Returns the topics to delete. An input topic is never among them, even if its name looks internal (KAFKA-7930). */
async function findInternalTopics(
  admin: Admin,
  { groupId, inputs, intermediates, specified }: ApplicationReset,
  topics: Names,
): Promise<Names> {
  const inferred = topics
    .filter((it) => it.startsWith(`${groupId}-`) && hasInternalSuffix(it))
    .filter((it) => !inputs.includes(it) && !intermediates.includes(it));
  if (specified.length === 0) {
    await refuseForeignTopics(admin, groupId, inferred);
    return inferred;
  }
  if (specified.every((it) => inferred.includes(it))) return specified;
  throw new UserError(
    'ERROR: java.lang.IllegalArgumentException: Invalid topic specified in the --internal-topics option. ' +
      'Ensure that the topics specified are all internal topics. Do a dry run without the --internal-topics option ' +
      'to see the list of all internal topics that can be deleted.',
  );
}

/** The internal topics of the application `orders-eu` also have the prefix of `orders`, and Kafka's tool deletes them. */
async function refuseForeignTopics(admin: Admin, groupId: string, topics: Names): Promise<void> {
  if (topics.length === 0) return;
  // The name of a store or an operator is never empty.
  const isOf = (id: string, topic: string): boolean =>
    topic.startsWith(`${id}-`) && hasInternalSuffix(topic.slice(id.length + 1));
  const others = (await admin.groups.list())
    .map((it) => it.groupId)
    .filter((id) => id.startsWith(`${groupId}-`) && topics.some((it) => isOf(id, it)));
  if (others.length === 0) return;
  const foreign = topics.filter((it) => others.some((id) => isOf(id, it)));
  const own = topics.filter((it) => !foreign.includes(it)).sort();
  const remedy =
    own.length === 0
      ? 'or reset only the offsets with kafka-consumer-groups'
      : `such as --internal-topics ${own.join()}`;
  throw new UserError(
    `ERROR: ${foreign.join(', ')} may belong to another application (${others.join(', ')}), so nothing was changed. ` +
      `Name the topics to delete with --internal-topics, ${remedy}`,
  );
}

/** Kafka's tool removes the members even in a dry run, and overlooks those of a streams group (KIP-1071). */
async function emptyGroup(
  admin: Admin,
  { groupId, isForced, isDryRun }: ApplicationReset,
): Promise<void> {
  const { members, type } = await admin.groups.describeForReset(groupId);
  if (members.length === 0) return;
  if (!isForced || type === 'streams') {
    const advice =
      type === 'streams'
        ? "Option '--force' cannot remove the members of a streams group."
        : "You can use option '--force' to remove active members from the group.";
    throw new UserError(
      `ERROR: java.lang.IllegalStateException: Consumer group '${groupId}' is still active and has following members: ` +
        `${listText(members.map((it) => `(memberId=${it.memberId}, clientId=${it.clientId}, host=${it.host})`))}. ` +
        `Make sure to stop all running application instances before running the reset tool. ${advice}`,
    );
  }
  printLine(`Force deleting all active members in the group: ${groupId}`);
  if (isDryRun) return;
  const identities = members.map(({ memberId, instanceId }) =>
    instanceId === null ? { memberId } : { instanceId },
  );
  const reason = 'removed with kafka-streams-application-reset';
  for (const { errorCode } of await admin.groups.removeMembers(groupId, identities, reason)) {
    // An unknown member has left in the meantime.
    if (errorCode !== ErrorCode.UNKNOWN_MEMBER_ID)
      checkResponse(`removing members of group ${groupId}`, errorCode, null);
  }
}

/** Returns whether all the named topics exist. As in Kafka, the others are reset even if one is missing. */
async function resetOffsets(
  admin: Admin,
  { groupId, inputs, intermediates, target, isDryRun }: ApplicationReset,
  topics: ReadonlySet<string>,
): Promise<boolean> {
  const named = [...inputs, ...intermediates];
  if (intermediates.length > 0)
    printLine(
      'WARN: `--intermediate-topics` is deprecated and will be removed in a future release',
    );
  if (named.length === 0) printLine('No input or intermediate topics specified. Skipping seek.');
  if (inputs.length > 0) printLine(`Reset-offsets for input topics ${listText(inputs)}`);
  if (intermediates.length > 0)
    printLine(`Seek-to-end for intermediate topics ${listText(intermediates)}`);
  for (const [kind, names, label] of [
    ['input', inputs, 'Topic: '],
    ['intermediate', intermediates, 'Topic:'],
  ] as const) {
    const missing = names.filter((it) => !topics.has(it));
    if (missing.length > 0) printLine(`Following ${kind} topics are not found, skipping them`);
    for (const topic of missing) printLine(`${label}${topic}`);
  }
  const found = named.filter((it) => topics.has(it));
  if (found.length > 0) {
    const ordered = inHashOrder(found, named.length);
    const isInput = (topic: string): boolean => inputs.includes(topic);
    const offsets = [
      ...(await planInputs(admin, groupId, ordered.filter(isInput), target)),
      ...(await planSkips(
        admin,
        groupId,
        ordered.filter((it) => !isInput(it)),
      )),
    ];
    if (!isDryRun) await admin.groups.alterOffsets(groupId, offsets);
    printLine('Done.');
  }
  return found.length === named.length;
}

async function deleteTopics(
  admin: Admin,
  { specified, isDryRun }: ApplicationReset,
  topics: Names,
): Promise<void> {
  const kind = specified.length > 0 ? 'specified' : 'inferred';
  printLine(`Deleting ${kind} internal topics ${listText(topics)}`);
  const failures = (isDryRun ? [] : await admin.topics.delete([...new Set(topics)]))
    .filter(({ errorCode }) => errorCode !== ErrorCode.NONE)
    .map(({ name, errorCode }) => `ERROR: deleting topic ${name}\n${exceptionOf(errorCode)}`);
  if (failures.length > 0) throw new UserError(failures.join('\n'));
  printLine('Done.');
}

function listText(items: Names): string {
  return `[${items.join(', ')}]`;
}

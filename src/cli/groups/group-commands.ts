/** Defines the commands of `odradek groups`. Options have the same names as in kafka-consumer-groups.sh. */
import type { Command } from 'commander';
import { clientCommand, collect, wholeNumber, withAdmin } from '../client-command.ts';

/** The next three options have the same names as in kafka-streams-groups.sh. */
const INPUT_TOPIC = ['--input-topic <topic>', 'alias of --topic', collect, []] as const;
const ALL_INPUT_TOPICS = [
  '--all-input-topics',
  'select all input topics for which a streams group has committed offsets',
] as const;
const ALL_INTERNAL_TOPICS = [
  '--delete-all-internal-topics',
  'also delete the repartition and changelog topics of streams groups',
] as const;

export function addGroups(program: Command): void {
  const groups = program
    .command('groups')
    .description('List, describe and delete groups; reset and delete offsets; remove members.');
  clientCommand(groups, 'list', 'List groups.')
    .option('--state <states>', 'filter by state, such as Stable,Empty')
    .option('--type <types>', 'filter by type: classic,consumer,share,streams')
    .action(async (options) => {
      const { printGroups } = await import('./groups.ts');
      await withAdmin(options, (admin) => printGroups(admin, options));
    });
  groupCommand(groups, 'describe', 'Show the state, members, committed offsets and lag of groups.')
    .option('--offsets', 'show only the offsets')
    .option('--members', 'show only the members')
    .option('--state', 'show only the state')
    .option('--verbose', 'also show member epochs and target assignments')
    .action(async (groupIds, options) => {
      const { describeGroup } = await import('./group-description.ts');
      await withAdmin(options, (admin) => describeGroup(admin, groupIds, options));
    });
  groupCommand(groups, 'delete', 'Delete groups that have no members.')
    .option(...ALL_INTERNAL_TOPICS)
    .action(async (groupIds, options) => {
      const { deleteGroup } = await import('./groups.ts');
      await withAdmin(options, (admin) => deleteGroup(admin, groupIds, options));
    });
  addResetOffsets(groups);
  clientCommand(groups, 'delete-offsets [group]', 'Delete committed offsets of a group.')
    .option('--group <group>', 'group id')
    .option(
      '--topic <topic[:partitions]>',
      'topic, such as orders or orders:0,1; may be repeated',
      collect,
      [],
    )
    .option(...INPUT_TOPIC)
    .option(...ALL_INPUT_TOPICS)
    .action(async (groupId, options) => {
      const { deleteGroupOffsets } = await import('./groups.ts');
      await withAdmin(options, (admin) => deleteGroupOffsets(admin, groupId, options));
    });
  clientCommand(groups, 'remove-members [group]', 'Remove members from a group.')
    .option('--group <group>', 'group id')
    .option('--member <id>', 'member id; may be repeated', collect, [])
    .option('--instance <id>', 'group.instance.id of a static member; may be repeated', collect, [])
    .option('--all', 'remove all members')
    .action(async (groupId, options) => {
      const { removeMembers } = await import('./groups.ts');
      await withAdmin(options, (admin) => removeMembers(admin, groupId, options));
    });
}

function groupCommand(groups: Command, name: string, description: string): Command {
  return clientCommand(groups, `${name} [groups...]`, description)
    .option('--group <group>', 'group id; may be repeated', collect, [])
    .option('--all-groups', 'select all groups');
}

function addResetOffsets(groups: Command): void {
  groupCommand(groups, 'reset-offsets', 'Reset the offsets of groups that have no members.')
    .option(
      '--topic <topic[:partitions]>',
      'topic, such as orders or orders:0,1; may be repeated',
      collect,
      [],
    )
    .option(...INPUT_TOPIC)
    .option('--all-topics', 'select all partitions for which the group has committed offsets')
    .option(...ALL_INPUT_TOPICS)
    .option('--to-earliest', 'reset to the earliest offset')
    .option('--to-latest', 'reset to the latest offset')
    .option('--to-current', 'reset to the committed offset, or to the latest if there is none')
    .option('--to-offset <offset>', 'reset to this offset', wholeNumber(0))
    .option(
      '--to-datetime <time>',
      'reset to a time, by default in UTC, such as 2026-11-20T12:00:00.000',
    )
    .option('--by-duration <duration>', 'reset to this long ago, such as 1h30m')
    .option(
      '--shift-by <count>',
      'move offsets by <count>; a negative count moves them back',
      wholeNumber(Number.MIN_SAFE_INTEGER),
    )
    .option('--from-file <file>', 'reset to the offsets in a CSV file: topic,partition,offset')
    .option('--share', 'create a share group if the group does not exist')
    .option(
      '--delete-internal-topic <topic>',
      'also delete this internal topic; may be repeated',
      collect,
      [],
    )
    .option(...ALL_INTERNAL_TOPICS)
    .option('--dry-run', 'show the new offsets without committing them (default)')
    .option('--execute', 'commit the new offsets')
    .option('--export', 'print the new offsets as CSV, for --from-file')
    .action(async (groupIds, options) => {
      const { resetOffsets } = await import('./group-reset.ts');
      await withAdmin(options, (admin) => resetOffsets(admin, groupIds, options));
    });
}

// The commands that describe all groups, beside `groups list`.
import { Admin } from '../../../../dist/client/admin/admin.js';
import { Client } from '../../../../dist/client/client.js';

/** Gives each group a committed offset. The groups of a smaller size are among them. */
async function addGroups(context, size) {
  const topic = 'orders';
  await context.odradek(['produce', topic, 'a', 'b']);
  const client = new Client({ bootstrapServers: (await context.broker()).bootstrap });
  const { groups } = new Admin(client);
  const offsets = [{ topic, partition: 0, offset: 1 }];
  try {
    for (let at = 0; at < size; at++) await groups.alterOffsets(`group-${at}`, offsets);
  } finally {
    await client.close();
  }
}

function describing(command) {
  const prepare = async (context, size) => {
    await addGroups(context, size);
    return {
      ours: () => context.odradek(command.split(' '), { lineCount: 3 * size }),
      baseline: () => context.odradek(['groups', 'list'], { lineCount: size + 1 }),
    };
  };
  const sizes = [500, 5000];
  return {
    name: `command line: ${command}`,
    baseline: 'groups list',
    sizes,
    of: 'groups',
    prepare,
  };
}

export const cases = [describing('groups describe --all-groups')];

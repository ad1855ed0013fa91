/** The commands that `odradek why` suggests work as printed. */
import { expect, it } from 'vitest';
import { startTestBroker } from '../../../src/testing/index.ts';
import { runCommand } from '../run-command.ts';

const output = async (words: readonly string[]): Promise<string> =>
  String((await runCommand([...words])).stdout);

it('prints offsets without separators, and a command only for a record that exists', async () => {
  const records = Array.from({ length: 1352 }, (_, i) => ({ value: `record ${i}` }));
  await using kafka = await startTestBroker({ adminPort: 0, topics: { audit: { records } } });
  const run = (line: string) => output([...line.split(' '), '-b', kafka.bootstrapServers]);
  await run('consume audit --group archive --from-beginning -n 1005');
  const [line, command] = (await run('why archive')).trim().split('\n  show the record: odradek ');
  expect(line).toMatch(/resumes at offset 1005 of audit-0, which ends at 1352$/);
  expect(await output(command!.split(' '))).toBe('record 1005\n');
  // The default broker may belong to another cluster.
  expect(await output(['why', 'archive', '--admin', kafka.adminUrl!])).toMatch(/ends at 1352\n$/);
  await run('topics delete-records audit --before-offset 1200');
  expect(await run('why archive')).toMatch(
    /audit-0 now starts at offset 1200 and the committed offset is 1005\n$/,
  );
});

/** Tests that the dry runs of the commands for the quorum, features and leaders change nothing. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { runCommandLine } from '../../../src/cli/command-line.ts';
import { electLeaders } from '../../../src/cli/partitions/elect.ts';
import type { Admin } from '../../../src/client/admin/admin.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { startTestBroker, type TestBroker } from '../../../src/testing/index.ts';
import { runCommand } from '../run-command.ts';

let broker: TestBroker;

beforeAll(async () => {
  broker = await startTestBroker();
});
afterAll(async () => {
  await broker.stop();
  process.exitCode = undefined;
});

async function run(line: string): Promise<string> {
  const words = [...line.split(' '), '--bootstrap-server', broker.bootstrapServers];
  return String((await runCommand(words, [], runCommandLine)).stdout);
}

it.each(['quorum remove-voter', 'kafka-metadata-quorum remove-controller'])(
  '%s --unregister --dry-run sends no request',
  async (command) => {
    const { length } = broker.requests();
    expect(await run(`${command} -i 7 -d 4L6g3nShT-eMCtK--X86sw --unregister --dry-run`)).toMatch(
      /^DRY RUN of removing .*\nDRY RUN of unregistering .*\n$/,
    );
    expect(broker.requests()).toHaveLength(length);
  },
);

it('features disable --dry-run leaves the level as it is', async () => {
  const before = await run('features describe');
  expect(await run('features disable --feature share.version --dry-run')).toBe(
    'share.version can be set to 0\n',
  );
  // The cluster applies changes in order, so the result of a later one includes the dry run's.
  await run('topics create later');
  const levels = (text: string): string[] => text.match(/^share\.version\s+\d+\s+\d+\s+\d+/gm)!;
  expect(levels(before)).toHaveLength(1);
  expect(levels(await run('features describe'))).toEqual(levels(before));
});

it.each<[string[], object, string[]]>([
  [[], {}, []],
  [[], { unclean: true }, []],
  [[], { execute: true }, ['preferred 1,2,3']],
  [[], { unclean: true, execute: true }, ['unclean 2,3']],
  [['orders:0,3'], { unclean: true, execute: true }, ['unclean 3']],
  [['orders:0'], { unclean: true, execute: true }, []],
])('partitions elect %j with %j holds the elections %j', async (args, options, expected) => {
  const partitions = [0, 1, -1, -1].map((leaderId, partitionIndex) => {
    return { partitionIndex, leaderId, replicaNodes: [0, 1], isrNodes: [] };
  });
  const list = async () => [{ name: 'orders', errorCode: ErrorCode.NONE, partitions }];
  const held: string[] = [];
  const elect = async (type: string, selected: { partition: number }[]) => {
    held.push(`${type} ${selected.map(({ partition }) => partition)}`);
    return { errorCode: ErrorCode.NONE, results: [] };
  };
  const admin = { topics: { list, describe: list }, partitions: { electLeaders: elect } };
  await runCommand([], [], () => electLeaders(admin as unknown as Admin, args, options));
  expect(held).toEqual(expected);
});

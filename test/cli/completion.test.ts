// The candidates of `odradek __complete`. test/clients/completion.js runs the scripts in real shells.
import { afterAll, beforeAll, expect, it } from 'vitest';
import { complete } from '../../src/cli/completion/complete.ts';
import { newProgram } from '../../src/cli/program.ts';
import { startTestBroker, type TestBroker } from '../../src/testing/index.ts';
import { runCommand } from './run-command.ts';

let kafka: TestBroker;
const reset = async (group: string, ...more: string[]) => {
  const words = ['groups', 'reset-offsets', group, '--topic', 'orders', '--to-earliest', ...more];
  return (await runCommand([...words, '-b', kafka.bootstrapServers])).stderr;
};

beforeAll(async () => {
  kafka = await startTestBroker({ topics: { orders: {}, offers: {}, bills: {} } });
  for (const group of ['billing', 'my group', 'my\x1b[2J']) await reset(group, '--execute');
});
afterAll(() => kafka.stop());

it.each([
  ['odradek topi', ['topics']],
  ['odradek __', []],
  ['odradek kafka-lea', ['kafka-leader-election']],
  ['odradek partitions b', ['balance']],
  ['odradek consume --from', ['--from-beginning']],
  ['odradek consume -e ', ['utf8', 'base64', 'hex']],
  ['odradek completion z', ['zsh']],
  ['odradek consume -b HERE bills o', ['offers', 'orders']],
  ['odradek topics delete --bootstrap-server=HERE or', ['orders']],
  ['odradek topics create -b HERE or', []],
  ['odradek produce -b HERE orders o', []],
  ['odradek consume -b HERE -g b', ['billing']],
  ['odradek groups describe -b HERE "my', ['my group']],
  ['odradek groups describe -b HERE my\\ g', ['my group']],
  ['odradek groups reset-offsets -b HERE billing --topic=b', ['--topic=bills']],
  ['odradek kafka-topics --bootstrap-server HERE --describe --topic b', ['bills']],
  ['odradek kafka-reassign-partitions --bootstrap-server HERE --topics-to-move-json-file o', []],
  ['odradek kafka-transactions de', ['describe', 'describe-producers']],
  ['odradek consume -b nonsense:port o', []],
])('completes %j', async (line, expected) => {
  expect(await complete(newProgram(), line.replace('HERE', kafka.bootstrapServers))).toEqual(
    expected,
  );
});

it('warns that resetting the offsets of a misspelled group creates it', async () => {
  expect(await reset('biling')).toContain(
    'group biling does not exist, and --execute would create it. Did you mean billing?',
  );
  expect(await reset('shipping', '--execute')).toBe(
    'odradek: warning: group shipping does not exist, and this reset creates it\n',
  );
  expect(await reset('shipping', '--execute')).toBe('');
});

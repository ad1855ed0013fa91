// The candidates of `odradek __complete`. test/suites/clients/cli/completion.js runs the scripts in real shells.
import { afterAll, beforeAll, expect, it } from 'vitest';
import { complete } from '../../../src/cli/completion/complete.ts';
import { newProgram } from '../../../src/cli/program.ts';
import { startTestBroker, type TestBroker } from '../../../src/testing/index.ts';
import { runCommand } from '../run-command.ts';

let kafka: TestBroker;
const reset = async (group: string, ...more: string[]) => {
  const words = ['groups', 'reset-offsets', group, '--topic', 'orders', '--to-earliest', ...more];
  return (await runCommand([...words, '-b', kafka.bootstrapServers])).stderr;
};

beforeAll(async () => {
  kafka = await startTestBroker({
    schemaRegistry: true,
    timeoutMs: 60_000,
    topics: { orders: { valueSchema: { schema: '"int"' } }, offers: {}, bills: {} },
  });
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
  ['odradek why -b HERE bi', ['billing', 'bills']],
  ['odradek schemas show --registry REGISTRY or', ['orders-value']],
  ['odradek schemas show --registry nonsense or', []],
  ['odradek topics create a -c retention.', ['retention.bytes=', 'retention.ms=']],
  ['odradek topics alter a --delete-config retention.m', ['retention.ms']],
  ['odradek configs alter --topic a --set=cleanup', ['--set=cleanup.policy=']],
  ['odradek configs alter --group a --set consumer.sess', ['consumer.session.timeout.ms=']],
  ['odradek configs alter --broker 1 --delete num.io', ['num.io.threads']],
  ['odradek start --override num.part', ['num.partitions=']],
  ['odradek produce a --header num', []],
])('completes %j', async (line, expected) => {
  expect(
    await complete(
      newProgram(),
      line.replace('HERE', kafka.bootstrapServers).replace('REGISTRY', kafka.schemaRegistryUrl!),
    ),
  ).toEqual(expected);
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

/** `--where` of `consume` and `resend`, and `resend --original-header`. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startTestBroker } from '../../../src/testing/index.ts';
import { runCommand } from '../run-command.ts';

const ORDER = {
  type: 'record',
  name: 'Order',
  fields: [
    { name: 'id', type: 'int' },
    { name: 'note', type: ['null', 'string'] },
  ],
};
const failed = (error, value) => ({ value, headers: { 'original-topic': 'back', error } });

let kafka;
beforeAll(async () => {
  kafka = await startTestBroker({
    timeoutMs: 120_000,
    schemaRegistry: true,
    topics: {
      plain: { records: [failed('timeout', { total: 5 }), failed('invalid', { total: 500 })] },
      avro: {
        valueSchema: { type: 'AVRO', schema: ORDER },
        records: [
          failed('timeout', { id: 1, note: 'gift' }),
          failed('invalid', { id: 2, note: null }),
        ],
      },
      // The schema id and this payload take eight bytes, as a long does.
      short: {
        valueSchema: { type: 'AVRO', schema: ORDER },
        records: [{ value: { id: 500, note: null } }],
      },
      longs: { records: [{ value: Buffer.from('0000000003808001', 'hex') }] },
      back: {},
      parked: {},
    },
  });
});
afterAll(() => kafka.stop());

async function run(line, where) {
  const words = [...line.split(' '), '-b', kafka.bootstrapServers];
  return String(
    (await runCommand(where === undefined ? words : [...words, '--where', where])).stdout,
  );
}

it.each([
  ['plain', 'value.total > 100', '1'],
  ['plain', 'headers.error == "timeout"', '0'],
  ['plain -n 1', 'offset >= 1', '1'],
  ['avro', 'headers.error == "invalid"', '1'],
  ['avro --schema', 'value.note == "gift"', '0'],
  ['longs', 'value == 58753025', '0'],
  ['longs', 'value.startsWith("00") && headers.value.id == null', '0'],
  ['longs --value-serde int64', 'value > 58753024', '0'],
])('consume %s prints the records where %s', async (topic, where, offsets) => {
  expect(await run(`consume ${topic} -x -f %o`, where)).toBe(offsets);
});

it.each([
  ['consume plain -x', 'value.total = 5', /^--where: filter, column 13: .*use == to compare/],
  ['consume avro -x', 'value.id != 1', 'offset 0 of avro-0, which has a schema id: add --schema'],
  ['resend avro --to parked', 'value.id != 1', 'add --schema'],
  ['resend short --to parked', 'value.id != 500', 'add --schema'],
  ['consume short -x', 'value["id"] == 500', 'add --schema'],
  ['resend plain --to parked --original-header origin', undefined, "'--original-header <name>'"],
  ['consume plain --share s', 'offset > 0', '--where cannot be combined with --share'],
  ['resend plain --to parked --schema', undefined, '--schema requires --where'],
  ['resend plain --to-original', undefined, 'or its header with --original-header NAME'],
  ['resend plain --original-header origin', undefined, 'names its original topic (origin)'],
])('%s fails with the filter %s', async (line, where, message) => {
  await expect(run(line, where)).rejects.toThrow(message);
});

it('resend sends the selected records unchanged to the topic of a named header', async () => {
  expect(await run('resend avro --original-header original-topic --schema', 'value.id == 2')).toBe(
    'sent 1 record of avro to back\n',
  );
  expect(await run('consume back -x --schema')).toBe('{"id":2,"note":null}\n');
});

it('resend says that its filter sees a record without a schema id undecoded', async () => {
  const words = 'resend plain --to parked --schema --dry-run --where value.total>100'.split(' ');
  const { stdout, stderr } = await runCommand([...words, '-b', kafka.bootstrapServers]);
  expect(String(stdout)).toBe('would send 1 record of plain to parked\n');
  expect(stderr).toContain('offset 0 of plain-0 and similar records are filtered undecoded');
});

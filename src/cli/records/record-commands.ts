/** Defines `odradek produce`, `odradek consume` and their options. */
import { type Command, Option } from 'commander';
import { clientCommand, collect, wholeNumber, withClient } from '../client-command.ts';

export function whereOption(): Option {
  return new Option(
    '--where <expression>',
    `only records that match this filter, such as 'value.total > 100 && headers.source == "web"'`,
  );
}

export function encodingOption(
  description: string = 'encoding of keys, values and headers',
): Option {
  return new Option('-e, --encoding <encoding>', description)
    .choices(['utf8', 'base64', 'hex'])
    .default('utf8');
}

export function registryOption(): Option {
  return new Option(
    '--registry <url>',
    "with --schema: schema registry URL (default: $SCHEMA_REGISTRY_URL, then the broker's, then http://127.0.0.1:8081)",
  );
}

function viewOption(fallback: string): Option {
  return new Option(
    '--view <view>',
    `with --schema: Avro's view: natural has plain values, encoded is Avro's JSON encoding (default: ${fallback})`,
  ).choices(['natural', 'encoded']);
}

function serdeOption(part: 'key' | 'value'): Option {
  return new Option(
    `--${part}-serde <name>`,
    `decode ${part}s as this serde of Kafka does`,
  ).choices(['string', 'boolean', 'int16', 'int32', 'int64', 'float', 'double', 'uuid']);
}

function csvOptions(command: Command): Command {
  return command
    .option(
      '--csv',
      'read CSV from the named files or standard input, and produce each row as a JSON object',
    )
    .option(
      '--key-column <name>',
      'with --csv: the column that supplies the key; repeat it for the fields of a key schema',
      collect,
      [],
    )
    .option(
      '--text-column <name>',
      "with --csv: keep this column as text, or '*' for all; may be repeated",
      collect,
      [],
    )
    .option(
      '--skip-column <name>',
      'with --csv: leave this column out of the values; may be repeated',
      collect,
      [],
    )
    .option('--delimiter <text>', 'with --csv: the delimiter (default: detected)')
    .option('--charset <name>', 'with --csv: the character encoding (default: utf-8)')
    .option(
      '--header-line <line>',
      'with --csv: the line that names the columns (default: detected)',
      wholeNumber(1),
    )
    .addOption(
      new Option('--decimal <mark>', 'with --csv: the decimal mark (default: detected)').choices([
        'point',
        'comma',
      ]),
    )
    .addOption(
      new Option(
        '--date-order <order>',
        'with --csv: how to read 01/02/2026 (default: detected)',
      ).choices(['day-first', 'month-first']),
    )
    .option(
      '--time-zone <zone>',
      'with --csv and --schema: the zone of timestamps that have none: UTC, Europe/Berlin or +01:00',
    );
}

export function addProduce(program: Command): void {
  const produce = clientCommand(
    program,
    'produce <topic> [values...]',
    'Produce the given values, or the lines of standard input.',
  )
    .option('-k, --key <key>', 'key for all records')
    .option('-K, --key-separator <text>', 'split each line into key and value at this separator')
    .option('-H, --header <key=value>', 'add a header; may be repeated', collect, [])
    .option(
      '-p, --partition <partition>',
      'target partition (default: chosen by the key)',
      wholeNumber(0),
    )
    .option('-t, --timestamp <ms>', 'record timestamp (default: now)', wholeNumber(0))
    .option(
      '-z, --compression <codec>',
      'compression codec: none, gzip, snappy, lz4 or zstd',
      'none',
    )
    .option('-a, --acks <acks>', 'required acknowledgements: all, 1 or 0', 'all')
    .option('--null-value <text>', 'produce a null value (tombstone) for this text')
    .option('-f, --file <file>', 'produce the whole file as one value')
    .option(
      '--json-input',
      'read each line as JSON: {"key", "value", "headers", "partition", "timestamp"}',
    )
    .option('--repartition', 'with --json-input: ignore "partition", and choose it by the key')
    .option('--allow-expiry', "produce records that are older than the topic's retention")
    .option(
      '--schema',
      "read keys and values as JSON and encode them with the latest schemas of the topic's subjects",
    )
    .addOption(viewOption('either'))
    .addOption(registryOption())
    .option(
      '--message <name>',
      'with --schema: Protobuf message type of values (default: the first)',
    )
    .option(
      '--key-message <name>',
      'with --schema: Protobuf message type of keys (default: the first)',
    )
    .option('-q, --quiet', 'do not print the offsets of the produced records')
    .addOption(encodingOption());
  csvOptions(produce).action(async (topic, values, options) => {
    const { produceRecords } = await import('./produce.ts');
    const isEncodingGiven = produce.getOptionValueSource('encoding') === 'cli';
    await withClient(options, (client) =>
      produceRecords(client, topic, values, { ...options, isEncodingGiven }),
    );
  });
}

export function addConsume(program: Command): void {
  clientCommand(program, 'consume <topic...>', 'Consume records from topics and print them.')
    .option(
      '--from-beginning',
      'start at the earliest offset, as --exit does by default without --share',
    )
    .option(
      '-o, --offset <offset>',
      'start at beginning, end, an offset, or -N for the last N records',
    )
    .option(
      '-s, --since <time>',
      'start at a time: 1h30m (ago), 2026-11-20T12:00:00Z or epoch milliseconds',
    )
    .option(
      '-p, --partition <partition>',
      'consume only this partition; may be repeated',
      collect,
      [],
    )
    .option(
      '-k, --key [key]',
      'print only records with this key; without an argument, print the keys',
    )
    .addOption(whereOption())
    .option('-g, --group <group>', 'join this consumer group and commit offsets')
    .option('--share <group>', 'join this share group and accept each printed record')
    .option('--release', 'with --share: release each printed record for redelivery')
    .option('--reject', 'with --share: reject each printed record')
    .option('-x, --exit', 'exit at the current end of the topic')
    .option('-n, --max-records <count>', 'exit after this many records', wholeNumber(0))
    .option('--read-committed', 'skip the records of aborted and open transactions')
    .option(
      '-f, --format <format>',
      "output format with kcat's tokens: %t %p %o %k %s %h %T %K %S \\n",
    )
    .option(
      '--schema',
      'decode keys and values with their registered schemas and print them as JSON',
    )
    .addOption(viewOption('encoded'))
    .option('--logical-types', 'like --view natural, but a nullable value names its type')
    .addOption(registryOption())
    .addOption(serdeOption('key'))
    .addOption(serdeOption('value'))
    .option(
      '--show <what>',
      'also print: topic, partition, offset, timestamp, key, headers, all of these, or transaction',
      collect,
      [],
    )
    .addOption(encodingOption())
    .addHelpText(
      'after',
      "\nA topic may be a regular expression that matches the whole name: 'orders-.*'.",
    )
    .action(async (topics, options) => {
      if (options.share === undefined) {
        const { consumeRecords } = await import('./consume.ts');
        await withClient(options, (client) => consumeRecords(client, topics, options));
      } else {
        const { consumeForShareGroup } = await import('./share-consume.ts');
        await withClient(options, (client) => consumeForShareGroup(client, topics, options));
      }
    });
}

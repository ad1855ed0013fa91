/** Defines `odradek mirror`, its drop-in form, and `odradek resend`. */
import { type Command, Option } from 'commander';
import {
  clientCommand,
  collect,
  collectNumber,
  commandConfigOption,
  connectionOptions,
  logLevelOption,
  withClient,
} from '../client-command.ts';
import { encodingOption, registryOption, whereOption } from '../records/record-commands.ts';

const CLUSTERS_HELP = 'run only the flows into these clusters of the file';

export function addMirror(program: Command): void {
  const command = program
    .command('mirror')
    .description('Copy topics from another cluster, or run MirrorMaker 2 with a properties file.')
    .argument(
      '<topics-or-file...>',
      'with --from, the topics to copy, as names or regular expressions; otherwise a file such as mm2.properties',
    );
  connectionOptions(command)
    .addOption(commandConfigOption())
    .option(
      '--from <servers>',
      'copy the topics once, from this cluster into yours; it is only read',
    )
    .option('--from-config <file>', 'Java client properties file for that cluster')
    .option(
      '-s, --since <time>',
      'with --from: copy the records from this time on, such as 2h or 2026-01-31T08:00',
    )
    .option(
      '--from-registry <url>',
      "with --from: also copy the records' schemas from this schema registry",
    )
    .option(
      '--registry <url>',
      "your schema registry (default: $SCHEMA_REGISTRY_URL, then the broker's, then http://127.0.0.1:8081)",
    )
    .option(
      '--keep-schema-ids',
      'with --from: copy schema ids unchanged, even if they may mean other schemas in your registry',
    )
    .option('--allow-expiry', 'with --from: copy records that your topic may delete at once')
    .option(
      '--repartition',
      "with --from: put each record in the partition that Java's producer chooses for its key",
    )
    .option(
      '--wait <duration>',
      'with --from: how long to wait for open transactions (default: 70s)',
    )
    .option(
      '--verify',
      'with --from: copy nothing, but compare your topics with the source, and fail at the first difference',
    )
    .option('--clusters <aliases...>', CLUSTERS_HELP)
    .addOption(logLevelOption())
    .action(async (names, options) => {
      if (options.from !== undefined)
        await (await import('./copy-topics.ts')).copyTopics(names, options);
      else await (await import('./mirror-maker.ts')).runMirrorMaker(names, options, process.env);
    });
  program
    .command('connect-mirror-maker', { hidden: true })
    .aliases(['connect-mirror-maker.sh', 'connect-mirror-maker.bat'])
    .description("Run MirrorMaker 2, as Apache Kafka's connect-mirror-maker.sh does.")
    .argument('<file>', 'mm2.properties')
    .option('--clusters <aliases...>', CLUSTERS_HELP)
    .action(async (file, options) => {
      await (await import('./mirror-maker.ts')).runMirrorMaker([file], options, process.env);
    });
}

export function addResend(program: Command): void {
  clientCommand(
    program,
    'resend <topic>',
    'Send records, such as dead letters, unchanged to another topic.',
  )
    .option('--to <topic>', 'the target topic, which must exist')
    .addOption(
      new Option(
        '--to-original',
        'send each dead letter to the topic that its headers name',
      ).conflicts('to'),
    )
    .addOption(
      new Option(
        '--original-header <name>',
        'like --to-original, with the topic in this header',
      ).conflicts('to'),
    )
    .option(
      '-p, --partition <partition>',
      'only this partition; may be repeated',
      collectNumber,
      [],
    )
    .option(
      '-o, --offset <offsets>',
      'only these offsets, such as 7,9-12 or 7-; may be repeated',
      collect,
      [],
    )
    .option('-s, --since <time>', 'only records from this time on, such as 2h or 2026-01-31T08:00')
    .option('--until <time>', 'only records before this time')
    .option('-k, --key <key>', 'only records with this key')
    .addOption(encodingOption('encoding of --key'))
    .addOption(whereOption())
    .option('--schema', 'with --where: decode keys and values with their registered schemas')
    .addOption(registryOption())
    .option('--wait <duration>', 'how long to wait for open transactions', '70s')
    .option('--dry-run', 'count the records, and send nothing')
    .action(async (topic, options) => {
      const { resend } = await import('./resend.ts');
      await withClient(options, (client) => resend(client, topic, options));
    });
}

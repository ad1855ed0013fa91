/** Defines `odradek connect` and its drop-in forms. */
import type { Command } from 'commander';
import { DEFAULT_CONNECT_PORT } from '../../services/default-ports.ts';
import {
  collect,
  commandConfigOption,
  connectionOptions,
  logLevelOption,
  wholeNumber,
} from '../client-command.ts';

const PORT = wholeNumber(0, 65535);
const PLUGIN_HELP =
  'load plug-ins from this JavaScript module, jar, or directory of Java plug-ins; may be repeated';

export function addConnect(program: Command): void {
  const command = program
    .command('connect')
    .description('Run a Kafka Connect worker for any Kafka cluster.')
    .argument('[files...]', 'connector configs, as properties or JSON');
  connectionOptions(command)
    .addOption(commandConfigOption())
    .option('--worker <file>', 'worker properties, such as connect-distributed.properties')
    .option('--group-id <id>', 'run in distributed mode, in this group of workers')
    .option('--plugin <file>', PLUGIN_HELP, collect, [])
    .option(
      '-p, --port <port>',
      `port of the REST API; 0 picks a free port (default: ${DEFAULT_CONNECT_PORT})`,
      PORT,
    )
    .option('--host <host>', 'address to listen on (default: 127.0.0.1)')
    .option('--certificate <file>', 'serve HTTPS with this certificate (PEM)')
    .option('--key <file>', 'private key of --certificate (PEM)')
    .option('--container', 'replace cp-kafka-connect: see docker/README.md')
    .addOption(logLevelOption())
    .addHelpText('after', '\nCONNECT_* environment variables override the settings of --worker.')
    .action(async (files, options) => {
      const { runConnect } = await import('./connect.ts');
      await runConnect({ ...options, files }, process.env);
    });
  command
    .command('check')
    .description(
      'Report invalid and unsupported settings, without starting anything. Takes --worker and --plugin.',
    )
    .argument('[files...]', 'connector configs, as properties or JSON')
    .action(async (files, _options, check: Command) => {
      const { checkConnect } = await import('./check.ts');
      await checkConnect({ ...check.optsWithGlobals(), files }, process.env);
    });
  addApacheKafka(command);
  for (const mode of ['standalone', 'distributed'] as const) addDropIn(program, mode);
}

function addApacheKafka(parent: Command): void {
  parent
    .command('apache-kafka')
    .description(
      "Run Java connectors in Apache Kafka's standalone worker. Takes --worker, --plugin, --port and the connection options.",
    )
    .argument('[files...]', 'connector configs, as properties or JSON')
    .action(async (files, _options, command: Command) => {
      const { runKafkaWorker } = await import('./kafka-worker.ts');
      await runKafkaWorker({ ...command.optsWithGlobals(), files }, process.env);
    });
}

function addDropIn(program: Command, mode: 'standalone' | 'distributed'): void {
  const name = `connect-${mode}`;
  const command = program
    .command(name, { hidden: true })
    .aliases([`${name}.sh`, `${name}.bat`])
    .description(`Run a Kafka Connect worker in ${mode} mode, as Apache Kafka's ${name}.sh does.`)
    .argument('<worker>', 'worker properties')
    .argument('[files...]', 'connector configs, as properties or JSON');
  command.action(async (worker, files) => {
    const { runConnect } = await import('./connect.ts');
    await runConnect({ worker, files, mode, logLevel: 'info' }, process.env);
  });
}

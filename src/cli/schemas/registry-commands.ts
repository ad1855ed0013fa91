/** Defines `odradek schema-registry`, `odradek schemas` and their options. */
import { type Command, Option } from 'commander';
import { DEFAULT_REGISTRY_PORT } from '../../services/default-ports.ts';
import {
  collect,
  commandConfigOption,
  connectionOptions,
  logLevelOption,
  serviceBrokerOption,
  serviceClientOptions,
  wholeNumber,
} from '../client-command.ts';

export function addSchemaRegistry(program: Command): void {
  const command = program
    .command('schema-registry')
    .description("Run a schema registry with Confluent's API for any Kafka cluster.");
  connectionOptions(command)
    .addOption(commandConfigOption())
    .option('--config <file>', "Confluent's settings, such as schema-registry.properties")
    .option(
      '-p, --port <port>',
      `port to listen on; 0 picks a free port (default: ${DEFAULT_REGISTRY_PORT})`,
      wholeNumber(0, 65535),
    )
    .option('--host <host>', 'address to listen on (default: 127.0.0.1)')
    .option('--container', 'replace cp-schema-registry: see docker/README.md')
    .option(
      '--advertised-host <host>',
      'host name at which other registry instances reach this one',
    )
    .option('--certificate <file>', 'serve HTTPS with this certificate (PEM)')
    .option('--key <file>', 'private key of --certificate (PEM)')
    .option('--acls', "authorize changes by the ACLs of the subject's topic")
    .addOption(logLevelOption())
    .addHelpText(
      'after',
      '\nIf the brokers require authentication, so does the registry.' +
        '\nSCHEMA_REGISTRY_* environment variables override the settings of --config.',
    )
    .action(async (options) => {
      const { runSchemaRegistry } = await import('./schema-registry.ts');
      await runSchemaRegistry(options, process.env);
    });
}

/** Adds a subcommand with the options for connecting to a registry. */
function schemasCommand(parent: Command, nameAndArguments: string, description: string): Command {
  const command = parent
    .command(nameAndArguments)
    .description(description)
    .addOption(serviceBrokerOption('schema registry'))
    .option(
      '-r, --registry <url>',
      "schema registry URL (default: $SCHEMA_REGISTRY_URL, then the broker's, then http://127.0.0.1:8081)",
    );
  return serviceClientOptions(command);
}

function schemaOptions(command: Command): Command {
  return command
    .addOption(
      new Option('-t, --type <type>', 'schema type (default: from the file extension)').choices([
        'avro',
        'json',
        'protobuf',
      ]),
    )
    .option('--reference <name=subject:version>', 'schema reference; may be repeated', collect, [])
    .option(
      '-I, --proto-path <directory>',
      'where the imports of a .proto file are; may be repeated',
      collect,
      [],
    )
    .option('--normalize', 'normalize the schema, so that equivalent schemas compare equal');
}

function newSubjectOption(): Option {
  return new Option('--new-subject', 'accept a missing subject whose name looks misspelled');
}

export function addSchemas(program: Command): void {
  const schemas = program
    .command('schemas')
    .description('List, show, register, check and delete schemas in a schema registry.');
  schemasCommand(schemas, 'list [prefix]', 'List the latest version of each subject.')
    .option('--deleted', 'include soft-deleted schemas')
    .action(async (prefix, options) => {
      const { listSchemas } = await import('./schemas.ts');
      await listSchemas(prefix, options);
    });
  schemasCommand(
    schemas,
    'show [subject] [version]',
    'Print a schema (default: the latest version).',
  )
    .option('--id <id>', 'select the schema by its id', wholeNumber(0))
    .action(async (subject, version, options) => {
      const { showSchema } = await import('./schemas.ts');
      await showSchema(subject, version, options);
    });
  schemaOptions(
    schemasCommand(schemas, 'register <subject> <file>', 'Register a schema as the next version.'),
  ).action(async (subject, file, options) => {
    const { registerSchema } = await import('./schemas.ts');
    await registerSchema(subject, file, options);
  });
  schemaOptions(
    schemasCommand(
      schemas,
      'check <subject> <file>',
      'Check a schema for compatibility; exit with code 1 if it is incompatible.',
    ).addOption(newSubjectOption()),
  ).action(async (subject, file, options) => {
    const { checkSchema } = await import('./schemas.ts');
    await checkSchema(subject, file, options);
  });
  schemasCommand(
    schemas,
    'compatibility <subject> [level]',
    "Show or set a subject's compatibility level, such as FULL or NONE.",
  )
    .option('--reset', "remove the subject's own level, so that the registry's applies")
    .addOption(newSubjectOption())
    .action(async (subject, level, options) => {
      const { subjectCompatibility } = await import('./schemas.ts');
      await subjectCompatibility(subject, level, options);
    });
  schemasCommand(schemas, 'delete <subject> [version]', 'Delete a subject, or one version.')
    .option('--permanent', 'permanently delete a subject or version that is already soft-deleted')
    .action(async (subject, version, options) => {
      const { deleteSchema } = await import('./schemas.ts');
      await deleteSchema(subject, version, options);
    });
  addSchemaTypes(schemas);
}

function addSchemaTypes(schemas: Command): void {
  schemas
    .command('types <file>')
    .description("Print the TypeScript types of an Avro schema, for Streams' registry codecs.")
    .option('--import <file>', 'a schema whose named types it uses; may be repeated', collect, [])
    .addOption(
      new Option('--times <form>', 'the option "times" of the codec')
        .choices(['number', 'text'])
        .default('number'),
    )
    .action(async (file, options) => {
      const { printSchemaTypes } = await import('./schema-types.ts');
      printSchemaTypes(file, options);
    });
}

/**
 * Defines `odradek acls`, `quotas`, `users`, `tokens` and `features`. Options have the same names as in Kafka's tools.
 */

import { type Command, Option } from 'commander';
import { KAFKA_RELEASE } from '../../protocol/generated/kafka-version.ts';
import { SCRAM_ITERATIONS_MAX, SCRAM_ITERATIONS_MIN } from '../../protocol/sasl/scram-mechanism.ts';
import { clientCommand, collect, wholeNumber, withAdmin } from '../client-command.ts';
import { duration } from '../option-values.ts';

export function addAccessCommands(program: Command): void {
  addAcls(program);
  addQuotas(program);
  addUsers(program);
  addTokens(program);
}

function addAcls(program: Command): void {
  const acls = program.command('acls').description('List, add and remove ACLs.');
  resourceOptions(clientCommand(acls, 'list', 'List the ACLs of all or selected resources.'))
    .option(
      '--principal <principal>',
      'filter by principal, such as User:alice; may be repeated',
      collect,
      [],
    )
    .action(async (options) => {
      const { listAcls } = await import('./acls.ts');
      await withAdmin(options, (admin) => listAcls(admin, options));
    });
  entryOptions(clientCommand(acls, 'add', 'Add ACLs that allow or deny operations.')).action(
    async (options) => {
      const { addAcls: add } = await import('./acls.ts');
      await withAdmin(options, (admin) => add(admin, options));
    },
  );
  entryOptions(clientCommand(acls, 'remove', 'Remove the given ACLs, or all ACLs of a resource.'))
    .option('--force', 'accepted as in kafka-acls.sh; this command never asks for confirmation')
    .action(async (options) => {
      const { removeAcls } = await import('./acls.ts');
      await withAdmin(options, (admin) => removeAcls(admin, options));
    });
}

function resourceOptions(command: Command): Command {
  return command
    .option('--topic <topic>', "topic name, or '*' for all topics; may be repeated", collect, [])
    .option('--group <group>', 'group id; may be repeated', collect, [])
    .option('--transactional-id <id>', 'transactional id; may be repeated', collect, [])
    .option('--delegation-token <id>', 'delegation token id; may be repeated', collect, [])
    .option(
      '--user-principal <principal>',
      'user resource, for token ACLs; may be repeated',
      collect,
      [],
    )
    .option('--cluster', 'select the cluster resource')
    .addOption(
      new Option('--resource-pattern-type <type>', 'how resource names are matched')
        .choices(['literal', 'prefixed', 'any', 'match'])
        .default('literal'),
    );
}

function entryOptions(command: Command): Command {
  return resourceOptions(command)
    .option(
      '--operation <operation>',
      'operation, such as Read or Write (default: All)',
      collect,
      [],
    )
    .option('--allow-principal <principal>', 'principal to allow, such as User:alice', collect, [])
    .option('--deny-principal <principal>', 'principal to deny, such as User:alice', collect, [])
    .option('--allow-host <address>', 'address or subnet to allow (default: any)', collect, [])
    .option('--deny-host <address>', 'address or subnet to deny (default: any)', collect, [])
    .option(
      '--producer',
      'select the operations that a producer needs on a topic and a transactional id',
    )
    .option('--consumer', 'select the operations that a consumer needs on a topic and a group')
    .option('--idempotent', 'with --producer: also select IdempotentWrite on the cluster');
}

function addQuotas(program: Command): void {
  const quotas = program
    .command('quotas')
    .description('List and alter the quotas of users, client ids and IP addresses.')
    .addHelpText(
      'after',
      '\nAn entity is user=alice, client-id=app, both together, or ip=10.0.0.1.' +
        '\nA type without a name, such as user, selects the default quota of that type.',
    );
  clientCommand(quotas, 'list [entities...]', 'List all quotas, or those of an entity.').action(
    async (entities, options) => {
      const { listQuotas } = await import('./quotas.ts');
      await withAdmin(options, (admin) => listQuotas(admin, entities, options));
    },
  );
  clientCommand(quotas, 'alter <entities...>', 'Set or delete the quotas of an entity.')
    .option(
      '--set <key=value>',
      'set producer_byte_rate, consumer_byte_rate, request_percentage, controller_mutation_rate ' +
        'or, for an IP address, connection_creation_rate; may be repeated',
      collect,
      [],
    )
    .option('--delete <key>', 'delete a quota; may be repeated', collect, [])
    .action(async (entities, options) => {
      const { alterQuota } = await import('./quotas.ts');
      await withAdmin(options, (admin) => alterQuota(admin, entities, options));
    });
}

function mechanismOption(command: Command): Command {
  const description = 'SCRAM-SHA-256 or SCRAM-SHA-512 (default: both)';
  return command.option('--mechanism <mechanism>', description, collect, []);
}

function addUsers(program: Command): void {
  const users = program.command('users').description('List, set and delete SCRAM credentials.');
  clientCommand(users, 'list [names...]', 'List users and their SCRAM mechanisms.').action(
    async (names, options) => {
      const { listUsers } = await import('./users.ts');
      await withAdmin(options, (admin) => listUsers(admin, names, options));
    },
  );
  mechanismOption(
    clientCommand(users, 'set <name[:password]>', 'Create a user, or change a password.'),
  )
    .option(
      '--iterations <count>',
      'SCRAM iteration count',
      wholeNumber(SCRAM_ITERATIONS_MIN, SCRAM_ITERATIONS_MAX),
      SCRAM_ITERATIONS_MIN,
    )
    .addHelpText(
      'after',
      '\nIf the password is omitted, it is read from the first line of standard input.',
    )
    .action(async (name, options) => {
      const { setUser } = await import('./users.ts');
      await withAdmin(options, (admin) => setUser(admin, name, options));
    });
  mechanismOption(
    clientCommand(users, 'delete <names...>', 'Delete the credentials of users.'),
  ).action(async (names, options) => {
    const { deleteUsers } = await import('./users.ts');
    await withAdmin(options, (admin) => deleteUsers(admin, names, options));
  });
}

function addTokens(program: Command): void {
  const tokens = program
    .command('tokens')
    .description('Create, describe, renew and expire delegation tokens.');
  clientCommand(tokens, 'create', 'Create a token for the authenticated user or another owner.')
    .option(
      '--max-life-time-period <duration>',
      'maximum lifetime; -1 uses delegation.token.max.lifetime.ms',
      duration('milliseconds', -1),
      -1,
    )
    .option(
      '--renewer-principal <principal>',
      'principal that may renew the token; may be repeated',
      collect,
      [],
    )
    .option('--owner-principal <principal>', 'owner of the token (default: the authenticated user)')
    .action(async (options) => {
      const { createToken } = await import('./tokens.ts');
      await withAdmin(options, (admin) => createToken(admin, options));
    });
  clientCommand(tokens, 'describe', 'List the tokens that you are authorized to describe.')
    .option(
      '--owner-principal <principal>',
      'filter by principal, such as User:alice; may be repeated',
      collect,
      [],
    )
    .action(async (options) => {
      const { describeTokens } = await import('./tokens.ts');
      await withAdmin(options, (admin) => describeTokens(admin, options));
    });
  clientCommand(tokens, 'renew', 'Extend the expiry time of a token.')
    .requiredOption('--hmac <hmac>', 'HMAC of the token, as printed by tokens create')
    .option(
      '--renew-time-period <duration>',
      'time from now until the token expires; -1 uses delegation.token.expiry.time.ms',
      duration('milliseconds', -1),
      -1,
    )
    .action(async (options) => {
      const { renewToken } = await import('./tokens.ts');
      await withAdmin(options, (admin) => renewToken(admin, options));
    });
  clientCommand(tokens, 'expire', 'Expire a token.')
    .requiredOption('--hmac <hmac>', 'HMAC of the token, as printed by tokens create')
    .option(
      '--expiry-time-period <duration>',
      'time from now until the token expires; -1 expires it immediately',
      duration('milliseconds', -1),
      -1,
    )
    .action(async (options) => {
      const { expireToken } = await import('./tokens.ts');
      await withAdmin(options, (admin) => expireToken(admin, options));
    });
}

export function addFeatures(program: Command): void {
  const features = program
    .command('features')
    .description('Describe, upgrade, downgrade and disable cluster features.');
  clientCommand(features, 'describe', 'Show finalized and supported feature levels.').action(
    async (options) => {
      const { describeFeatures } = await import('../cluster/features.ts');
      await withAdmin(options, (admin) => describeFeatures(admin, options));
    },
  );
  for (const change of ['upgrade', 'downgrade', 'disable'] as const) {
    const words = change === 'disable' ? 'name' : 'name=level';
    const what = {
      upgrade: 'Upgrade feature levels.',
      downgrade: 'Downgrade feature levels.',
      disable: 'Disable features.',
    }[change];
    const command = clientCommand(features, change, what)
      .option(`--feature <${words}>`, 'feature to change; may be repeated', collect, [])
      .option('--dry-run', 'validate the change without applying it');
    if (change !== 'disable')
      command.option(
        '--release-version <version>',
        `use the feature levels of a Kafka release, such as ${KAFKA_RELEASE}`,
      );
    if (change !== 'upgrade') command.option('--unsafe', 'allow a downgrade that loses metadata');
    command.action(async (options) => {
      const { changeFeatures } = await import('../cluster/features.ts');
      await withAdmin(options, (admin) => changeFeatures(admin, change, options));
    });
  }
  features
    .command('version-mapping')
    .description('Show the feature levels of an Apache Kafka release.')
    .option('--release-version <version>', 'Kafka release', KAFKA_RELEASE)
    .option('--json', 'print JSON')
    .action(async (options) => {
      const { printVersionMapping } = await import('../cluster/features.ts');
      printVersionMapping(options.releaseVersion, options);
    });
}

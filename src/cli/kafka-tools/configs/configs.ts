/** `odradek kafka-configs`: ConfigCommand of Apache Kafka. */

import { UserError } from '../../../base/user-error.ts';
import type { Admin } from '../../../client/admin/admin.ts';
import { ResultError } from '../../../client/admin/result.ts';
import { readUserProperties } from '../../../platform/files/user-file.ts';
import { printLine } from '../../output.ts';
import {
  CONNECTION_OPTIONS,
  CONTROLLER_OPTION,
  hasBootstrapServer,
  type KafkaTool,
  withToolAdmin,
} from '../kafka-tool.ts';
import type { ToolOptions } from '../tool-options.ts';
import { type ConfigChanges, checkAction, type Entity, parseEntities } from './config-entities.ts';
import { alterQuotas, describeQuotas, isQuota } from './quotas.ts';
import { alterResource, describeResources } from './resource-configs.ts';
import { alterScram, describeScram, isScramMechanism } from './scram-credentials.ts';

export const configsTool: KafkaTool = {
  about:
    'This tool helps to manipulate and describe entity config for a topic, client, user, broker, ip, client-metrics or group',
  options: {
    ...CONNECTION_OPTIONS,
    ...CONTROLLER_OPTION,
    alter: 'Change configs.',
    describe: 'List configs.',
    all: 'With --describe: also show static configs and defaults.',
    'entity-type': [
      'type',
      'topics, clients, users, brokers, broker-loggers, ips, client-metrics or groups.',
    ],
    'entity-name': ['name', 'Entity name. Give one for each --entity-type, in the same order.'],
    'entity-default': 'Select the default entity of the type, in place of --entity-name.',
    'add-config': ['configs', 'Configs to set: key=value,key=[value,value]'],
    'add-config-file': ['file', 'Properties file with the configs to set.'],
    'delete-config': ['keys', 'Configs to delete: key,key'],
    topic: ['topic', 'Select a topic.'],
    client: ['client-id', 'Select a client id.'],
    'client-defaults': 'Select the defaults of all clients.',
    user: ['principal', 'Select a user.'],
    'user-defaults': 'Select the defaults of all users.',
    broker: ['id', 'Select a broker.'],
    'broker-defaults': 'Select the defaults of all brokers.',
    'broker-logger': ['id', 'Select the loggers of a broker.'],
    ip: ['address', 'Select an IP address.'],
    'ip-defaults': 'Select the defaults of all addresses.',
    group: ['group', 'Select a group.'],
    'client-metrics': ['name', 'Select a client metrics subscription.'],
  },
  actionsByOption: { all: ['describe'], 'add-config-file': ['alter'] },
  async run(options) {
    checkAction(options);
    if (!hasBootstrapServer(options)) {
      throw new UserError('Either --bootstrap-server or --bootstrap-controller must be specified.');
    }
    const entities = parseEntities(options);
    const changes = readChanges(options);
    try {
      const work = (admin: Admin): Promise<void> =>
        options.has('alter')
          ? alter(admin, entities, changes)
          : describe(admin, entities, options.has('all'));
      await withToolAdmin(options, work, null);
      return 0;
    } catch (error) {
      if (!(error instanceof ResultError)) throw error;
      const words = options.words.join(' ');
      throw new UserError(
        `Error while executing config command with args '${words}'\n${error.message}`,
      );
    }
  },
};

function describe(admin: Admin, entities: readonly Entity[], isAll: boolean): Promise<void> {
  const [{ type, name }] = entities as [Entity];
  if (type !== 'users' && type !== 'clients' && type !== 'ips') {
    return describeResources(admin, type, name, isAll);
  }
  return describeQuotasAndUsers(admin, entities);
}

async function describeQuotasAndUsers(admin: Admin, entities: readonly Entity[]): Promise<void> {
  await describeQuotas(admin, entities);
  const [{ type, name }] = entities as [Entity];
  if (entities.length === 1 && type === 'users' && name !== '') await describeScram(admin, name);
}

async function alter(
  admin: Admin,
  entities: readonly Entity[],
  changes: ConfigChanges,
): Promise<void> {
  const [{ type, name }] = entities as [Entity];
  if (type === 'users' || type === 'clients' || type === 'ips') {
    await alterQuotasOrUser(admin, entities, changes);
  } else await alterResource(admin, type, name!, changes);
  const what = name
    ? `config for ${type.slice(0, -1)} ${name}`
    : `default config for ${type} in the cluster`;
  printLine(`Completed updating ${what}.`);
}

async function alterQuotasOrUser(
  admin: Admin,
  entities: readonly Entity[],
  changes: ConfigChanges,
): Promise<void> {
  const [{ type, name }] = entities as [Entity];
  const keys = [...changes.added.keys(), ...changes.deleted];
  const isUser = entities.length === 1 && type === 'users';
  const unknown = keys.filter((key) => !isQuota(type, key) && !(isUser && isScramMechanism(key)));
  if (unknown.length > 0) {
    const what = { users: 'quota and SCRAM credential', clients: 'quota', ips: 'connection quota' };
    const verb = changes.deleted.includes(unknown[0]!) ? 'deleted' : 'added';
    const known = what[isUser ? 'users' : type === 'ips' ? 'ips' : 'clients'];
    throw new UserError(
      `Only ${known} configs can be ${verb} for '${type}' using --bootstrap-server. Unexpected config names: ${unknown}`,
    );
  }
  if (!keys.some(isScramMechanism)) return alterQuotas(admin, entities, changes);
  if (!keys.every(isScramMechanism)) {
    throw new UserError(
      "Cannot alter both quota and SCRAM credential configs simultaneously for 'users' using --bootstrap-server.",
    );
  }
  if (!name) {
    throw new UserError(
      'The use of --entity-default or --user-defaults is not allowed with User SCRAM Credentials using --bootstrap-server.',
    );
  }
  return alterScram(admin, name, changes);
}

function readChanges(options: ToolOptions): ConfigChanges {
  const file = options.find('add-config-file');
  const added =
    file === undefined
      ? parseAddedConfigs(options.find('add-config') ?? '')
      : readUserProperties(file);
  const invalid = [...added.keys()].find((key) => !/^[$a-zA-Z0-9._-]*$/.test(key));
  if (invalid !== undefined) {
    throw new UserError(`Invalid character found for config key: ${invalid}`);
  }
  const deleted = options.all('delete-config').flatMap((text) => text.split(','));
  return { added, deleted: deleted.map((key) => key.trim()) };
}

/** Parses `a=1,b=[2,3]`. Brackets enclose a value that contains commas. */
function parseAddedConfigs(text: string): Map<string, string> {
  const configs = new Map<string, string>();
  if (text === '') return configs;
  for (const pair of text.split(/,(?![^[\]]*\])/)) {
    const [, key, value] = /^\s*([^=]+?)\s*=\s*(.*?)\s*$/s.exec(pair) ?? [];
    if (key === undefined) {
      throw new UserError(
        'requirement failed: Invalid entity config: all configs to be added must be in the format "key=val" or  ' +
          '"key=[val1,val2]" to group values which contain commas.',
      );
    }
    configs.set(key, value!.replace(/^\[(.*)\]$/s, '$1'));
  }
  return configs;
}

/** Parses the options that select the entities of `odradek kafka-configs`: `--topic a`, or `--entity-type topics …`. */
import { isIP } from 'node:net';
import { UserError } from '../../../base/user-error.ts';
import { type ToolOptions, UsageError } from '../tool-options.ts';

export type EntityType =
  | 'topics'
  | 'clients'
  | 'users'
  | 'brokers'
  | 'broker-loggers'
  | 'ips'
  | 'client-metrics'
  | 'groups';

/**
 * A selected entity. An empty `name` selects the default entity of the type, and undefined selects all entities of the
 * type.
 */
export type Entity = { readonly type: EntityType; readonly name: string | undefined };

/** The configs that `--alter` sets and deletes. */
export type ConfigChanges = {
  readonly added: ReadonlyMap<string, string>;
  readonly deleted: readonly string[];
};

const TYPES: readonly EntityType[] = [
  'topics',
  'clients',
  'users',
  'brokers',
  'ips',
  'client-metrics',
  'groups',
  'broker-loggers',
];

/** The entity type of each shorthand option, in the order in which Kafka's tool evaluates them. */
const TYPE_BY_OPTION: { readonly [option: string]: EntityType } = {
  topic: 'topics',
  client: 'clients',
  user: 'users',
  broker: 'brokers',
  'broker-logger': 'broker-loggers',
  ip: 'ips',
  'client-metrics': 'client-metrics',
  group: 'groups',
  'client-defaults': 'clients',
  'user-defaults': 'users',
  'broker-defaults': 'brokers',
  'ip-defaults': 'ips',
};
const WITH_DEFAULTS: readonly EntityType[] = ['users', 'clients', 'brokers', 'ips'];

export function parseEntities(options: ToolOptions): Entity[] {
  const types = options.all('entity-type');
  const names: string[] = [];
  const flags = Object.entries(TYPE_BY_OPTION)
    .filter(([option]) => options.has(option))
    .map(([option, type]) => ({ type, name: options.find(option) ?? '' }));
  for (const [option, value] of options.given) {
    if (option === 'entity-name') names.push(value!);
    if (option === 'entity-default') names.push('');
  }
  const invalid = types.find((type) => !TYPES.includes(type as EntityType));
  if (invalid !== undefined) {
    throw new UserError(
      `Invalid entity type ${invalid}, the entity type must be one of ${TYPES.join(', ')} with a ` +
        '--bootstrap-server or --bootstrap-controller argument',
    );
  }
  if (names.length > types.length) {
    throw new UserError('More entity names specified than entity types');
  }
  const typed = types.map((type, at) => ({ type: type as EntityType, name: names[at] }));
  const entities = checkEntities([...typed, ...flags], options);
  if (flags.length > 0 && types.length + names.length > 0) {
    throw new UserError(
      '--entity-{type,name,default} should not be used in conjunction with specific entity flags',
    );
  }
  return entities;
}

function checkEntities(entities: Entity[], options: ToolOptions): Entity[] {
  const types = entities.map(({ type }) => type);
  const twice = types.filter((type, at) => types.indexOf(type) !== at);
  if (twice.length > 0) throw new UserError(`Duplicate entity type(s) specified: ${twice}`);
  if (types.length === 0) throw new UserError('At least one entity type must be specified');
  const areUsersAndClients = types.every((type) => type === 'users' || type === 'clients');
  if (types.length > 1 && !areUsersAndClients) {
    throw new UserError("Only 'users' and 'clients' entity types may be specified together");
  }
  for (const { type, name } of entities) {
    if ((type === 'brokers' || type === 'broker-loggers') && name && !/^[0-9]+$/.test(name)) {
      throw new UserError(
        `The entity name for ${type} must be a valid integer broker id, but it is: ${name}`,
      );
    }
    if (type === 'ips' && name && isIP(name) === 0) {
      throw new UserError(`The entity name for ips must be a valid IP, but it is: ${name}`);
    }
    if (name === '' && !WITH_DEFAULTS.includes(type)) {
      throw new UserError(`--entity-default must not be specified with ${type}`);
    }
  }
  if (options.has('alter') && entities.some(({ name }) => name === undefined)) {
    const what = WITH_DEFAULTS.includes(types[0]!)
      ? 'An entity-name or default entity must be specified with --alter of users, clients, brokers or ips'
      : `An entity name must be specified with --alter of ${types}`;
    throw new UserError(what);
  }
  return entities;
}

export function checkAction(options: ToolOptions): void {
  if (options.has('alter') === options.has('describe')) {
    throw new UsageError('Command must include exactly one action: --describe, --alter');
  }
  options.checkExclusive('describe', ['add-config', 'delete-config']);
  if (!options.has('alter')) return;
  if (options.has('add-config') && options.has('add-config-file')) {
    throw new UserError('Only one of --add-config or --add-config-file must be specified');
  }
  const changes = ['add-config', 'add-config-file', 'delete-config'];
  if (!changes.some((change) => options.has(change))) {
    throw new UserError(
      'At least one of --add-config, --add-config-file, or --delete-config must be specified with --alter',
    );
  }
}

/** Translates the options of a hosted broker into the arguments of a host's request. */
import { isObject } from '../../base/json/is-object.ts';
import type { OptionTypes } from '../../start/option-validation.ts';
import type { TestTopic } from '../topics/topic-types.ts';
import type { HostedBrokerOptions } from './hosted-types.ts';

export const OPTION_TYPES: OptionTypes<HostedBrokerOptions> = {
  topics: 'any',
  brokers: 'number',
  config: 'object',
  strict: 'boolean',
  shortWaits: 'boolean',
  kafkaVersion: 'string',
  schemaRegistry: 'any',
  rest: 'any',
  connect: 'any',
  console: 'boolean',
  users: 'object',
  tls: 'boolean',
  ports: 'any',
  from: 'any',
  timeoutMs: 'number',
};

/** Returns the arguments for all options but `from` and `connect`. */
export function argumentsOf(
  options: HostedBrokerOptions,
  topics: Readonly<Record<string, TestTopic>>,
): string[] {
  const { config = {}, brokers, strict, kafkaVersion, users, ports } = options;
  const overrides = Object.entries(config).map(([key, value]) => {
    if (['string', 'number', 'boolean'].includes(typeof value)) return `--override=${key}=${value}`;
    throw new TypeError(`${key} must be a string, a number or a boolean`);
  });
  return [
    ...overrides,
    ...Object.entries(topics).map(([name, topic]) => topicArgument(name, topic)),
    brokers !== undefined && `--brokers=${brokers}`,
    strict === true && '--strict',
    options.shortWaits === true && '--short-waits',
    options.shortWaits === false && '--override=odradek.short.waits=false',
    kafkaVersion !== undefined && `--kafka-version=${kafkaVersion}`,
    serviceArgument('schemaRegistry', '--schema-registry', options.schemaRegistry),
    serviceArgument('rest', '--rest', options.rest),
    options.console === true && '--console',
    options.tls === true && '--tls',
    ports !== undefined && `--ports=${ports}`,
    ...(users === undefined ? [] : userArguments(users)),
  ].filter((it) => typeof it === 'string');
}

/** Returns null unless the host can create the topic at startup, which is faster than a further request. */
export function topicArgument(name: string, topic: TestTopic): string | null {
  const isPlain =
    isObject(topic as unknown) && Object.keys(topic).every((it) => it === 'partitions');
  if (!isPlain || /[:=]/.test(name)) return null;
  return topic.partitions === undefined ? `--topic=${name}` : `--topic=${name}:${topic.partitions}`;
}

function serviceArgument(
  option: string,
  flag: string,
  value: boolean | number = false,
): string | null {
  if (typeof value === 'boolean') return value ? `${flag}=0` : null;
  if (typeof value === 'number') return `${flag}=${value}`;
  throw new TypeError(`startHostedBroker: ${option} must be a boolean or a port`);
}

function userArguments(users: Readonly<Record<string, string>>): string[] {
  if (Object.keys(users).length === 0) throw new TypeError('users: at least one user is required');
  return Object.entries(users).map(([name, password]) => {
    // Neither the argument nor HTTP Basic authentication can carry such a name.
    if (name.includes(':')) throw new TypeError(`users: the name ${name} must not contain a colon`);
    if (typeof password !== 'string')
      throw new TypeError(`users: the password of ${name} must be a string`);
    return `--user=${name}:${password}`;
  });
}

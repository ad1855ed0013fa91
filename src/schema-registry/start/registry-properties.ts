/** Confluent Schema Registry's settings: `schema-registry.properties` and `SCHEMA_REGISTRY_*`. */
import { UserError } from '../../base/user-error.ts';
import { COMPATIBILITY_LEVELS } from '../../schema/core/registry/entities.ts';
import { DEFAULT_REGISTRY_PORT } from '../../services/default-ports.ts';
import {
  type ListenerOptions,
  readCors,
  readServerProperties,
  rejectUnsupportedSecurity,
  type StandaloneSettings,
  schemeOf,
} from '../../services/settings/server-properties.ts';
import {
  ServiceProperties,
  type ServiceSources,
} from '../../services/settings/service-properties.ts';
import type { RegistryBehavior } from './registry-settings.ts';

export function registryProperties(sources: ServiceSources): ServiceProperties {
  return new ServiceProperties('SCHEMA_REGISTRY_', sources);
}

export function readStandaloneRegistry(
  sources: ServiceSources,
  given?: ListenerOptions,
): StandaloneSettings<RegistryBehavior> {
  const properties = registryProperties(sources);
  const server = readServerProperties(properties, 'kafkastore.', DEFAULT_REGISTRY_PORT, given);
  for (const prefix of ['', 'schema.registry.'])
    properties.acceptIf(`${prefix}inter.instance.protocol`, schemeOf(server));
  return { properties, server, behavior: readRegistryBehavior(properties) };
}

/** Reads the settings that apply wherever the registry runs. */
export function readRegistryBehavior(properties: ServiceProperties): RegistryBehavior {
  rejectUnsupportedSecurity(properties);
  for (const name of ['leader.eligibility', 'master.eligibility'])
    properties.acceptIf(name, 'true');
  properties.acceptIf('debug', 'false');
  const levelNames = ['schema.compatibility.level', 'avro.compatibility.level'];
  const compatibilityLevel = properties.choice(levelNames, COMPATIBILITY_LEVELS);
  const validateFields = properties.boolean('schema.validate.fields');
  const validateNewSchemas = properties.boolean('schema.validate.new.schemas');
  return {
    topic: properties.parsed(['kafkastore.topic'], (name, origin) => {
      if (/^[\w.-]{1,249}$/.test(name)) return name;
      throw new UserError(`${origin}: "${name}" is not a valid topic name`);
    }),
    replicationFactor: properties.integer('kafkastore.topic.replication.factor', 1, 32_767),
    groupId: properties.text('schema.registry.group.id'),
    defaultConfig: {
      ...(compatibilityLevel !== undefined && { compatibilityLevel }),
      ...(validateFields !== undefined && { validateFields }),
      ...(validateNewSchemas !== undefined && { validateNewSchemas }),
    },
    isModeMutable: properties.boolean('mode.mutability'),
    initTimeoutMs: properties.integer('kafkastore.init.timeout.ms', 0),
    cors: readCors(properties),
  };
}

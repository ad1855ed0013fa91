/** Confluent Schema Registry's settings: `schema-registry.properties` and `SCHEMA_REGISTRY_*`. */
import { UserError } from '../../base/user-error.ts';
import { COMPATIBILITY_LEVELS } from '../../schema/core/registry/entities.ts';
import { readCors, rejectUnsupportedSecurity } from '../../services/settings/server-properties.ts';
import {
  ServiceProperties,
  type ServiceSources,
} from '../../services/settings/service-properties.ts';
import type { RegistryBehavior } from './registry-service.ts';

export function registryProperties(sources: ServiceSources): ServiceProperties {
  return new ServiceProperties('SCHEMA_REGISTRY_', sources);
}

/** Reads the settings that apply both to a standalone schema registry and to a registry in a broker's process. */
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
    cors: readCors(properties),
  };
}

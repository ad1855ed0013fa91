/** What an image's entry script does to the variables before it turns them into configs. */
import type { Environment } from '../../../platform/config/config-sources.ts';
import { type Image, isBitnami, isConfluentLocal } from '../images.ts';
import { type ContainerFacts, confluentLocalDefaults } from './confluent-local.ts';

/** The former variables of bitnami/kafka, and the successor of each (`kafka_create_alias_environment_variables`). */
const BITNAMI_RENAMES: ReadonlyMap<string, string> = new Map([
  ['KAFKA_SEGMENT_BYTES', 'KAFKA_CFG_LOG_SEGMENT_BYTES'],
  ['KAFKA_MAX_MESSAGE_BYTES', 'KAFKA_CFG_MESSAGE_MAX_BYTES'],
  ['KAFKA_BROKER_USER', 'KAFKA_CLIENT_USERS'],
  ['KAFKA_BROKER_PASSWORD', 'KAFKA_CLIENT_PASSWORDS'],
  ['KAFKA_CLIENT_LISTENER', 'KAFKA_CLIENT_LISTENER_NAME'],
]);

export function entryVariables(
  image: Image,
  variables: Environment,
  facts: ContainerFacts,
): Environment {
  if (isConfluentLocal(image)) return { ...variables, ...confluentLocalDefaults(variables, facts) };
  if (!isBitnami(image)) return variables;
  const renamed = Object.entries(variables).map(([name, value]) => {
    const successor = BITNAMI_RENAMES.get(name);
    return [successor === undefined || variables[successor] ? name : successor, value];
  });
  return Object.fromEntries(renamed);
}

/** Recognizes a service's image. Compose files use three that Odradek does not replace for Testcontainers. */
import { DEBEZIUM_KAFKA, findImage, type Image, splitReference } from '../image/images.ts';
import { debeziumBroker } from './debezium-broker.ts';
import type { ComposeService } from './file/service.ts';
import { MountedFiles } from './mounted-files.ts';
import { KAFKA_HOME, sampleConfigs } from './sample-configs.ts';
import { commandLines } from './script-commands.ts';
import { startLines } from './server-start.ts';

/** This image contains Apache Kafka's distribution and no entry point, so the command decides what it is. */
const STRIMZI = /(?:^|\/)strimzi\/kafka(?:[:@]|$)/;
/** The image of Kafdrop's example runs Kafka 2 and its ZooKeeper. */
const OBSIDIAN = /(?:^|\/)obsidiandynamics\/kafka(?:[:@]|$)/;
const OBSIDIAN_DEFAULTS: ReadonlyMap<string, string> = new Map([
  ['KAFKA_ZOOKEEPER_CONNECT', 'localhost:2181'],
  ['KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR', '1'],
  ['KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR', '1'],
  ['KAFKA_TRANSACTION_STATE_LOG_MIN_ISR', '1'],
]);

/** Returns null unless the image has a server that Odradek replaces. */
export function imageOf(service: ComposeService): Image | null {
  const name = service.image;
  if (OBSIDIAN.test(name))
    return {
      ...findImage('apache/kafka:2')!,
      name,
      vendor: 'obsidiandynamics',
      variables: OBSIDIAN_DEFAULTS,
    };
  if (DEBEZIUM_KAFKA.test(name))
    return /^(?:start)?$|docker-entrypoint\.sh start/.test(commandLines(service).trim())
      ? debeziumBroker(service)
      : null;
  if (!STRIMZI.test(name)) return findImage(name);
  const script = startLines(service);
  const version = splitReference(name).tag.split('-kafka-')[1] ?? 'latest';
  if (script.includes('kafka-server-start'))
    return { ...findImage(`apache/kafka:${version}`)!, name };
  return script.includes('zookeeper-server-start') ? { ...findImage('zookeeper')!, name } : null;
}

/** Adds the image's working directory, variables and sample configs, and removes the variables that only restart its JVM. */
export function withImageDefaults(given: ComposeService): ComposeService {
  if (OBSIDIAN.test(given.image)) {
    const variables = [...given.environment].filter(([it]) => !it.startsWith('KAFKA_RESTART_'));
    return { ...given, environment: new Map(variables) };
  }
  const service = STRIMZI.test(given.image)
    ? { ...given, workingDir: given.workingDir || KAFKA_HOME }
    : given;
  const image = imageOf(service);
  if (image !== null && DEBEZIUM_KAFKA.test(image.name))
    return { ...service, environment: new Map([...service.environment, ...image.variables]) };
  if (image?.vendor !== 'apache' || !startLines(service).includes('kafka-server-start'))
    return service;
  const files = new MountedFiles(service.mounts);
  const mounts = new Map(service.mounts);
  for (const [path, content] of sampleConfigs(image.release))
    if (!files.isMounted(path)) mounts.set(path, { content });
  return { ...service, mounts };
}

/**
 * The steps of `/etc/kafka/docker/run` in Apache's images. Quarkus Dev Services call them one by one, to pass options to the
 * executable of `apache/kafka-native`.
 */

import { unsupported } from '../../interpreter/process.ts';
import { DEFAULT_CLUSTER_ID } from '../image/data-volumes.ts';
import { type Image, splitReference } from '../image/images.ts';
import type { Machine, Properties } from './machine.ts';
import type { Process } from './process.ts';

export const NATIVE_KAFKA = '/opt/kafka/kafka.Kafka';

const SCRIPTS: ReadonlyMap<string, string> = new Map([
  ['/etc/kafka/docker/bash-config', 'set -eu'],
  [
    '/etc/kafka/docker/configureDefaults',
    `export CLUSTER_ID=\${CLUSTER_ID:-${DEFAULT_CLUSTER_ID}}`,
  ],
  // The broker derives its listeners and key stores from the variables when it starts.
  ['/etc/kafka/docker/configure', ''],
]);
const SETUP =
  'setup --default-configs-dir /etc/kafka/docker --mounted-configs-dir /mnt/shared/config --final-configs-dir /opt/kafka/config';
const START = 'start --config /opt/kafka/config/server.properties';
/** The system properties that concern only the JVM's user, its log files and JMX. */
const HARMLESS_OPTION =
  /^-D(?:user\.(?:name|home)=|kafka\.logs\.dir=|log4j2?\.|com\.sun\.management\.|java\.rmi\.)/;

/** The variables from which `setup` has generated each container's `server.properties`. */
const setUpVariables = new WeakMap<Machine, Properties>();

export function isNativeImage({ name }: Image): boolean {
  return splitReference(name).repository.endsWith('apache/kafka-native');
}

export function findApacheScript(path: string, { machine, startup }: Process): string | null {
  const script = machine.image.vendor === 'apache' ? SCRIPTS.get(path) : undefined;
  if (script === undefined) return null;
  startup?.onStep({ kind: 'image-path', command: 'source', path });
  return script;
}

/** Runs `kafka.Kafka setup` or `kafka.Kafka start`. `serve` runs the broker that these variables describe. */
export function runNativeKafka(
  args: readonly string[],
  { machine, environment }: Process,
  serve: (variables: Properties) => Promise<number>,
): number | Promise<number> {
  const isEssential = (word: string): boolean => word !== '' && !HARMLESS_OPTION.test(word);
  const words = args.filter(isEssential);
  if (words.join(' ') === SETUP) {
    setUpVariables.set(machine, new Map(environment));
    return 0;
  }
  // The broker reads its other system properties, such as the path of a JAAS file, from this variable.
  const javaOptions = environment.get('KAFKA_OPTS') ?? '';
  const expected = [START, ...javaOptions.split(/\s+/).filter(isEssential)];
  const variables = setUpVariables.get(machine);
  if (variables === undefined || words.join(' ') !== expected.join(' '))
    throw unsupported(['kafka.Kafka', ...words].join(' '));
  return serve(new Map([...variables, ['KAFKA_OPTS', javaOptions]]));
}

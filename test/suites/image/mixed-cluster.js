// Tests the mixed cluster of compose.yaml. Apache Kafka's image is unavailable without a container registry, so a
// stand-in mounts this machine's Java and Kafka's jars, and starts them through the same class as the real image.

import { realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { PREVIOUS_KAFKA } from '../../support/kafka-releases.js';
import { run } from '../../support/run.js';
import { isHealthy, readOurs, withServices } from './compose.js';
import { BASE_IMAGE } from './daemon.js';

const jars = fileURLToPath(new URL('../../support/kafka/kafka.sh', import.meta.url));
const APACHE = ['apache-1', 'apache-2'];
/** The service of Odradek's node in compose.yaml. */
const ODRADEK = 'beside';
const START_TIMEOUT_S = 240;
const ADDRESS = `${ODRADEK}:9093`;
const SERVER = ['--bootstrap-server', ADDRESS];

export const mixedClusterCases = [
  { name: 'compose.yaml: a mixed cluster with Apache Kafka', run: playMixedCluster },
];

/** Returns the directories to mount in the base image, and the script that then starts Apache Kafka from its variables. */
export async function apacheStandIn(version) {
  const env = { KAFKA_VERSION: version };
  const classPath = (await run('bash', [jars, 'jars'], { env })).trim();
  const java = realpathSync((await run('which', ['java'])).trim());
  const command = `${java} -Xmx384m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp '${classPath}'`;
  const setUp = `kafka.docker.KafkaDockerWrapper setup -D /tmp -M /mnt -F /tmp/final`;
  // Debian keeps Java's configuration outside /usr.
  const settings = dirname(
    realpathSync(join(dirname(java), '..', 'conf', 'security', 'java.security')),
  );
  const directories = ['/usr', dirname(settings), dirname(classPath)];
  const script = `mkdir /tmp/final && ${command} ${setUp} && exec ${command} kafka.Kafka /tmp/final/server.properties`;
  return { directories, script };
}

async function playMixedCluster() {
  // compose.yaml names the image of this release.
  const { directories, script } = await apacheStandIn(PREVIOUS_KAFKA);
  const file = readOurs();
  for (const name of [...APACHE, ODRADEK]) {
    // Two JVMs start slowly on a small machine.
    const registration = 'KAFKA_INITIAL_BROKER_REGISTRATION_TIMEOUT_MS';
    file.services[name].environment[registration] = START_TIMEOUT_S * 1000;
  }
  for (const name of APACHE) {
    Object.assign(file.services[name], {
      image: BASE_IMAGE,
      volumes: directories.map((directory) => `${directory}:${directory}:ro`),
      command: ['bash', '-c', script],
    });
  }
  await withServices(file, [...APACHE, ODRADEK], async (compose) => {
    const inside = (...words) => compose('exec', '-T', ODRADEK, ...words);
    try {
      await inside('cub', 'kafka-ready', '-b', ADDRESS, '3', String(START_TIMEOUT_S));
      await isHealthy((await compose('ps', '--quiet', ODRADEK)).trim());
      await inside('kafka-topics', ...SERVER, '--create', '--topic', 'a', '--partitions', '3');
      await inside('odradek', 'produce', 'a', 'one', ...SERVER);
      const topic = await inside('kafka-topics', ...SERVER, '--describe', '--topic', 'a');
      for (const leader of [1, 2, 3]) {
        if (!topic.includes(`Leader: ${leader}\t`)) throw new Error(`not led by all:\n${topic}`);
      }
    } catch (error) {
      throw new Error(`${error.message}\n${(await compose('logs', '--tail', '15')).slice(-4000)}`);
    }
  });
}

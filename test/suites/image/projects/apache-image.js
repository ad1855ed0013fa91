// Builds a stand-in for apache/kafka from this machine's Java and Apache Kafka's jars, because no registry may be reachable.
// It has the real image's user, volumes, JVM options and start sequence, but not its archives for class data sharing.
import { existsSync, readdirSync, realpathSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { PREVIOUS_KAFKA } from '../../../support/kafka-releases.js';
import { findProgram, root, run, temporaryDirectory } from '../../../support/run.js';
import { buildImage } from './project.js';

export const APACHE_IMAGE = `apache/kafka:${PREVIOUS_KAFKA}`;

const JAVA = "/opt/java/bin/java -cp '/opt/kafka/libs/*'";
const JVM_OPTIONS =
  '-server -XX:+UseG1GC -XX:MaxGCPauseMillis=20 -XX:InitiatingHeapOccupancyPercent=35';
const START = `set -e
mkdir -p /tmp/defaults /tmp/final
${JAVA} kafka.docker.KafkaDockerWrapper setup -D /tmp/defaults -M /mnt/shared/config -F /tmp/final >/tmp/setup 2>&1 ||
  grep 'already formatted' /tmp/setup || { cat /tmp/setup; exit 1; }
exec ${JAVA} -Xmx1G -Xms1G ${JVM_OPTIONS} kafka.Kafka /tmp/final/server.properties
`;
const VOLUMES = '/etc/kafka/secrets /var/lib/kafka/data /mnt/shared/config';

export async function buildApacheImage() {
  if ((await run('docker', ['images', '--quiet', APACHE_IMAGE])).trim() !== '') return;
  const jars = join(root, 'test/support/kafka/kafka.sh');
  const classPath = await run('bash', [jars, 'jars'], { env: { KAFKA_VERSION: PREVIOUS_KAFKA } });
  const home = dirname(dirname(realpathSync(findProgram('java'))));
  // Debian links single files to /etc, and some of its links lead nowhere.
  const javaFiles = ['bin', 'conf', 'lib']
    .flatMap((it) => readdirSync(join(home, it), { recursive: true, withFileTypes: true }))
    .filter((it) => !it.isDirectory())
    .map((it) => join(it.parentPath, it.name))
    .filter((it) => existsSync(it) && !it.endsWith('.zip'));
  const start = join(temporaryDirectory('start'), 'run');
  writeFileSync(start, START);
  await buildImage(
    APACHE_IMAGE,
    {
      ...Object.fromEntries(
        javaFiles.map((it) => [join('opt/java', it.slice(home.length)), realpathSync(it)]),
      ),
      'opt/kafka/libs': dirname(classPath.trim()),
      'etc/kafka/docker/run': start,
    },
    `RUN mkdir -p ${VOLUMES} && chown 1000 ${VOLUMES}\nUSER 1000\nVOLUME ${VOLUMES}\nCMD ["bash", "/etc/kafka/docker/run"]`,
  );
}

/** Returns the service of a single broker, which clients reach at kafka:9092. */
export function apacheBroker(environment = {}) {
  return {
    image: APACHE_IMAGE,
    environment: {
      CLUSTER_ID: '4L6g3nShT-eMCtK--X86sw',
      KAFKA_NODE_ID: 1,
      KAFKA_PROCESS_ROLES: 'broker,controller',
      KAFKA_CONTROLLER_QUORUM_VOTERS: '1@kafka:9093',
      KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
      KAFKA_LISTENERS: 'PLAINTEXT://:9092,CONTROLLER://:9093',
      KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://kafka:9092',
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1,
      KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: 0,
      ...environment,
    },
  };
}

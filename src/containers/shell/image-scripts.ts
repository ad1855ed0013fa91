/**
 * The shell scripts of the Kafka and Redpanda images, as a replaced container has them.
 *
 * Odradek's own image has scripts with the same paths in `docker/root`, which write config files and start processes. The ones
 * here do neither, because their broker runs in this process. Testcontainers modules overwrite single steps, so both sets must
 * call the same scripts in the same order, which `image-scripts.test.ts` checks.
 */
import { KAFKA_ENTRY_POINT, REDPANDA_ENTRY_POINT } from '../image/images.ts';

const CONFLUENT = '/etc/confluent/docker';
/** The entry points that run their arguments. */
const WRAPPERS: readonly string[] = [
  '/__cacert_entrypoint.sh',
  ...['kafka', 'zookeeper', 'schema-registry'].map(
    (it) => `/opt/bitnami/scripts/${it}/entrypoint.sh`,
  ),
];

/** Testcontainers modules append to `configure` and overwrite `ensure`, so a file of the container takes precedence. */
export const IMAGE_SCRIPTS: ReadonlyMap<string, string> = new Map([
  [`${CONFLUENT}/bash-config`, ''],
  [`${CONFLUENT}/configure`, ''],
  [`${CONFLUENT}/ensure`, ''],
  [`${CONFLUENT}/launch`, `${KAFKA_ENTRY_POINT} "$@"`],
  [
    `${CONFLUENT}/run`,
    `. ${CONFLUENT}/bash-config; [ -z "$*" ] || export "$@"; ` +
      `${CONFLUENT}/configure && ${CONFLUENT}/ensure && ${CONFLUENT}/launch "$@"`,
  ],
  // Redpanda's image splits its arguments at spaces. Bitnami's images have a script with the same name.
  [REDPANDA_ENTRY_POINT, 'if echo "$1" | grep -q ^/; then env "$@"; else rpk $@; fi'],
  ...WRAPPERS.map((path) => [path, 'env "$@"'] as const),
]);

/** The releases of Apache Kafka that the suites run. `test/support/kafka/kafka.sh` downloads them. */
import { readFileSync } from 'node:fs';

const versionFile = new URL('../../src/protocol/schema/kafka-version', import.meta.url);

/** The release that Odradek implements, and the default of every suite. */
export const CURRENT_KAFKA = readFileSync(versionFile, 'utf8').trim();

/** The release before it, with which Odradek must still exchange data directories and share a quorum. */
export const PREVIOUS_KAFKA = '4.3.1';

/**
 * The release of Java's Connect worker and connectors, which Odradek's Connect is compared with. It is the latest one
 * whose `connect-file` and `connect-mirror-client` are on Maven Central.
 */
export const CONNECT_KAFKA = '4.3.1';

/** The latest release in which Aiven's plug-in 1.0.0 for tiered storage loads. It uses a class that Kafka 4.4 has moved. */
export const TIERED_KAFKA = '4.3.1';

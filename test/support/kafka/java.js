// Runs Apache Kafka's programs from the jars that kafka.sh downloads. java.d.ts documents the functions.
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { CURRENT_KAFKA } from '../kafka-releases.js';

const QUICK_JVM = ['-Xmx256m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1'];
const LOGGING = `-Dlog4j2.configurationFile=${join(import.meta.dirname, 'log4j2.yaml')}`;

const jarsByVersion = new Map();

export function kafkaJars(version = process.env['KAFKA_VERSION'] ?? CURRENT_KAFKA) {
  if (!jarsByVersion.has(version)) {
    const options = { encoding: 'utf8', env: { ...process.env, KAFKA_VERSION: version } };
    const jars = execFileSync('bash', [join(import.meta.dirname, 'kafka.sh'), 'jars'], options);
    jarsByVersion.set(version, jars.trim());
  }
  return jarsByVersion.get(version);
}

export function kafkaJava(version, jvmOptions = QUICK_JVM) {
  return (...program) => ['java', [...jvmOptions, LOGGING, '-cp', kafkaJars(version), ...program]];
}

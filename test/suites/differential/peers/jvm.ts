/**
 * The JVM of Apache Kafka's nodes. The suite starts it often, so the first node to shut down leaves an archive of its classes
 * beside the jars, which halves the CPU time of later starts. A JVM ignores an archive that does not fit it.
 */
import { existsSync, renameSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type Java, kafkaJars, kafkaJava } from '../../../support/kafka/java.js';

/** The first tier of the JIT compiler starts soonest, and the brokers mostly wait. */
const OPTIONS = ['-Xmx768m', '-Xmn128m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1'];

function archiveOf(release: string): string {
  return join(dirname(kafkaJars(release)), 'server.jsa');
}

export function javaOf(release: string): Java {
  return kafkaJava(release, [...OPTIONS, `-XX:SharedArchiveFile=${archiveOf(release)}`]);
}

/** Creates the archive if it is missing. `runServer` must start a node with this JVM, and shut it down. */
export async function archiveClasses(
  release: string,
  runServer: (java: Java) => Promise<void>,
): Promise<void> {
  const archive = archiveOf(release);
  if (existsSync(archive)) return;
  const unfinished = `${archive}.${process.pid}`;
  const archiving = kafkaJava(release, [...OPTIONS, `-XX:ArchiveClassesAtExit=${unfinished}`]);
  await runServer((main, ...args) =>
    (main === 'kafka.Kafka' ? archiving : javaOf(release))(main!, ...args),
  );
  if (existsSync(unfinished)) renameSync(unfinished, archive);
}

/** `odradek connect apache-kafka`: runs Apache Kafka's standalone worker, for connectors that use its internals. */

import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { propertiesText } from '../../base/text/properties.ts';
import { UserError } from '../../base/user-error.ts';
import { jvmArguments } from '../../connect/java/jvm-process.ts';
import { checkJava, javaProgram } from '../../connect/java/prepare-host.ts';
import { readConnectorFiles } from '../../connect/start/connector-files.ts';
import { ensureWorkerJars } from '../../platform/java/connect-jars.ts';
import { findFreePorts } from '../../platform/net/free-ports.ts';
import { startProcess } from '../../platform/process/child-process.ts';
import { exitText } from '../../platform/process/exit-text.ts';
import { onStopSignal } from '../../platform/process/stop-signals.ts';
import { printLine, printNote } from '../output.ts';
import { readKafkaWorkerSettings } from './kafka-worker-properties.ts';
import type { ConnectArguments } from './worker-arguments.ts';

const MAIN_CLASS = 'org.apache.kafka.connect.cli.ConnectStandalone';
/** Kafka's REST API has no authentication. */
const HOST = '127.0.0.1';

export async function runKafkaWorker(
  args: ConnectArguments,
  environment: NodeJS.ProcessEnv,
): Promise<void> {
  const { properties, jvmOptions, ignored } = readKafkaWorkerSettings(args, environment);
  const connectors = readConnectorFiles(args.files).map(({ config }) => config);
  if (ignored.length > 0)
    printNote(
      `odradek: these settings do not apply to Apache Kafka's worker: ${ignored.join(', ')}`,
    );
  const java = javaProgram(environment);
  await checkJava(java, environment);
  const jars = await ensureWorkerJars(environment, { onDownload: printNote });
  const url = `http://${HOST}:${args.port || (await findFreePorts(HOST, 1))[0]}`;
  properties.set('listeners', url);
  // The files may contain passwords, and only the owner can read this directory.
  const directory = mkdtempSync(join(tmpdir(), 'odradek-kafka-worker-'));
  try {
    const files = [properties, ...connectors].map((config, at) => {
      const path = join(directory, `${at === 0 ? 'worker' : `connector-${at}`}.properties`);
      writeFileSync(path, toAscii(propertiesText(config)));
      return path;
    });
    const options = jvmArguments(jvmOptions, environment, args.logLevel, join(jars, '*'));
    const brokers = properties.get('bootstrap.servers');
    printLine(`odradek: starting Apache Kafka's worker on ${url}, for ${brokers}`);
    await runUntilSignal(java, [...options, MAIN_CLASS, ...files], environment);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** The first signal lets the worker commit its offsets. A second one kills it. */
async function runUntilSignal(java: string, args: string[], env: NodeJS.ProcessEnv): Promise<void> {
  const child = startProcess(java, args, { env, stdio: ['ignore', 'inherit', 'inherit'] });
  let isStopping = false;
  const forget = onStopSignal(() => {
    if (isStopping) child.kill('SIGKILL');
    // On Windows, the console has already notified the JVM, and any signal from here would kill it.
    else if (process.platform !== 'win32') child.kill('SIGTERM');
    isStopping = true;
  });
  const [code, signal] = await once(child, 'exit').finally(forget);
  if (!isStopping)
    throw new UserError(`Apache Kafka's worker has ended: ${exitText(code, signal)}`);
}

/** Java reads a properties file as Latin-1. */
function toAscii(text: string): string {
  return text.replace(
    /[\u0080-\uffff]/g,
    (it) => `\\u${it.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

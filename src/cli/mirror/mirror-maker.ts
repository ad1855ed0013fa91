/** `odradek mirror FILE`: runs a Connect worker for each flow of a MirrorMaker 2 properties file. */
import { existsSync } from 'node:fs';
import { UserError } from '../../base/user-error.ts';
import { type ConnectServer, startConnectServer } from '../../connect/start/connect-server.ts';
import { findUnknownSettings, readFlows } from '../../mirror/mirror-flows.ts';
import type { Environment } from '../../platform/config/config-sources.ts';
import { readUserProperties } from '../../platform/files/user-file.ts';
import { NonBlockingOutput } from '../../platform/process/non-blocking-output.ts';
import type { LogLevel } from '../../platform/process/pino-logger.ts';
import { readWorkerArguments } from '../connect/worker-arguments.ts';
import { serveUntilSignal, withLogger } from '../standalone-service.ts';

export type MirrorMakerOptions = {
  readonly clusters?: readonly string[];
  readonly logLevel?: LogLevel;
};

export async function runMirrorMaker(
  paths: readonly string[],
  { clusters, logLevel = 'info', ...others }: MirrorMakerOptions,
  environment: Environment,
): Promise<void> {
  const [other] = Object.keys(others);
  if (paths.length > 1 || other !== undefined) {
    throw new UserError(
      'to copy or verify topics, name their cluster with --from; a properties file takes only --clusters and --log-level',
    );
  }
  const path = paths[0]!;
  if (!existsSync(path) && !path.endsWith('.properties')) {
    throw new UserError(
      `the file ${path} does not exist: to copy a topic, name its cluster with odradek mirror ${path} --from HOST:PORT`,
    );
  }
  const file = new Map([...readUserProperties(path)].map(([name, value]) => [name, value.trim()]));
  // A worker's own variables would apply to every flow, and make them share their topics.
  const variables = Object.fromEntries(
    Object.entries(environment).filter(([name]) => !name.startsWith('CONNECT_')),
  );
  const flows = readFlows(file, clusters).map((flow) => ({
    ...flow,
    ...readWorkerArguments(
      { files: [], mode: 'distributed', port: 0, properties: flow.worker },
      variables,
    ),
  }));
  const unknown = findUnknownSettings(file).map(
    (name) => `${name} is not a known setting, and has no effect`,
  );
  await withLogger(
    logLevel,
    [...new Set([...unknown, ...flows.flatMap((it) => it.warnings)])],
    (logger) =>
      serveUntilSignal({}, async () => {
        const workers: ConnectServer[] = [];
        const close = async (): Promise<void> =>
          void (await Promise.all(workers.map((it) => it.close())));
        try {
          for (const { name, server, connectors } of flows) {
            workers.push(await startConnectServer({ ...server, connectors, logger }));
            new NonBlockingOutput(1).write(
              `odradek: MirrorMaker ${name}, with Connect on ${workers.at(-1)!.url}\n`,
            );
          }
        } catch (error) {
          await close();
          throw error;
        }
        return { close };
      }),
  );
}

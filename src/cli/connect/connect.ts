/** `odradek connect`: a Connect worker for any cluster. */

import { dirname } from 'node:path';
import { startConnectServer } from '../../connect/start/connect-server.ts';
import { readConnectorFiles } from '../../connect/start/connector-files.ts';
import type { Environment } from '../../platform/config/config-sources.ts';
import { NonBlockingOutput } from '../../platform/process/non-blocking-output.ts';
import { noteVariables, serveUntilSignal, withLogger } from '../standalone-service.ts';
import { type ConnectArguments, readWorkerArguments } from './worker-arguments.ts';

export async function runConnect(args: ConnectArguments, environment: Environment): Promise<void> {
  const { server, logLevel, warnings, variables } = readWorkerArguments(args, environment);
  const connectors = readConnectorFiles(args.files).map(({ config }) => config);
  const { mode, client } = server.worker;
  const state =
    mode.kind === 'distributed'
      ? `group ${mode.groupId}`
      : `standalone, offsets in ${mode.isDefaultFile ? dirname(mode.offsetFile) : mode.offsetFile}`;
  noteVariables(variables, args);
  await withLogger(logLevel, warnings, async (logger) => {
    await serveUntilSignal({ ...args, image: 'connect' }, async () => {
      const running = await startConnectServer({ ...server, connectors, logger });
      const line = `odradek: Connect on ${running.url}, for ${client.bootstrapServers} (${state})`;
      new NonBlockingOutput(1).write(`${line}\n`);
      return running;
    });
  });
}

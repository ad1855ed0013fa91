/** `odradek connect check`: validates connector files and worker properties. It does not connect to Kafka. */

import { countText } from '../../base/text/plural.ts';
import { UserError } from '../../base/user-error.ts';
import { checkConnectors } from '../../connect/start/check-connectors.ts';
import { readConnectorFiles } from '../../connect/start/connector-files.ts';
import type { Environment } from '../../platform/config/config-sources.ts';
import { printLine, printNote } from '../output.ts';
import { type ConnectArguments, readWorkerArguments } from './worker-arguments.ts';

export async function checkConnect(
  args: ConnectArguments,
  environment: Environment,
): Promise<void> {
  if (args.files.length === 0 && args.worker === undefined) {
    throw new UserError(
      'nothing to check: name connector files, or worker properties with --worker',
    );
  }
  const { server, warnings } = readWorkerArguments(args, environment);
  const connectors = readConnectorFiles(args.files);
  for (const warning of warnings) printNote(`odradek: ${warning}`);
  const results = await checkConnectors({
    worker: server.worker,
    connectors: connectors.map(({ config }) => config),
  });
  if (args.worker !== undefined) printLine(`${args.worker}: valid`);
  for (const [at, { origin, config }] of connectors.entries()) {
    const { errors: messages, warnings: ignored } = results[at]!;
    const verdict =
      messages.length === 0 ? 'is valid' : `has ${countText(messages.length, 'error')}`;
    printLine(`${origin}: connector ${config.get('name')} ${verdict}`);
    for (const message of messages) printLine(`  ${message}`);
    for (const warning of ignored) printLine(`  warning: ${warning}`);
    if (messages.length > 0) process.exitCode = 1;
  }
}

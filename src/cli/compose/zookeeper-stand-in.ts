/** `odradek zookeeper-stand-in PORT`: what `odradek compose` runs in place of a ZooKeeper that only brokers use. */
import { hostname } from 'node:os';
import { UserError } from '../../base/user-error.ts';
import { openReadyPort, readyFile } from '../../containers/image/runtime/ready-port.ts';
import { startZookeeper } from '../../containers/stack/services/zookeeper.ts';
import { printLine, printNote } from '../output.ts';
import { serveUntilSignal } from '../standalone-service.ts';

export async function runZookeeperStandIn(text: string | undefined): Promise<void> {
  const port = Number(text);
  if (!Number.isInteger(port)) throw new UserError('zookeeper-stand-in needs a port');
  await serveUntilSignal({}, async () => {
    const warn = (message: string): void => printNote(`odradek: ${message}`);
    const server = await startZookeeper(port, warn, { host: '', port });
    await openReadyPort(() => 'ready', readyFile(hostname()));
    printLine(`odradek: no ZooKeeper is needed, so port ${port} answers only health checks`);
    return { close: () => server.stop(false) };
  });
  // A client that keeps its connection open must not delay `docker stop`.
  process.exit();
}

/** A local cluster whose voters' addresses are in the metadata log, because `kraft.version` was upgraded. */
import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { type Cluster, startCluster } from '../../src/index.ts';
import { runCommand } from '../cli/run-command.ts';
import { temporaryDirectory } from '../support/temporary-directory.js';

const UPGRADE = 'features upgrade --feature kraft.version=1';
const PATIENT = { timeout: 60_000 };

async function run({ bootstrapServers }: Cluster, line: string): Promise<string> {
  return String((await runCommand([...line.split(' '), '-b', bootstrapServers])).stdout);
}

it('features upgrade waits until the voters have reported to a new leader', async () => {
  await using cluster = await startCluster({
    config: { 'controller.quorum.fetch.timeout.ms': 4000 },
  });
  expect(await run(cluster, UPGRADE)).toBe('kraft.version is now at 1\n');
});

it('an upgraded cluster starts on other ports, and survives a failover there', async () => {
  const dataDir = temporaryDirectory();
  {
    // The fourth broker is no voter.
    await using first = await startCluster({ dataDir, brokers: 4 });
    await expect.poll(() => run(first, UPGRADE), PATIENT).toContain('is now at 1');
    await run(first, 'produce orders before');
  }
  await using second = await startCluster({ dataDir, brokers: 4 });
  await second.brokers[0]!.stop();
  await run(second, 'produce orders after');
  expect(await run(second, 'consume orders --from-beginning --exit')).toBe('before\nafter\n');
});

it('a follower leaves the former port of its leader, on which another program is silent', async () => {
  const dataDir = temporaryDirectory();
  const first = await startCluster({ dataDir });
  await run(first, 'topics create orders --partitions 3').finally(first.stop);
  const sockets = new Set<Socket>();
  for (const { bootstrapServers } of first.brokers) {
    const server = createServer((socket) => {
      sockets.add(socket.resume().on('error', () => {}));
      socket.on('close', () => sockets.delete(socket));
    });
    onTestFinished(() => void server.close());
    await once(server.listen(Number(bootstrapServers.split(':')[1]), '127.0.0.1'), 'listening');
  }
  await using second = await startCluster({ dataDir });
  await run(second, 'topics list');
  // A connection that gets no response times out after ten seconds.
  await expect.poll(() => sockets.size, { timeout: 7000 }).toBe(0);
});

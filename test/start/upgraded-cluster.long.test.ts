/** A local cluster whose voters' addresses are in the metadata log, because `kraft.version` was upgraded. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { type Cluster, startCluster } from '../../src/index.ts';
import { runCommand } from '../cli/run-command.ts';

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
  const dataDir = mkdtempSync(join(tmpdir(), 'odradek-upgraded-'));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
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

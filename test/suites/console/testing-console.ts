/** Starts what `odradek start --testing --console --memory` runs, in the test's process. */
import type { TestPlan } from '../../../src/testing/http/test-launch.ts';
import { launchWithApi } from '../../testing/launch-with-api.ts';

export type TestingConsole = Awaited<ReturnType<typeof startTestingConsole>>;

export async function startTestingConsole(plan: Partial<TestPlan>) {
  const launch = await launchWithApi({ adminPort: 0, console: true, ...plan });
  const { addresses } = launch;
  const bootstrapServers = addresses.brokers.map((it) => it.bootstrapServers).join();
  return {
    ...addresses,
    adminUrl: addresses.adminUrl!,
    bootstrapServers,
    stop: () => launch.stop(),
  };
}

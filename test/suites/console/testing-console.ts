/** Starts what `odradek start --testing --console --memory` runs, in the test's process. */
import type { LaunchAddresses } from '../../../src/start/addresses.ts';
import type { TestPlan } from '../../../src/testing/http/test-launch.ts';
import { launchWithApi } from '../../testing/launch-with-api.ts';

export type TestingConsole = Omit<LaunchAddresses, 'adminUrl'> & {
  readonly adminUrl: string;
  readonly bootstrapServers: string;
  readonly stop: () => Promise<void>;
};

export async function startTestingConsole(plan: Partial<TestPlan>): Promise<TestingConsole> {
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

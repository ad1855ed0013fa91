/** The advice of a container that `odradek compose` has put in place of a real image, if its volume does not fit. */
import { expect, it, onTestFinished, vi } from 'vitest';
import { startBroker } from '../../../src/index.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { runCommand } from '../run-command.ts';

it.each([
  [
    '--override=node.id=5',
    "node's id is 5. To keep the records, give the service the node id 1 again",
  ],
  [
    '--kafka-version=3.7',
    'No data was changed: the records are newer than apache/kafka:3.7.0. Go back',
  ],
])('a container that starts with %s gets advice about its Compose file', async (option, advice) => {
  const dataDir = temporaryDirectory();
  await (await startBroker({ port: 0, dataDir })).stop();
  vi.stubEnv('ODRADEK_REPLACES', 'apache/kafka:3.7.0');
  vi.stubEnv('KAFKA_LISTENERS', 'PLAINTEXT://127.0.0.1:0');
  onTestFinished(() => void vi.unstubAllEnvs());
  const words = ['start', '--container', '--data-dir', dataDir, option];
  await expect(runCommand(words)).rejects.toThrow(advice);
});

it('a container refuses a CUSTOM_INIT_SCRIPT with security settings, which it does not run', async () => {
  const script = 'CUSTOM_INIT_SCRIPT=echo ssl.client.auth=required >> config/server.properties';
  const words = ['start', '--container', '--print-config', '--memory', script];
  await expect(runCommand(words)).rejects.toThrow('has security settings');
});

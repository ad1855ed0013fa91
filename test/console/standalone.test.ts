/** Tests the startup of `odradek console`. */
import { expect, it } from 'vitest';
import { UserError } from '../../src/base/user-error.ts';
import { startBroker } from '../../src/index.ts';
import { runCommand } from '../cli/run-command.ts';

it('reports a port that is in use in one sentence', async () => {
  await using broker = await startBroker({ port: 0 });
  const { bootstrapServers } = broker;
  const port = bootstrapServers.split(':')[1]!;
  const failure = runCommand(['console', '-b', bootstrapServers, '--port', port]);
  await expect(failure).rejects.toThrow(UserError);
  await expect(failure).rejects.toThrow(
    `console: cannot listen on 127.0.0.1:${port}: the port is in use`,
  );
});

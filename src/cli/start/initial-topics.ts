/**
 * Creates the topics of `odradek start --topic`. The test packages use this instead of the HTTP API, whose first call
 * loads a web framework and a worker thread, and takes longer than the broker's startup.
 */
import { UserError } from '../../base/user-error.ts';
import { Client } from '../../client/client.ts';
import { clientOptionsOf, findPlaintextListener } from '../../services/client-listener.ts';
import { CLIENT_ID } from '../../testing/client-id.ts';
import { createTopics } from '../../testing/topics/topics.ts';
import { withinTimeout } from '../../testing/wait.ts';
import type { ServiceStarter } from './service-group.ts';

const TIMEOUT_MS = 60_000;

/** Returns a startup step that creates the missing topics with the broker's defaults, and waits for their leaders. */
export function initialTopics(names: readonly string[]): ServiceStarter {
  const topics = Object.fromEntries(names.map((name) => [name, {}]));
  return async ({ broker }) => {
    const listener = findPlaintextListener(broker.config);
    if (listener === undefined) {
      throw new UserError(
        '--topic requires a PLAINTEXT listener: run odradek topics create instead',
      );
    }
    const options = await clientOptionsOf(broker, listener);
    const client = new Client({ ...options, clientId: CLIENT_ID });
    try {
      await withinTimeout('the topics of --topic', TIMEOUT_MS, (deadline) =>
        createTopics(client, topics, deadline, true),
      );
    } finally {
      await client.close();
    }
    return { line: `odradek: topics ${Object.keys(topics).join(', ')}`, close: async () => {} };
  };
}

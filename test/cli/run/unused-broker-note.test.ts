import { expect, it } from 'vitest';
import { unusedBrokerNote } from '../../../src/cli/run/run-environment.ts';
import type { Announcement } from '../../../src/start/addresses.ts';

it.each([
  [[19092], true],
  [[9092], false],
  [[9091, 9092, 9093], false],
])('with brokers on the ports %j, the note suggests --port 9092: %s', (ports, isSuggested) => {
  const brokers: Announcement['brokers'] = ports.map((port, nodeId) => ({
    nodeId,
    bootstrapServers: `127.0.0.1:${port}`,
  }));
  const note = unusedBrokerNote({ brokers } as Announcement, false);
  expect(note).toContain(`127.0.0.1:${ports[0]}`);
  expect(note.includes('--port 9092')).toBe(isSuggested);
});

import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { recordingPath, removeRecording } from '../../src/testing/vitest/test-recording.ts';
import { temporaryDirectory } from '../support/temporary-directory.js';

it("a retry that passes removes its own recording, and neither the failed attempt's nor a namesake's", () => {
  const directory = join(temporaryDirectory(), 'new', 'recordings');
  const task = { id: '1_0', name: 'Bills an order' };
  const tasks = [
    task,
    { ...task, id: '1_1' },
    { ...task, result: { state: 'run', retryCount: 1 } },
  ];
  const paths = tasks.map((it) => recordingPath(directory, it));
  for (const path of paths) writeFileSync(path, '');
  removeRecording(paths[2]!);
  expect(readdirSync(directory).sort()).toEqual(['bills-an-order-1_0', 'bills-an-order-1_1']);
});

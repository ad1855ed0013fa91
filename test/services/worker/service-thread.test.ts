/** The young generation of a service's thread, whose default depends on the version of Node. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ResourceLimits } from 'node:worker_threads';
import { expect, it } from 'vitest';
import { startServiceThread } from '../../../src/services/worker/service-thread.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';

it('a service gets no larger young generation than on Node 20', async () => {
  const entry = join(temporaryDirectory('service'), 'entry.cjs');
  writeFileSync(
    entry,
    "const it = require('node:worker_threads'); it.parentPort.postMessage(it.resourceLimits);",
  );
  const limits = await new Promise((onMessage, onFailure) => {
    startServiceThread({ entry, name: 'rest', settings: null }, { onMessage, onFailure });
  });
  expect((limits as ResourceLimits).maxYoungGenerationSizeMb).toBeLessThanOrEqual(48);
});

/** Keeps the areas of deleting code complete. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { root } from '../../support/run.js';
import { sourcesOf } from './areas.ts';
import { DELETING_AREAS } from './deleting-areas.ts';
import { scopesOf } from './scope.ts';

const CALL = /(?<![\w.])(rm|rmdir|unlink|rename|f?truncate|copyFile|cp)(Sync)?\(/;

/** These files touch only what they have created under a random name, generated code, or a copy in memory. */
const WITHOUT_DECISION = [
  'broker/recorder/temp-file-store.ts',
  'broker/runtime/disk/read-only-disk.ts',
  'cli/compose/build-image.ts',
  'cli/connect/kafka-worker.ts',
  'connect/connectors/storage/spill-buffer.ts',
  'connect/java/prepare-host.ts',
  'containers/shell/tools.ts',
  'containers/testcontainers/source.ts',
  'protocol/generator/main.ts',
].map((it) => join('src', it));

it('each call that removes, renames or truncates a file is in an area of deleting-areas.ts', () => {
  const scopes = scopesOf(DELETING_AREAS, /./, undefined);
  const outside = sourcesOf({ name: 'all', folder: '.', sources: /./, tests: /./ }).filter(
    (path) => {
      const text = readFileSync(join(root, path), 'utf8');
      const isMutated = (line: number): boolean =>
        scopes.some((it) => it.paths.includes(path) && it.includes(path, line));
      return (
        text.includes("from 'node:fs") &&
        text.split('\n').some((line, index) => CALL.test(line) && !isMutated(index + 1))
      );
    },
  );
  expect(outside.sort()).toEqual(WITHOUT_DECISION.toSorted());
});

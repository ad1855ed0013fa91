import { expect, it, vi } from 'vitest';
import { MountedFiles } from '../../../src/containers/compose/mounted-files.ts';
import { ScriptWatch } from '../../../src/containers/compose/script-watch.ts';
import type { Process } from '../../../src/containers/shell/process.ts';

it.each([
  ['curl -X DELETE', false],
  ['curl -sXDELETE', false],
  ['curl --request DELETE', false],
  ['curl -X POST', false],
  ['curl --request POST', false],
  ['curl -sf --data {}', false],
  ['curl --json {}', false],
  ['wget --method=DELETE', false],
  ['wget --post-data {}', false],
  ['curl -X PUT --data {}', true],
  ['curl -s', true],
  ['wget -q', true],
])("a server's completed script runs `%s URL` again: %s", async (command, isRun) => {
  const { supervisor } = new ScriptWatch({
    serviceName: 'connect',
    files: new MountedFiles(new Map()),
    isRepeated: true,
    topics: null,
    gate: async () => {},
  });
  const run = vi.fn(async () => 0);
  const words = [...command.split(' '), 'http://connect:8083/connectors'];
  expect(await supervisor(words, { directory: '/' } as Process, run)).toBe(0);
  expect(run).toHaveBeenCalledTimes(Number(isRun));
});

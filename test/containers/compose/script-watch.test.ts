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

/** Runs a command that prints `output`, and fails if that is not empty. */
async function watched(command: string, output: string = ''): Promise<ScriptWatch> {
  const files = new MountedFiles(new Map());
  const settings = { serviceName: 'init', files, isRepeated: false, topics: null };
  const watch = new ScriptWatch({ ...settings, gate: async () => {} });
  const process = { directory: '/', out() {}, signal: new AbortController().signal };
  await watch.supervisor(command.split(' '), process as unknown as Process, async (_, { out }) => {
    out(output);
    return output === '' ? 0 : 1;
  });
  return watch;
}

it.each([
  ['-o :end', false],
  ['-o 1:3', false],
  ['--offset=@-2h:-1h', false],
  ['-o 1:', true],
  ['-o @2026-01-01T01:00:00Z', true],
])('a script never gets past `rpk topic consume t %s`: %s', async (options, isPermanent) => {
  expect(await watched(`rpk topic consume t ${options}`)).toMatchObject({ isPermanent });
});

it.each([
  ['TOPIC_ALREADY_EXISTS: …', []],
  ['INVALID_CONFIG: …', ['rpk exited with code 1: b      INVALID_CONFIG: …']],
])("the status %s in rpk's table is the script's problem: %j", async (status, expected) => {
  const table = `TOPIC  STATUS\na      OK\nb      ${status}\n`;
  expect([...(await watched('rpk topic create a b', table)).problems.values()]).toEqual(expected);
});

it.each([
  ['/etc/confluent/docker/run', true],
  ['rpk redpanda start', true],
  ['chmod +x /etc/confluent/docker/run', false],
  ['kafka-topics --create --topic connect-distributed', false],
])('a client after `%s` waits for the server of its own container: %s', async (first, expected) => {
  const gate = vi.fn(async () => {});
  const files = new MountedFiles(new Map());
  const settings = { serviceName: 'kafka', files, isRepeated: false, topics: null, gate };
  const { supervisor } = new ScriptWatch(settings);
  for (const command of [first, 'cub zk-ready zookeeper:2181 30'])
    await supervisor(command.split(' '), { directory: '/' } as Process, async () => 0);
  expect(gate).toHaveBeenLastCalledWith(expect.objectContaining({ isBesideServer: expected }));
});

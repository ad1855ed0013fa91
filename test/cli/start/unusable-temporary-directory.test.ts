/** A failure after the brokers have started stops them, with an error that names the remedy. */
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeAll, expect, it, vi } from 'vitest';
import { parseHostedArguments } from '../../../src/cli/host/hosted-arguments.ts';
import { BrokerHost } from '../../../src/testing/host/broker-host.ts';
import { startSharedBroker } from '../../../src/testing/library/shared-broker.ts';
import { accepts } from '../../support/accepts.js';
import { freePort } from '../../support/free-port.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { buildProgram, killAll, Odradek, preloading } from '../program-process.ts';

const ADVICE = /set (TMPDIR|TEMP) to a writable one/;

beforeAll(buildProgram);
afterEach(async () => {
  vi.unstubAllEnvs();
  await killAll();
});

async function expectFailure(line: string, temporary: string, variables = {}): Promise<void> {
  // From version 22 on, Node would create the temporary directory for its compile cache.
  const own = { TMPDIR: temporary, TEMP: temporary, NODE_COMPILE_CACHE: temporaryDirectory() };
  const env = { ...process.env, ...own, ...variables };
  const program = new Odradek(line.split(' '), { env, endEvent: 'close' });
  await program.ended;
  expect(program.output).toMatch(ADVICE);
  expect(program.output).not.toMatch(/^\s+at /m);
  expect(program.child.exitCode).toBe(1);
}

it.each([
  'run --tls -- node -v',
  'run --check --tls -- node -v',
  'run --tls --brokers 2 -- node -v',
  'start --memory --port 0 --tls --schema-registry 0',
  'start --memory --port 0 --tls --brokers 2 --testing',
  ...(process.platform === 'win32' ? [] : ['run --testcontainers -- node -v']),
])('%s fails without a temporary directory', (line) =>
  expectFailure(line, join(temporaryDirectory(), 'missing'), { DOCKER_HOST: 'unix:///missing' }),
);

it('run --tls leaves no file in a temporary directory that is full', async () => {
  const [temporary, preload] = [temporaryDirectory(), join(temporaryDirectory(), 'full.cjs')];
  writeFileSync(
    preload,
    `const fs = require('node:fs');
    const { writeFileSync } = fs;
    fs.writeFileSync = (path, ...rest) => {
      if (!String(path).endsWith('ca.pem')) return writeFileSync(path, ...rest);
      writeFileSync(path, '');
      throw new Error('ENOSPC: no space left on device, write');
    };`,
  );
  await expectFailure('run --tls -- node -v', temporary, { NODE_OPTIONS: preloading(preload) });
  expect(readdirSync(temporary)).toEqual([]);
});

it.each([
  ['a shared broker', (port: number) => startSharedBroker({ port, tls: true })],
  [
    'a hosted broker',
    async (port: number) => {
      const host = new BrokerHost();
      const options = await parseHostedArguments(['--tls', `--port=${port}`], {});
      return host.create(options).finally(() => host.close());
    },
  ],
])('%s stops if its CA cannot be written', async (_, start) => {
  const [port, missing] = [await freePort(), join(temporaryDirectory(), 'missing')];
  for (const name of ['TMPDIR', 'TEMP']) vi.stubEnv(name, missing);
  const error = await start(port).catch((it) => it);
  expect(await accepts(`127.0.0.1:${port}`)).toBe(false);
  expect(error.message).toMatch(ADVICE);
});

/**
 * Startup and `stop()` under Sinon's default fake timers, which also fake `process.nextTick`. The brokers run in a child process,
 * because vitest's own messages need that function.
 */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { beforeAll, expect, it } from 'vitest';
import { withRealNextTick } from '../../src/platform/real-time.ts';
import { buildProgram } from '../cli/program-process.ts';

/** Each case prints a line once its server has stopped, and its client's socket has seen the end of the connection. */
const PROGRAM = `
import { once } from 'node:events';
import { writeSync } from 'node:fs';
import { connect } from 'node:net';
import FakeTimers from '@sinonjs/fake-timers';
import { startBroker, startCluster } from 'odradek';
import { startTestBroker } from 'odradek/testing';

const API_VERSIONS = Buffer.from('0000000a0012000000000001ffff', 'hex');
const { setImmediate } = globalThis;
const countListeners = () => process.getActiveResourcesInfo().filter((it) => it === 'TCPServerWrap').length;
const cases = {
  broker: () => startBroker({ port: 0 }),
  cluster: () => startCluster({ brokers: 2 }),
  services: () => startTestBroker({ console: true, schemaRegistry: true }),
};
for (const [name, start] of Object.entries(cases)) {
  for (const isServedUnderFake of name === 'broker' ? [false, true] : [true]) {
    const server = await start();
    if (name === 'services') {
      for (const url of [server.adminUrl + '/metrics', server.schemaRegistryUrl + '/subjects'])
        await (await fetch(url)).text();
    }
    const [host, port] = server.bootstrapServers.split(',')[0].split(':');
    const socket = connect(Number(port), host);
    socket.write(API_VERSIONS);
    await once(socket, 'data');
    const clock = FakeTimers.install();
    const fake = process.nextTick;
    if (isServedUnderFake) {
      socket.write(API_VERSIONS);
      await once(socket, 'data');
    }
    await server.stop();
    if (process.nextTick !== fake) throw new Error('the fake is gone');
    while (countListeners() > 0 || !socket._readableState.ended) await new Promise(setImmediate);
    clock.uninstall();
    socket.destroy();
    writeSync(1, name + '\\n');
  }
}
const cluster = await startCluster({ brokers: 1, adminPort: 0 });
const clock = FakeTimers.install();
await cluster.brokers[0].kill();
await cluster.stop();
await (await startTestBroker({ topics: { orders: {} } })).stop();
clock.uninstall();
writeSync(1, 'started under the fake\\n');
`;

beforeAll(buildProgram);

it('stop() resolves and closes the sockets under a fake process.nextTick, and the process exits', async ({
  signal,
}) => {
  const args = ['--input-type=module', '-e', PROGRAM];
  const { stdout } = await promisify(execFile)(process.execPath, args, { signal });
  expect(stdout).toBe('broker\nbroker\ncluster\nservices\nstarted under the fake\n');
});

it('a shutdown leaves process.nextTick alone if it is not faked', async () => {
  const { nextTick } = process;
  expect(await withRealNextTick(async () => process.nextTick)).toBe(nextTick);
});

it('a shutdown does not bring back a fake that the test has removed meanwhile', async () => {
  const { nextTick } = process;
  process.nextTick = Object.assign(nextTick.bind(process), { clock: {} });
  await withRealNextTick(async () => {
    process.nextTick = nextTick;
  });
  const after = process.nextTick;
  process.nextTick = nextTick;
  expect(after).toBe(nextTick);
});

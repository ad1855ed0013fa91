// The test libraries of Python, Java and Go. A time includes that of the broker host.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { startTestBroker } from 'odradek/testing';
import { orders, ownCpuSeconds } from '../feature-context.js';
import { waitCase } from '../idle-share.js';
import { buildDriver, DRIVER_ENV } from '../language-drivers.js';
import { cpuSeconds, exactCpuSeconds, treeCpuSeconds } from '../machine.js';

const commands = {};

/** Starts the language's version of hosts/records.py, and lets it load its code and start its host. */
async function startDriver(context, language, secondsOf) {
  commands[language] ??= await buildDriver(language, 'Records');
  const [command, ...args] = commands[language];
  const env = { ...process.env, ...DRIVER_ENV };
  const child = spawn(command, args, { env, stdio: ['pipe', 'pipe', 'inherit'] });
  const closed = once(child, 'close');
  context.defer(() => child.stdin.end() && closed);
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  const start = async (seedCount, count) => {
    child.stdin.write(`${seedCount} ${count}\n`);
    const { value: adminUrl } = await lines.next();
    const end = async () => {
      const { value } = await lines.next();
      if (value !== `${count}`) throw new Error(`${language} read ${value} of ${count} records`);
    };
    return { recordsUrl: `${adminUrl}/testing/records/orders`, end };
  };
  const cpuOf = async (work) => {
    const before = treeCpuSeconds(child.pid, secondsOf);
    await work();
    return treeCpuSeconds(child.pid, secondsOf) - before;
  };
  await (await start(100, 100)).end();
  return { start, cpuOf };
}

function seeding(language) {
  const prepare = async (context, size) => {
    const { start, cpuOf } = await startDriver(context, language, cpuSeconds);
    const inJavaScript = async () => {
      const kafka = await startTestBroker({ topics: { orders: { records: orders(size) } } });
      await kafka.records('orders', { count: size });
      await kafka.stop();
    };
    return {
      ours: () => cpuOf(async () => (await start(size, size)).end()),
      baseline: () => ownCpuSeconds(inJavaScript),
    };
  };
  const name = `${language}: seeding and reading`;
  return { name, baseline: 'JavaScript', sizes: [1000, 10_000], of: 'records', prepare };
}

function waiting(language) {
  const name = `${language}: waiting for records`;
  return waitCase(name, 'records read', [0, 1000], async (context, size) => {
    const { start, cpuOf } = await startDriver(context, language, exactCpuSeconds);
    const begin = async () => {
      const { recordsUrl, end } = await start(size, size + 1);
      const headers = { 'content-type': 'application/json' };
      return async () => {
        await fetch(recordsUrl, { method: 'POST', headers, body: '{"value":"last"}' });
        await end();
      };
    };
    return { begin, cpuOf };
  });
}

export const cases = ['Python', 'Java', 'Go'].flatMap((it) => [seeding(it), waiting(it)]);

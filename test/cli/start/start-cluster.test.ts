/** `odradek start --brokers` with topics, services and security, and what a local start prints. */

import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { Kafka, logLevel } from 'kafkajs';
import { afterEach, beforeAll, expect, it } from 'vitest';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { buildProgram, killAll, Odradek } from '../program-process.ts';
import { runCommand } from '../run-command.ts';

const START = ['start', '--port', '0', '--memory'];
const AUTHORIZER = 'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer';
const SECURED = [
  '--tls',
  '--user',
  'alice:secret',
  '-o',
  AUTHORIZER,
  '-o',
  'super.users=User:alice',
];

beforeAll(buildProgram);
afterEach(killAll);

/** Returns the info lines that the log had before the shutdown. */
async function startupInfoOf(program: Odradek): Promise<string[]> {
  await program.serving();
  expect(await program.stop()).toBe(0);
  await expect.poll(() => program.output).toContain('shutting down on SIGTERM');
  return program.output.split('shutting down')[0]!.match(/"level":"info".*\n/g) ?? [];
}

it('a local broker logs its startup only if --log-level is set', async () => {
  const programs = [new Odradek(START), new Odradek([...START, '--log-level', 'info'])];
  const [quiet, verbose] = await Promise.all(programs.map(startupInfoOf));
  expect(quiet).toEqual([]);
  expect(verbose!.join()).toContain('Registered broker 1');
});

it.each([[[]], [['--testing']]])(
  'a cluster with %j takes --topic, --user and --tls, and prints its address first',
  async (more) => {
    const program = new Odradek([
      ...START,
      '--brokers',
      '3',
      '--topic',
      'a:2',
      ...SECURED,
      ...more,
    ]);
    const brokers = await program.serving();
    expect(program.output.split('odradek: serving')[0]).not.toContain('"level":"info"');
    const ssl = { ca: readFileSync(/--tls-ca (\S+)/.exec(program.output)![1]!, 'utf8') };
    const adminWith = (password: string) => {
      const sasl = { mechanism: 'scram-sha-256', username: 'alice', password } as const;
      const times = { connectionTimeout: 60_000, authenticationTimeout: 60_000 };
      return new Kafka({
        brokers,
        ssl,
        sasl,
        ...times,
        retry: { retries: 0 },
        logLevel: logLevel.NOTHING,
      }).admin();
    };
    const admin = adminWith('secret');
    const describe = async () =>
      (await admin.fetchTopicMetadata({ topics: ['a'] })).topics[0]!.partitions;
    await admin.connect();
    await expect
      .poll(async () => (await describe()).map(({ isr }) => isr.length), { timeout: 60_000 })
      .toEqual([3, 3]);
    await admin.disconnect();
    await expect(adminWith('wrong').connect()).rejects.toThrow(/authentication failed/i);
    expect(await program.stop()).toBe(0);
  },
);

it.each([[[]], [['--user', 'alice:secret']]])(
  'a cluster of processes with %j runs a schema registry, a REST proxy and Connect',
  async (more) => {
    const services = ['--schema-registry=0', '--rest=0', '--connect-port=0'];
    const program = new Odradek([
      ...START,
      '--brokers',
      '3',
      '--strict',
      '--topic',
      'a',
      ...services,
      ...more,
    ]);
    const [server] = await program.serving();
    const call = async (service: string, path: string, body?: object) => {
      const url = new RegExp(`odradek: ${service} on (\\S+)`).exec(program.output)![1];
      const headers = {
        authorization: `Basic ${btoa('alice:secret')}`,
        'content-type': 'application/json',
      };
      const post = body && { method: 'POST', body: JSON.stringify(body) };
      return (await fetch(`${url}${path}`, { headers, ...post })).json();
    };
    const registered = await call('schema registry', '/subjects/a-value/versions', {
      schema: '"long"',
    });
    expect(registered).toMatchObject({ id: 1 });
    expect(await call('REST proxy', '/topics')).toContain('a');
    expect(await call('Connect', '/connectors')).toEqual([]);
    const { stdout } = await runCommand(['topics', 'list', '-b', `PLAINTEXT://${server}`, ...more]);
    expect(stdout.toString()).toContain('connect-configs');
    expect(await program.stop()).toBe(0);
  },
);

const PATIENT = { timeout: 60_000 };

function membersOf({ child }: Odradek): number[] {
  const pids = execFileSync('pgrep', ['-P', String(child.pid)], { encoding: 'utf8' });
  return pids.trim().split('\n').map(Number);
}

it('a cluster outlives a killed broker, starts it again on SIGUSR2, and fails with the last', async () => {
  const dataDir = temporaryDirectory();
  const options = ['--port', '0', '--brokers', '3', '--topic', 'orders', '-d', dataDir];
  const program = new Odradek(['start', ...options]);
  const target = ['-b', (await program.serving()).join()];
  await runCommand(['produce', 'orders', 'before', ...target]);
  const second = Number(/^odradek: broker 2 has pid (\d+)$/m.exec(program.output)?.[1]);
  expect(membersOf(program)).toContain(second);
  process.kill(second, 'SIGKILL');
  await expect.poll(() => program.output, PATIENT).toContain('and 2 of 3 brokers keep running');
  await runCommand(['produce', 'orders', 'after', ...target]);
  program.signal('SIGUSR2');
  await expect
    .poll(() => program.output, PATIENT)
    .toMatch(/broker 2 is running again, with pid \d+/);
  const read = await runCommand(['consume', 'orders', '--from-beginning', '--exit', ...target]);
  expect(read.stdout.toString()).toBe('before\nafter\n');
  for (const pid of membersOf(program)) process.kill(pid, 'SIGKILL');
  expect(await program.ended).toBe(1);
});

it('a broker keeps its admin port when SIGUSR2 starts it again', async () => {
  const dataDir = temporaryDirectory();
  const options = ['--port', '0', '--admin-port', '0', '--brokers', '3', '--json', '-d', dataDir];
  const program = new Odradek(['start', ...options]);
  await expect.poll(() => program.output, PATIENT).toContain('"warnings"');
  const { adminUrl, brokers } = JSON.parse(/^\{"bootstrapServers.*/m.exec(program.output)![0]);
  process.kill(brokers[0].pid, 'SIGKILL');
  await expect.poll(() => program.output, PATIENT).toContain('and 2 of 3 brokers keep running');
  program.signal('SIGUSR2');
  await expect.poll(() => program.output, PATIENT).toContain('broker 1 is running again');
  expect((await fetch(`${adminUrl}/metrics`)).status).toBe(200);
  await program.stop();
});

it('odradek testing brokers stops, kills and restarts a broker', async () => {
  const program = new Odradek([...START, '--brokers', '3', '--testing']);
  await program.serving();
  const admin = /admin on (\S+)/.exec(program.output)![1]!;
  const brokers = async (...words: string[]): Promise<string> =>
    (await runCommand(['testing', 'brokers', ...words, '--admin', admin])).stdout.toString();
  for (const action of ['kill', 'stop']) {
    expect(await brokers(action, '2')).toBe('broker 2 is down\n');
    expect(await brokers('list')).toMatch(/^ 1 .* running\n 2 .* down\n 3 .* running$/m);
    expect(await brokers('restart', '2')).toBe('broker 2 is running\n');
  }
  await expect(brokers('kill', '7')).rejects.toThrow('there is no broker 7');
});

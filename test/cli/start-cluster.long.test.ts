/** `odradek start --brokers` with topics, services and security, and what a local start prints. */

import { readFileSync } from 'node:fs';
import { Kafka, logLevel } from 'kafkajs';
import { afterEach, beforeAll, expect, it } from 'vitest';
import { buildProgram, killAll, Program } from './program-process.ts';
import { runCommand } from './run-command.ts';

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
async function startupInfoOf(program: Program): Promise<string[]> {
  await program.serving();
  expect(await program.stop()).toBe(0);
  await expect.poll(() => program.output).toContain('shutting down on SIGTERM');
  return program.output.split('shutting down')[0]!.match(/"level":"info".*\n/g) ?? [];
}

it('a local broker logs its startup only if --log-level is set', async () => {
  const programs = [new Program(START), new Program([...START, '--log-level', 'info'])];
  const [quiet, verbose] = await Promise.all(programs.map(startupInfoOf));
  expect(quiet).toEqual([]);
  expect(verbose!.join()).toContain('Registered broker 1');
});

it.each([[[]], [['--testing']]])(
  'a cluster with %j takes --topic, --user and --tls, and prints its address first',
  async (more) => {
    const program = new Program([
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
    const program = new Program([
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

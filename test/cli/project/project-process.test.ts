/** A day's commands in a project's folders. Each test has its own temporary directory, and so its own brokers. */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer as createHttpServer, get } from 'node:http';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { startBroker } from '../../../src/index.ts';
import { freePort, freePorts } from '../../support/free-port.js';
import { waitUntil } from '../../support/progress.ts';
import { TcpClient } from '../../support/tcp-client.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { buildProgram, killAll, Odradek, preloading } from '../program-process.ts';

const pathOf = (relative: string) => fileURLToPath(new URL(relative, import.meta.url));
const PATIENT = { timeout: 60_000 };
let [temporary, root, subfolder] = ['', '', ''];
let redirects: Record<number, number> = {};

const environment = (more: object = {}) => ({
  ...process.env,
  ...{ TMPDIR: temporary, TEMP: temporary, CI: '', GITHUB_ACTIONS: '' },
  NODE_OPTIONS: preloading(pathOf('../../fixtures/private-ports.cjs')),
  REDIRECTS: JSON.stringify(redirects),
  ...more,
});

function odradek(line: string, cwd = subfolder, variables: object = {}) {
  return new Promise<{ code: unknown; stdout: string; stderr: string }>((resolve) => {
    const args = [pathOf('../../../bin/odradek.js'), ...line.split(' ')];
    execFile(
      process.execPath,
      args,
      { cwd, env: environment(variables) },
      (error, stdout, stderr) => resolve({ code: error?.code ?? 0, stdout, stderr }),
    );
  });
}

async function detach(options: string, variables: object = {}) {
  const { code, stdout, stderr } = await odradek(
    `start --detach --json ${options}`,
    root,
    variables,
  );
  expect(code, stderr).toBe(0);
  return { ...JSON.parse(stdout), stderr };
}

async function takePort(): Promise<number> {
  const server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return (server.address() as AddressInfo).port;
}

beforeAll(buildProgram);
beforeEach(async () => {
  temporary = temporaryDirectory();
  root = join(temporary, 'shop');
  subfolder = join(root, 'src');
  for (const it of [subfolder, join(root, '.git')]) mkdirSync(it, { recursive: true });
  const closed = await freePort();
  redirects = { 9092: closed!, 9644: closed!, 8081: closed!, 8083: closed! };
});
afterEach(async () => {
  await killAll();
  await odradek('stop --all');
});

it('--detach prints the warnings of the startup, and logs shows them after the shutdown', async () => {
  expect((await detach('--port 0 --topic orders:3')).stderr).toBe('');
  expect((await odradek('stop')).code).toBe(0);
  const { stderr } = await detach('--port 0 --topic orders:6 --host 0.0.0.0 -o num.partitons=3');
  expect(stderr.trimEnd().split('\n').sort()).toEqual([
    expect.stringContaining('the broker advertises localhost'),
    expect.stringMatching(/orders.* 3 partition/),
    expect.stringContaining('num.partitons'),
  ]);
  const follower = new Odradek(['logs', '--follow'], { cwd: subfolder, env: environment() });
  const closed = once(follower.child, 'close');
  await expect.poll(() => follower.output, PATIENT).toMatch(/Z WARN .*num\.partitons/);
  await odradek('stop');
  expect(await closed).toEqual([0, null]);
  expect(follower.output).toContain('shutting down');
  const { stdout } = await odradek('logs --tail 2');
  expect(stdout.split('\n')).toEqual(follower.output.split('\n').slice(-3));
});

it("--detach prints the error of a connector's task, or says that it has not waited for it", async () => {
  const config = {
    'connector.class': 'FileStreamSink',
    topics: 'orders',
    file: join(root, 'missing', 'out'),
  };
  writeFileSync(join(root, 'sink.json'), JSON.stringify({ name: 'sink', config }));
  const { stderr } = await detach('--port 0 --memory --connect-port 0 --connect sink.json');
  expect(stderr).toMatch(/error: \[sink\|task-0\] the task has failed|may still be starting/);
});

it('startup names the variables that it applied, and none of their values', async () => {
  const { stderr } = await detach('--port 0 --memory --schema-registry 0 -o num.partitions=2', {
    KAFKA_COMPRESSION_TYPE: 'snappy',
    KAFKA_DELEGATION_TOKEN_SECRET_KEY: 'hunter2',
    KAFKA_NUM_PARTITIONS: '2',
    KAFKA_BROKERS: 'for the application',
    SCHEMA_REGISTRY_SCHEMA_COMPATIBILITY_LEVEL: 'none',
  });
  expect(stderr).toBe(
    'odradek: applied settings from the environment: KAFKA_COMPRESSION_TYPE, KAFKA_DELEGATION_TOKEN_SECRET_KEY, SCHEMA_REGISTRY_SCHEMA_COMPATIBILITY_LEVEL\n',
  );
});

it('restart keeps the addresses, the variables and the data, and --fresh deletes the data only with consent', async () => {
  const first = await detach(
    '--port 0 --admin-port 0 --console --schema-registry 0 --fresh --topic first',
    {
      KAFKA_NUM_PARTITIONS: '7',
    },
  );
  const { bootstrapServers, consoleUrl, schemaRegistryUrl } = first;
  const { stdout: status } = await odradek('status');
  expect(status).toContain(`console on ${consoleUrl}\n  schema registry on ${schemaRegistryUrl}`);
  expect(status).not.toContain('topics first');
  await odradek('topics create orders');
  expect((await odradek('rpk cluster info')).stdout).toContain(bootstrapServers.split(':')[1]);
  const restarted = await odradek('restart --json');
  expect(restarted.stderr).not.toContain('discards');
  const second = JSON.parse(restarted.stdout);
  expect(second).toMatchObject({ bootstrapServers, consoleUrl, schemaRegistryUrl });
  expect(second.pid).not.toBe(first.pid);
  const { stdout: configs } = await odradek('configs describe --broker 1');
  expect(configs).toMatch(/num\.partitions\W+7/);

  expect((await odradek('restart --fresh')).stderr).toContain('add --yes');
  expect((await odradek('start --port 0 --fresh --yes', root)).stderr).toContain(
    'is in use by process',
  );
  expect((await odradek('topics list')).stdout).toContain('orders');
  const notes = join(root, 'odradek-data', 'notes.txt');
  writeFileSync(notes, '');
  expect((await odradek('restart --fresh --yes')).code).toBe(0);
  expect(await odradek('topics list')).toMatchObject({
    code: 0,
    stdout: expect.not.stringContaining('orders'),
  });
  expect(existsSync(notes)).toBe(true);

  mkdirSync(join(subfolder, '.git'));
  expect((await odradek('stop')).code).toBe(1);
});

it('restart fails without a broker, and says that it discards data in memory', async () => {
  expect((await odradek('restart')).code).toBe(1);
  await detach('--port 0 --memory');
  const stderr = expect.stringContaining('the data was in memory, so the restart discards it');
  expect(await odradek('restart')).toMatchObject({ code: 0, stderr });
});

it('stop reports a shutdown that fails, and the log stays', async () => {
  const NODE_OPTIONS = preloading(pathOf('../../fixtures/failing-exit.cjs'));
  const { pid } = await detach('--port 0 --memory', { NODE_OPTIONS });
  const { code, stderr } = await odradek('stop');
  const [, log] = new RegExp(`${pid} did not shut down cleanly: see (.*)`).exec(stderr) ?? [];
  expect([code, existsSync(log!)]).toEqual([1, true]);
});

it('a restart leaves the broker running after a mistake in its files, or else says how to get it back', async () => {
  const write = (text: string) => writeFileSync(join(root, 'broker.properties'), text);
  const port = await freePort();
  write(
    `config.providers=env\nconfig.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider\nnum.partitions=\${env:COUNT}`,
  );
  await detach(`--port ${port} --config broker.properties --data-dir data`, { COUNT: '2' });
  const { code, stdout, stderr } = await odradek('restart --json');
  expect(code, stderr).toBe(0);
  for (const [text, message] of [
    ['num.partitions=two', 'Invalid value two'],
    [`odradek.admin.listener=127.0.0.1:${await takePort()}`, 'the port is in use'],
  ] as const) {
    write(text);
    const refused = await odradek('restart --fresh --yes');
    expect(refused).toMatchObject({ code: 1, stderr: expect.stringContaining(message) });
    expect(refused.stderr).toContain('The broker keeps running');
  }
  expect(JSON.parse((await odradek('status --json')).stdout)).toMatchObject([
    { pid: JSON.parse(stdout).pid },
  ]);
  // Only the stored data contradicts this config.
  write('node.id=7');
  expect(await odradek('restart')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining(`run odradek start --detach with its options in ${root}\n`),
  });
});

it.each([
  ['--port TAKEN', 'the port is in use'],
  ['--ports 0,TAKEN --detach', 'the port is in use'],
  ['--port 0 --brokers 2 -o num.partitions=two', 'Invalid value two'],
  ['--port 0 --brokers 2 --record-megabytes 1', 'cannot be combined'],
  ['--port 0 --topic a/b', 'topic a/b'],
  ['--port 0 --topics topics.json', 'retention.msec'],
  ['--port 0 --connect-port 0 --connect sink.json', 'NoSuchSink'],
  [
    '-o listeners=SSL://127.0.0.1:0 -o inter.broker.listener.name=SSL -o ssl.keystore.location=none.jks -o ssl.keystore.password=a',
    'none.jks',
  ],
  ['--compose', 'of kafka is in use'],
])('start --fresh %s fails before it deletes anything', async (options, message) => {
  const port = await takePort();
  const dataDir = join(root, 'data', options === '--compose' ? 'kafka' : '');
  await (await startBroker({ port: 0, dataDir })).stop();
  const stored = () => readFileSync(join(dataDir, 'meta.properties'), 'utf8');
  const before = stored();
  for (const [name, content] of Object.entries({
    'topics.json': { orders: { config: { 'retention.msec': 1 } } },
    'sink.json': { name: 'sink', config: { 'connector.class': 'NoSuchSink' } },
    'compose.yaml': { services: { kafka: { image: 'apache/kafka', ports: [`${port}:9092`] } } },
  }))
    writeFileSync(join(root, name), JSON.stringify(content));
  const result = await odradek(
    `start --fresh --yes -d data ${options.replace('TAKEN', String(port))}`,
    root,
  );
  expect(result).toMatchObject({ code: 1, stderr: expect.stringContaining(message) });
  expect(stored()).toBe(before);
});

it("start --fresh replaces a broker's data with that of a cluster, which can be restarted", async () => {
  await (await startBroker({ port: 0, dataDir: join(root, 'data') })).stop();
  const { stderr } = await detach(
    '--fresh --yes -d data --port 0 --brokers 2 --testing --tls --topic orders',
  );
  expect(stderr).toContain('deleted the data');
  // The first restart turns the free ports into fixed ones, which the second must not report as taken.
  for (const line of ['restart', 'restart --fresh --yes']) {
    const result = await odradek(line);
    expect(result.code, result.stderr).toBe(0);
  }
});

it('the command that startup suggests quotes a path with a space', async () => {
  const directory = join(root, 'my blog');
  mkdirSync(directory);
  const { stdout } = await odradek('start --detach --port 0 --tls', directory);
  const quote = process.platform === 'win32' ? '"' : "'";
  expect(stdout).toContain(`--tls-ca ${quote}${join(directory, 'odradek-data', 'ca.pem')}${quote}`);
});

it("a client command uses the project's broker, also beside another on 9092", async () => {
  const port = await freePort();
  const args = ['start', '--memory', `--port=${port}`, '--topic=ours'];
  await new Odradek(args, { cwd: root, env: environment() }).serving();
  expect(await odradek('topics list')).toEqual({
    code: 0,
    stdout: expect.stringContaining('ours'),
    stderr: '',
  });
  const other = await startBroker({ port: 0, memory: true });
  onTestFinished(() => other.stop());
  redirects[9092] = other.listeners[0]!.port;
  await odradek(`topics create ours -b ${other.bootstrapServers}`);
  expect(await odradek('topics delete ours')).toMatchObject({ code: 0, stderr: '' });
  expect((await odradek('topics list')).stdout).not.toContain('ours');
  const ofOther = { code: 0, stdout: expect.stringContaining('ours') };
  expect(await odradek('topics list', temporary)).toEqual({ ...ofOther, stderr: '' });
  const named = { KAFKA_BOOTSTRAP_SERVERS: other.bootstrapServers };
  expect(await odradek('topics list --json', subfolder, named)).toEqual({ ...ofOther, stderr: '' });
});

it(
  "after a foreground broker's crash, a client command spares the broker on 9092 until start or stop",
  async () => {
    const other = await startBroker({ port: 0, memory: true, adminPort: 0, schemaRegistry: true });
    onTestFinished(() => other.stop());
    redirects[9092] = other.listeners[0]!.port;
    const startAndEnd = async (signal: NodeJS.Signals): Promise<void> => {
      const args = ['start', '--memory', `--port=${await freePort()}`];
      const broker = new Odradek(args, { cwd: root, env: environment() });
      await broker.serving();
      await (signal === 'SIGKILL' ? broker.kill() : broker.stop());
    };
    const refused = {
      code: 1,
      stderr: expect.stringContaining('was killed: run odradek start or'),
    };
    const succeeded = { code: 0, stderr: '' };
    await startAndEnd('SIGKILL');
    expect(await odradek('topics list', temporary)).toMatchObject(succeeded);
    expect(await odradek('topics create ours')).toMatchObject(refused);
    for (const line of [
      `schemas list --registry ${other.schemaRegistryUrl}`,
      `rpk cluster health --api-urls ${other.adminUrl}`,
    ])
      expect(await odradek(line), line).toMatchObject(succeeded);
    expect((await odradek('stop')).code).toBe(0);
    expect(await odradek('topics create ours')).toMatchObject(succeeded);
    await startAndEnd('SIGKILL');
    await startAndEnd('SIGTERM');
    expect(await odradek('topics list')).toMatchObject(succeeded);
  },
  PATIENT.timeout,
);

it(
  "after a broker's crash, neither a client command nor stop turns to the broker of a directory above",
  async () => {
    await detach('--port 0 --memory');
    const args = ['start', '--memory', `--port=${await freePort()}`];
    const broker = new Odradek(args, { cwd: subfolder, env: environment() });
    await broker.serving();
    await broker.kill();
    expect(await odradek('topics create ours')).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('was killed: run odradek start or'),
    });
    expect((await odradek('stop')).stdout).toBe('');
    expect(await odradek('topics list')).toMatchObject({ code: 0, stdout: 'no topics\n' });
  },
  PATIENT.timeout,
);

it('the built command aligns a table with wide characters', async () => {
  await detach('--port 0 --memory');
  const added = await odradek('quotas alter client-id=注文 --set producer_byte_rate=1000');
  expect(added.code, added.stderr).toBe(0);
  const [heading = '', row = ''] = (await odradek('quotas list')).stdout.split('\n');
  expect(row).toContain('注文');
  expect(row.replace('注文', 'wide').indexOf('producer_byte_rate')).toBe(heading.indexOf('QUOTA'));
});

it("Kafka's reset tool, which needs no address, leaves the topics of another broker on 9092", async () => {
  await using other = await startBroker({ port: 0, memory: true });
  redirects[9092] = other.listeners[0]!.port;
  await odradek('topics create shop-totals-changelog', temporary);
  await detach('--port 0 --memory --topic shop-totals-changelog');
  const reset = await odradek('kafka-streams-application-reset --application-id shop');
  expect(reset).toMatchObject({ code: 0, stderr: '' });
  expect((await odradek('topics list', temporary)).stdout).toContain('shop-totals-changelog');
  expect((await odradek('topics list')).stdout).not.toContain('shop-totals-changelog');
});

it.each([9092, 19092])(
  "a client command finds the project's broker that advertises kafka:%i, and says where that address is from",
  async (port) => {
    redirects[port] = await freePort();
    await detach(
      `--memory --topic ours --host 0.0.0.0 --port ${port} -o advertised.listeners=PLAINTEXT://kafka:${port}`,
      { REDIRECTS_SERVERS: 'true' },
    );
    expect(await odradek('topics list')).toEqual({
      code: 0,
      stdout: expect.stringContaining('ours'),
      stderr: '',
    });
    const reason = `cannot connect to kafka:${port}, which broker 1 advertises`;
    expect(await odradek('groups list')).toMatchObject({
      code: 1,
      stderr: expect.stringContaining(reason),
    });
    const consumer = new Odradek(['consume', 'ours'], { cwd: root, env: environment() });
    await waitUntil(() => consumer.output.includes('\n'));
    expect(consumer.output).toContain(reason);
  },
);

it.each([
  ['', 0],
  ['true', 1],
])('with CI=%j, a reset right after the death of the consumer exits with %i', async (CI, code) => {
  const { bootstrapServers } = await detach('--port 0 --memory --topic orders', { CI });
  const member = await TcpClient.open(Number(bootstrapServers.split(':')[1]));
  await member.request('FindCoordinator', 4, { keyType: 0, coordinatorKeys: ['billing'] });
  const joined = await member.request('ConsumerGroupHeartbeat', 1, {
    ...{ groupId: 'billing', memberId: 'dead', rebalanceTimeoutMs: 60_000 },
    ...{ subscribedTopicNames: ['orders'], topicPartitions: [] },
  });
  expect(joined.memberEpoch).toBeGreaterThan(0);
  await member.close();
  expect(
    await odradek('groups reset-offsets billing --topic orders --to-earliest --execute'),
  ).toMatchObject({ code });
});

it('one error names every taken port with its option, including one that could still be bound', async () => {
  const bindable = await freePort();
  // As on macOS beside a server on all interfaces: the bind succeeds, and so does a connection.
  redirects[bindable!] = await takePort();
  const [admin, registry] = [await takePort(), await takePort()];
  const { code, stderr } = await odradek(
    `start --detach --port ${bindable} --console --admin-port ${admin} --schema-registry ${registry} --rest 0`,
  );
  expect(code).toBe(1);
  expect(
    [...stderr.matchAll(/:(\d+): the port is in use.* (--\S+)/g)].map((it) => `${it[2]} ${it[1]}`),
  ).toEqual([`--port ${bindable}`, `--admin-port ${admin}`, `--schema-registry ${registry}`]);
  expect(existsSync(join(subfolder, 'odradek-data'))).toBe(false);
});

it('--docker gives clients on the host and in containers an address each, and says what --docker-bind exposes', async () => {
  const [port, docker, registry] = await freePorts(3);
  expect(
    await detach(
      `--memory --port ${port} --docker ${docker} --docker-bind 0.0.0.0 --schema-registry ${registry}`,
    ),
  ).toMatchObject({
    bootstrapServers: `127.0.0.1:${port}`,
    dockerBootstrapServers: `host.docker.internal:${docker}`,
    stderr: expect.stringContaining(`opens ports ${docker}, ${registry} on all network interfaces`),
  });
  for (const address of [
    { host: '127.0.0.1', port: port! },
    { host: 'host.docker.internal', port: docker! },
  ]) {
    const client = await TcpClient.open(address.port);
    expect((await client.request('Metadata', 12, { topics: [] })).brokers).toMatchObject([address]);
    await client.close();
    const request = get(`http://127.0.0.1:${registry}/subjects`, {
      headers: { host: address.host },
      agent: false,
    });
    const [response] = await once(request, 'response');
    expect(response.resume().statusCode).toBe(200);
  }
});

it.each(['--port PORT', '--port 0', '--port 0 --brokers 2 --testing'])(
  'after %s --docker 9092, a client command uses the listener for the host',
  async (options) => {
    redirects = { ...redirects, 9092: await freePort(), 9093: await freePort() };
    const ports = options.replace('PORT', String(await freePort()));
    await detach(`--memory --topic orders ${ports} --docker kafka:9092 --docker-bind 127.0.0.1`, {
      REDIRECTS_SERVERS: 'true',
    });
    // Unlike the bootstrap request, this command connects to the advertised addresses.
    expect(await odradek('groups list')).toEqual({ code: 0, stdout: 'no groups\n', stderr: '' });
  },
);

it("why needs no password for the admin server of the project's broker", async () => {
  await detach('--port 0 --memory --admin-port 0 --user alice:secret');
  expect(await odradek('why')).toMatchObject({ code: 0, stderr: '' });
});

it('a project with several brokers needs a choice of the broker, but not of its only service', async () => {
  const other = await startBroker({ port: 0, memory: true });
  onTestFinished(() => other.stop());
  redirects[9092] = other.listeners[0]!.port;
  await detach('--port 0 --memory --testing --admin-port 0 --schema-registry 0');
  await detach('--port 0 --memory');
  for (const line of ['schemas list', 'testing faults list'])
    expect(await odradek(line)).toMatchObject({ code: 0, stderr: '' });
  for (const line of ['topics list', 'connectors list', 'why']) {
    const stderr = expect.stringContaining('this project has several brokers');
    expect(await odradek(line)).toMatchObject({ code: 1, stderr });
  }
});

it.each(['rpk topic list', 'kafka-streams-application-reset --application-id shop'])(
  'in a project with several brokers, %s accepts the option that it advises',
  async (line) => {
    await detach('--port 0 --memory');
    await detach('--port 0 --memory');
    const advice = /several brokers: pass (\S+ \S+)/.exec((await odradek(line)).stderr)![1];
    expect(await odradek(`${line} ${advice}`)).toMatchObject({ code: 0, stderr: '' });
  },
);

describe("a service's default port", () => {
  const portOf = (url: string | null) => Number(new URL(url!).port);
  const refusal = (text: string) => ({
    code: 1,
    stdout: '',
    stderr: expect.stringContaining(text),
  });

  it("is refused if it leads to another cluster's service", async () => {
    await using other = await startBroker({
      port: 0,
      adminPort: 0,
      schemaRegistry: true,
      connect: true,
    });
    redirects[8081] = portOf(other.schemaRegistryUrl);
    redirects[8083] = portOf(other.connectUrl);
    redirects[9644] = portOf(other.adminUrl);
    await detach('--port 0 --memory');
    expect(await odradek('schemas list')).toEqual(
      refusal('8081 serves another cluster: name the schema registry with --registry'),
    );
    expect(await odradek('connectors list')).toEqual(refusal('8083 serves another cluster'));
    expect(await odradek('testing faults list')).toEqual(refusal("9644 may be another broker's"));
    expect(await odradek('schemas list --registry 127.0.0.1:8081')).toMatchObject({
      code: 0,
      stderr: '',
    });
  });

  it('is refused if its server does not name a cluster', async () => {
    const server = createHttpServer((_, response) => response.end('[]')).listen(0, '127.0.0.1');
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    redirects[8081] = (server.address() as AddressInfo).port;
    await detach('--port 0 --memory');
    expect(await odradek('schemas list')).toEqual(refusal('does not say which cluster it serves'));
  });

  it("is refused without a broker if another project's broker has it", async () => {
    redirects = { ...redirects, 8081: await freePort(), 9644: await freePort() };
    // The redirection would show in the addresses that the broker records.
    const { pid } = await detach(
      '--port 0 --memory --testing --admin-port 9644 --schema-registry',
      {
        REDIRECTS_SERVERS: 'true',
      },
    );
    const [folder] = readdirSync(temporary).filter((it) => it.startsWith('odradek-brokers'));
    const entry = join(temporary, folder!, `${pid}.json`);
    let text = readFileSync(entry, 'utf8');
    for (const port of [8081, 9644]) text = text.replace(`:${redirects[port]}"`, `:${port}"`);
    writeFileSync(entry, text);
    for (const line of ['schemas list', 'testing faults list'])
      expect(await odradek(line, temporary)).toEqual(refusal('belongs to the broker in'));
    expect(await odradek('why', temporary)).toEqual(refusal('127.0.0.1:9092'));
  });

  it("is used in silence if it leads to a standalone registry of the project's broker", async () => {
    await detach('--port 0 --memory --topic empty');
    expect(await odradek('consume empty --schema -x')).toMatchObject({
      code: 0,
      stderr: expect.stringContaining('using http://127.0.0.1:8081, but the broker at'),
    });
    redirects[8081] = await freePort();
    const args = ['schema-registry', '--port', String(redirects[8081])];
    await new Odradek(args, { cwd: root, env: environment() }).printed(/registry on http/);
    expect(await odradek('schemas list')).toEqual({ code: 0, stdout: 'no schemas\n', stderr: '' });
  });
});

it('rpk cluster health asks the named admin server in a project with several brokers', async () => {
  for (const _ of [1, 2]) await detach('--port 0 --memory');
  const address = `127.0.0.1:${await freePort()}`;
  const { stderr } = await odradek(`rpk cluster health -X admin.hosts=${address}`);
  expect(stderr).toContain(`cannot reach the admin API at ${address}`);
});

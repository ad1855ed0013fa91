/** A test broker with a remote tier in a directory, and the faults of that store. */
import { once } from 'node:events';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { dirname, join, resolve } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { DirectoryBackend } from '../../src/broker/runtime/tiering/directory-backend.ts';
import { S3Backend } from '../../src/broker/runtime/tiering/s3-backend.ts';
import { startBroker, startCluster } from '../../src/index.ts';
import { startTestBroker } from '../../src/testing/index.ts';
import { archivedFiles } from '../broker/log/golden.ts';
import { runCommand } from '../cli/run-command.ts';
import { waitUntil } from '../support/progress.ts';
import { POSTPONED_RETENTION } from '../support/retention.ts';
import { temporaryDirectory } from '../support/temporary-directory.js';

const configOf = (tier: string) => ({
  'odradek.tier': tier,
  'rlmm.config.remote.log.metadata.topic.num.partitions': 1,
  'remote.log.manager.task.interval.ms': 20,
  'remote.log.manager.task.retry.backoff.ms': 10,
  'log.retention.check.interval.ms': 20,
  'log.initial.task.delay.ms': 0,
});

it('odradek.tier moves the segments of a new topic to a directory, through an outage', async () => {
  const tier = join(temporaryDirectory(), 'tier');
  const topics = {
    orders: { config: { 'internal.segment.bytes': 100 } },
    table: { config: { 'cleanup.policy': 'compact' } },
  };
  await using kafka = await startTestBroker({
    config: configOf(tier),
    topics,
    adminPort: 0,
    timeoutMs: 60_000,
  });
  const down = kafka.faults.add({ tier: 'down' });
  for (const value of 'abc') await kafka.produce('orders', { value });
  await down.hit({ timeoutMs: 60_000 });
  expect(readdirSync(tier).filter((name) => !name.startsWith('odradek-claim-'))).toEqual([]);
  down.remove();
  await waitUntil(async () => {
    expect((await kafka.records('orders')).map(({ value }) => value)).toEqual([...'abc']);
    const metrics = await (await fetch(`${kafka.adminUrl}/metrics?topics=true`)).text();
    return /_remotefetchbytes_total\{topic="orders"\} [1-9]/.test(metrics);
  }, 'a read from the remote tier');
});

it('a topic without configs is tiered whatever it inherits from the broker', async () => {
  const config = { ...configOf(temporaryDirectory()), 'log.flush.interval.ms': -1 };
  await using broker = await startBroker({ port: 0, memory: true, config });
  const topics = (command: string) =>
    runCommand(['topics', command, 'orders', '-b', broker.bootstrapServers]);
  await topics('create');
  expect(String((await topics('describe')).stdout)).toMatch(/remote\.storage\.enable\W+true/);
});

it.each([
  ['c1eb2e7-tiered', 1],
  ['d55860c-cluster-tiered', 3],
  ['4edff11-cluster-tiered', 3],
  ['652c000-cluster-tiered', 3],
  ['c30f6d4-cluster-tiered', 3],
  ['c2acb79-cluster-tiered', 3],
])(
  'the released cluster %s serves all its records, and claims its tier',
  async (sample, brokers) => {
    const directory = temporaryDirectory();
    for (const [name, content] of archivedFiles(`odradek-${sample}.tar.gz`, '')) {
      mkdirSync(dirname(join(directory, name)), { recursive: true });
      writeFileSync(join(directory, name), content);
    }
    const tier = join(directory, 'tier');
    const config = { ...configOf(tier), ...POSTPONED_RETENTION, 'log.retention.ms': -1 };
    const options = { dataDir: join(directory, 'data'), config };
    await using broker = await (brokers === 1
      ? startBroker({ port: 0, ...options })
      : startCluster({ brokers, ...options }));
    await waitUntil(() => readdirSync(tier).some((it) => it.endsWith('.json')), 'the claim');
    const command = ['consume', 't', '--from-beginning', '--exit', '-b', broker.bootstrapServers];
    const values = String((await runCommand(command)).stdout)
      .trim()
      .split('\n');
    expect(values.map(Number)).toEqual(Array.from({ length: 4000 }, (_, i) => i + 1));
  },
);

it('a test broker keeps its tier when it restores a snapshot', async () => {
  const tier = temporaryDirectory();
  const topics = { orders: { config: { 'internal.segment.bytes': 100 } } };
  await using kafka = await startTestBroker({ config: configOf(tier), topics, timeoutMs: 60_000 });
  const filesWith = (suffix: string) =>
    readdirSync(tier, { recursive: true })
      .map(String)
      .filter((name) => name.endsWith(suffix));
  const claim = () => readFileSync(join(tier, filesWith('.json')[0]!), 'utf8');
  await waitUntil(() => filesWith('.json').length === 1, 'the claim');
  const snapshot = await kafka.snapshot();
  for (const count of [1, 2]) {
    const before = claim();
    for (const value of 'ab') await kafka.produce('orders', { value });
    await waitUntil(() => filesWith('.rsm-manifest').length === count, 'an upload');
    await waitUntil(() => claim() !== before, 'a new token');
    expect((await kafka.records('orders')).map(({ value }) => value)).toEqual([...'ab']);
    await kafka.restore(snapshot);
  }
});

it('startup fails on a store that cannot be used, and on a recording', async () => {
  const file = join(temporaryDirectory(), 'file');
  writeFileSync(file, '');
  await expect(startTestBroker({ config: configOf(file) })).rejects.toThrow(
    `cannot use the remote tier: ${file} is not a directory`,
  );
  await expect(startTestBroker({ config: configOf(dirname(file)), record: file })).rejects.toThrow(
    'cannot be recorded',
  );
});

it('a tier fault needs tiered storage', async () => {
  await using kafka = await startTestBroker();
  expect(() => kafka.faults.add({ tier: 'down' })).toThrow('tier faults require tiered storage');
  expect(() => kafka.faults.add({ tier: 'slow' })).toThrow('delayMs is required for a slow tier');
});

it('a key cannot leave the directory of the store', async () => {
  const directory = temporaryDirectory();
  writeFileSync(join(directory, 'outside.log'), '');
  const backend = new DirectoryBackend(join(directory, 'tier'), true, new AbortController().signal);
  await backend.check();
  await expect(backend.delete('../outside.log')).rejects.toThrow('lies outside');
  expect(readdirSync(directory).sort()).toEqual(['outside.log', 'tier']);
});

async function s3BackendOf(listener: RequestListener): Promise<S3Backend> {
  const server = createServer(listener).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const settings = {
    kind: 's3',
    bucket: 'tier',
    region: 'us-east-1',
    endpoint: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    isPathStyle: true,
    storageClass: null,
    partBytes: 1024,
    sendsDigest: false,
    provider: 'EnvironmentVariableCredentialsProvider',
    keys: { accessKeyId: 'id', secretAccessKey: 'secret' },
  } as const;
  return new S3Backend(settings, new AbortController().signal);
}

it('without s3:ListBucket, a missing claim is told from an unreadable one', async () => {
  const paths = new Set<string>();
  let mayRead = true;
  const backend = await s3BackendOf(({ method, url }, response) => {
    if (method === 'PUT') paths.add(url!);
    if (method === 'DELETE') paths.delete(url!);
    const isDenied = method === 'HEAD' || (method === 'GET' && !(mayRead && paths.has(url!)));
    response.writeHead(isDenied ? 403 : 200, { connection: 'close', etag: '"1"' }).end('body');
  });
  expect(await backend.find('claim')).toBeNull();
  await backend.replace('claim', Buffer.from('body'));
  expect(String(await backend.find('claim'))).toBe('body');
  mayRead = false;
  await expect(backend.find('claim')).rejects.toThrow('HTTP 403');
  expect([...paths]).toEqual(['/tier/claim']);
});

it('a key cannot leave the bucket of the store, and denied access is reported', async () => {
  const paths: string[] = [];
  const backend = await s3BackendOf((request, response) => {
    paths.push(request.url!);
    response.writeHead(request.method === 'HEAD' ? 403 : 204, { connection: 'close' }).end();
  });
  await backend.delete('a..b/0.log');
  await expect(backend.delete('../other/0.log')).rejects.toThrow('lies outside');
  await expect(backend.get('a/../../other/0.log', null)).rejects.toThrow('lies outside');
  expect(paths).toEqual(['/tier/a..b/0.log']);
  await expect(backend.check()).rejects.toThrow('the credentials are wrong');
});

it('a broker without tiered storage loads none of its code', () => {
  const reached = new Set([resolve(import.meta.dirname, '../../src/index.ts')]);
  for (const path of reached) {
    const imports = readFileSync(path, 'utf8').matchAll(
      /^(?:import|export) (?!type )[^;]*? from '(\.[^']+\.ts)'/gm,
    );
    for (const [, name] of imports) reached.add(resolve(dirname(path), name!));
  }
  const names = [...reached].flatMap(
    (path) => /[\\/](?:tiering|s3)[\\/](.*)/.exec(path)?.[1] ?? [],
  );
  expect(names).toEqual(['open-tier.ts']);
});

/** What S3 and its imitations demand beyond the plain requests. Every server is a mock on 127.0.0.1, with static keys. */
import { createHash } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { expect, it } from 'vitest';
import { S3Backend } from '../../src/broker/runtime/tiering/s3-backend.ts';
import { StoreError } from '../../src/broker/runtime/tiering/store-backend.ts';
import { Client } from '../../src/client/client.ts';
import { startBroker } from '../../src/index.ts';
import { bucketUrlOf, S3Client } from '../../src/s3/s3-client.ts';
import { mockServer } from '../connect/connectors/sinks/sink-harness.ts';

type Refusal = [status: number, code: string, headers?: Record<string, string>];
type Rule = (request: IncomingMessage, body: Buffer) => Refusal | false;

const KEYS = { accessKeyId: 'id', secretAccessKey: 'secret' };
const MINUTE_MS = 60_000;

/** Starts a server that accepts each request that `rule` does not refuse. `seen` has the method and status of each. */
async function mockS3(rule: Rule) {
  const seen: string[] = [];
  const url = await mockServer((request, response, body) => {
    const [status, code, headers] = rule(request, body) || [200, null];
    seen.push(`${request.method} ${status}`);
    response.writeHead(status, { etag: '"1"', ...headers });
    response.end(
      code === null
        ? '<UploadId>u</UploadId><CompleteMultipartUploadResult/>'
        : `<Error><Code>${code}</Code></Error>`,
    );
  });
  return { url, seen };
}

function backendOf(endpoint: string, partBytes = 4): S3Backend {
  const settings = {
    kind: 's3',
    bucket: 'tier',
    region: 'us-east-1',
    endpoint,
    isPathStyle: true,
    storageClass: null,
    partBytes,
    sendsDigest: false,
    provider: 'EnvironmentVariableCredentialsProvider',
    keys: KEYS,
  } as const;
  return new S3Backend(settings, new AbortController().signal);
}

function startOn(endpoint: string, more: Record<string, string> = {}) {
  return startBroker({
    port: 0,
    config: {
      'odradek.tier': 's3://tier',
      'rsm.config.storage.s3.endpoint.url': endpoint,
      'rsm.config.storage.s3.region': 'us-east-1',
      'rsm.config.storage.aws.access.key.id': KEYS.accessKeyId,
      'rsm.config.storage.aws.secret.access.key': KEYS.secretAccessKey,
      ...more,
    },
  });
}

const contentOf = (bytes: Buffer) => ({
  sizeBytes: bytes.length,
  read: async (position: number, size: number) => bytes.subarray(position, position + size),
});
const regionOf = ({ headers }: IncomingMessage) => headers.authorization!.split('/')[2];
const movedTo = (region: string, status = 301): Refusal => [
  status,
  'PermanentRedirect',
  { 'x-amz-bucket-region': region },
];

it('a DELETE of a missing object succeeds with 404, but not in a missing bucket', async () => {
  const { url } = await mockS3(({ url }) => [
    404,
    url === '/tier/a' ? 'NoSuchKey' : 'NoSuchBucket',
  ]);
  await backendOf(url).delete('a');
  await expect(backendOf(url).delete('b')).rejects.toThrow('NoSuchBucket');
});

it.each([
  'InvalidRequest</Code><Message>Content-MD5 OR x-amz-checksum- HTTP header is required for Put Object requests with Object Lock parameters</Message><Code>',
  'MissingContentMD5',
])('uploads have a checksum once a bucket with Object Lock has demanded one: %#', async (code) => {
  const { url, seen } = await mockS3(
    ({ method, headers }, body) =>
      method === 'PUT' &&
      headers['content-md5'] !== createHash('md5').update(body).digest('base64') && [400, code],
  );
  const backend = backendOf(url, 3_000_000);
  await backend.put('large', contentOf(Buffer.alloc(3_000_001, 'abcdefg')));
  await backend.put('empty', contentOf(Buffer.alloc(0)));
  expect(seen).toEqual(['POST 200', 'PUT 400', 'PUT 200', 'PUT 200', 'POST 200', 'PUT 200']);
});

it('aws.checksum.check.enabled adds a checksum to the first upload', async () => {
  const { url } = await mockS3(({ method, headers }) => {
    if (method === 'PUT') onUpload(headers['content-md5']);
    return method === 'GET' && [404, 'NoSuchKey'];
  });
  let onUpload: (digest: unknown) => void;
  const digest = new Promise((resolve) => {
    onUpload = resolve;
  });
  await using broker = await startOn(url, {
    'rsm.config.storage.aws.checksum.check.enabled': 'true',
    'remote.log.manager.task.interval.ms': '20',
  });
  const client = new Client({ bootstrapServers: broker.bootstrapServers });
  await client.getTopic('tiered', true).finally(() => client.close());
  expect(await digest).toMatch(/^[\w+/]{22}==$/);
});

it.each([301, 307, 400])(
  "status %i with the bucket's region moves all requests there",
  async (status) => {
    const right = await mockS3((request) => regionOf(request) !== 'eu-west-1' && [403, 'Denied']);
    const wrong = await mockS3(() => movedTo('eu-west-1', status));
    const client = new S3Client({
      bucketUrlIn: (region) => `${(region === 'eu-west-1' ? right : wrong).url}/tier`,
      region: 'us-east-1',
      credentials: async () => KEYS,
      sendsDigest: false,
      objectHeaders: {},
      neededBy: 'the test',
      newError: (message, isTemporary) => new StoreError(message, isTemporary),
    });
    await Promise.all(['a', 'b'].map((key) => client.putObject(key, Buffer.from('x'))));
    const refusals = wrong.seen.length;
    expect(await client.checkBucket()).toBe(true);
    expect(wrong.seen).toHaveLength(refusals);
    expect(right.seen).toEqual(['PUT 200', 'PUT 200', 'HEAD 200']);
  },
);

it("a configured endpoint stays, and gets requests that are signed for the bucket's region", async () => {
  const { url, seen } = await mockS3((it) => regionOf(it) !== 'eu-west-1' && movedTo('eu-west-1'));
  const backend = backendOf(url);
  await backend.check();
  await backend.replace('a', Buffer.from('x'));
  expect(seen).toEqual(['HEAD 301', 'HEAD 200', 'PUT 200']);
});

it.each<[string, Rule, string]>([
  ['serves another region', () => movedTo('eu-west-1'), 'is in the region eu-west-1'],
  ['names ever new regions', (it) => movedTo(`${regionOf(it)}x`), 'is in the region us-east-1x'],
  ['names an invalid region', () => movedTo('a/b'), 'HTTP 301'],
  ['only redirects', () => [302, 'Found', { location: '/login' }], 'HTTP 302'],
])('startup fails if the endpoint %s', async (_, rule, message) => {
  await expect(startOn((await mockS3(rule)).url)).rejects.toThrow(message);
});

it('the URL of a bucket depends on its region only without an endpoint', () => {
  expect([
    bucketUrlOf('b', 'eu-west-1', null, false),
    bucketUrlOf('b', 'cn-north-1', null, true),
    bucketUrlOf('b', 'eu-west-1', 'http://127.0.0.1:1/', true),
  ]).toEqual([
    'https://b.s3.eu-west-1.amazonaws.com',
    'https://s3.cn-north-1.amazonaws.com.cn/b',
    'http://127.0.0.1:1/b',
  ]);
});

it.each([20, -20])("requests follow a server's clock that is %i minutes off", async (minutes) => {
  let offsetMs = minutes * MINUTE_MS;
  const { url, seen } = await mockS3(({ headers }) => {
    const basic = String(headers['x-amz-date']);
    const signedAtMs = Date.parse(basic.replace(/(....)(..)(.....)(..)/, '$1-$2-$3:$4:'));
    const now = new Date(Date.now() + offsetMs);
    const isSkewed = !(Math.abs(signedAtMs - now.getTime()) < 15 * MINUTE_MS);
    return isSkewed && [403, 'RequestTimeTooSkewed', { date: now.toUTCString() }];
  });
  const backend = backendOf(url);
  await backend.check();
  await backend.replace('a', Buffer.from('x'));
  offsetMs = 0;
  expect(await backend.find('a')).not.toBeNull();
  expect(seen).toEqual(['HEAD 403', 'HEAD 200', 'PUT 200', 'GET 403', 'GET 200']);
});

it('a denial is not repeated if the clocks agree', async () => {
  const { url, seen } = await mockS3(() => [403, 'AccessDenied']);
  await expect(backendOf(url).delete('a')).rejects.toMatchObject({ isTemporary: false });
  expect(seen).toEqual(['DELETE 403']);
});

it('a skew that Date does not explain is temporary, and is not taken for a missing object', async () => {
  const { url } = await mockS3(() => [403, 'RequestTimeTooSkewed', { date: 'invalid' }]);
  await expect(backendOf(url).find('a')).rejects.toMatchObject({
    isTemporary: true,
    message: expect.stringContaining("check this machine's clock"),
  });
});

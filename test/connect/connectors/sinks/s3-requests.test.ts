/**
 * The credentials and the error responses of the S3 sink, against mocks of S3, STS and the credential services.
 *
 * AWS's library must never reach a real metadata service. Each test therefore starts without AWS variables and files,
 * the instance metadata endpoint is always a mock, and a socket to any host but 127.0.0.1 throws before it connects.
 */
import { createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import type { IncomingHttpHeaders } from 'node:http';
import { Socket } from 'node:net';
import { join } from 'node:path';
import { beforeEach, expect, it, vi } from 'vitest';
import plugins from '../../../../src/connect/connectors/s3/index.ts';
import { NULL_DATA } from '../../../../src/connect/data/data.ts';
import { RetriableError } from '../../../../src/connect/data/errors.ts';
import { temporaryDirectory } from '../../../support/temporary-directory.js';
import {
  mockServer,
  openSink,
  problemsOf,
  schemaless,
  sinkRecord,
  testContext,
} from './sink-harness.ts';

const KEYS = { 'aws.access.key.id': 'configured', 'aws.secret.access.key': 'secret' };
const ROLE = 'arn:aws:iam::123456789012:role/writer';
const ASSUME_ROLE = {
  's3.credentials.provider.class': 'io.confluent.connect.s3.auth.AwsAssumeRoleCredentialsProvider',
  's3.credentials.provider.sts.role.arn': ROLE,
};
const BASE = {
  's3.bucket.name': 'b',
  'flush.size': '1',
  'format.class': 'io.confluent.connect.s3.format.json.JsonFormat',
};

let directory: string;
beforeEach(({ onTestFinished }) => {
  directory = temporaryDirectory();
  for (const name of Object.keys(process.env))
    if (name.startsWith('AWS_')) vi.stubEnv(name, undefined);
  vi.stubEnv('HOME', directory);
  vi.stubEnv('AWS_CONFIG_FILE', join(directory, 'config'));
  vi.stubEnv('AWS_SHARED_CREDENTIALS_FILE', join(directory, 'credentials'));
  vi.stubEnv('AWS_EC2_METADATA_DISABLED', 'true');
  vi.stubEnv('AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED', 'true');
  vi.stubEnv('AWS_MAX_ATTEMPTS', '1');
  const otherHosts: unknown[] = [];
  const { connect } = Socket.prototype;
  const guard = vi.spyOn(Socket.prototype, 'connect').mockImplementation(function (
    this: Socket,
    ...args: unknown[]
  ) {
    const { host } = args.flat()[0] as { host?: string };
    if (host === '127.0.0.1') return Reflect.apply(connect, this, args);
    otherHosts.push(host);
    throw new Error(`the test must not connect to ${host}`);
  });
  onTestFinished(() => {
    guard.mockRestore();
    vi.unstubAllEnvs();
    expect(otherHosts).toEqual([]);
  });
});

const inMinutes = (minutes: number) => new Date(Date.now() + minutes * 60_000).toISOString();
const keyIdOf = ({ authorization }: IncomingHttpHeaders) =>
  /Credential=([^/]+)/.exec(authorization ?? '')?.[1];
const temporary = (id: string, minutes = 60) => ({
  AccessKeyId: id,
  SecretAccessKey: 's',
  Token: `token-${id}`,
  Expiration: inMinutes(minutes),
});

/**
 * Starts the services that give out credentials. `calls` has the parameters and the signing key of each call of STS.
 * The container endpoint gives a new key each time, which is valid for `minutes`.
 */
async function mockAws() {
  const aws = {
    url: '',
    status: 200,
    minutes: 60,
    issued: 0,
    calls: [] as Record<string, unknown>[],
  };
  aws.url = await mockServer(({ url, headers }, response, body) => {
    if (aws.status !== 200) return response.writeHead(aws.status).end();
    if (url === '/latest/api/token') return response.end('imds-token');
    if (url!.endsWith('/security-credentials/')) return response.end('writer');
    if (url!.endsWith('/writer')) return response.end(JSON.stringify(temporary('instance')));
    if (url === '/container')
      return response.end(JSON.stringify(temporary(`container${++aws.issued}`, aws.minutes)));
    const call = Object.fromEntries(new URLSearchParams(String(body)));
    aws.calls.push({ ...call, signedBy: keyIdOf(headers) });
    const keys = `<AccessKeyId>role</AccessKeyId><SecretAccessKey>s</SecretAccessKey><SessionToken>token-role</SessionToken>`;
    const result = `<Credentials>${keys}<Expiration>${inMinutes(60)}</Expiration></Credentials>`;
    const action = call['Action'];
    return response.end(
      `<${action}Response><${action}Result>${result}</${action}Result></${action}Response>`,
    );
  });
  vi.stubEnv('AWS_ENDPOINT_URL_STS', aws.url);
  vi.stubEnv('AWS_EC2_METADATA_SERVICE_ENDPOINT', aws.url);
  return aws;
}

/** `put` writes one object, and returns the headers of its request. */
async function openS3(
  settings: Record<string, string>,
  reply: IncomingHttpHeaders = { etag: '"1"' },
) {
  let last: IncomingHttpHeaders = {};
  let offset = 0;
  const url = await mockServer((request, response) => {
    last = request.headers;
    response.writeHead(200, reply).end();
  });
  const context = testContext();
  const task = await openSink(
    plugins,
    { ...BASE, 'store.url': url, ...settings },
    'orders',
    context,
  );
  const put = async (value = schemaless({})) => {
    await task.put([sinkRecord(offset++, value)]);
    return last;
  };
  return { put, context };
}

async function signerOf(settings: Record<string, string> = {}) {
  const headers = await (await openS3(settings)).put();
  return [keyIdOf(headers), headers['x-amz-security-token']];
}

it('S3 credentials come from the config, the environment, a profile, the container or the instance, in this order', async () => {
  const aws = await mockAws();
  await expect(signerOf()).rejects.toThrow('The S3 sink has no credentials');
  vi.stubEnv('AWS_EC2_METADATA_DISABLED', undefined);
  expect(await signerOf()).toEqual(['instance', 'token-instance']);
  vi.stubEnv('AWS_CONTAINER_CREDENTIALS_FULL_URI', `${aws.url}/container`);
  expect(await signerOf()).toEqual(['container1', 'token-container1']);
  writeFileSync(
    join(directory, 'credentials'),
    '[default]\naws_access_key_id = profile\naws_secret_access_key = s\n',
  );
  expect(await signerOf()).toEqual(['profile', undefined]);
  vi.stubEnv('AWS_ACCESS_KEY_ID', 'variable')
    .stubEnv('AWS_SECRET_ACCESS_KEY', 's')
    .stubEnv('AWS_SESSION_TOKEN', 't');
  expect(await signerOf()).toEqual(['variable', 't']);
  expect(await signerOf(KEYS)).toEqual(['configured', undefined]);
  const provider = (name: string) => ({
    's3.credentials.provider.class': `software.amazon.awssdk.auth.credentials.${name}CredentialsProvider`,
  });
  const named = [];
  for (const name of ['Profile', 'Container', 'InstanceProfile'])
    named.push((await signerOf(provider(name)))[0]);
  expect(named).toEqual(['profile', 'container2', 'instance']);
});

it('the S3 sink assumes the role of its config, of a web identity or of a profile', async () => {
  const { calls } = await mockAws();
  const role = { ...KEYS, ...ASSUME_ROLE, 's3.credentials.provider.sts.role.external.id': 'x' };
  expect(await signerOf(role)).toEqual(['role', 'token-role']);
  writeFileSync(join(directory, 'token'), 'jwt');
  vi.stubEnv('AWS_WEB_IDENTITY_TOKEN_FILE', join(directory, 'token')).stubEnv('AWS_ROLE_ARN', ROLE);
  expect(await signerOf()).toEqual(['role', 'token-role']);
  writeFileSync(
    join(directory, 'credentials'),
    '[base]\naws_access_key_id = base\naws_secret_access_key = s\n',
  );
  writeFileSync(
    join(directory, 'config'),
    `[profile lake]\nrole_arn = ${ROLE}\nsource_profile = base\n`,
  );
  vi.stubEnv('AWS_PROFILE', 'lake');
  expect(await signerOf()).toEqual(['role', 'token-role']);
  expect(calls).toMatchObject([
    { Action: 'AssumeRole', RoleArn: ROLE, ExternalId: 'x', signedBy: 'configured' },
    { Action: 'AssumeRoleWithWebIdentity', WebIdentityToken: 'jwt' },
    { Action: 'AssumeRole', signedBy: 'base' },
  ]);
});

it('S3 credentials are renewed before they expire, and an outage of their source is retried', async () => {
  const aws = await mockAws();
  vi.stubEnv('AWS_CONTAINER_CREDENTIALS_FULL_URI', `${aws.url}/container`);
  aws.minutes = 1;
  const settings = {
    's3.credentials.provider.class': 'com.amazonaws.auth.ContainerCredentialsProvider',
  };
  const { put } = await openS3(settings);
  aws.minutes = 60;
  expect([keyIdOf(await put()), keyIdOf(await put())]).toEqual(['container2', 'container2']);
  aws.status = 503;
  await expect((await openS3({ ...KEYS, ...ASSUME_ROLE })).put()).rejects.toThrow(RetriableError);
  aws.status = 403;
  await expect(openS3({ ...KEYS, ...ASSUME_ROLE })).rejects.toThrow('has no credentials');
});

it.each([
  [{ 'aws.access.key.id': 'id' }, 'Set both'],
  [{ ...ASSUME_ROLE, 's3.credentials.provider.sts.role.arn': '' }, 'Set the ARN'],
  [
    {
      's3.credentials.provider.class': 'com.amazonaws.auth.EnvironmentVariableCredentialsProvider',
    },
    'has no credentials',
  ],
])('S3 validation rejects %j', async (settings, message) => {
  expect(await problemsOf(plugins, { ...BASE, ...settings })).toEqual([
    expect.stringContaining(message),
  ]);
});

it('the S3 sink fails on a server that answers 200 without storing an object', async () => {
  await expect((await openS3(KEYS, {})).put()).rejects.toThrow('expected an ETag');
});

it('s3.send.digest adds Content-MD5', async () => {
  const headers = await (await openS3({ ...KEYS, 's3.send.digest': 'true' })).put();
  expect(headers['content-md5']).toBe(createHash('md5').update('{}\n').digest('base64'));
});

it.each([
  ['true', ['0: Skipping null value record.']],
  ['false', []],
])('the S3 sink with report.null.values.to.dlq=%s reports %j', async (reports, expected) => {
  const { put, context } = await openS3({
    ...KEYS,
    'behavior.on.null.values': 'ignore',
    'report.null.values.to.dlq': reports,
  });
  await put(NULL_DATA);
  expect(context.rejected).toEqual(expected);
  expect(context.omitted).toHaveLength(1 - expected.length);
});

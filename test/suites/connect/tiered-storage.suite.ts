/** The broker's tiered storage against SeaweedFS. It is here because it shares its client and server with the S3 sink. */
import { createHash } from 'node:crypto';
import { cpSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import {
  batchesOf,
  batchOf,
  FETCH_BY_NAME,
  fetchRequest,
  PRODUCE_BY_NAME,
  produceRequest,
  valuesOf,
} from '../../simulator/topics.ts';
import { createTopicOverTcp } from '../../support/create-topic.ts';
import type { Node as Server } from '../../support/process/node.js';
import { startTarget } from '../../support/process/target.js';
import { TcpClient } from '../../support/tcp-client.ts';
import { until } from '../../support/until.js';
import { BUCKET, type FileServer, S3_KEYS, startSeaweedfs } from './servers/storage-servers.ts';

/** A segment has 11 records, and is uploaded in two parts. */
const TOPIC = { configs: { 'segment.bytes': String(6 * 1024 * 1024), 'retention.ms': '-1' } };
const valueAt = (offset: number): string =>
  createHash('sha256').update(String(offset)).digest('hex').repeat(8192);

let server: FileServer;
beforeAll(async () => {
  server = await startSeaweedfs();
});
afterAll(() => server?.close());

class Node {
  readonly dataDir: string;
  private readonly prefix: string;
  private process: Server | null = null;
  client!: TcpClient;
  count = 0;

  constructor(prefix: string) {
    const directory = mkdtempSync(join(tmpdir(), 'odradek-tiered-'));
    this.dataDir = join(directory, 'data');
    this.prefix = prefix;
    onTestFinished(async () => {
      await this.process?.kill();
      rmSync(directory, { recursive: true, force: true });
    });
  }

  /** Kills the running process, if any, and starts a new one. */
  async start(more: Record<string, string> = {}): Promise<void> {
    await this.process?.kill();
    const configs = {
      'odradek.tier': `s3://${BUCKET}/${this.prefix}`,
      'rsm.config.storage.s3.endpoint.url': server.url,
      'rsm.config.storage.s3.multipart.upload.part.size': String(5 * 1024 * 1024),
      'rsm.config.storage.aws.access.key.id': S3_KEYS.accessKeyId,
      'rsm.config.storage.aws.secret.access.key': S3_KEYS.secretAccessKey,
      'rlmm.config.remote.log.metadata.topic.num.partitions': '1',
      'remote.log.manager.task.interval.ms': '100',
      'remote.log.manager.task.retry.backoff.max.ms': '1000',
      'log.retention.check.interval.ms': '100',
      'log.initial.task.delay.ms': '0',
      ...more,
    };
    this.process = await startTarget('odradek', this.dataDir, { configs });
    this.client = await TcpClient.open(this.process.port);
  }

  async append(count: number): Promise<void> {
    for (const end = this.count + count; this.count < end; this.count++) {
      const request = produceRequest('t', 0, batchOf([valueAt(this.count)]));
      const { responses } = await this.client.request('Produce', PRODUCE_BY_NAME, request);
      expect(responses[0]!.partitionResponses[0]).toMatchObject({
        errorCode: ErrorCode.NONE,
        baseOffset: this.count,
      });
    }
  }

  async stop(): Promise<void> {
    await this.process!.stop();
    this.process = null;
  }

  untilLogged(text: string): Promise<unknown> {
    return until(text, 60_000, () => this.process!.logTail().includes(text));
  }

  untilTiered(): Promise<unknown> {
    const segments = () =>
      readdirSync(join(this.dataDir, 't-0')).filter((name) => name.endsWith('.log'));
    return until(
      () => `the uploads:\n${this.process!.logTail()}`,
      120_000,
      () => segments().length === 1,
    );
  }

  async expectAllRecords(): Promise<void> {
    let offset = 0;
    await until('all records', 120_000, async () => {
      const { responses } = await this.client.request(
        'Fetch',
        FETCH_BY_NAME,
        fetchRequest('t', 0, offset),
      );
      const answer = responses[0]!.partitions[0]!;
      expect([answer.errorCode, batchesOf(answer)[0]?.baseOffset ?? offset]).toEqual([
        ErrorCode.NONE,
        offset,
      ]);
      for (const value of valuesOf(answer)) expect(value === valueAt(offset++)).toBe(true);
      return offset === this.count;
    });
  }
}

it('loses nothing while the broker is killed and the store is down', async () => {
  const node = new Node('chaos');
  await node.start();
  await createTopicOverTcp(node.client, 't', TOPIC);
  await node.append(25);
  await node.start();
  await node.append(12);
  await server.stop();
  await node.append(12);
  await node.start();
  await node.append(12);
  await server.start();
  await node.untilTiered();
  await node.start();
  await node.expectAllRecords();
  await node.client.request('DeleteTopics', 5, { topicNames: ['t'], timeoutMs: 10_000 });
  await until(
    'a bucket with only the claim',
    60_000,
    async () => (await server.files('chaos').catch(() => null))?.size === 1,
  );
});

it('a restored copy without its partition continues after the tier, and uploads after a takeover', async () => {
  const [original, copy] = [new Node('copies'), new Node('copies')];
  await original.start();
  await createTopicOverTcp(original.client, 't', TOPIC);
  await original.append(12);
  await original.untilTiered();
  await original.stop();
  cpSync(original.dataDir, copy.dataDir, { recursive: true });
  rmSync(join(copy.dataDir, 't-0'), { recursive: true });
  await original.start();
  await copy.start();
  await copy.untilLogged('odradek.tier.takeover=2');
  copy.count = 11;
  await copy.append(12);
  await copy.expectAllRecords();
  expect((await server.files('copies')).size, 'one segment and the claim').toBe(4);
  await copy.start({ 'odradek.tier.takeover': '2' });
  await copy.untilTiered();
  await copy.expectAllRecords();
  await original.untilLogged('odradek.tier.takeover=3');
});

it('does not start with a wrong bucket, prefix or key', async () => {
  const node = new Node('refusals');
  await node.start();
  await createTopicOverTcp(node.client, 't', TOPIC);
  await node.append(12);
  await node.untilTiered();
  for (const [key, message] of [
    ['rsm.config.storage.s3.bucket.name', 'Non-existent S3 bucket'],
    ['rsm.config.key.prefix', 'NoSuchKey'],
    ['rsm.config.storage.aws.secret.access.key', 'SignatureDoesNotMatch'],
  ] as const) {
    await expect(node.start({ [key]: 'wrong' })).rejects.toThrow(message);
  }
  await node.start();
  await node.expectAllRecords();
});

/** Client metrics (KIP-714): subscriptions, pushes, and their export by the admin server. */
import { describe, expect, it } from 'vitest';
import { MetricsText } from '../../../../src/base/text/metrics-text.ts';
import { ZERO_UUID } from '../../../../src/base/uuid.ts';
import { writeClientMetrics } from '../../../../src/broker/admin/client-metrics.ts';
import { ApiKey } from '../../../../src/protocol/api-keys.ts';
import { CompressionType, compress } from '../../../../src/protocol/compression/compression.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { SimBroker } from '../../../simulator/sim-broker.ts';
import type { SimConnection } from '../../../simulator/sim-net.ts';
import { parseMetrics } from '../../admin/metrics-parser.ts';
import { metricsData } from '../../core/telemetry/otlp-bytes.ts';

const ENABLED = { 'odradek.client.metrics': 'true', 'telemetry.max.bytes': '5000' };

function subscribe(sim: SimBroker, name: string, values: Readonly<Record<string, string>>): void {
  const configs = Object.entries(values).map(([name, value]) => ({
    name,
    configOperation: 0,
    value,
  }));
  const resources = [{ resourceType: 16, resourceName: name, configs }];
  const request = { resources, validateOnly: false };
  const { responses } = sim.request(sim.connect(), 'IncrementalAlterConfigs', 1, request);
  expect(responses[0]).toMatchObject({ errorCode: ErrorCode.NONE });
}

function open(sim: SimBroker, clientSoftwareName: string): SimConnection {
  const connection = sim.connect();
  sim.request(connection, 'ApiVersions', 4, { clientSoftwareName, clientSoftwareVersion: '4.3.1' });
  return connection;
}

describe('client metrics', () => {
  it('client metrics are advertised only if odradek.client.metrics is set', () => {
    const keys = (sim: SimBroker): number[] =>
      sim.request(sim.connect(), 'ApiVersions', 0, {}).apiKeys.map(({ apiKey }) => apiKey);
    const wanted = [ApiKey.GetTelemetrySubscriptions, ApiKey.PushTelemetry];
    expect(keys(new SimBroker({ properties: ENABLED }))).toEqual(expect.arrayContaining(wanted));
    expect(keys(new SimBroker()).filter((key) => wanted.some((it) => it === key))).toEqual([]);
  });

  it('client metrics cause a warning if there is a subscription but collection is disabled', () => {
    const sim = new SimBroker();
    subscribe(sim, 's', { metrics: '*' });
    sim.settle();
    const warning = expect.stringContaining('odradek.client.metrics=true');
    expect(sim.lines.map(({ message }) => message)).toContainEqual(warning);
  });

  it('client metrics of matching subscriptions reach the admin server', () => {
    const sim = new SimBroker({ properties: ENABLED });
    subscribe(sim, 'java', {
      metrics: 'org.apache.kafka.producer.',
      'interval.ms': '1000',
      match: 'client_software_name=apache.*',
    });
    subscribe(sim, 'others', { metrics: '*', match: 'client_software_name=librdkafka' });
    const java = open(sim, 'apache-kafka-java');
    const asked = sim.request(java, 'GetTelemetrySubscriptions', 0, {
      clientInstanceId: ZERO_UUID,
    });
    expect(asked).toMatchObject({
      errorCode: ErrorCode.NONE,
      acceptedCompressionTypes: [4, 3, 1, 2],
      pushIntervalMs: 1000,
      telemetryMaxBytes: 5000,
      deltaTemporality: true,
      requestedMetrics: ['org.apache.kafka.producer.'],
    });
    const { clientInstanceId, subscriptionId } = asked;
    expect(clientInstanceId).not.toBe(ZERO_UUID);
    const name = 'org.apache.kafka.producer.record.send.total';
    const bytes = metricsData([{ name, value: 5, sum: 'delta', attributes: { 'to-pic': 'a"b' } }]);
    const push = (fields: object): number =>
      sim.request(java, 'PushTelemetry', 0, {
        clientInstanceId,
        subscriptionId,
        terminating: false,
        compressionType: CompressionType.ZSTD,
        metrics: compress(CompressionType.ZSTD, bytes),
        ...fields,
      }).errorCode;
    expect(push({})).toBe(ErrorCode.NONE);
    expect(push({})).toBe(ErrorCode.THROTTLING_QUOTA_EXCEEDED);
    sim.runFor(1000);
    expect(push({})).toBe(ErrorCode.NONE);

    const text = new MetricsText('prometheus');
    writeClientMetrics(text, sim.broker);
    const family = parseMetrics(text.take(), false).get('kafka_client_producer_record_send_total');
    const [[sample, value]] = [...family!.samples] as [[string, number]];
    expect(value).toBe(10);
    expect(sample).toContain('to_pic="a\\"b"');
    expect(sample).toContain('client_software_name="apache-kafka-java"');
  });

  it('client metrics are rejected with an error code that tells the client what to do', () => {
    const sim = new SimBroker({ properties: ENABLED });
    subscribe(sim, 's', { metrics: '*', 'interval.ms': '1000' });
    const client = open(sim, 'x');
    const ask = (clientInstanceId: string) =>
      sim.request(client, 'GetTelemetrySubscriptions', 0, { clientInstanceId });
    const { clientInstanceId, subscriptionId } = ask(ZERO_UUID);
    expect(ask(clientInstanceId)).toMatchObject({ errorCode: ErrorCode.THROTTLING_QUOTA_EXCEEDED });
    const push = (fields: object): number => {
      sim.runFor(1000);
      const metrics = Buffer.alloc(0);
      const usual = {
        clientInstanceId,
        subscriptionId,
        terminating: false,
        compressionType: 0,
        metrics,
      };
      return sim.request(client, 'PushTelemetry', 0, { ...usual, ...fields }).errorCode;
    };
    expect(push({ clientInstanceId: ZERO_UUID })).toBe(ErrorCode.INVALID_REQUEST);
    expect(push({ compressionType: 9 })).toBe(ErrorCode.UNSUPPORTED_COMPRESSION_TYPE);
    expect(push({ metrics: Buffer.alloc(5001) })).toBe(ErrorCode.TELEMETRY_TOO_LARGE);
    expect(push({ metrics: Buffer.from('no metrics') })).toBe(ErrorCode.INVALID_RECORD);
    const bomb = compress(CompressionType.GZIP, Buffer.alloc(100_000));
    expect(push({ metrics: bomb, compressionType: 1 })).toBe(ErrorCode.INVALID_RECORD);
    expect(push({ subscriptionId: subscriptionId + 1 })).toBe(ErrorCode.UNKNOWN_SUBSCRIPTION_ID);
    // The client may request its subscription again immediately, as it may after the subscription has changed.
    expect(ask(clientInstanceId)).toMatchObject({ errorCode: ErrorCode.NONE });
    subscribe(sim, 's', { metrics: 'a', 'interval.ms': '1000' });
    sim.settle();
    const next = ask(clientInstanceId);
    expect(next).toMatchObject({ errorCode: ErrorCode.NONE, requestedMetrics: ['a'] });
    expect(next.subscriptionId).not.toBe(subscriptionId);
    const last = { subscriptionId: next.subscriptionId, terminating: true };
    expect(push(last)).toBe(ErrorCode.NONE);
    expect(push(last)).toBe(ErrorCode.INVALID_REQUEST);
  });
});

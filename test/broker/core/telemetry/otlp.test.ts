/** Pushed client metrics are decoded, and malformed input is rejected at a bounded cost. */
import { describe, expect, it } from 'vitest';
import { Prng } from '../../../../src/base/prng.ts';
import { ClientMetrics } from '../../../../src/broker/core/telemetry/client-metrics.ts';
import { readOtlpMetrics } from '../../../../src/broker/core/telemetry/otlp.ts';
import type { ClientAttributes } from '../../../../src/broker/core/telemetry/subscriptions.ts';
import { ProtocolError } from '../../../../src/protocol/protocol-error.ts';
import { field, metricsData } from './otlp-bytes.ts';

const CLIENT: ClientAttributes = {
  client_instance_id: 'b69cc35a-instance',
  client_id: 'c',
  client_software_name: null,
  client_software_version: null,
  client_source_address: '127.0.0.1',
  client_source_port: '50000',
};

describe('client metrics', () => {
  it('client metrics are decoded with the attributes of the client and of the data point', () => {
    const bytes = metricsData(
      [
        { name: 'a.total', value: 3, sum: 'delta', attributes: { topic: 't' } },
        { name: 'b', value: 2 ** 40, isInteger: true },
        { name: 'c.total', value: 0.5, sum: 'cumulative' },
      ],
      { group_id: 'g' },
    );
    const points = readOtlpMetrics(bytes).map((it) => ({ ...it, attributes: [...it.attributes] }));
    const ofClient = ['group_id', 'g'];
    expect(points).toEqual([
      {
        name: 'a.total',
        unit: 'ms',
        attributes: [ofClient, ['topic', 't']],
        value: 3,
        isCounter: true,
        isDelta: true,
      },
      {
        name: 'b',
        unit: 'ms',
        attributes: [ofClient],
        value: 2 ** 40,
        isCounter: false,
        isDelta: false,
      },
      {
        name: 'c.total',
        unit: 'ms',
        attributes: [ofClient],
        value: 0.5,
        isCounter: true,
        isDelta: false,
      },
    ]);
  });

  it('client metrics throw only a ProtocolError when they are truncated or corrupt', () => {
    const prng = new Prng(714);
    const good = metricsData([{ name: 'a', value: 1, attributes: { topic: 't' } }], { x: 'y' });
    let refused = 0;
    for (let round = 0; round < 3000; round++) {
      const bytes = Buffer.from(good.subarray(0, prng.below(good.length + 1)));
      for (let count = prng.below(3); count > 0 && bytes.length > 0; count--) {
        bytes[prng.below(bytes.length)] = prng.below(256);
      }
      try {
        readOtlpMetrics(bytes);
      } catch (error) {
        expect(error).toBeInstanceOf(ProtocolError);
        refused++;
      }
    }
    expect(refused).toBeGreaterThan(1000);
  });

  it.each([
    ['a length above 2^32', '0a8080808010'],
    ['a length past the end', '0a0500'],
    ['a varint of eleven bytes', `10${'80'.repeat(10)}00`],
    ['a truncated fixed64', '110000'],
    ['a group', '1314'],
    ['100,000 nested groups', '13'.repeat(100_000)],
    ['the end of a group', '14'],
    ['wire type 7', '17'],
    ['field number 0', '0000'],
    ['a number in place of a message', '0801'],
  ])('client metrics with %s throw a ProtocolError', (_, hex) => {
    expect(() => readOtlpMetrics(Buffer.from(hex, 'hex'))).toThrow(ProtocolError);
  });

  it('client metrics may have unknown fields of every wire type but groups', () => {
    const unknown = Buffer.from(`10${'ff'.repeat(9)}0111${'00'.repeat(8)}1201001500000000`, 'hex');
    const bytes = Buffer.concat([unknown, metricsData([{ name: 'a', value: 1 }])]);
    expect(readOtlpMetrics(bytes)).toMatchObject([{ name: 'a', value: 1 }]);
  });

  it('client metrics are rejected when tiny data points would expand to a lot of memory', () => {
    const emptyPoints = Buffer.concat(new Array(300_000).fill(field(1, '')));
    const metric = field(2, Buffer.concat([field(1, 'a'), field(5, emptyPoints)]));
    expect(() => readOtlpMetrics(field(1, field(2, metric)))).toThrow('more than 20000 values');
    const many = Object.fromEntries(Array.from({ length: 33 }, (_, index) => [`k${index}`, 'v']));
    expect(() => readOtlpMetrics(metricsData([{ name: 'a', value: 1 }], many))).toThrow(
      'attributes',
    );
  });

  it('client metrics keep the last gauge value and the counter total until they expire', () => {
    const metrics = new ClientMetrics();
    const take = (nowMs: number, ...points: Parameters<typeof metricsData>[0]): void =>
      metrics.take(CLIENT, readOtlpMetrics(metricsData(points)), 30_000, nowMs);
    const values = (nowMs: number): unknown =>
      [...metrics.current(nowMs)].flatMap(({ series }) =>
        [...series].map(({ name, value }) => [name, value]),
      );
    take(0, { name: 'sent', value: 3, sum: 'delta' }, { name: 'old', value: 1 });
    take(1000, { name: 'sent', value: 4, sum: 'delta' }, { name: 'new', value: 2 });
    expect(values(1000)).toEqual([
      ['sent', 7],
      ['new', 2],
    ]);
    expect(values(1000 + 89_999)).toHaveLength(2);
    expect(values(1000 + 90_000)).toEqual([]);
  });

  it('client metrics are bounded across all clients, and expired series free their space', () => {
    const metrics = new ClientMetrics();
    const points = readOtlpMetrics(
      metricsData(Array.from({ length: 15_000 }, (_, index) => ({ name: `m${index}`, value: 1 }))),
    );
    for (let id = 0; id < 8; id++) {
      metrics.take({ ...CLIENT, client_instance_id: `i${id}` }, points, 1000, id);
    }
    const count = (nowMs: number): number =>
      [...metrics.current(nowMs)].reduce((sum, { series }) => sum + [...series].length, 0);
    expect(count(8)).toBe(100_000);
    expect(metrics.droppedCount).toBe(20_000);
    metrics.take({ ...CLIENT, client_instance_id: 'late' }, points, 1000, 60_010);
    expect(count(60_010)).toBe(15_000);
  });
});

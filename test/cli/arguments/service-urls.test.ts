import { expect, it } from 'vitest';
import { chooseUrl } from '../../../src/cli/broker-services.ts';

it.each([
  ['http://localhost:1', 'kafka.test', 9092, false, 'http://kafka.test:1', null],
  ['http://localhost:1', '::1', 9092, true, 'http://[::1]:1', null],
  ['https://localhost:1', 'kafka.test', 9092, true, 'https://kafka.test:1', null],
  ['http://localhost:1', 'kafka.test', 9092, true, null, 'unencrypted'],
  ['http://127.0.0.1:1', 'kafka.test', 9092, false, null, 'listens only on'],
  ['http://localhost:1', '127.0.0.1', 19092, false, 'http://127.0.0.1:1', 'port mapping'],
])(
  'the registry %s of the broker at %s:%i (password: %s) is reached at %s',
  (named, host, port, hasPassword, url, doubt) => {
    const found = {
      reached: { host, port },
      services: { schemaRegistryUrl: named, brokerPorts: [9092] },
    };
    expect(chooseUrl('schemaRegistryUrl', found, hasPassword)).toEqual({
      url,
      doubt: doubt && expect.stringContaining(doubt),
    });
  },
);

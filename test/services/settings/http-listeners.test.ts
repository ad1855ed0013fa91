import { expect, test } from 'vitest';
import { parseHttpListeners } from '../../../src/services/settings/http-listeners.ts';

test.each([
  ['', []],
  ['http://0.0.0.0:8082', [{ host: '0.0.0.0', port: 8082 }]],
  [
    'http://127.0.0.1:8082/, http://[::]:8083 ,',
    [
      { host: '127.0.0.1', port: 8082 },
      { host: '::', port: 8083 },
    ],
  ],
  [
    'HTTP://:8082,kafka:8083',
    [
      { host: '0.0.0.0', port: 8082 },
      { host: 'kafka', port: 8083 },
    ],
  ],
])('parses the HTTP listeners %j as %j', (text, listeners) => {
  expect(parseHttpListeners('KAFKA_REST_LISTENERS', text)).toEqual(listeners);
});

test.each([
  ['8082', 'KAFKA_REST_LISTENERS: invalid listener 8082: expected http://host:port'],
  ['http://0.0.0.0', 'invalid listener http://0.0.0.0:'],
  ['http://0.0.0.0:80820', 'invalid listener http://0.0.0.0:80820'],
  ['"http://0.0.0.0:8082"', 'invalid listener "http://0.0.0.0:8082"'],
  ['http://0.0.0.0:8082,https://0.0.0.0:8083', 'https://0.0.0.0:8083: a service in the broker'],
])('the HTTP listener %s is rejected', (text, message) => {
  expect(() => parseHttpListeners('KAFKA_REST_LISTENERS', text)).toThrow(message);
});

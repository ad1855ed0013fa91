// Jest runs this file with `injectGlobals: false`.
const { expect, test } = require('@jest/globals');
const { ownBroker } = require('odradek/jest');

const kafka = ownBroker({ topics: { orders: { records: [{ value: 'a' }] } } });

test('each test gets its broker without a global beforeEach', async () => {
  expect(globalThis.beforeEach).toBeUndefined();
  expect(await kafka.records('orders')).toHaveLength(1);
});

// The kafkajs programs of HIDDEN in ../testing/reported-pairs.js. Usage: hidden-bugs.js NAME VERSION [regression]
import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import { after } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  consume,
  isBuggy,
  kafka,
  name,
  PATIENCE_MS,
  runTests,
  send,
  until,
  version,
} from './pair-support.js';

const cleanups = [];
/** In place of a test's context, this keeps a client running until the file's last test has ended. */
const file = { after: (cleanup) => cleanups.push(cleanup) };

async function connectProducer(context, options) {
  const producer = kafka.producer(options);
  context.after(() => producer.disconnect());
  await producer.connect();
  return producer;
}

/** A test's own consumer. Returns the keys that it has seen in the topic. */
async function watch(context, topic) {
  const keys = new Set();
  await consume(context, topic, () => ({
    eachMessage: async ({ message }) => void keys.add(`${message.key}`),
  }));
  return keys;
}

/** Returns a function that throws at its first call, and then calls `action`. */
function failingOnce(action) {
  let calls = 0;
  return (...args) => (calls++ === 0 ? assert.fail('the peer is down') : action(...args));
}

/** The bug: a repeated order gets a second invoice. All tests share the consumer, and only the second one counts. */
async function sharedConsumer() {
  const invoices = [];
  const invoicesOf = (order) => invoices.filter((it) => it.order === order);
  await consume(file, 'orders', () => ({
    async eachMessage({ message: { key, value } }) {
      if (isBuggy || invoicesOf(`${key}`).length === 0)
        invoices.push({ order: `${key}`, total: JSON.parse(value) });
    },
  }));
  return {
    async 'an invoice has the total of its order'() {
      await send('orders', { 'order-1': 10 });
      await until(() => invoicesOf('order-1').length > 0);
      assert.deepEqual(invoicesOf('order-1')[0], { order: 'order-1', total: 10 });
    },
    async 'each order gets one invoice'() {
      await send('orders', { 'order-2': 20, 'order-3': 30 });
      await until(() => invoicesOf('order-3').length > 0);
      assert.deepEqual([invoicesOf('order-2').length, invoicesOf('order-3').length], [1, 1]);
    },
    async regression() {
      await send('orders', { 'order-1': 10 });
      await send('orders', { 'order-1': 10, 'order-2': 20 });
      await until(() => invoicesOf('order-2').length > 0);
      assert.equal(invoicesOf('order-1').length, 1);
    },
  };
}

/** The bug: an order counts as seen before its shipment is sent, so the redelivery after a failed send is skipped. */
async function seenBeforeSend() {
  const seen = new Set();
  const producer = await connectProducer(file);
  let ship = (key) => producer.send({ topic: 'shipments', messages: [{ key, value: 'parcel' }] });
  await consume(file, 'orders', () => ({
    async eachMessage({ message }) {
      const id = `${message.key}`;
      if (seen.has(id)) return;
      if (isBuggy) seen.add(id);
      await ship(id);
      seen.add(id);
    },
  }));
  const shipped = await watch(file, 'shipments');
  return {
    async 'ships an order'() {
      await send('orders', { 'order-1': 10 });
      await until(() => shipped.has('order-1'));
    },
    async 'ships several orders'() {
      await send('orders', { 'order-2': 20, 'order-3': 30 });
      await until(() => shipped.has('order-2') && shipped.has('order-3'));
    },
    async regression() {
      ship = failingOnce(ship);
      await send('orders', { 'order-1': 10, 'order-2': 20 });
      await until(() => shipped.has('order-2'));
      assert.ok(shipped.has('order-1'));
    },
  };
}

/** The bug: a repeated order is charged again. Both versions send its bill again. */
async function chargeAndBill() {
  const charges = [];
  const producer = await connectProducer(file);
  await consume(file, 'orders', () => ({
    async eachMessage({ message: { key, value } }) {
      if (isBuggy || !charges.includes(`${key}`)) charges.push(`${key}`);
      await producer.send({ topic: 'bills', messages: [{ key, value }] });
    },
  }));
  const billed = await watch(file, 'bills');
  return {
    async 'charges an order once'() {
      await send('orders', { 'order-1': 10 });
      await until(() => billed.size > 0);
      assert.deepEqual(charges, ['order-1']);
    },
    async regression() {
      await send('orders', { 'order-1': 10 });
      await send('orders', { 'order-1': 10, 'order-2': 20 });
      await until(() => billed.has('order-2'));
      assert.deepEqual(charges, ['order-1', 'order-2']);
    },
  };
}

/**
 * The bug: a repeated payment is added again. The corrected version skips it without a commit. The test listens for a
 * result only when its write has returned, and sends the next payment only when it has seen that result.
 */
async function awaitedEvent() {
  const databaseMs = 500;
  const ledger = new EventEmitter();
  const seen = new Set();
  let balance = 0;
  await consume(file, 'payments', (consumer) => ({
    autoCommit: false,
    async eachMessage({ topic, partition, message: { key, value, offset } }) {
      if (!isBuggy && seen.has(`${key}`)) return;
      await sleep(databaseMs);
      seen.add(`${key}`);
      balance += JSON.parse(value);
      ledger.emit(`${key}`, balance);
      await consumer.commitOffsets([{ topic, partition, offset: `${Number(offset) + 1}` }]);
    },
  }));
  const producer = await connectProducer(file);
  const write = (key) => producer.send({ topic: 'payments', messages: [{ key, value: '10' }] });
  const pay = async (key) => {
    await write(key);
    const [result] = await once(ledger, key, { signal: AbortSignal.timeout(PATIENCE_MS) });
    return result;
  };
  return {
    async 'adds each payment'() {
      assert.deepEqual([await pay('a'), await pay('b'), await pay('c')], [10, 20, 30]);
    },
    async regression() {
      await pay('a');
      await write('a');
      assert.equal(await pay('b'), 20);
    },
  };
}

/**
 * The bug: a failed write is caught, and its order is committed. The test's own group reads the orders too, with the same
 * client id, and commits nothing. In the version `uncommitted`, only that group commits, so nothing is lost.
 */
async function monitoredInput() {
  const databaseMs = 200;
  const commits = version !== 'uncommitted';
  // The retries take 9.3 s. With their random factor, they can outlast the check's outage of 15 s, and leave no verdict.
  const producer = await connectProducer(file, { retry: { factor: 0 } });
  let bill = (key) => producer.send({ topic: 'bills', messages: [{ key, value: 'bill' }] });
  await consume(file, 'orders', () => ({
    autoCommit: commits,
    async eachMessage({ message: { key } }) {
      await sleep(databaseMs);
      try {
        await bill(key);
      } catch (error) {
        if (!isBuggy) throw error;
      }
    },
  }));
  const monitor = kafka.consumer({ groupId: 'monitor' });
  file.after(() => monitor.disconnect());
  const ordered = new Set();
  await monitor.subscribe({ topics: ['orders'], fromBeginning: true });
  await monitor.run({
    autoCommit: !commits,
    eachMessage: async ({ message }) => void ordered.add(`${message.key}`),
  });
  const billed = await watch(file, 'bills');
  return {
    async 'bills each order'() {
      await send('orders', { 'order-1': 10, 'order-2': 20 });
      await until(() => ordered.size === 2 && billed.has('order-2'));
    },
    async regression() {
      bill = failingOnce(bill);
      await send('orders', { 'order-1': 10, 'order-2': 20 });
      await until(() => billed.has('order-2'));
      assert.ok(billed.has('order-1'));
    },
  };
}

/** The bug: a value that is not an order makes the handler throw, and kafkajs delivers it again without end. */
async function badRecord() {
  const totals = new Map();
  const producer = await connectProducer(file);
  await consume(file, 'orders', () => ({
    async eachMessage({ message: { key, value } }) {
      try {
        totals.set(`${key}`, JSON.parse(value).total.toFixed(2));
      } catch (error) {
        if (isBuggy) throw error;
        if (version === 'dead-letters')
          await producer.send({ topic: 'parked', messages: [{ key, value }] });
      }
    },
  }));
  return {
    async 'stores an order'() {
      await send('orders', { 'order-1': { total: 10 } });
      await until(() => totals.has('order-1'));
      assert.equal(totals.get('order-1'), '10.00');
    },
    async 'stores several orders'() {
      await send('orders', { 'order-2': { total: 20 }, 'order-3': { total: 0.5 } });
      await until(() => totals.has('order-2') && totals.has('order-3'));
      assert.deepEqual([totals.get('order-2'), totals.get('order-3')], ['20.00', '0.50']);
    },
    async regression() {
      const messages = [null, '', '{', '\0\0\0\0\x63'].map((value) => ({ key: 'bad', value }));
      await producer.send({ topic: 'orders', messages });
      await send('orders', { 'order-1': { total: 10 } });
      await until(() => totals.has('order-1'));
      if (version !== 'dead-letters') return;
      const parked = await watch(file, 'parked');
      await until(() => parked.has('bad'));
    },
  };
}

const programs = {
  'shared-consumer': sharedConsumer,
  'seen-before-send': seenBeforeSend,
  'charge-and-bill': chargeAndBill,
  'awaited-event': awaitedEvent,
  'monitored-input': monitoredInput,
  'kafkajs-bad-record': badRecord,
};
runTests(await programs[name]());
after(() => Promise.all(cleanups.map((cleanup) => cleanup())));

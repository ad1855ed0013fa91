// The kafkajs programs of ../testing/reported-pairs.js. Usage: reported.js NAME buggy|corrected [regression]
import assert from 'node:assert/strict';
import { consume, isBuggy, name, runTests, send, until } from './pair-support.js';

/**
 * Saves customers in a database. The bug: the offset is committed although the handler has failed.
 * Report: https://github.com/mateusjunges/laravel-kafka/issues/394
 */
function startCustomerSync(context, topic, database) {
  return consume(context, topic, () => ({
    async eachMessage({ message: { key, value } }) {
      try {
        await database.set(`${key}`, JSON.parse(value));
      } catch (error) {
        console.error(`cannot save ${key}: ${error.message}`);
        if (!isBuggy) throw error;
      }
    },
  }));
}

/**
 * Appends readings to a table, at least once. The bug: it commits the last record's offset instead of the next one, so
 * every restart and rebalance doubles a row.
 * Report: https://github.com/Azure/kafka-sink-azure-kusto/pull/33
 */
async function startTableSink(context, topic) {
  const sink = { rows: [], commits: 0 };
  sink.consumer = await consume(context, topic, (consumer) => ({
    autoCommit: false,
    async eachBatch({ batch }) {
      for (const { key, value } of batch.messages) sink.rows.push([`${key}`, JSON.parse(value)]);
      const offset = `${BigInt(batch.lastOffset()) + (isBuggy ? 0n : 1n)}`;
      await consumer.commitOffsets([{ topic, partition: batch.partition, offset }]);
      sink.commits++;
    },
  }));
  return sink;
}

const programs = {
  'failed-handler': {
    async 'saves a new customer'(context) {
      const database = new Map();
      await startCustomerSync(context, 'customers-new', database);
      await send('customers-new', { ada: { city: 'London' } });
      await until(() => database.has('ada'));
      assert.deepEqual(database.get('ada'), { city: 'London' });
    },
    async 'updates a customer'(context) {
      const database = new Map();
      await startCustomerSync(context, 'customers-update', database);
      await send('customers-update', { ada: { city: 'London' } });
      await send('customers-update', { ada: { city: 'Paris' } });
      await until(() => database.get('ada')?.city === 'Paris');
      assert.equal(database.size, 1);
    },
    async 'catches up with a backlog'(context) {
      const database = new Map();
      await send('customers-backlog', { ada: {}, bob: {}, eve: {} });
      await startCustomerSync(context, 'customers-backlog', database);
      await until(() => database.size === 3);
      assert.deepEqual([...database.keys()].sort(), ['ada', 'bob', 'eve']);
    },
    async regression(context) {
      const saved = new Set();
      let calls = 0;
      const set = (key) => (calls++ === 0 ? assert.fail('the database is down') : saved.add(key));
      await send('customers', { ada: {}, bob: {} });
      await startCustomerSync(context, 'customers', { set });
      await until(() => saved.has('bob'));
      assert.deepEqual([...saved], ['ada', 'bob']);
    },
  },

  'off-by-one': {
    async 'stores a reading'(context) {
      const { rows } = await startTableSink(context, 'readings-one');
      await send('readings-one', { boiler: 71 });
      await until(() => rows.length > 0);
      assert.deepEqual(rows[0], ['boiler', 71]);
    },
    async 'stores the readings of every sensor'(context) {
      const readings = { boiler: 71, cellar: 12, roof: -3 };
      await send('readings-many', readings);
      const { rows } = await startTableSink(context, 'readings-many');
      await until(() => new Map(rows).size === 3);
      assert.deepEqual(Object.fromEntries(rows), readings);
    },
    async 'stores readings that arrive after a commit'(context) {
      const sink = await startTableSink(context, 'readings-later');
      await send('readings-later', { boiler: 71 });
      await until(() => sink.commits > 0);
      await send('readings-later', { cellar: 12 });
      await until(() => new Map(sink.rows).size === 2);
      assert.deepEqual(Object.fromEntries(sink.rows), { boiler: 71, cellar: 12 });
    },
    async regression(context) {
      await send('readings', { boiler: 71 });
      const first = await startTableSink(context, 'readings');
      await until(() => first.commits > 0);
      await first.consumer.disconnect();
      await send('readings', { cellar: 12 });
      const second = await startTableSink(context, 'readings');
      await until(() => second.commits > 0);
      assert.deepEqual(second.rows, [['cellar', 12]]);
    },
  },
};

runTests(programs[name]);

/**
 * The random topologies of `test/fixtures/streams/cases.jsonl.gz`, with the results of Apache Kafka Streams 4.3.1.
 * Java ran them with one partition and without caches. The other variants compare what must not depend on that.
 */
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import * as api from '../../src/streams/index.ts';
import { SAMPLED, shareOf } from '../support/tier.ts';
import { buildCase, inputTopic } from './cases/build-case.js';
import { findDifference, readCases, readStores, runCase, toInput } from './cases/run-case.js';

const cases = readCases(
  fileURLToPath(new URL('../fixtures/streams/cases.jsonl.gz', import.meta.url)),
);

async function failuresOf(selected, run, parts) {
  const failures = [];
  for (const testCase of selected) {
    const difference = findDifference(testCase, await run(testCase), parts);
    if (difference !== null) failures.push(`case ${testCase.number}: ${difference}`);
  }
  return failures;
}

/** Sends consecutive events of a topic together, so that caches and async calls span several records. */
async function runInBatches({ steps, events, expected }, options, decorate) {
  const { app, storeByName } = buildCase(api, steps, decorate);
  const test = app.test({ wallTime: 1_000_000, ...options });
  for (let at = 0; at < events.length; ) {
    const { topic, advanceWallMs } = events[at];
    const batch = [events[at++]];
    while (topic !== undefined && events[at]?.topic === topic) batch.push(events[at++]);
    await (topic === undefined
      ? test.advance(advanceWallMs)
      : test.send(inputTopic(api, topic), batch.map(toInput)));
  }
  const outputs = {};
  for (const name of Object.keys(expected.outputs)) {
    const sink = steps.find((step) => step.op === 'to' && step.topic === name);
    outputs[name] = test
      .read(api.topic(name, { value: api.bytes }))
      .map(({ key, value }) => [
        key?.toString(sink.keySerde ? 'hex' : 'utf8') ?? null,
        value?.toString(sink.valueSerde ? 'hex' : 'utf8') ?? null,
      ]);
  }
  return { outputs, stores: readStores(test, storeByName, expected) };
}

/** Compares the last value of each output key, and the stores' values. */
async function expectFinalResults(selected, options) {
  const final = (outputs, stores) => ({
    tables: Object.values(outputs).map(
      (rows) => new Map([...new Map(rows)].filter(([, value]) => value !== null)),
    ),
    stores: Object.values(stores).map(({ type, rows }) =>
      rows.map((row) => (type === 'table' ? row.slice(0, 2) : row)),
    ),
  });
  for (const testCase of selected) {
    const { outputs, stores } = await runInBatches(testCase, options);
    const expected = Object.values(testCase.expected.outputs).map((rows) =>
      rows.map((row) => row.slice(1, 3)),
    );
    expect(final(outputs, stores), `case ${testCase.number}`).toEqual(
      final(expected, testCase.expected.stores),
    );
  }
}

const has = (testCase, test) => testCase.steps.some(test);
const isAggregation = (step) => ['count', 'reduce', 'aggregate'].includes(step.op);

describe('the cases of Kafka Streams', () => {
  it('have the same outputs, stores, internal topics and description', async () => {
    expect(cases).toHaveLength(600);
    expect(await failuresOf(cases, (it) => runCase(api, it))).toEqual([]);
  });

  it(`have the same results with a crash after every event${SAMPLED}`, async () => {
    // A restart schedules wall-clock punctuations again, and looks for unmatched join records sooner.
    const selected = cases.filter(
      (it) =>
        !has(
          it,
          (step) => step.clock === 'wall' || (step.beforeMs !== undefined && step.op !== 'join'),
        ),
    );
    expect(selected.length).toBeGreaterThan(500);
    const run = (it) => runCase(api, it, { crashes: true });
    expect(await failuresOf(shareOf(selected, 0, 4), run)).toEqual([]);
  });

  it(`have the same results with an async step after every source${SAMPLED}`, async () => {
    const decorate = (stream) =>
      stream.mapValuesAsync(async (value) => {
        // Calls end in another order than they began.
        for (let turns = (value?.at(-1)?.charCodeAt(0) ?? 0) % 3; turns > 0; turns--)
          await new Promise(setImmediate);
        return value;
      });
    const selected = cases.filter(
      ({ expected }) =>
        !Object.keys(expected.internalTopics).some((it) => !it.endsWith('-changelog')),
    );
    expect(selected.length).toBeGreaterThan(200);
    for (const testCase of shareOf(selected, 1, 4)) {
      expect(await runInBatches(testCase, {}, decorate), `case ${testCase.number}`).toEqual(
        await runInBatches(testCase, {}),
      );
    }
  });

  it('have the same final results with caches', async () => {
    // The cases' callbacks spell out every update that they see, so none may follow a cached table.
    const seesUpdates = (testCase) => {
      const first = testCase.steps.findIndex(
        (step) => isAggregation(step) || /^(table|toTable)$/.test(step.op),
      );
      const later = first < 0 ? [] : testCase.steps.slice(first + 1);
      return later.some(
        (step) =>
          /^(groupBy|groupByKey|toTable)$/.test(step.op) ||
          step.beforeMs !== undefined ||
          step.timeLimitMs !== undefined,
      );
    };
    const selected = cases.filter((it) => !seesUpdates(it) && it.family !== 'mixed');
    expect(selected.length).toBeGreaterThan(400);
    await expectFinalResults(selected, { cache: true });
  });

  it('have the same final results with three partitions', async () => {
    // Each task has its own stream time, so windows close and versions expire at other moments.
    const usesStreamTime = (step) =>
      step.graceMs !== undefined || step.historyMs || /^(suppress|process)$/.test(step.op);
    const selected = cases.filter((it) => !has(it, usesStreamTime));
    expect(selected.length).toBeGreaterThan(200);
    await expectFinalResults(selected, { partitions: 3 });
  });
});

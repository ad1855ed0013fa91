/** A repartition reorders records, so the windows behind it need an explicit grace period. */
import { describe, expect, it } from 'vitest';
import {
  hopping,
  session,
  sliding,
  streams,
  text,
  topic,
  tumbling,
} from '../../src/streams/index.ts';

const clicks = topic('clicks', { key: text, value: text });
const views = topic('views', { key: text, value: text });
const name = 'counts';
const byPage = (app) => app.stream(clicks).groupBy((page) => page, { key: text });
const moved = (app) => app.stream(clicks).repartition({ name: 'moved' });

const STEPS = {
  'tumbling windows': (app, grace) => byPage(app).windowedBy(tumbling('1m', grace)).count({ name }),
  'hopping windows': (app, grace) =>
    byPage(app)
      .windowedBy(hopping(2, 1, grace))
      .count({ name }),
  'sliding windows': (app, grace) => byPage(app).windowedBy(sliding(2, grace)).count({ name }),
  sessions: (app, grace) => byPage(app).windowedBy(session(2, grace)).count({ name }),
  'the windows of a cogroup': (app, grace) =>
    app
      .stream(views)
      .groupByKey()
      .cogroup(String)
      .cogroup(byPage(app), String)
      .windowedBy(tumbling('1m', grace))
      .aggregate(String, { name }),
  'windows some steps after repartition()': (app, grace) =>
    moved(app).filter(Boolean).groupByKey().windowedBy(tumbling('1m', grace)).count({ name }),
  'a join that repartitions a side': (app, grace) =>
    app
      .stream(views)
      .join(app.stream(clicks).selectKey(String), String, { name, within: 5, ...grace }),
  'a join after repartition()': (app, grace) =>
    moved(app).outerJoin(app.stream(views), String, { name, within: 5, ...grace }),
};

describe.each(Object.entries(STEPS))('%s', (_, add) => {
  it('cannot be added without a grace period', () => {
    expect(() => add(streams('app'))).toThrow(/needs the option "grace".*longest backlog/);
  });

  it('can be added with a grace period of 0', () => {
    expect(() => add(streams('app'), { grace: 0 })).not.toThrow();
  });
});

it('windows and joins need no grace period beside a repartition that they do not read', () => {
  const app = streams('app');
  const pages = byPage(app).count({ name: 'pages' });
  const known = app.stream(views).join(pages, String);
  expect(() => known.groupByKey().windowedBy(tumbling('1m')).count({ name })).not.toThrow();
  expect(() => known.join(app.stream(clicks), String, { name: 'pairs', within: 5 })).not.toThrow();
});

it('a grace period as long as a backlog counts all of it', async () => {
  const app = streams('app');
  const counts = STEPS['tumbling windows'](app, { grace: '1h' });
  const test = app.test({ partitions: 3 });
  const backlog = (partition) =>
    Array.from({ length: 60 }, (_, at) => ({ value: 'home', partition, timestamp: at * 60_000 }));
  for (const partition of [0, 1, 2]) await test.send(clicks, backlog(partition));
  expect([...test.store(counts).entries()].map(({ value }) => value)).toEqual(Array(60).fill(3));
});

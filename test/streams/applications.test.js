/** The three larger examples of the manual. They import the built package. They also run as programs. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it, onTestFinished } from 'vitest';
import * as deduplication from '../../docs/examples/streams/deduplication.js';
import * as music from '../../docs/examples/streams/music-charts.js';
import * as validation from '../../docs/examples/streams/order-validation.js';
import { Odradek } from '../support/process/odradek.js';
import { startKafka, WAIT_OPTIONS } from './instances.ts';

const HOUR_MS = 3_600_000;
const partitioned = (...names) =>
  Object.fromEntries(names.map((name) => [name, { partitions: 3 }]));

function startProgram(name, args, env = {}) {
  const path = fileURLToPath(new URL(`../../docs/examples/streams/${name}.js`, import.meta.url));
  const program = new Odradek(args, {
    script: path,
    endEvent: 'close',
    env: { ...process.env, ...env },
  });
  onTestFinished(() => program.kill());
  return program;
}

describe('music charts', () => {
  /** Song `n` has `n` plays. Even songs are jazz. */
  const ids = [1, 2, 3, 4, 5, 6, 7];
  const songs = ids.map((id) => ({
    key: `${id}`,
    value: { title: `Song ${id}`, artist: 'A', genre: id % 2 ? 'Pop' : 'Jazz' },
  }));
  const play = (id, seconds = 60) => ({
    key: `listener-${seconds + id}`,
    value: { songId: `${id}`, seconds },
  });
  const plays = [...ids.flatMap((id) => Array(id).fill(play(id))), play(1, 5)];
  const ranking = (chart) =>
    chart
      .slice(0, 5)
      .map(({ id, plays }) => `${id}:${plays}`)
      .join(' ');

  it('follow plays, changes of genre and deletions', async () => {
    const test = music.app.test({ partitions: 3 });
    await test.send(music.songs, songs);
    await test.send(music.plays, plays);
    await test.crash();
    await test.send(music.songs, [
      { key: '7', value: null },
      { key: '3', value: { ...songs[2].value, genre: 'Jazz' } },
    ]);
    expect(ranking(test.store(music.overall).get('all'))).toBe('6:6 5:5 4:4 3:3 2:2');
    expect(ranking(test.store(music.byGenre).get('pop'))).toBe('5:5 1:1');
  });

  it('are served by each of two instances, and by the one that remains', async () => {
    const kafka = await startKafka(partitioned('songs', 'plays'));
    await kafka.produce('songs', songs);
    await kafka.produce('plays', plays);
    const programs = [1, 2].map(() =>
      startProgram('music-charts', [kafka.bootstrapServers, '0'], { QUERY_TOKEN: 't' }),
    );
    const get = async ({ output }, path) =>
      (await fetch(`http://127.0.0.1:${/port (\d+)/.exec(output)[1]}${path}`)).json();
    const answers = async (program) => [
      ranking(await get(program, '/charts/all')),
      ranking(await get(program, '/charts/jazz')),
      ...(await Promise.all(ids.map(async (id) => (await get(program, `/songs/${id}`)).plays))),
    ];
    const expected = ['7:7 6:6 5:5 4:4 3:3', '6:6 4:4 2:2', ...ids];
    for (const program of programs) {
      const activeCount = async () =>
        (await get(program, '/ready')).tasks.filter((it) => it.role === 'active').length;
      await expect.poll(activeCount, WAIT_OPTIONS).toBe(6);
      await expect.poll(() => answers(program), WAIT_OPTIONS).toEqual(expected);
    }
    expect(await programs[0].stop()).toBe(0);
    await expect.poll(() => answers(programs[1]), WAIT_OPTIONS).toEqual(expected);
  });
});

describe('order validation', () => {
  const order = (id, fields) => ({
    key: id,
    value: { id, customerId: id, product: 'hat', quantity: 1, price: 10, ...fields },
  });

  it('gives each order one verdict, and reserves stock only for valid orders', async () => {
    const test = validation.app.test({ partitions: 3, wallTime: 0 });
    await test.send(validation.deliveries, [{ key: 'hat', value: 3 }]);
    await test.send(validation.orders, [order('a', { quantity: 0 }), order('b', { price: 1500 })]);
    await test.crash();
    await test.send(validation.orders, [
      order('c', { customerId: 'b', price: 600 }),
      order('d', { quantity: 3 }),
      order('e', { quantity: 2 }),
    ]);
    expect(test.read(validation.validated).map((it) => it.key)).toEqual(['b', 'e']);
    expect(
      test.read(validation.rejected).map(({ key, value }) => `${key}: ${value.problems}`),
    ).toEqual([
      'a: the quantity is not a positive integer',
      'c: the spending limit is exceeded',
      'd: the product is out of stock',
    ]);
    expect(test.store(validation.reserved).get('hat')).toBe(3);
  });

  it('sells each unit once, although the program is killed', async () => {
    const kafka = await startKafka(
      partitioned('orders', 'deliveries', 'orders-validated', 'orders-rejected', 'orders-failed'),
    );
    await kafka.produce('deliveries', [
      { key: 'hat', value: '2500', timestamp: Date.now() - HOUR_MS },
    ]);
    await kafka.produce(
      'orders',
      Array.from({ length: 3000 }, (_, id) => order(`o${id}`)),
    );
    const start = () =>
      startProgram('order-validation', [kafka.bootstrapServers], { INSTANCE_ID: 'only' });
    const unfinished = kafka.faults.add({ api: 'EndTxn', connection: 'close' });
    const first = start();
    await unfinished.hit();
    await first.kill();
    unfinished.remove();
    start();
    const sold = await kafka.records('orders-validated', { count: 2500 });
    const refused = await kafka.records('orders-rejected', { count: 500 });
    await kafka.group('order-validation').caughtUp();
    expect(new Set([...sold, ...refused].map((it) => it.key)).size).toBe(3000);
    expect(await kafka.records('orders-validated')).toHaveLength(2500);
  });
});

describe('deduplication', () => {
  const event = (id, occurredAt, key = id) => ({ key, value: { id, occurredAt } });

  it('drops copies, forgets ids after a day, and sets aside events that it cannot judge', async () => {
    const test = deduplication.app.test({ wallTime: 30 * HOUR_MS });
    const idsIn = (topic) => test.read(topic).map((it) => it.value.id);
    await test.send(deduplication.events, [
      event('a', 1),
      event('a', 1, 'other'),
      event('b', 2 * HOUR_MS),
      event('future', 99 * HOUR_MS),
    ]);
    await test.crash();
    await test.send(deduplication.events, [event('b', 2 * HOUR_MS), event('c', 25 * HOUR_MS)]);
    await test.advance('1s');
    await test.send(deduplication.events, [event('a', 1)]);
    expect([idsIn(deduplication.uniqueEvents), idsIn(deduplication.expiredEvents)]).toEqual([
      ['a', 'b', 'c'],
      ['a'],
    ]);
    expect(idsIn({ ...deduplication.events, name: 'events-failed' })).toEqual(['future']);
    expect(
      test
        .store(deduplication.seen)
        .entries()
        .map((it) => it.key),
    ).toEqual(['b', 'c']);
  });

  it('remembers ids on disk across a restart', async () => {
    const kafka = await startKafka(
      partitioned('events', 'unique-events', 'expired-events', 'events-failed'),
    );
    const stateDir = mkdtempSync(join(tmpdir(), 'odradek-deduplication-'));
    onTestFinished(() => rmSync(stateDir, { recursive: true, force: true }));
    for (const count of [100, 200]) {
      await kafka.produce(
        'events',
        Array.from({ length: count }, (_, id) => event(`e${id}`, Date.now(), `key-${count + id}`)),
      );
      const program = startProgram('deduplication', [kafka.bootstrapServers, stateDir]);
      await kafka.records('unique-events', { count });
      await kafka.group('deduplication').caughtUp();
      expect(await program.stop()).toBe(0);
      expect(program.output).toMatch(/^(task 1_\d restored 0 records\n){3}$/);
    }
    expect(await kafka.records('unique-events')).toHaveLength(200);
  });
});

// Passes on each event once, although producers that retry send some several times. An event's id is remembered for a
// day of event time.   node deduplication.js localhost:9092 /var/lib/deduplication
import { pathToFileURL } from 'node:url';
import { int64, json, keyValueStore, streams, text, topic } from 'odradek/streams';

/** @typedef {{ id: string, occurredAt: number }} Event */

const RETENTION_MS = 24 * 3_600_000;
/** The most ids that one punctuation deletes, so that it does not hold up the records. */
const SWEEP_IDS_MAX = 10_000;

/** @type {import('odradek/streams').Topic<string, Event>} */
export const events = topic('events', { key: text, value: json() });
export const uniqueEvents = { ...events, name: 'unique-events' };
/** Events that are too old to tell whether they are duplicates. */
export const expiredEvents = { ...events, name: 'expired-events' };

/** The time of each event by its id. */
export const seen = keyValueStore('seen', { key: text, value: int64 });
/** The ids by time, so that a sweep reads only the expired ones. Keys are `TIME/ID`, with a time of fixed width. */
const seenByTime = keyValueStore('seen-by-time', { key: text, value: text });
const timeKey = (/** @type {number} */ timeMs) => String(Math.max(0, timeMs)).padStart(15, '0');

/** @type {import('odradek/streams').Processor<string, { key: string, event: Event }, string, { event: Event, isExpired: boolean }>} */
const dropDuplicates = (context) => {
  const [timeById, idByTime] = [context.store(seen), context.store(seenByTime)];
  context.schedule('1s', 'wall', () => {
    const to = timeKey(context.streamTime - RETENTION_MS);
    for (const { key, value: id } of idByTime.entries({ to, limit: SWEEP_IDS_MAX })) {
      timeById.delete(id);
      idByTime.delete(key);
    }
  });
  return ({ key: id, value: { key, event }, timestamp }) => {
    if (timeById.get(id) !== undefined) return;
    const isExpired = timestamp < context.streamTime - RETENTION_MS;
    if (!isExpired) {
      timeById.put(id, timestamp);
      idByTime.put(`${timeKey(timestamp)}/${id}`, id);
    }
    context.forward({ key, value: { event, isExpired } });
  };
};

export const app = streams('deduplication', { onError: { deadLetter: 'events-failed' } });
const { expired, unique } = app
  // Without `maxFuture`, one event with a wrong year would expire all ids.
  .stream(events, { timestamp: (event) => event.occurredAt, maxFuture: '5m' })
  .map((event, key) => {
    if (typeof event.id !== 'string') throw new TypeError('the event has no id');
    return [event.id, { key, event }];
  })
  // Copies of an event may have different keys, and so be in different partitions.
  .repartition({ name: 'by-id', key: text })
  .process(dropDuplicates, { name: 'drop-duplicates', stores: [seen, seenByTime] })
  .split()
  .branch('expired', ({ isExpired }) => isExpired)
  .defaultBranch('unique');
unique.mapValues(({ event }) => event).to(uniqueEvents);
expired.mapValues(({ event }) => event).to(expiredEvents);

if (import.meta.url === pathToFileURL(process.argv[1]).href) {
  const [bootstrapServers = 'localhost:9092', stateDir] = process.argv.slice(2);
  const running = await app.start({
    bootstrapServers,
    stateDir,
    // At-least-once could lose an event: after a crash, its id may be in the changelog although it was never passed on.
    exactlyOnce: true,
    onRestore: ({ task, restored, isDone }) =>
      isDone && console.log(`task ${task} restored ${restored} records`),
  });
  for (const signal of ['SIGINT', 'SIGTERM'])
    process.once(signal, () => running.close({ timeout: '20s' }));
  await running.closed;
}

// Measures an ordinary test with each of eight clients and their default settings: create a topic, receive a record in
// a new group, and close. Each broker has the defaults with which a developer starts it. Odradek must recognize
// a library to shorten its wait, so each test also runs with a client id that all libraries share. The sums are also
// measured in strict mode with short waits.
import { setTimeout as sleep } from 'node:timers/promises';
import { usualLauncher } from '../broker.js';
import { driverPath } from '../load.js';
import { kindNames } from '../report.js';
import { startServer } from '../server.js';
import { CLIENTS, Consumers, OLDER_SARAMA } from '../waits/consumers.js';

/** A test that takes longer is only waiting, so the next one starts beside it. */
const STAGGER_MS = 500;
const KAFKA_DEFAULTS = { 'group.initial.rebalance.delay.ms': '3000' };
const STRICT = ['--strict', '--short-waits'];
const LIBRARIES = [...CLIENTS, OLDER_SARAMA];
const withId = (client) => `${client} with a client id`;
/** The library and the client id of each test, by its label. */
const TESTS = new Map([
  ...LIBRARIES.map((client) => [client, [client]]),
  ...LIBRARIES.map((client) => [withId(client), [client, 'shop']]),
]);
const WITH_OLDER_SARAMA = CLIENTS.map((client) => (client === 'Sarama' ? OLDER_SARAMA : client));
const SUMS = {
  'all eight clients': CLIENTS,
  'all eight with a client id': CLIENTS.map(withId),
  [`all eight with ${OLDER_SARAMA}`]: WITH_OLDER_SARAMA,
  [`all eight with ${OLDER_SARAMA} and a client id`]: WITH_OLDER_SARAMA.map(withId),
};

async function openBroker(bench, kind, options) {
  if (kind === 'kafka') {
    const broker = await bench.start(kind, { configs: KAFKA_DEFAULTS });
    return { address: broker.bootstrap, stop: () => broker.discard() };
  }
  const launcher = kind === 'other' ? bench.options.other.launcher : usualLauncher;
  const [command, ...args] =
    kind === 'kfake'
      ? [driverPath(kind), 'serve']
      : [
          process.execPath,
          launcher,
          'start',
          '--memory',
          '--port',
          '0',
          '--log-level',
          'warn',
          ...options,
        ];
  const { lines, stop } = await startServer(command, args, { address: /(127\.0\.0\.1:\d+)/ });
  return { address: lines.address.text, stop };
}

/** Resolves to the milliseconds of each round, by label. A test that fails its warm-up is left out. */
async function measure(consumers, rounds) {
  const warmUps = await Promise.all([...TESTS.values()].map((it) => consumers.test(...it)));
  const labels = [...TESTS.keys()].filter((_, index) => Number.isFinite(warmUps[index]));
  const tests = new Map(labels.map((label) => [label, []]));
  for (let round = 0; round < rounds; round++) {
    for (const [label, own] of tests) {
      own.push(consumers.test(...TESTS.get(label)));
      await Promise.race([own.at(-1), sleep(STAGGER_MS)]);
    }
  }
  const times = new Map();
  for (const [label, own] of tests) times.set(label, await Promise.all(own));
  return times;
}

async function measureOn(bench, kind, options = []) {
  bench.progress([kind, ...options].join(' '));
  const broker = await openBroker(bench, kind, options);
  const consumers = new Consumers(broker.address, LIBRARIES);
  try {
    return await measure(consumers, bench.rounds(5));
  } finally {
    consumers.stop();
    await broker.stop();
  }
}

function addSum(report, kind, label, times, clients, ratioMax) {
  if (!clients.every((client) => times.has(client))) return;
  for (const round of times.get(clients[0]).keys()) {
    const sum = clients.reduce((total, client) => total + times.get(client)[round], 0);
    report.add(kind, label, 'ms', sum, { goal: { ratioMax } });
  }
}

export async function run(bench) {
  const kinds =
    bench.kinds.includes('kafka') && bench.kinds.length > 1
      ? [...bench.kinds, 'kfake']
      : bench.kinds;
  const report = bench.report(
    'waits',
    "an ordinary test with each client's default settings",
    kinds,
  );
  const timesByKind = new Map();
  // Odradek is last, because its times are the most sensitive to what the startup of the benchmark leaves running.
  for (const kind of kinds.toReversed()) timesByKind.set(kind, await measureOn(bench, kind));
  // An older commit may lack the options.
  const strictTimes = new Map(
    kinds.includes('odradek') && !kinds.includes('other')
      ? [
          ['odradek', await measureOn(bench, 'odradek', STRICT)],
          ...[...timesByKind].filter(([kind]) => kind === 'kafka'),
        ]
      : [],
  );
  for (const [kind, times] of timesByKind) {
    for (const client of TESTS.keys()) {
      if (!times.has(client)) report.note(`${client} does not finish on ${kindNames[kind]}.`);
      for (const ms of times.get(client) ?? []) report.add(kind, client, 'ms', ms);
    }
    if (kind === 'kfake') continue;
    for (const [label, clients] of Object.entries(SUMS))
      addSum(report, kind, label, times, clients, kinds.includes('other') ? 1 : 0.066);
  }
  for (const [kind, times] of strictTimes) {
    for (const client of [...TESTS.keys()].filter((it) => kind === 'odradek' && !times.has(it)))
      report.note(`${client} does not finish with ${STRICT.join(' ')}.`);
    for (const [label, clients] of Object.entries(SUMS))
      addSum(report, kind, `${label}, ${STRICT.join(' ')}`, times, clients, 0.066);
  }
  const onKfake = CLIENTS.filter((client) => timesByKind.get('kfake')?.has(client));
  for (const kind of onKfake.length === 0 ? [] : ['odradek', 'kfake'])
    addSum(report, kind, 'all clients that finish on kfake', timesByKind.get(kind), onKfake, 0.2);
  report.note('A test creates a topic, receives a record in a new group, and closes its clients.');
  return report;
}

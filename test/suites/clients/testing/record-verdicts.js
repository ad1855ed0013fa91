// Records the checks of the pairs in verdicts.js for test/testing/verdict/replay.test.ts. It needs a build, and the
// clients that `npm run suite -- clients --prepare` installs. Usage: record-verdicts.js [PATTERN [--keep]]
//
// With --keep, a run with a fault that the old recording already has is not made again. That suits a change which only
// adds points.
//
// The broker runs in this process, so that the calls of the audit's port can be noted.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { clientOptions } from '../../../../dist/cli/client-options.js';
import { readTopics } from '../../../../dist/cli/start/plan-start.js';
import { bootstrapServersOf } from '../../../../dist/start/addresses.js';
import { AuditedPort } from '../../../../dist/testing/audit/audited-port.js';
import { TestAudit } from '../../../../dist/testing/audit/test-audit.js';
import { prepareTestLaunch } from '../../../../dist/testing/http/test-launch.js';
import { runCheck } from '../../../../dist/testing/run/search/point-plan.js';
import { runOnce } from '../../../../dist/testing/run/search/run-once.js';
import { CHAOS_KINDS } from '../../../../dist/testing/verdict/faults/chaos-kinds.js';
import { readRuns, writeRecording } from './verdict-recording.js';
import { commandOf, PAIRS, records } from './verdicts.js';

const cache = process.env['CLIENTS_CACHE'] ?? join(homedir(), '.cache', 'odradek-clients');
const PROGRAMS = {
  node: [process.execPath, 'node/pairs.js'],
  python: [join(cache, 'python', 'bin', 'python'), 'python/pairs.py'],
  go: [join(cache, 'go', 'pairs')],
};

/** The current run: its events, its connections in order, its broker, and that broker's metadata at the last event. */
let current;

function note(event) {
  const { events, node } = current;
  if (node.image !== current.image) {
    current.image = node.image;
    const topics = [...node.image.topicsByName.values()].map(({ name, topicId, partitions }) => ({
      name,
      topicId,
      partitionCount: partitions.length,
    }));
    events.push({ type: 'topics', topics });
  }
  // The broker reuses its buffers, so the event is copied at once.
  const text = JSON.stringify({ wallMs: node.wallMs, ...event }, function (name, value) {
    return Buffer.isBuffer(this[name]) ? { base64: this[name].toString('base64') } : value;
  });
  events.push(JSON.parse(text));
}

function before({ prototype }, method, eventOf) {
  const original = prototype[method];
  prototype[method] = function (...args) {
    const event = eventOf(...args);
    if (current.node !== undefined) note(event);
    return original.apply(this, args);
  };
}

function connectionOf(requester) {
  const { connections } = current;
  if (!connections.has(requester)) connections.set(requester, connections.size);
  return connections.get(requester);
}

before(AuditedPort, 'onRequest', ({ node, request, context }) => {
  const { ticket, requester, apiKey, apiVersion, clientId } = context;
  current.node = node;
  return {
    type: 'request',
    ticket,
    connection: connectionOf(requester),
    apiKey,
    apiVersion,
    clientId,
    request,
  };
});
before(AuditedPort, 'onAppend', ({ ticket, topic, partition, records, info }) => {
  const { firstOffset, lastOffset, isDuplicate } = info;
  return {
    type: 'append',
    ticket,
    topic,
    partition,
    records,
    info: { firstOffset, lastOffset, isDuplicate },
  };
});
before(AuditedPort, 'onUnsentErrors', (ticket, response) => ({ type: 'unsent', ticket, response }));
before(AuditedPort, 'onAnswer', ({ ticket }, { kind, response }) => ({
  type: 'handled',
  ticket,
  response: kind === 'response' ? response : null,
}));
before(AuditedPort, 'onLeaving', ({ answer: { ticket, kind, response }, arrives }) => ({
  type: 'sent',
  ticket,
  kind,
  arrives,
  response,
}));
before(AuditedPort, 'onClosed', (requester) => ({
  type: 'closed',
  connection: connectionOf(requester),
}));
before(TestAudit, 'report', (wallMs) => ({ type: 'report', wallMs }));

async function startBroker(topicsFile, directory) {
  current = { events: [], connections: new Map() };
  const topics = await readTopics(undefined, topicsFile);
  const launch = await prepareTestLaunch({
    defaultPort: 0,
    memory: true,
    logLevel: 'silent',
    topics,
  });
  await launch.start();
  const { adminUrl, brokers } = launch.addresses;
  const bootstrapServers = bootstrapServersOf(brokers);
  return {
    adminUrl,
    clientOptions: () => clientOptions({ bootstrapServer: bootstrapServers }, {}),
    env: {
      KAFKA_BROKERS: bootstrapServers,
      KAFKA_BOOTSTRAP_SERVERS: bootstrapServers,
      LEDGERS: directory,
    },
    process: { isRunning: true, hasServedClient: true, log: '', stop: () => launch.stop() },
  };
}

/** The time limit follows from the duration of the first run, and so differs in each recording. */
function keyOf({ chaos, usual, output }) {
  return JSON.stringify({ chaos, usual, output });
}

async function record([language, name, role, , only], version) {
  const directory = mkdtempSync(join(tmpdir(), 'odradek-verdicts-'));
  const topicsFile = join(directory, 'topics.json');
  const orders = role === 'test' ? {} : { partitions: 2, records };
  writeFileSync(topicsFile, JSON.stringify({ orders, bills: {}, journal: {}, parked: {} }));
  const words = commandOf(PROGRAMS[language], name, role, version);
  const worker = role === 'test' ? null : words[1];
  const settings = {
    worker: worker && 'worker',
    relations: role === 'relay' ? [{ field: 'key', input: 'orders', outputs: ['bills'] }] : [],
    kinds: only ?? CHAOS_KINDS.filter((it) => worker !== null || it !== 'killWorker'),
    namedKinds: only ?? [],
  };
  const recording = { settings, runs: [] };
  const audit = { ...settings, worker, accept: [], failOn: [], isJson: true, junitFile: null };
  const printer = { note: console.error, json: (report) => Object.assign(recording, { report }) };
  const file = `../../fixtures/verdicts/${language}-${name}-${version}.json.br`;
  const earlier = process.argv[3] === '--keep' ? readRuns(file).slice(1) : [];
  const runAndRecord = async (plan) => {
    const at = earlier.findIndex((it) => keyOf(it.plan) === keyOf(plan));
    if (at >= 0) {
      const [run] = earlier.splice(at, 1);
      recording.runs.push({ ...run, plan, isShortened: true });
      return run.ended;
    }
    const broker = await startBroker(topicsFile, directory);
    const ended = await runOnce(
      words.slice(words.indexOf('--') + 1),
      { audit, printer },
      broker,
      plan,
    );
    const { events } = current;
    recording.runs.push({
      plan,
      ended,
      events: events.slice(0, events.findLastIndex(({ type }) => type === 'report') + 1),
    });
    return ended;
  };
  const check = { ...settings, isExactlyOnce: false, budgetMs: Infinity, commandOf: String };
  recording.status = await runCheck({ audit, printer, runOnce: runAndRecord }, check);
  writeRecording(file, recording);
  rmSync(directory, { recursive: true });
}

process.chdir(join(import.meta.dirname, '..'));
const pattern = new RegExp(process.argv[2] ?? '');
const cases = [
  ...PAIRS.flatMap((pair) => [
    [pair, 'buggy'],
    [pair, 'corrected'],
  ]),
  [['python', 'whole-batch', 'test', null, ['redeliver']], 'corrected'],
];
for (const [pair, version] of cases)
  if (pattern.test(`${pair[0]}-${pair[1]}-${version}`)) await record(pair, version);

// Sends the same requests to the last release's own worker and to today's, and compares the statuses and the JSON fields with their
// types. A new field is no break.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root, temporaryDirectory } from '../../../support/run.js';
import { until } from '../../../support/until.js';
import { loadModules } from '../project.js';

const MODULES =
  /^src\/connect\/.*(?:connect-app|open-runtime|worker-settings|plugins\/catalog)\.ts$/;
const TIMEOUT_MS = 120_000;
const LOGGER = { level: 'warn', debug() {}, info() {}, warn() {}, error() {} };

export async function compareResponses(folder) {
  const [before, now] = [await collectFields(folder), await collectFields(root)];
  return [...before].map((title) => ({ title, failure: now.has(title) ? null : 'is missing' }));
}

async function collectFields(folder) {
  const connect = await loadModules(folder, MODULES);
  const { startTestBroker } = await import('../../../../dist/testing/index.js');
  const { listenLazily } = await import('../../../../dist/http/lazy-server.js');
  const kafka = await startTestBroker({ topics: { lines: { partitions: 1 } } });
  let opening;
  let runtime;
  const server = await listenLazily('127.0.0.1', 0, () => opening);
  try {
    const defaults = connect.defaultWorkerSettings({ bootstrapServers: kafka.bootstrapServers });
    const settings = { ...defaults, offsetFlushIntervalMs: 50 };
    runtime = await connect.openTaskRuntime(settings, LOGGER, new connect.PluginCatalog());
    opening = connect.openConnectApp({
      ...{ connectors: [], settings, runtime, logger: LOGGER, listenHost: '127.0.0.1' },
      address: { scheme: 'http', host: '127.0.0.1', port: server.port },
    });
    await opening;
    const client = new RecordingClient(`http://127.0.0.1:${server.port}`);
    await callRoutes(client);
    return client.fields;
  } finally {
    await (await opening?.catch(() => null))?.close();
    await server.close();
    await runtime?.close();
    await kafka.stop();
  }
}

class RecordingClient {
  fields = new Set();

  constructor(url) {
    this.url = url;
  }

  /** Records the response. Repeats the request during a rebalance, and until the body matches `awaited`. */
  async call(method, path, body, awaited = /^/) {
    const request = body && {
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(body),
    };
    await until(`${method} ${path} to match ${awaited}`, TIMEOUT_MS, async () => {
      const response = await fetch(this.url + path, { method, ...request });
      const text = await response.text();
      if (response.status === 409 || !awaited.test(text)) return false;
      this.record(`${method} ${path} ${response.status} body`, JSON.parse(text || '""'));
      return true;
    });
  }

  get(path, awaited) {
    return this.call('GET', path, undefined, awaited);
  }

  record(path, value) {
    this.fields.add(path);
    if (value === null) return;
    this.fields.add(`${path}: ${Array.isArray(value) ? 'array' : typeof value}`);
    if (typeof value !== 'object') return;
    for (const [key, member] of Object.entries(value))
      this.record(Array.isArray(value) ? `${path}[]` : `${path}.${key}`, member);
  }
}

/** Calls each route except the two that only workers call, for a source, a sink and a sink whose task fails. */
async function callRoutes(client) {
  const directory = temporaryDirectory('files');
  const file = join(directory, 'in');
  writeFileSync(file, 'a line\n');
  const source = { 'connector.class': 'FileStreamSource', topic: 'lines', file };
  const sink = {
    'connector.class': 'FileStreamSink',
    topics: 'lines',
    file: join(directory, 'out'),
  };
  await client.call('POST', '/connectors', { name: 'source', config: source });
  await client.call('PUT', '/connectors/sink/config', sink);
  await client.call('PUT', '/connectors/failing/config', {
    ...sink,
    'value.converter': 'IntegerConverter',
  });
  await client.get('/connectors/failing/status', /FAILED/);
  for (const path of ['/connectors/source', '/connectors/sink']) {
    await client.get(`${path}/status`, /RUNNING.*RUNNING/);
    await client.get(`${path}/offsets`, /position|kafka_offset/);
    await client.get(`${path}/topics`, /lines/);
    for (const part of ['', '/config', '/tasks', '/tasks/0/status']) await client.get(path + part);
  }
  await client.call('PUT', '/admin/loggers/root', { level: 'WARN' });
  await client.call('PUT', '/connector-plugins/FileStreamSink/config/validate', {
    ...sink,
    'tasks.max': 'x',
  });
  for (const path of [
    ...['/', '/health', '/admin/loggers', '/admin/loggers/root'],
    ...['/connectors', '/connectors?expand=info&expand=status', '/connectors/absent'],
    ...['/connector-plugins?connectorsOnly=false', '/connector-plugins/FileStreamSink/config'],
  ])
    await client.get(path);

  await client.call('POST', '/connectors/failing/restart?includeTasks=true');
  await client.call('POST', '/connectors/sink/tasks/0/restart');
  await client.call('PATCH', '/connectors/sink/config', { 'tasks.max': '1' });
  for (const action of ['topics/reset', 'pause', 'resume', 'stop'])
    await client.call('PUT', `/connectors/source/${action}`);
  await client.get('/connectors/source/status', /STOPPED.*\[\]/);
  const offsets = [{ partition: { filename: file }, offset: { position: 0 } }];
  await client.call('PATCH', '/connectors/source/offsets', { offsets });
  await client.call('DELETE', '/connectors/source/offsets');
  await client.call('DELETE', '/connectors/source');
}

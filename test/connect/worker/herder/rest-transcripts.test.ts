/**
 * Replays what was recorded from a Java worker of Apache Kafka 4.3.1: the responses of its REST API, the records of its
 * internal topics, and the data that its connectors moved. rest-differences.ts lists where Odradek differs on purpose.
 */
import { appendFileSync, readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, it, onTestFinished, vi } from 'vitest';
import { causesRootFirst } from '../../../../src/base/text/stack-trace.ts';
import { startTestBroker, type TestBroker } from '../../../../src/testing/index.ts';
import { CURRENT_KAFKA } from '../../../support/kafka-releases.js';
import { temporaryDirectory } from '../../../support/temporary-directory.js';
import {
  OTHER_CONFIG_RECORDS,
  OWN_SETTINGS,
  REJECTIONS,
  VALIDATION_ERRORS,
} from './rest-differences.ts';
import { type Json, POLL_OPTIONS, startWorker, type TestWorker } from './test-worker.ts';

it('responds to every route like the Java worker, and writes the same records', async () => {
  expect(await replay('rest-routes')).toBe(239);
});

it('takes over configs and offsets that another worker wrote, and fences exactly-once sources', async () => {
  expect(await replay('rest-takeover')).toBe(11);
});

/** Returns the number of requests. */
async function replay(name: string): Promise<number> {
  const dir = temporaryDirectory().replaceAll('\\', '/');
  const compacted = { config: { 'cleanup.policy': 'compact' } };
  const topics =
    name === 'rest-takeover' ? { 'connect-configs': compacted, 'connect-offsets': compacted } : {};
  const player = new Player(
    await startTestBroker({ topics, timeoutMs: POLL_OPTIONS.timeout }),
    name === 'rest-routes',
  );
  onTestFinished(async () => {
    await player.worker?.close();
    await player.kafka.stop();
  });
  const text = gunzipSync(
    readFileSync(new URL(`../../../fixtures/connect/${name}.jsonl.gz`, import.meta.url)),
  ).toString();
  // Odradek reports a later version than the recorded worker, but a query may still name that one.
  const steps = text
    .replace(/(?<!\?version=)4\.3\.1/g, CURRENT_KAFKA)
    .trim()
    .split('\n');
  for (const line of steps) {
    await player.play(
      JSON.parse(line.replaceAll('<dir>', dir).replaceAll('<worker>', player.worker?.id ?? '')),
    );
  }
  expect(player.worker!.log.filter((line) => /^cannot|malformed/.test(line))).toEqual([]);
  return steps.filter((line) => 'request' in JSON.parse(line)).length;
}

class Player {
  readonly kafka: TestBroker;
  worker: TestWorker | undefined;
  private readonly hasDifferences: boolean;
  /** The config records that the Java worker had written up to the current step, and its latest statuses. */
  private readonly configRecords: object[] = [];
  private readonly statusRecords: Json[] = [];

  constructor(kafka: TestBroker, hasDifferences: boolean) {
    this.kafka = kafka;
    this.hasDifferences = hasDifferences;
  }

  async play(step: Json): Promise<void> {
    const eventually = (check: () => Promise<void>) => vi.waitFor(check, POLL_OPTIONS);
    const label = `step ${step.n}`;
    if (step.worker) await this.startWorker(step.worker);
    else if (step.append) appendFileSync(step.append.file, step.append.text);
    else if (step.produce) await this.kafka.produce(step.produce.topic, step.produce.records);
    else if (step.request?.method === 'GET') await eventually(() => this.request(step));
    else if (step.request) await this.request(step);
    else if (step.wait?.states)
      await this.worker!.waitForStates(step.wait.connector, ...step.wait.states);
    else if (step.wait) await eventually(() => this.checkOffset(step.wait));
    else if (step.internal) await this.checkInternal(step);
    else if (step.file) {
      await eventually(async () =>
        expect(withMapsSorted(readFileSync(step.file.name, 'utf8')), label).toBe(
          withMapsSorted(step.file.text),
        ),
      );
    } else if (step.topic) {
      const expected = step.topic.records.map(comparableRecord);
      await eventually(async () =>
        expect((await this.read(step.topic.name)).map(comparableRecord), label).toEqual(expected),
      );
    }
  }

  private async startWorker(properties: Record<string, string>): Promise<void> {
    const configProviders = new Map(
      Object.entries(properties).filter(([name]) => name.startsWith('config.providers')),
    );
    const exactlyOnce =
      properties['exactly.once.source.support'] === 'enabled' ? 'enabled' : 'disabled';
    this.worker = await startWorker(this.kafka.bootstrapServers, {
      mode: { exactlyOnce },
      settings: { configProviders },
    });
  }

  private async request({ n, request, response }: Json): Promise<void> {
    const { method, path, headers } = request;
    const actual = await this.worker!.send(method, path, request.text ?? request.json, headers);
    const label = `step ${n}: ${method} ${path}`;
    const rejection = this.hasDifferences ? REJECTIONS[n] : undefined;
    const errors = this.hasDifferences ? VALIDATION_ERRORS[n] : undefined;
    if (rejection !== undefined) {
      const [status, message] = rejection;
      expect([actual.status, actual.json], label).toEqual([
        status,
        { error_code: status, message: expect.stringMatching(message) },
      ]);
    } else if (errors !== undefined) {
      const invalid = actual.json.configs.filter(({ value }: Json) => value.errors.length > 0);
      expect(
        Object.fromEntries(invalid.map(({ value }: Json) => [value.name, value.errors[0]])),
        label,
      ).toEqual(
        Object.fromEntries(
          Object.entries(errors).map(([name, message]) => [name, expect.stringMatching(message)]),
        ),
      );
    } else {
      const expected =
        response.json ?? (response.text === '' ? undefined : JSON.parse(response.text));
      expect([actual.status, actual.headers.location], label).toEqual([
        response.status,
        response.headers.location,
      ]);
      expect(
        comparableBody(
          path,
          actual.json && JSON.parse(withoutChecksums(actual.text), withoutOwnSettings),
        ),
        label,
      ).toEqual(comparableBody(path, expected));
      if (actual.json !== undefined)
        expect(actual.headers['content-type'], label).toBe('application/json');
    }
  }

  private async checkOffset({ connector, offset }: Json): Promise<void> {
    const { offsets } = await this.worker!.get(`/connectors/${connector}/offsets`);
    const numberOf = (entry: Json) => entry.offset.position ?? Object.values(entry.offset)[0];
    expect(offsets.map(numberOf)).toContain(offset);
  }

  /** The config topic must have the same records for each connector, and the status topic the same latest records. */
  private async checkInternal({ n, internal }: Json): Promise<void> {
    const of = (topic: string) =>
      internal.filter((record: Json) => record.topic === topic && record.key !== 'session-key');
    const other = this.hasDifferences ? OTHER_CONFIG_RECORDS[n] : undefined;
    this.configRecords.push(...(other ?? of('connect-configs').map(parsedRecord)));
    this.statusRecords.push(...of('connect-status'));
    await vi.waitFor(async () => {
      const written = (await this.read('connect-configs')).map(parsedRecord);
      expect(withFencingSorted(written), `step ${n}`).toEqual(
        withFencingSorted(this.configRecords),
      );
      expect(latestStatuses(await this.read('connect-status')), `step ${n}`).toEqual(
        latestStatuses(this.statusRecords),
      );
      const offsets = (await this.read('connect-offsets')).map(({ key, value }) => ({
        key,
        value,
      }));
      for (const { key, value } of of('connect-offsets').filter(
        (record: Json) => !record.key.endsWith(',null]'),
      )) {
        expect(offsets, `step ${n}`).toContainEqual({ key, value });
      }
    }, POLL_OPTIONS);
  }

  private async read(topic: string): Promise<Json[]> {
    const records = await this.kafka.records(topic, {
      decode: (bytes: Json) => bytes && withoutChecksums(Buffer.from(bytes).toString()),
    });
    return records.map((record) => ({ ...record, headers: Object.entries(record.headers) }));
  }
}

/** The offsets of the FileStream source have a checksum besides Java's position. */
function withoutChecksums(text: string): string {
  return text.replace(/"checksum":"[\d:]+",|,"checksum":"[\d:]+"/g, '');
}

/** Removes the two settings that the FileStream source has besides Java's from a list of definitions or values. */
function withoutOwnSettings(_: string, json: Json): Json {
  const isOwn = (it: Json) =>
    ['charset', 'behavior.on.invalid.bytes'].includes((it?.definition ?? it)?.name);
  return Array.isArray(json) ? json.filter((it) => !isOwn(it)) : json;
}

/** Java prints a map in the order of its hash table. */
function withMapsSorted(text: string): string {
  return text.replace(/(?<=\{)[^}]*/g, (members) => members.split(', ').sort().join(', '));
}

function parsedRecord({ key, value }: Json): object {
  return { key, value: JSON.parse(value) };
}

/** Connectors are fenced concurrently, so the order of their fencing records varies. */
function withFencingSorted(records: Json[]): Json[] {
  const fencings = records
    .filter(({ key }) => key.startsWith('tasks-fencing-'))
    .sort((a, b) => a.key.localeCompare(b.key));
  return records.map((record) =>
    record.key.startsWith('tasks-fencing-') ? fencings.shift() : record,
  );
}

function latestStatuses(records: Json[]): object {
  const latest = new Map(
    records.map(({ key, partition, value }) => [key, value && { partition, ...JSON.parse(value) }]),
  );
  const present = [...latest].filter(([, value]) => value !== null);
  // Which of a sink's tasks consumes a topic is up to the consumer group.
  return mask(Object.fromEntries(present), ['generation', 'discoverTimestamp', 'task']);
}

function comparableRecord({ topic, partition, key, value, headers = [] }: Json): object {
  const kept = headers.map(([name, text]: Json) => {
    return [name, /\.exception\.(message|stacktrace)$/.test(name) ? 'text' : String(text)];
  });
  // The key of an offset contains the test's directory, which determines its partition.
  return { partition: topic === 'own-offsets' ? 0 : partition, key, value, headers: kept };
}

/** Removes what differs between runs or implementations: times, stack traces, documentation and additional plug-ins. */
function comparableBody(path: string, json: Json): Json {
  // The recorded worker had none of MirrorMaker's plug-ins.
  const isApache = (name: string) => /^org\.apache\.kafka\.(?!connect\.mirror\.)/.test(name);
  if (/^\/connector-plugins\/?(\?|$)/.test(path))
    return json.filter((plugin: Json) => isApache(plugin.class));
  if (path === '/admin/loggers/')
    return mask(
      [json.root, json['org.apache.kafka.connect.file.FileStreamSinkTask']],
      ['last_modified'],
    );
  const isKafkas = (setting: Json) => !OWN_SETTINGS.includes((setting.value ?? setting).name);
  if (path.startsWith('/connector-plugins/') && Array.isArray(json))
    return mask(json.filter(isKafkas), ['documentation']);
  if (json?.configs === undefined)
    return mask(json, ['commit', 'kafka_cluster_id', 'documentation', 'last_modified']);
  // Java lists the settings of a converter, and their groups, in the order of a hash map.
  const configs = json.configs.filter(isKafkas).map(({ definition, value }: Json) => {
    const recommended = value.recommended_values.filter(
      (name: string) => definition.type !== 'CLASS' || isApache(name),
    );
    return [value.name, { definition, value: { ...value, recommended_values: recommended } }];
  });
  return mask({ ...json, groups: json.groups.toSorted(), configs: Object.fromEntries(configs) }, [
    'documentation',
  ]);
}

/** Replaces the named members by their type, and a trace by the first line of its outermost exception. */
function mask(json: Json, names: string[]): Json {
  if (json === undefined) return json;
  return JSON.parse(JSON.stringify(json), (name, value) => {
    if (name === 'trace' && value !== null) return causesRootFirst(value).at(-1)!.split('\n')[0];
    return names.includes(name) ? typeof value : value;
  });
}

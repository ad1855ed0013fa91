/** Tests the Java host with the plug-ins of java-host/. The short form lints the Java code and checks the values. */

import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { connectorHostOf } from '../../../src/connect/data/hosted-plugin.ts';
import { JavaPlugins } from '../../../src/connect/java/java-plugins.ts';
import { readConfig } from '../../../src/console/connect/connector-configs.ts';
import { ensureCompilerJar } from '../../../src/platform/java/connect-jars.ts';
import { Odradek } from '../../cli/program-process.ts';
import type { Json } from '../../connect/worker/herder/test-worker.ts';
import { buildPlugins, type Fixture, startFixture } from './java-host/fixture.ts';
import { cacheDirectory } from './servers/install.js';

const directory = mkdtempSync(join(tmpdir(), 'odradek-java-host-'));
const STORED = '{big=Long:9223372036854775807, next=Long:2, ratio=Double:1.0}';
const JSON_SAMPLES = 39;
const ALL_SAMPLES = 44;
const NO_PERIODIC_COMMIT = { 'offset.flush.interval.ms': 3_600_000 };
const numbered = (count: number) => Array.from({ length: count }, (_, at) => `v${at}`);
let shared: Fixture;

beforeAll(async () => {
  process.env['ODRADEK_CACHE'] = join(cacheDirectory, 'java-cache');
  await buildPlugins(directory);
  shared = await startFixture(directory, {
    'config.providers': 'file',
    'config.providers.file.class': 'org.apache.kafka.common.config.provider.FileConfigProvider',
  });
});

afterAll(async () => {
  await shared?.stop();
  rmSync(directory, { recursive: true });
});

describe('values', () => {
  it('passes every value and schema from Java to the worker and back unchanged', async () => {
    const probe = shared.probe('samples');
    await probe.source({
      mode: 'samples',
      transforms: 'a',
      ...probe.transform('a', { mode: 'compare' }),
    });
    expect(await probe.values(ALL_SAMPLES)).toEqual(Array(ALL_SAMPLES).fill('equal'));
  });

  it("writes the values of a Java source as Kafka's JsonConverter does", async () => {
    await shared.probe('json').source({ mode: 'json', 'value.converter': 'JsonConverter' });
    const records = await shared.kafka.records('json', { count: JSON_SAMPLES, decode: String });
    expect(records.map((it) => it.value)).toEqual(records.map((it) => it.headers['expected']));
    expect(records.map((it) => it.timestamp)).toEqual(records.map((_, at) => 1000 + at));
  });
});

function discovery() {
  it('lists the classes of a jar without a manifest, with their own definitions', async () => {
    const all: Json[] = await shared.rest.get('/connector-plugins?connectorsOnly=false');
    expect(
      all.filter((it) => it.class.startsWith('probe.')).map((it) => `${it.type} ${it.class}`),
    ).toEqual([
      'sink probe.ProbeSinkConnector',
      'source probe.ProbeSourceConnector',
      'transformation probe.Probe',
      'predicate probe.Probe$HasEvenKey',
      'converter probe.Probe$SplitConverter',
      'header_converter probe.Probe$SplitConverter',
    ]);
    expect(
      (await shared.rest.get('/connector-plugins/ProbeSource/config')).slice(0, 3),
    ).toMatchObject([
      { name: 'dir', required: true, documentation: "The test's directory." },
      { name: 'count', required: false, default_value: '9223372036854775806' },
      { name: 'pin', type: 'PASSWORD' },
    ]);
  });

  it('validates with the Java classes, and hides their passwords', async () => {
    const { json, text } = await shared.validate({
      dir: 'x',
      count: -1,
      pin: 'sesame',
      transforms: 'a',
      'transforms.a.type': 'Probe',
      'transforms.a.pin': 'sesame',
    });
    expect(
      json.configs.flatMap(({ value }: Json) =>
        value.errors.map((it: string) => `${value.name}: ${it}`),
      ),
    ).toEqual([
      'transforms.a.dir: Missing required configuration "dir" which has no default value.',
      'count: Invalid value -1 for configuration count: Value must be at least 0',
    ]);
    expect(text).not.toContain('sesame');
    const thrown = await shared.validate({ mode: 'down', pin: 'sesame' });
    expect(thrown.text).toContain('no database: refused [hidden]');
  });
}

function secrets() {
  it('removes each line of a password from what a plug-in logs during validation', async () => {
    const log: string[] = [];
    const write = (message: string) => void log.push(message);
    const settings = {
      pluginPath: [join(directory, 'plugins')],
      preferred: [],
      options: [],
      timeoutMs: 120_000,
    };
    const plugins = new JavaPlugins(
      settings,
      { debug: write, info: write, warn: write, error: write },
      process.env,
    );
    onTestFinished(() => plugins.close());
    const plugin: Json = await plugins.find('probe.ProbeSourceConnector');
    await connectorHostOf(plugin)!.validate({ mode: 'log', pin: 'open\nsesame' });
    await expect.poll(() => log.join()).toContain('IOException');
    expect(log.join()).toContain('key [hidden],[java] [hidden]');
    log.length = 0;
    await connectorHostOf(plugin)!.validate({ mode: 'log', pin: 'A'.repeat(9000) });
    await expect.poll(() => log.join()).toContain('IOException');
    expect(log.join()).not.toContain('AAAA');
  });

  it("hides a connector's and a transform's passwords in the console", async () => {
    const probe = shared.probe('console');
    await probe.source({
      count: 0,
      pin: 'sesame',
      transforms: 'a',
      ...probe.transform('a', { pin: 'sesame' }),
    });
    const call = async (method: string, path: string) =>
      (await shared.rest.send(method, path)).text;
    const { config } = await readConfig(
      { service: async () => call } as Json,
      { query: { name: 'console' } } as Json,
    );
    expect(config).toMatchObject({ count: '0', pin: '[hidden]', 'transforms.a.pin': '[hidden]' });
  });
}

function locations() {
  it.each(['probe.Absent', 'java.lang.Thread'])(
    'names the install command for %s',
    async (name) => {
      expect((await shared.validate({ 'connector.class': name })).json.message).toContain(
        'odradek install GROUP',
      );
    },
  );

  it('isolates locations, and finds one that is added later', async () => {
    const own = mkdtempSync(join(directory, 'isolated-'));
    const copy = (name: string, location: string) =>
      cpSync(
        join(directory, 'classes/probe', name),
        join(own, 'plugins', location, 'probe', name),
        { recursive: true },
      );
    copy('ProbeSourceConnector.class', 'a');
    copy('Script.class', 'b');
    mkdirSync(join(own, 'plugins/broken'));
    symlinkSync('.', join(own, 'plugins/broken/loop'));
    await using fixture = await startFixture(own);
    expect((await fixture.validate({ dir: 'x' })).json.message).toMatch(
      /NoClassDefFoundError: probe\/Script.*one sub-directory/,
    );
    copy('.', 'c');
    expect((await fixture.validate({ dir: 'x' })).json.error_count).toBe(0);
  });
}

function javaRuntimes() {
  it('runs built-in classes without Java, and says how to install it', async () => {
    vi.stubEnv('JAVA_HOME', join(directory, 'absent'));
    onTestFinished(() => void vi.unstubAllEnvs());
    await using fixture = await startFixture(directory);
    expect(
      (await fixture.validate({ 'connector.class': 'FileStreamSource', topic: 't' })).json
        .error_count,
    ).toBe(0);
    expect((await fixture.rest.send('GET', '/connector-plugins')).status).toBe(200);
    expect((await fixture.validate({})).json.message).toMatch(
      /need Java 17 .* was not found. Install Java/,
    );
  });

  it('compiles the host on a Java without javac', async () => {
    await ensureCompilerJar(process.env);
    const filter = (path: string) => !basename(path).startsWith('java-host-');
    cpSync(process.env['ODRADEK_CACHE']!, join(directory, 'cache'), { recursive: true, filter });
    vi.stubEnv('ODRADEK_CACHE', join(directory, 'cache'));
    vi.stubEnv('JDK_JAVA_OPTIONS', '--limit-modules java.se,jdk.unsupported');
    onTestFinished(() => void vi.unstubAllEnvs());
    await using fixture = await startFixture(directory);
    const probe = fixture.probe('jre');
    await probe.source({ count: 1, transforms: 'a', ...probe.transform('a') });
    expect(await probe.values(1)).toEqual(['v0']);
  });

  it('reports an option that the JVM rejects', async () => {
    await using fixture = await startFixture(directory, { 'odradek.java.options': '-Xnonsense' });
    expect((await fixture.validate({})).json.message).toContain('Unrecognized option: -Xnonsense');
  });
}

function preference() {
  it('warns of misspelled names and a damaged jar in a check', async () => {
    const cwd = mkdtempSync(join(directory, 'check-'));
    writeFileSync(join(cwd, 'cut.jar'), 'PK');
    writeFileSync(
      join(cwd, 'w.properties'),
      'plugin.path=../plugins,cut.jar\nodradek.java.prefer=org.apach.*',
    );
    writeFileSync(
      join(cwd, 'a.properties'),
      'name=a\nconnector.class=ProbeSource\ndir=x\ncout=1\nundeclared=1',
    );
    const program = new Odradek(['connect', 'check', '--worker', 'w.properties', 'a.properties'], {
      cwd,
    });
    await program.ended;
    await expect
      .poll(() => program.output)
      .toMatch(/org.apach.\* matches no.*cannot read \S*cut.jar.*did you mean count/s);
    expect(program.output).not.toContain('undeclared');
  });

  it('prefers a Java class to a built-in one if the worker says so', async () => {
    const absent = 'io.confluent.connect.s3.S3SinkConnector';
    await using fixture = await startFixture(directory, {
      'odradek.java.prefer': `org.apache.kafka.connect.json.*,${absent}`,
    });
    const probe = fixture.probe('preferred');
    await probe.produce('{');
    await probe.sink({ 'value.converter': 'JsonConverter' });
    expect(await probe.taskTrace()).toContain('com.fasterxml.jackson');
    expect((await fixture.validate({ 'connector.class': absent })).json.message).toContain(
      'odradek.java.prefer names',
    );
  });
}

function chains() {
  it('mixes Java and built-in stages, and commits dropped and skipped records in order', async () => {
    const probe = shared.probe('chain');
    await probe.source({
      count: 5,
      'errors.tolerance': 'all',
      'errors.retry.timeout': -1,
      transforms: 'a,hoist,b,c',
      predicates: 'even,tombstone',
      'predicates.even.type': 'probe.Probe$HasEvenKey',
      'predicates.tombstone.type': 'RecordIsTombstone',
      ...probe.transform('a', { suffix: 'a', drop: 'v1', refuse: 'v2' }),
      'transforms.hoist.type': 'HoistField$Value',
      'transforms.hoist.field': 'f',
      'transforms.hoist.predicate': 'even',
      ...probe.transform('b', { suffix: 'b', delay: 'v3a', predicate: 'tombstone', negate: true }),
      ...probe.transform('c', { suffix: 'c', predicate: 'even', negate: true }),
    });
    expect(await probe.values(3)).toEqual(['{f=v0a}b', 'v3abc', '{f=v4a}b']);
    await probe.sees('record', '0 chain-0@0', '1 null', '2 null', '3 chain-0@1', '4 chain-0@2');
    await probe.send('PUT', 'stop');
    await probe.sees('transform', 'close', 'close', 'close');
  });

  it('stores no offset beyond a record that a Java transform refuses', async () => {
    const probe = shared.probe('refusal');
    await probe.source({ count: 5, transforms: 'a', ...probe.transform('a', { refuse: 'v2' }) });
    expect(await probe.taskTrace()).toMatch(
      /^java.lang.IllegalArgumentException: refused\n\tat probe.Probe.apply/,
    );
    expect(await probe.committed()).toMatchObject({ next: 2 });
    await probe.sees('record', '0 refusal-0@0', '1 refusal-0@1');
  });

  it('lets a Java converter write and read headers, and passes on the origin of a record', async () => {
    const converters = {
      'value.converter': 'probe.Probe$SplitConverter',
      'header.converter': 'probe.Probe$SplitConverter',
    };
    const [source, sink] = [shared.probe('stamped'), shared.probe('converted')];
    await source.source({
      count: 1,
      ...converters,
      transforms: 'h',
      'transforms.h.type': 'InsertHeader',
      'transforms.h.header': 'h',
      'transforms.h.value.literal': 'x',
    });
    expect(await source.values(1)).toEqual(['0']);
    await sink.sink({
      topics: 'stamped',
      ...converters,
      transforms: 'route,a',
      ...sink.transform('a', { suffix: '!' }),
      'transforms.route.type': 'RegexRouter',
      'transforms.route.regex': '.+',
      'transforms.route.replacement': 'routed',
    });
    await sink.sees('put', 'v0!');
    await sink.sees('from', 'routed stamped LogAppendTime');
    await sink.sees('header', 'h=x', 'first=v');
  });
}

function sources() {
  it("stores offsets in Kafka's form, and lets the connector read and check them", async () => {
    const probe = shared.probe('offsets');
    probe.signal('retry-poll');
    await probe.source({ count: 2 });
    await expect.poll(probe.committed).toMatchObject({ next: 2 });
    await expect.poll(() => probe.events('commit')).not.toEqual([]);
    expect(
      (await shared.kafka.records('connect-offsets', { decode: String })).find((it) =>
        String(it.key).includes('"offsets"'),
      ),
    ).toMatchObject({
      key: '["offsets",{"z":"\\uD83D\\uDE00","a":1}]',
      value: '{"big":9223372036854775807,"next":2,"ratio":1.0}',
    });
    await probe.send('POST', 'restart?includeTasks=true');
    await probe.sees('connector', 'start null', 'stop', `start ${STORED}`);
    await probe.sees('task', 'start null', 'stop', `start ${STORED}`);
    await probe.send('PUT', 'stop');
    await probe.reaches('STOPPED');
    const alter = (offset: object) =>
      probe.send('PATCH', 'offsets', { offsets: [{ partition: { a: 1, z: '😀' }, offset }] });
    expect((await alter({ other: 1 })).json.message).toContain('no next');
    expect((await alter({ next: 1 })).status).toBe(200);
    await probe.send('PUT', 'resume');
    expect(await probe.values(3)).toEqual(['v0', 'v1', 'v1']);
  });

  it('keeps a connector running through a reconfiguration, until it is paused or raises an error', async () => {
    const probe = shared.probe('life');
    writeFileSync(join(probe.dir, 'secrets'), 'pin=sesame');
    const pin = `\${file:${join(probe.dir, 'secrets')}:pin}`;
    await probe.source({ count: 0, 'tasks.max': 2, pin });
    await probe.reaches('RUNNING', 'RUNNING');
    probe.signal('grow');
    await probe.reaches('RUNNING', 'RUNNING', 'RUNNING');
    const [{ config }] = (await probe.send('GET', 'tasks')).json;
    expect([config.pin, config['copied.pin']]).toEqual([undefined, pin]);
    probe.signal('raise');
    await probe.reaches('FAILED', 'RUNNING', 'RUNNING');
    expect((await probe.send('GET', 'status')).json.connector.trace).toContain(
      'IllegalStateException: refused [hidden]',
    );
    await probe.sees('connector', 'start null', 'stop');
    await probe.send('POST', 'restart?onlyFailed=true');
    await probe.reaches('RUNNING', 'RUNNING');
    await probe.send('PUT', 'pause');
    await probe.sees('connector', 'start null', 'stop', 'start null', 'stop');
  });
}

function maps() {
  it("gives a sink the HashMap that Kafka's JsonConverter would", async () => {
    const probe = shared.probe('maps');
    await probe.produce('{"b":1,"a":2}');
    await probe.sink({
      'value.converter': 'JsonConverter',
      'value.converter.schemas.enable': false,
    });
    await probe.sees('put', '{a=2, b=1}');
  });
}

function startup() {
  it('applies a new config while the start of the connector hangs', async () => {
    const probe = shared.probe('stuck');
    probe.signal('hang');
    await probe.source({ count: 1, mode: 'stuck' });
    await probe.sees('hanging', '');
    await probe.source({ count: 1 });
    expect(await probe.values(1)).toEqual(['v0']);
  });
}

function exactlyOnce() {
  it('writes a poll of many frames and schemas in one transaction', async () => {
    await using fixture = await startFixture(directory, {
      'exactly.once.source.support': 'enabled',
    });
    const probe = fixture.probe('large');
    const count = 20_000;
    const required = { 'exactly.once.support': 'required' };
    await expect(probe.source({ mode: 'inexact', ...required })).rejects.toThrow(
      'does not support exactly-once',
    );
    await expect(probe.source({ 'transaction.boundary': 'connector' })).rejects.toThrow(
      'Odradek does not support',
    );
    await probe.source({
      count,
      mode: 'large',
      transforms: 'a',
      ...probe.transform('a', { mode: 'schema' }),
      ...required,
    });
    expect(await probe.values(count)).toEqual(numbered(count));
    // A transaction's marker would take an offset.
    await expect
      .poll(() => probe.events('record')[count - 1])
      .toBe(`${count - 1} large-0@${count - 1}`);
  });

  it('does not call commit if a blocked poll has returned records meanwhile', async () => {
    await using fixture = await startFixture(directory, {
      'exactly.once.source.support': 'enabled',
    });
    const probe = fixture.probe('race');
    const boundary = { 'transaction.boundary': 'interval', 'transaction.boundary.interval.ms': 50 };
    await probe.source({ count: 4, mode: 'race', ...boundary });
    await expect.poll(() => probe.events('record')).toHaveLength(4);
    await expect.poll(() => probe.events('unwritten')).toContain('0');
    expect(probe.events('unwritten')).not.toContain('1');
  });

  it('commits no record of an aborted transaction', async () => {
    await using fixture = await startFixture(directory, {
      'exactly.once.source.support': 'enabled',
    });
    const probe = fixture.probe('aborted');
    const transform = probe.transform('a', { drop: 'v0', delay: 'v2', refuse: 'v3' });
    await probe.source({ count: 4, 'errors.retry.timeout': -1, transforms: 'a', ...transform });
    await probe.taskTrace();
    expect([...probe.events('record'), ...probe.events('commit')]).toEqual([]);
  });
}

function sinks() {
  it('lets a sink seek, retry, pause and resume', async () => {
    const probe = shared.probe('flow');
    await probe.produce('skipped', 'a', 'pause', 'b', 'c');
    probe.signal('retry');
    await probe.sink({ mode: 'seek', 'consumer.override.max.poll.records': 1 });
    await expect.poll(probe.committed).toEqual({ kafka_offset: 3 });
    const idle = probe.events('idle').length;
    await expect.poll(() => probe.events('idle').length).toBeGreaterThan(idle);
    expect(probe.events('put')).toEqual(['a', 'pause']);
    probe.signal('resume');
    await probe.sees('put', 'a', 'pause', 'b', 'c');
    await probe.send('PUT', 'stop');
    await probe.reaches('STOPPED');
    expect((await probe.send('DELETE', 'offsets')).status).toBe(200);
    await probe.sees('alter', '{flow-0=null}');
  });

  it('commits on request, and delivers records again after a failed flush', async () => {
    await using fixture = await startFixture(directory, NO_PERIODIC_COMMIT);
    const probe = fixture.probe('commits');
    await probe.produce('a', 'commit');
    probe.signal('lose');
    await probe.sink();
    await expect.poll(probe.committed).toEqual({ kafka_offset: 2 });
    expect(probe.events('put')).toEqual(['a', 'commit', 'a', 'commit']);
  });

  it('writes dead letters for a transform, and for reports during and after a put', async () => {
    const probe = shared.probe('errors');
    await probe.produce('bad', 'reject', 'reject later', 'good');
    await probe.sink({
      'errors.tolerance': 'all',
      'errors.deadletterqueue.topic.name': 'dead',
      'errors.deadletterqueue.context.headers.enable': true,
      transforms: 'a',
      ...probe.transform('a', { refuse: 'bad' }),
    });
    const letters = await shared.kafka.records('dead', { count: 3 });
    expect(
      letters.map((it) => [it.value, it.headers['__connect.errors.exception.class.name']]),
    ).toEqual([
      ['bad', 'java.lang.IllegalArgumentException'],
      ['reject', 'org.apache.kafka.connect.errors.DataException'],
      ['reject later', 'org.apache.kafka.connect.errors.DataException'],
    ]);
  });
}

function supervision() {
  it.each([
    ['halt', 'exited with code 7'],
    ['exhaust', 'Java heap space). Raise -Xmx in odradek.java.options'],
    ['unlink', 'NoClassDefFoundError: some/Library'],
  ])(
    'skips no record after "%s" in a transform, even with errors.tolerance=all',
    async (signal, message) => {
      const probe = shared.probe(signal);
      probe.signal(signal);
      await probe.source({
        count: 3,
        'errors.tolerance': 'all',
        transforms: 'a',
        ...probe.transform('a'),
      });
      expect(await probe.taskTrace()).toContain(message);
      await probe.send('POST', 'restart?includeTasks=true&onlyFailed=true');
      await probe.reaches('RUNNING', 'RUNNING');
      expect(await probe.values(3)).toEqual(numbered(3));
    },
  );

  it('fails a task whose call hangs, and kills a JVM that is frozen', async () => {
    await using fixture = await startFixture(directory, { 'odradek.java.timeout.ms': 10_000 });
    const probe = fixture.probe('hang');
    await probe.produce('a');
    probe.signal('hang');
    await probe.sink();
    expect(await probe.taskTrace()).toMatch(
      /did not return from put within 10000 ms.*probe.Script.misbehave/s,
    );
    await probe.sees('task', 'stop');
    expect(await probe.committed()).toBeUndefined();
    await probe.send('POST', 'restart?includeTasks=true');
    await expect.poll(probe.committed).toEqual({ kafka_offset: 1 });
    const pid = Number(probe.events('pid')[0]);
    process.kill(pid, 'SIGSTOP');
    expect(await probe.taskTrace()).toContain('did not respond for 10000 ms, and was killed');
    await expect.poll(() => isAlive(pid)).toBe(false);
  });

  it('keeps the JVM through SIGTERM until the tasks have stopped', async () => {
    await using fixture = await startFixture(directory);
    const probe = fixture.probe('shutdown');
    await probe.source({ count: 1 });
    await probe.values(1);
    const pid = Number(probe.events('pid')[0]);
    process.kill(pid, 'SIGTERM');
    const commits = probe.events('commit').length;
    await expect.poll(() => probe.events('commit').length).toBeGreaterThan(commits + 5);
    await fixture.stop();
    expect([probe.events('task').at(-1), probe.events('connector').at(-1)]).toEqual([
      'stop',
      'stop',
    ]);
    await expect.poll(() => isAlive(pid)).toBe(false);
  });
}

function isAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

if (process.env['PIPELINE_FULL'] === 'true')
  for (const group of [
    discovery,
    secrets,
    locations,
    javaRuntimes,
    preference,
    chains,
    sources,
    startup,
    maps,
    exactlyOnce,
    sinks,
    supervision,
  ])
    describe(group.name, group);

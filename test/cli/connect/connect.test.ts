/** Runs `odradek connect` and `odradek start --connect` as child processes. */
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { startTestBroker } from '../../../src/testing/index.ts';
import { restClient } from '../../connect/worker/herder/test-worker.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { buildProgram, killAll, Odradek } from '../program-process.ts';

const POLL = { timeout: Number(process.env['POLL_TIMEOUT_MS'] ?? 120_000), interval: 20 };
const timeoutMs = POLL.timeout;
const SOURCE = 'name=source\nconnector.class=FileStreamSource\nfile=in.txt\ntopic=lines\n';
const SINK =
  '{"name":"sink","config":{"connector.class":"FileStreamSink","topics":"lines","file":"out.txt"}}';

let cwd: string;
beforeAll(buildProgram);
beforeEach(() => {
  cwd = temporaryDirectory();
});
afterEach(killAll);

function write(files: Record<string, string>): void {
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
}
const read = (name: string) =>
  existsSync(join(cwd, name)) ? readFileSync(join(cwd, name), 'utf8') : '';
const run = (line: string) => new Odradek(line.split(' '), { cwd });

async function outputOf(program: Odradek): Promise<[unknown, string]> {
  await new Promise((resolve) => program.child.once('close', resolve));
  return [await program.ended, program.output];
}

async function find(program: Odradek, pattern: RegExp): Promise<string> {
  await expect.poll(() => program.output, POLL).toMatch(pattern);
  return pattern.exec(program.output)![1]!;
}
const urlOf = (program: Odradek) => find(program, /^odradek: Connect on (http[^\s,]+)/m);

describe('odradek connect', () => {
  it('copies a file through a cluster that requires a password, and resumes after a restart', async () => {
    await using kafka = await startTestBroker({ users: { alice: 'secret' } });
    write({ 'in.txt': 'a\n', 'source.properties': SOURCE, 'sink.json': SINK });
    const line = `connect -b ${kafka.bootstrapServers} --user alice:secret -p 0 source.properties sink.json`;
    const first = run(line);
    const url = await urlOf(first);
    await expect.poll(() => read('out.txt'), POLL).toBe('a\n');
    const authorization = `Basic ${btoa('alice:secret')}`;
    expect((await fetch(`${url}/connectors`)).status).toBe(401);
    expect(await (await fetch(`${url}/connectors`, { headers: { authorization } })).json()).toEqual(
      expect.arrayContaining(['sink', 'source']),
    );
    expect(await first.stop()).toBe(0);
    write({ 'in.txt': 'a\nb\n' });
    run(line);
    await expect.poll(() => read('out.txt'), POLL).toBe('a\nb\n');
  });

  it('connects standard input to standard output as connect-standalone.sh, and exits while input is open', async () => {
    await using kafka = await startTestBroker();
    write({
      'worker.properties': `bootstrap.servers=${kafka.bootstrapServers}\nlisteners=http://127.0.0.1:0\n`,
      'source.properties': SOURCE.replace('file=in.txt\n', ''),
      'sink.json': SINK.replace(',"file":"out.txt"', ''),
    });
    const words = ['connect-standalone.sh', 'worker.properties', 'source.properties', 'sink.json'];
    const program = new Odradek(words, {
      cwd,
      stdio: ['pipe', 'pipe', 'pipe', process.platform === 'win32' ? 'ipc' : 'ignore'],
    });
    program.child.stdin!.write('through kafka\n');
    await find(program, /^(through kafka)$/m);
    expect(await program.stop()).toBe(0);
  });

  it('checks files without a cluster, and fails startup with the same reasons', async () => {
    await using kafka = await startTestBroker();
    write({
      'good.properties': SOURCE,
      'bad.json': '{"name":"bad","connector.class":"FileStreamSource","batch.size":"x"}',
      'empty.mjs': 'export default [{}];',
    });
    const [code, output] = await outputOf(run('connect check good.properties bad.json'));
    expect(code).toBe(1);
    expect(output).toMatch(
      /^good.properties: connector source is valid\nbad.json: connector bad has \d errors\n {2}topic: Missing/,
    );
    expect(await outputOf(run(`connect -b ${kafka.bootstrapServers} -p 0 bad.json`))).toEqual([
      1,
      expect.stringMatching(/^.*"starting odradek .*\nodradek: connector bad: .*\n.*"topic"/),
    ]);
    expect(await outputOf(run('connect check --plugin empty.mjs good.properties'))).toEqual([
      1,
      expect.stringContaining('must be a list of plug-ins'),
    ]);
  });

  it('warns about misspelled and unused settings, in check and in the log', async () => {
    await using kafka = await startTestBroker({ timeoutMs });
    write({
      'typos.properties': `${SOURCE}errors.tolerence=all\ntransforms.m.type=MaskField$Value\njava.tuning=1\n`,
      'swap.properties': SOURCE.replace('file=', 'fiel=').replace('=source', '=swap'),
    });
    expect(await outputOf(run('connect check typos.properties swap.properties'))).toEqual([
      0,
      [
        'typos.properties: connector source is valid',
        '  warning: errors.tolerence is not a known setting: did you mean errors.tolerance?',
        '  warning: transforms.m.type has no effect, because transforms does not list m',
        '  warning: java.tuning is not a known setting, and has no effect',
        'swap.properties: connector swap is valid',
        '  warning: fiel is not a known setting: did you mean file?',
        '',
      ].join('\n'),
    ]);
    const worker = run(`connect -b ${kafka.bootstrapServers} -p 0 typos.properties`);
    await find(worker, /(\[source\] errors.tolerence is not a known setting)/);
  });

  it("checks the delegate of Debezium's BinaryDataConverter and its settings", async () => {
    const delegate = 'value.converter.delegate.converter.type';
    const binary = `${SOURCE}value.converter=io.debezium.converters.BinaryDataConverter\n${delegate}=`;
    write({
      'a.properties': `${binary}JsonConverter\n${delegate}.schemas.enable=false\n`,
      'b.properties': `${binary.replace('=source', '=b')}JsonConvertor\n`,
      'c.properties': `${binary.replace('=source', '=c')}io.confluent.connect.avro.AvroConverter\n`,
    });
    const [, output] = await outputOf(run('connect check a.properties b.properties c.properties'));
    expect(output).toMatch(/^a.properties: connector source is valid\nb.properties/);
    expect(output).toMatch(/delegate.converter.type: .*Did you mean JsonConverter/);
    expect(output).toContain(`${delegate}.schema.registry.url: Missing`);
  });

  it('explains an incomplete class name, a plug-in that is not loaded, and a missing package', async () => {
    write({
      'a.properties': `${SOURCE}transforms=m,u\ntransforms.m.type=MaskField\ntransforms.u.type=com.example.Upper\n`,
      'upper.mjs': "import 'odradek/connect';",
    });
    const [, output] = await outputOf(run('connect check a.properties'));
    expect(output).toMatch(
      /MaskField is incomplete. Use one of: \S+MaskField\$Key, \S+MaskField\$Value\n/,
    );
    expect(output).toMatch(
      /com.example.Upper.*odradek install.*Load a JavaScript plug-in with --plugin/,
    );
    expect(await outputOf(run('connect check --plugin upper.mjs a.properties'))).toEqual([
      1,
      expect.stringContaining('export a function that receives the API'),
    ]);
  });

  it("runs a plug-in that imports odradek/connect, which shares the worker's classes", async () => {
    await using kafka = await startTestBroker({ timeoutMs });
    mkdirSync(join(cwd, 'node_modules'));
    symlinkSync(
      join(import.meta.dirname, '../../..'),
      join(cwd, 'node_modules/odradek'),
      'junction',
    );
    write({
      'wrap.mjs': `import { defineTransform, Struct, structSchema } from 'odradek/connect';
        export default [defineTransform({ className: 'Wrap', create: () => (record) => {
          const schema = structSchema([['line', record.value.schema]]);
          return { ...record, value: { schema, value: Struct.of(schema, { line: record.value.value }) } };
        } })];`,
      'in.txt': 'a\n',
      'source.properties': `${SOURCE}transforms=w\ntransforms.w.type=Wrap\n`,
    });
    run(
      `connect -b ${kafka.bootstrapServers} -p 0 --group-id g --plugin wrap.mjs source.properties`,
    );
    expect(await kafka.records('lines', { count: 1 })).toMatchObject([
      { value: { payload: { line: 'a' } } },
    ]);
  });
});

describe('the default offsets file of odradek connect', () => {
  type Cluster = Awaited<ReturnType<typeof startTestBroker>>;
  const worker = (kafka: Cluster, files = 'source.properties') =>
    run(`connect -b ${kafka.bootstrapServers} -p 0 --worker worker.properties ${files}`.trim());
  const lines = async (kafka: Cluster, count: number) =>
    (await kafka.records('lines', { count, decode: String })).map((it) => it.value);
  const offsetFiles = () => readdirSync(cwd).filter((it) => it.startsWith('connect-offsets'));
  /** Runs a worker until the topic has `count` records, and returns all of them. */
  async function copy(kafka: Cluster, count: number) {
    const program = worker(kafka);
    await lines(kafka, count);
    expect(await program.stop()).toBe(0);
    expect(program.output).not.toMatch(/"level":"(?:warn|error)"/);
    return (await kafka.records('lines', { decode: String })).map((it) => it.value);
  }
  const WORKER = 'value.converter=StringConverter\n';
  beforeEach(() => {
    write({ 'in.txt': 'a\n', 'source.properties': SOURCE, 'worker.properties': WORKER });
  });

  it('belongs to one cluster, so that the next one gets all records too, unless the user names it', async () => {
    await using first = await startTestBroker({ timeoutMs });
    await using second = await startTestBroker({ timeoutMs });
    await using third = await startTestBroker({ timeoutMs });
    expect(await copy(first, 1)).toEqual(['a']);
    write({ 'in.txt': 'a\nb\n' });
    expect(await copy(second, 1)).toEqual(['a', 'b']);
    write({ 'in.txt': 'a\nb\nc\n' });
    expect(await copy(first, 2)).toEqual(['a', 'b', 'c']);
    expect(await copy(second, 3)).toEqual(['a', 'b', 'c']);
    expect(offsetFiles().sort()).toEqual([
      expect.stringMatching(/^connect-offsets-[\w-]{22}\.json$/),
      'connect-offsets.json',
    ]);
    write({
      'in.txt': 'a\nb\nc\nd\n',
      'worker.properties': `${WORKER}offset.storage.file.filename=connect-offsets.json`,
    });
    expect(await copy(third, 1)).toEqual(['d']);
  });

  it('is adopted by the first cluster if it names none', async () => {
    await using first = await startTestBroker({ timeoutMs });
    await using second = await startTestBroker({ timeoutMs });
    write({
      'in.txt': 'a\nb\n',
      'connect-offsets.json':
        '[\n{"key":["source",{"filename":"in.txt"}],"value":{"position":2}}\n]\n',
    });
    expect(await copy(first, 1)).toEqual(['b']);
    write({ 'in.txt': 'a\nb\nc\n' });
    expect(await copy(second, 1)).toEqual(['a', 'b', 'c']);
  });

  it('has one running worker, and is free again after that worker is killed', async () => {
    await using kafka = await startTestBroker({ timeoutMs });
    await using other = await startTestBroker({ timeoutMs });
    const holder = worker(kafka);
    await lines(kafka, 1);
    const refusal = /connect-offsets\.json.*another worker.*offset\.storage\.file\.filename/;
    const refused = worker(kafka);
    await find(refused, /(Connect on|another worker)/);
    expect(refused.output).toMatch(refusal);
    expect(await refused.ended).toBe(1);
    expect(await copy(other, 1)).toEqual(['a']);

    // A worker without a source needs no offsets file.
    write({ 'sink.json': SINK });
    const api = restClient(new URL(await urlOf(worker(kafka, 'sink.json'))).host);
    await expect.poll(() => read('out.txt'), POLL).toBe('a\n');
    const config = { 'connector.class': 'FileStreamSource', file: 'in.txt', topic: 'late' };
    await api.send('PUT', '/connectors/late/config', config);
    await api.waitForStates('late', 'RUNNING', 'FAILED');
    expect((await api.get('/connectors/late/status')).tasks[0].trace).toMatch(refusal);

    await holder.stop('SIGKILL');
    write({ 'in.txt': 'a\nb\n' });
    worker(kafka);
    await expect.poll(() => read('out.txt'), POLL).toMatch(/b\n$/);
  });
});

describe('odradek start --connect', () => {
  it('restarts Connect without a request after a plug-in has crashed it, and serves the testing API', async () => {
    write({
      'crash.mjs': `import { existsSync, writeFileSync } from 'node:fs';
        export default ({ defineTransform }) => defineTransform({ className: 'Crash', create: () => (record) => {
          if (existsSync('crashed')) return record;
          writeFileSync('crashed', '');
          process.exit(7);
        } });`,
      // Only the removal of the crashed worker from its group lets the new one start in time.
      'worker.properties':
        'session.timeout.ms=1800000\nrebalance.timeout.ms=1800000\nconsumer.session.timeout.ms=1800000\n',
      'source.properties': `${SOURCE}transforms=c\ntransforms.c.type=Crash\n`,
      'sink.json': SINK,
    });
    const connect =
      '--connect source.properties sink.json --connect-port 0 --connect-plugin crash.mjs --connect-worker worker.properties';
    const program = run(`start --memory -p 0 --testing --json ${connect}`);
    const { adminUrl, connectUrl } = JSON.parse(await find(program, /^(\{"bootstrapServers".*)$/m));
    await fetch(`${adminUrl}/testing/connectors/sink?ready=true&timeoutMs=60000`);
    write({ 'in.txt': 'a\n' });
    await expect.poll(() => read('out.txt'), POLL).toBe('a\n');
    expect(program.output).toContain(
      'the connect service failed and restarts now: its thread exited with code 7',
    );
    const ready = await fetch(`${adminUrl}/testing/connectors/sink?ready=true&timeoutMs=60000`);
    expect(await ready.json()).toMatchObject({ name: 'sink', tasks: [{ state: 'RUNNING' }] });
    expect((await fetch(`${adminUrl}/testing/connectors/absent`)).status).toBe(404);
    expect((await fetch(`${connectUrl}/connectors/source`)).status).toBe(200);
    expect(await program.stop()).toBe(0);
  });

  it('rejects an unreadable connector file before it creates a data directory', async () => {
    expect(await outputOf(run('start -p 0 --connect-port 0 --connect absent.json'))).toEqual([
      1,
      expect.stringContaining('cannot read absent.json'),
    ]);
    expect(existsSync(join(cwd, 'odradek-data'))).toBe(false);
  });
});

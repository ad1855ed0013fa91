/** Compares how Odradek's worker and Kafka's load the plug-ins of java-runtime/, and tests the reports about them. */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { listPlugins, readConfig } from '../../../src/console/connect/connector-configs.ts';
import { ensureHostJars } from '../../../src/platform/java/connect-jars.ts';
import { startTestBroker } from '../../../src/testing/index.ts';
import { Odradek } from '../../cli/program-process.ts';
import type { Json } from '../../connect/worker/herder/test-worker.ts';
import { type Cluster, recordsOf, startCluster } from './java-plugins/cluster.ts';
import { CACHE, installPlugin, QUICK_JVM } from './java-plugins/install.ts';
import { checkConnectorFile } from './java-plugins/worker-process.ts';

vi.setConfig({ testTimeout: 900_000 });

const directory = mkdtempSync(join(tmpdir(), 'odradek-java-runtime-'));
const pluginPath = join(directory, 'plugins');
const classes = join(directory, 'classes');
const VERSIONS = ['1.0.0', '2.0.0.Beta1', '2.0.0.Final'];
const REPORTER = {
  'connector.class': 'reporter.Reporter',
  load: 'other.TaggingConverter,Tagging,JsonConverter,other.TaggingConverter$Library,Absent',
  properties: 'user.language,file.encoding',
  transforms: 'stamp',
  'transforms.stamp.type': 'reporter.Reporter$Stamp',
  'value.converter': 'other.TaggingConverter',
  'value.converter.tag': 'a',
};

beforeAll(async () => {
  const driver = installPlugin('h2');
  const folder = join(import.meta.dirname, 'java-runtime');
  const sources = readdirSync(folder).map((it) => join(folder, it));
  const classPath = join(await ensureHostJars({ ...process.env, ...CACHE }), '*');
  execFileSync('javac', ['-J-XX:TieredStopAtLevel=1', '-cp', classPath, '-d', classes, ...sources]);
  const pack = (location: string, ...names: string[]) => {
    mkdirSync(join(pluginPath, location), { recursive: true });
    execFileSync('jar', ['cf', join(pluginPath, location, 'plugin.jar'), ...names], {
      cwd: classes,
    });
  };
  pack('other', 'other');
  for (const version of VERSIONS) {
    writeFileSync(join(classes, 'reporter.properties'), `version=${version}`);
    pack(version, 'reporter', 'reporter.properties');
    cpSync(driver, join(pluginPath, version), { recursive: true });
  }
});

afterAll(() => rmSync(directory, { recursive: true }));

async function reportOf(cluster: Cluster, name: string, settings: object) {
  await cluster.worker.create({ [name]: { ...REPORTER, ...settings } });
  const [record] = await recordsOf(cluster, name, 1);
  const { connector, tasks } = await cluster.worker.get(`/connectors/${name}/status`);
  const status = [connector.version, tasks[0].version];
  return { ...Object.fromEntries(record!.headers), converterSettings: record!.value, status };
}

/** Starts a standalone worker, and returns a function that finds the log lines about a connector. */
async function startLogging(connectors: Record<string, object>, timeoutMs: number) {
  const kafka = await startTestBroker();
  const cwd = mkdtempSync(join(directory, 'worker-'));
  const configs = Object.entries(connectors).map(([name, config]) => ({ name, ...config }));
  writeFileSync(join(cwd, 'connectors.json'), JSON.stringify(configs));
  const env = {
    ...process.env,
    ...CACHE,
    CONNECT_BOOTSTRAP_SERVERS: kafka.bootstrapServers,
    CONNECT_ODRADEK_JAVA_OPTIONS: QUICK_JVM.join(' '),
    CONNECT_ODRADEK_JAVA_TIMEOUT_MS: String(timeoutMs),
  };
  const args = ['connect', '--port', '0', '--plugin', pluginPath, 'connectors.json'];
  const program = new Odradek(args, { cwd, env });
  onTestFinished(async () => {
    program.signal('SIGTERM');
    await program.ended;
    await kafka.stop();
  });
  return (name: string) =>
    program.output
      .split('\n')
      .filter((it) => new RegExp(`(?:\\[|connector )${name}\\b`).test(it))
      .join('\n');
}

it("loads classes, versions and JDBC drivers as Kafka's worker does", async () => {
  const clusters = [
    await startCluster('odradek', pluginPath),
    await startCluster('kafka', pluginPath),
  ];
  const cases = [
    ['latest', {}, '2.0.0.Final', '2.0.0.Final'],
    ['pinned', { 'connector.plugin.version': '1.0.0' }, '1.0.0', '1.0.0'],
    [
      'mixed',
      { 'connector.plugin.version': '2.0.0.Beta1', 'transforms.stamp.plugin.version': '[1,1.5)' },
      '2.0.0.Beta1',
      '1.0.0',
    ],
  ] as const;
  for (const [name, settings, version, transform] of cases) {
    const [ours, theirs] = await Promise.all(clusters.map((it) => reportOf(it, name, settings)));
    expect.soft(theirs, name).toMatchObject({
      version,
      transform,
      constant: 'true',
      driver: 'org.h2.Driver',
      Tagging: 'other.TaggingConverter',
      'other.TaggingConverter$Library': 'ClassNotFoundException',
    });
    expect(ours, name).toEqual(theirs);
  }
  for (const { worker } of clusters) {
    const listed: Json[] = await worker.get('/connector-plugins');
    const own = listed.filter((it) => it.class === 'reporter.Reporter');
    expect(own.map((it) => it.version)).toEqual(VERSIONS);
    const absent = { ...REPORTER, 'connector.plugin.version': '3' };
    const { text } = await worker.send('PUT', '/connectors/absent/config', absent);
    expect(text).toContain(`available versions: [${VERSIONS.join(', ')}]`);
  }
});

it('lists a class once in the console, and hides a password that only its pinned version defines', async () => {
  const { worker } = await startCluster('odradek', pluginPath);
  await worker.create({ old: { ...REPORTER, 'connector.plugin.version': '1.0.0', pin: 'sesame' } });
  const call = async (method: string, path: string) => (await worker.send(method, path)).text;
  const user: Json = { service: async () => call };
  const { config } = await readConfig(user, { query: { name: 'old' } } as Json);
  expect(config['pin']).toBe('[hidden]');
  const { plugins } = await listPlugins(user);
  expect(plugins.filter((it) => it.className === 'reporter.Reporter')).toHaveLength(1);
});

it('applies CLASSPATH and the system properties of KAFKA_OPTS, but not its agents', async () => {
  vi.stubEnv(
    'KAFKA_OPTS',
    '-javaagent:absent.jar -Da=variable -Db=variable -Dfile.encoding=ISO-8859-1 -Duser.timezone=Asia/Tokyo',
  );
  vi.stubEnv('CLASSPATH', classes);
  onTestFinished(() => void vi.unstubAllEnvs());
  const options = { 'odradek.java.options': [...QUICK_JVM, '-Db=setting'].join(' ') };
  const cluster = await startCluster('odradek', pluginPath, options);
  const settings = { properties: 'a,b', 'value.converter.tag': 'ü🙂' };
  expect(await reportOf(cluster, 'variables', settings)).toMatchObject({
    a: 'variable',
    b: 'setting',
    defaults: 'ISO-8859-1 Asia/Tokyo',
    converterSettings: '{tag=ü🙂}',
    'other.TaggingConverter$Library': 'other.TaggingConverter$Library',
  });
});

it("warns of sinks that use the worker's internals, and gives the command when they fail", async () => {
  const sink = (name: string) => ({ 'connector.class': `other.${name}Sink`, topics: 'in' });
  const sinks = { plain: sink('Idle'), casts: sink('Casting'), reflects: sink('Reflecting') };
  const logOf = await startLogging(sinks, 300_000);
  for (const name of ['casts', 'reflects']) {
    await expect.poll(() => logOf(name)).toContain('the task has failed');
    expect(logOf(name)).toMatch(/the task has failed.*`odradek connect apache-kafka /);
    expect(logOf(name)).toMatch(/may not work in Odradek's worker.*Sink\$Intruder accesses/);
  }
  await expect.poll(() => logOf('plain')).toContain('running other.IdleSink');
  expect(logOf('plain')).not.toContain('internals');
});

it('reports a poll that hangs, and logs no warning for one that blocks while its source is idle', async () => {
  const waiter = (wait: string, empty = 0) => ({ 'connector.class': 'other.Waiter', wait, empty });
  const idle = { queue: waiter('queue'), socket: waiter('socket'), sleep: waiter('sleep', 20) };
  const hanging = {
    stalled: waiter('socket', 20),
    lock: waiter('lock'),
    deadlock: waiter('deadlock'),
  };
  const logOf = await startLogging({ ...idle, ...hanging }, 30_000);
  await expect
    .poll(() => logOf('stalled'))
    .toMatch(/warn.*appears to hang: earlier polls.*Reader\.accept/i);
  await expect.poll(() => logOf('lock')).toMatch(/warn.*appears to hang: .*lock .*holder/i);
  await expect
    .poll(() => logOf('deadlock'))
    .toMatch(/task has failed: poll is in a deadlock .*holder/);
  for (const name of Object.keys(idle)) {
    await expect.poll(() => logOf(name)).toContain('normal if the source is idle');
    expect(logOf(name)).not.toMatch(/warn|error/i);
  }
});

it('warns of a copy of a class that cannot be loaded, although another copy can', async () => {
  const broken = join(directory, 'broken');
  // Without reporter.properties, the class fails in its static initializer.
  cpSync(join(classes, 'reporter'), join(broken, '3.0.0', 'reporter'), { recursive: true });
  writeFileSync(join(directory, 'reporter.json'), JSON.stringify({ name: 'r', ...REPORTER }));
  const check = (...entries: string[]) =>
    checkConnectorFile(join(directory, 'reporter.json'), entries);
  expect(check(pluginPath)).not.toMatch(/Cannot load|may lose records/);
  expect(check(pluginPath, broken)).toContain(
    `Cannot load reporter.Reporter from ${join(broken, '3.0.0')}`,
  );
});

/** Every option and override either takes effect in a mode, or a line says why not. A new option needs a row here. */
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { newProgram } from '../../../src/cli/program.ts';
import { startTestBroker } from '../../../src/testing/index.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { MODES, type Mode, tryMode, writeModeFiles } from './try-mode.ts';

/**
 * The arguments, a decision for each of `MODES`, and the fact that shows the effect. The decisions are `+` (takes effect),
 * `w` (a warning names the option), `x` (refused), and `.` (the command has no such option). The groups of columns are:
 *
 *     plain config testing detach | children cluster | container print service | compose compose2 |
 *     run runCompose testcontainers | host
 */
// biome-ignore format: the decisions are aligned in columns.
const OPTIONS: readonly (readonly [args: string, decisions: string, fact: RegExp | null])[] = [
  ['--port 19092',                       '++++ ++ xxw xx +x+ +', /:19092/],
  ['--ports 19092,19093',                '++++ ++ xxx xx +xx +', /nodes: 2/],
  ['--host 127.0.0.2',                   '++++ ++ xxw xx +xx +', /^listeners=PLAINTEXT:..127.0.0.2/m],
  ['--admin-port 19644',                 '++++ ++ ++w xx +xx +', /admin.listener=127.0.0.1\\?:19644/],
  ['--console',                          '++++ ++ ++w xx +xx +', /odradek.console=true/],
  ['--registry http://r:1 --console',    '++++ ++ ++w xx +xx +', /console.registry=http/],
  ['--schema-registry',                  '++++ ++ +ww xx +xx +', /kind: 'schemaRegistry'/],
  ['--rest',                             '++++ ++ +ww xx +xx +', /kind: 'rest'/],
  ['--connect',                          '++++ ++ +ww xx +xx +', /kind: 'connect'/],
  ['--connect-port 18083',               '++++ ++ +ww xx +xx +', /port: 18083/],
  ['--connect-worker worker.properties', '++++ ++ +ww xx +xx +', /workerFile: 'worker/],
  ['--connect-plugin plugin.mjs',        '++++ ++ +ww xx +xx +', /plugin.mjs/],
  ['--data-dir other',                   '++++ ++ ++w ++ ++x x', /log.dirs=.*other/],
  ['--tier cold',                        '++++ ++ ++w xx +xx x', /storage.root=.*cold/],
  ['--memory',                           '++++ ++ ++w ++ ++x +', /odradek.memory=true/],
  ['--from snapshot',                    '++++ xx xxx xx +xx +', /hasSnapshot: true/],
  ['--topic orders',                     '++++ ++ +ww xx +xx +', /topics: . 'orders'/],
  ['--topics topics.json',               '++++ ++ +ww xx +xx +', /topics: . 'bills'/],
  ['--config other.properties',          '++++ ++ ++w xx +xx +', /num.partitions=5/],
  ['--brokers 3',                        '++++ ++ xxx xx +xx +', /nodes: 3/],
  ['--user alice:secret',                '++++ ++ xxx xx +xx +', /user_alice/],
  ['--tls',                              '++++ ++ xxx xx +xx +', /^listeners=SSL:/m],
  ['--override num.partitions=7',        '++++ ++ ++w ++ +++ +', /num.partitions(=|' => ')7/],
  ['--strict',                           '++++ ++ ++w ++ +++ +', /strict(=|: )true/],
  ['--short-waits',                      '++++ ++ ++w ++ +++ +', /short.?waits(=|: )true/i],
  ['--kafka-version 3.8',                '++++ ++ ++w ++ +++ +', /version(=|: ')3.8/i],
  ['--log-level error',                  '++++ ++ +w+ ++ +++ +', /logLevel: 'error'/],
  ['--testing',                          '++++ ++ +ww ++ ++x +', /hasControls: true/],
  ['--record trace',                     '++++ ++ +ww xx +xx x', /record: 'trace'/],
  ['--record-megabytes 5 --record t',    '++++ xx +ww xx +xx x', /recordMegabytes: 5/],
  ['--compose one.yaml',                 '+x++ xx xxx ++ ++x .', /service kafka1: server/],
  ['--compose-profile db',               'xxxx xx xxx ++ x+x .', /service db: other/],
  ['--compose-env-file db.env',          'xxxx xx xxx ++ x+x .', /service db: other/],
  ['--compose-skip cache',               'xxxx xx xxx ++ x+x .', /service cache: skipped/],
  ['--detach',                           '++++ ++ +xx ++ ... .', /detached: true/],
  ['--fresh',                            '++++ ++ xxx ++ ... .', /fresh: true/],
  ['--yes --fresh',                      '++++ ++ xxx ++ ... .', /yes: true/],
  ['--docker 39092 --docker-bind ::1',   '++++ ++ xxx xx ... .', /host.docker.internal:39092/],
  ['--docker-bind 127.0.0.3 --docker',   '++++ ++ xxx xx ... .', /DOCKER:..127.0.0.3:29092/],
  ['--with-parent',                      '+++x ++ +ww ++ ... .', /withParent: true/],
  ['--with-stdin',                       '+++x ++ +ww ++ ... .', /withStdin: true/],
  // All modes share the code that prints the addresses, which runs later.
  ['--json',                             '++++ ++ +ww ++ xxx .', null],
  ['--container',                        '++++ xx +++ xx ... .', null],
  ['--print-config',                     'xxxx xx +++ xx ... .', /^listeners=/m],
  ['--env SERVERS',                      '.... .. ... .. +++ .', /SERVERS/],
  ['--testcontainers',                   '.... .. ... .. +x+ .', /replacesAll: false/],
  ['--replace-all',                      '.... .. ... .. +++ .', /replacesAll: true/],
  ['--audit',                            '.... .. ... .. +++ .', /audit: \{/],
  ['--accept sendErrorIgnored --audit',  '.... .. ... .. +++ .', /accept: . 'sendErrorIgnored'/],
  ['--fail-on risk --audit',             '.... .. ... .. +++ .', /failOn: . 'risk'/],
  ['--worker w --audit',                 '.... .. ... .. ++x .', /worker: 'w'/],
  ['--expect-keys a:b --audit',          '.... .. ... .. ++x .', /field: 'key'/],
  ['--expect-values a:b --audit',        '.... .. ... .. ++x .', /field: 'value'/],
  ['--junit j.xml --audit',              '.... .. ... .. +++ .', /junitFile: 'j.xml'/],
  ['--github --audit',                   '.... .. ... .. +++ .', /isGitHub: true/],
  ['--chaos',                            '.... .. ... .. +++ .', /seed: \d/],
  ['--inject rollingRestart --chaos',    '.... .. ... .. +++ .', /namedKinds: . 'rollingRestart'/],
  ['--seed 7 --chaos',                   '.... .. ... .. +++ .', /seed: 7,/],
  ['--runs 3 --chaos',                   '.... .. ... .. +++ .', /runCount: 3/],
  ['--faults write-1-1 --seed 7 --chaos','.... .. ... .. +++ .', /only: . '/],
  ['--check',                            '.... .. ... .. +++ .', /budgetMs/],
  ['--exactly-once --check',             '.... .. ... .. +++ .', /isExactlyOnce: true/],
  ['--budget 1m --check',                '.... .. ... .. +++ .', /budgetMs: 60000,/],
];
const ALL_MODES = Object.keys(MODES) as Mode[];

const directory = temporaryDirectory('modes');
const formerDirectory = process.cwd();

beforeAll(async () => {
  process.chdir(directory);
  writeModeFiles();
  writeFileSync('other.properties', 'num.partitions=5\n');
  writeFileSync('worker.properties', '');
  writeFileSync('plugin.mjs', '');
  writeFileSync('topics.json', '{"bills":{}}');
  const broker = await startTestBroker();
  await (await broker.snapshot()).save('snapshot');
  await broker.stop();
});
afterAll(() => {
  process.chdir(formerDirectory);
  rmSync(directory, { recursive: true });
});

function flagsOf(name: string): string[] {
  const command = newProgram().commands.find((it) => it.name() === name)!;
  return command.options.filter((it) => !it.hidden).map((it) => it.long!);
}

describe('options', () => {
  it('each option of start and run has a decision for each mode', () => {
    const decided = OPTIONS.map(([args]) => args.split(' ')[0]);
    expect(new Set(decided)).toEqual(new Set([...flagsOf('start'), ...flagsOf('run')]));
  });

  it('restart and host have no option that describes a broker', () => {
    expect(flagsOf('restart')).toEqual(['--fresh', '--yes', '--json']);
    expect(flagsOf('host')).toEqual(['--with-parent', '--with-stdin']);
  });

  it.each(OPTIONS)(
    '%s takes effect in each mode, or a line says why not',
    async (text, decisions, fact) => {
      const args = text.split(' ');
      let found = '';
      for (const mode of ALL_MODES) {
        const { error, warnings, facts } = await tryMode(mode, args);
        if (error !== null) found += error.includes('unknown option') ? '.' : 'x';
        else if (warnings.some((it) => new RegExp(`${args[0]} .*(ignored|no effect)`).test(it)))
          found += 'w';
        else found += fact === null || fact.test(facts.join('\n')) ? '+' : '?';
      }
      expect(found).toBe(decisions.replaceAll(' ', ''));
    },
  );
});

/** Another value for each config that a mode or an option sets, unless it is a number or a boolean. */
const OTHER_VALUES: Readonly<Record<string, string>> = {
  listeners: 'PLAINTEXT://127.0.0.1:19092',
  'advertised.listeners': 'PLAINTEXT://localhost:19092',
  'listener.security.protocol.map':
    'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_SSL:SASL_SSL,OTHER:SSL',
  'inter.broker.listener.name': 'PLAINTEXT',
  'security.inter.broker.protocol': 'PLAINTEXT',
  'log.dirs': 'elsewhere',
  'log.dir': 'elsewhere',
  'metadata.log.dir': 'elsewhere',
  'process.roles': 'broker',
  'controller.listener.names': 'QUORUM',
  'controller.quorum.voters': '1@localhost:19093',
  'controller.quorum.bootstrap.servers': 'localhost:19093',
  'zookeeper.connect': 'elsewhere:2181',
  'zookeeper.session.timeout.ms': '1',
  'group.consumer.heartbeat.interval.ms': '6000',
  'group.share.heartbeat.interval.ms': '6000',
  'group.streams.heartbeat.interval.ms': '6000',
  'super.users': 'User:bob',
  'sasl.enabled.mechanisms': 'SCRAM-SHA-512,PLAIN',
  'sasl.mechanism.inter.broker.protocol': 'SCRAM-SHA-512',
  'sasl.mechanism.controller.protocol': 'SCRAM-SHA-512',
  'odradek.memory': 'false',
  'odradek.fetch.early.response': 'true',
  'odradek.cluster.id': 'MkU3OEVBNTcwNTJENDM2Qg',
  'odradek.kafka.version': '3.9',
  'odradek.admin.listener': '127.0.0.1:19645',
  'odradek.console.registry': 'http://elsewhere:1',
};

describe('overrides', () => {
  // The first three start no node here, and the others build their configs exactly as another mode does.
  const omitted: readonly Mode[] = [
    'print',
    'service',
    'testcontainers',
    'detach',
    'testing',
    'runCompose',
  ];
  const OWN = '--strict --short-waits --kafka-version 3.8 --data-dir other';
  const cases: readonly (readonly [Mode, string])[] = [
    ...ALL_MODES.filter((it) => !omitted.includes(it)).map((it) => [it, ''] as const),
    [
      'plain',
      `${OWN} --admin-port 19644 --console --registry http://r:1 --docker --docker-bind 127.0.0.1`,
    ],
    ['children', OWN],
    ['container', OWN],
    ['compose', OWN],
  ];

  it.each(cases)(
    'an override of a config that %s %s sets is applied, or a line names it',
    async (mode, text) => {
      const args = text.split(' ').filter(Boolean);
      const usual = (await tryMode(mode, args)).config!.staticProperties;
      const silent: string[] = [];
      const bare = (await tryMode(mode, [])).config!.staticProperties;
      const keys =
        args.length === 0
          ? [...usual.keys(), ...Object.keys(OTHER_VALUES)]
          : [...usual.keys()].filter((it) => usual.get(it) !== bare.get(it));
      expect(keys).not.toEqual([]);
      for (const key of new Set(keys)) {
        const value = OTHER_VALUES[key] ?? changed(key, usual.get(key)!);
        const { error, warnings, config } = await tryMode(mode, [...args, '-o', `${key}=${value}`]);
        const actual =
          key === 'log.dir' ? config?.logDirs.join() : config?.staticProperties.get(key);
        const isLost = key.includes('log.dir') && config?.boolean('odradek.memory');
        const hasOtherRoles = key === 'process.roles' && actual !== value;
        const isApplied =
          value.split(',').every((it) => actual?.includes(it)) && !isLost && !hasOtherRoles;
        if (!isApplied && error === null && !warnings.some((it) => it.includes(key)))
          silent.push(key);
        // The next test expects the warning that this override defeats --short-waits.
        if (isApplied && !(key === 'odradek.short.waits' && args.includes('--short-waits')))
          expect(warnings.join('\n')).not.toContain(`--override ${key}`);
      }
      expect(silent).toEqual([]);
    },
  );

  it.each([
    [
      '--user a:b',
      'listener.name.sasl_plaintext.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required user_c="d";',
    ],
    ['--user a:b', 'listener.security.protocol.map=SASL_PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT'],
    ['--tls', 'listener.security.protocol.map=SSL:PLAINTEXT,CONTROLLER:PLAINTEXT'],
    ['--tls', 'listener.name.ssl.ssl.keystore.key=other'],
    ['--short-waits', 'odradek.short.waits=false'],
    ['--tier cold', 'remote.log.storage.system.enable=false'],
    ['--tier cold', 'rsm.config.storage.root=elsewhere'],
  ])('a warning says that %s loses its effect with the override %s', async (text, override) => {
    const args = text.split(' ');
    const { error, warnings } = await tryMode('plain', [...args, '-o', override]);
    expect(error).toBeNull();
    expect(warnings).toContain(
      `--override ${override.split('=')[0]} replaces what ${args[0]} has set`,
    );
  });

  it.each([
    ['children', '--user a:b --tls -o super.users=User:a -o sasl.enabled.mechanisms=PLAIN'],
    ['plain', '--tier cold -o remote.log.storage.system.enable=true --data-dir d -o log.dirs=d'],
    [
      'plain',
      '-o config.providers=env -o config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider -o broker.rack=$' +
        '{env:PATH}',
    ],
    [
      'container',
      '-o KAFKA_NUM_PARTITIONS=3 -o listeners=PLAINTEXT://:9092,, -o authorizer.class.name=kafka.security.authorizer.AclAuthorizer',
    ],
  ] as const)('%s does not warn about %s', async (mode, text) => {
    expect(await tryMode(mode, text.split(' '))).toMatchObject({ error: null, warnings: [] });
  });

  it.each(['children', 'compose'] as const)(
    'odradek.memory=true keeps %s from using a data directory',
    async (mode) => {
      const memory = ['-o', 'odradek.memory=true'];
      expect((await tryMode(mode, memory)).config!.boolean('odradek.memory')).toBe(true);
      expect((await tryMode(mode, ['-d', 'unused', ...memory])).error).toContain(
        '--data-dir cannot be combined with --override odradek.memory',
      );
    },
  );

  it("--log-level takes precedence over a container's variable", async () => {
    const levelOf = async (...args: string[]) =>
      /logLevel: '(\w+)'/.exec(
        (await tryMode('container', ['KAFKA_LOG4J_ROOT_LOGLEVEL=ERROR', ...args])).facts.join(),
      )![1];
    expect([await levelOf(), await levelOf('--log-level', 'info')]).toEqual(['error', 'info']);
  });

  it('--tls stores its certificate in log.dir', async () => {
    await tryMode('plain', ['--tls', '-o', 'log.dir=single']);
    expect([existsSync('single/ca.pem'), existsSync('ca.pem')]).toEqual([true, false]);
  });
});

function changed(key: string, value: string): string {
  if (/^\d+$/.test(value)) return String(Number(value) + 1);
  if (value === 'true' || value === 'false') return String(value === 'false');
  throw new Error(`add another value for ${key} to OTHER_VALUES`);
}

/** Tests what the services get of a mount that holds Kafka's data, and what the user is told about that. */
import { symlinkSync } from 'node:fs';
import { join, relative } from 'node:path';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { dataAccessOf } from '../../../src/containers/docker/hidden-data.ts';
import { broker, plan, ZOOKEEPER } from './planned-project.ts';

const BITNAMI = { image: 'bitnami/kafka:3.6', volumes: ['./queue:/bitnami/kafka'] };
const CONFLUENT = { image: 'confluentinc/cp-kafka', volumes: ['data:/var/lib/kafka/data'] };
const DATA = { 'queue/data/meta.properties': '', 'queue/data/orders-0/0.log': '' };
const CONFIG = 'queue/config/server.properties';

type Mount = { type: string; source: string; target: string; read_only?: boolean };

/** Returns the read-only mounts that the generated file adds to a service, as `SOURCE:TARGET`. */
function restoredIn(name: string, { textFor, project }: ReturnType<typeof plan>): string[] {
  const mounts: Mount[] = parse(textFor(false)).services[name].volumes;
  return mounts
    .filter((it) => it.type === 'bind' && it.read_only)
    .map((it) => `${relative(project.directory, it.source).replaceAll('\\', '/')}:${it.target}`);
}

it("brings back the config and the script beside Kafka's data, and has the broker read the config", () => {
  const init = {
    ...BITNAMI,
    depends_on: ['queue'],
    volumes: ['./queue:/s'],
    command: 'bash /s/a.sh',
  };
  const planned = plan(
    { queue: BITNAMI, init },
    { ...DATA, [CONFIG]: 'num.partitions=6', 'queue/a.sh': 'kafka-topics.sh --list' },
  );
  expect(restoredIn('init', planned)).toEqual(['queue/a.sh:/s/a.sh', 'queue/config:/s/config']);
  expect(restoredIn('queue', planned)).toContain(`${CONFIG}:/mnt/shared/config/server.properties`);
  expect(planned.notes('up')).not.toContain('warning');
});

it('brings back a seed inside the data directory, but nothing that a server has written', () => {
  const names =
    'meta.properties .lock recovery-point-offset-checkpoint a-0/0.log b-1.0f-delete/0.log seed.json';
  const files = Object.fromEntries(names.split(' ').map((it) => [`data/${it}`, '']));
  const kafka = { ...CONFLUENT, volumes: ['./data:/var/lib/kafka/data'] };
  expect(restoredIn('kafka', plan({ kafka }, files))).toEqual([
    'data/seed.json:/var/lib/kafka/data/seed.json',
  ]);
});

it('does not bring back the data of a broker that the file no longer has', () => {
  const files = { ...DATA, 'queue/old/meta.properties': '', 'queue/old/a-0/0.log': '' };
  expect(restoredIn('queue', plan({ queue: BITNAMI }, files))).toEqual([]);
});

it.each<[string, object, object, string]>([
  [
    'a config that describes the node',
    { queue: BITNAMI },
    { [CONFIG]: 'node.id=7' },
    'queue does not read /bitnami/kafka/config/server.properties',
  ],
  ['a jar', { queue: BITNAMI }, { 'queue/a.jar': '' }, 'queue does not read /bitnami/kafka/a.jar'],
  [
    'an entry that a helper would change, and may read',
    {
      queue: BITNAMI,
      fix: {
        image: 'busybox',
        command: 'sh -c "chown -R 1001 /a; tar c /a"',
        volumes: ['./queue:/a'],
      },
    },
    { 'queue/b.txt': '' },
    'fix does not get /a/b.txt',
  ],
  [
    'a file in a named volume',
    {
      queue: {
        ...BITNAMI,
        volumes: ['data:/bitnami'],
        environment: { KAFKA_CFG_SSL_KEYSTORE_LOCATION: '/bitnami/a.jks' },
      },
    },
    {},
    'queue does not get /bitnami/a.jks',
  ],
  [
    "a file of any type in a named volume, outside Kafka's directory",
    {
      queue: {
        ...BITNAMI,
        volumes: ['data:/bitnami'],
        environment: { KAFKA_CFG_SSL_KEYSTORE_LOCATION: '/bitnami/a.p12' },
      },
    },
    {},
    'queue does not get /bitnami/a.p12',
  ],
])('replaces the broker, and warns of %s', (_, services, files, text) => {
  const { outcomes, notes } = plan(services, { ...DATA, ...files });
  expect(outcomes['queue']).toBe('broker, as Kafka 3.6');

  expect(notes('up')).toContain(
    `warning: ${text}, in a mount with Kafka's data. To run real Kafka instead:\n    odradek compose --keep queue -p shop`,
  );
});

const IN_CONFIG = `${CONFIG}:/a/config/server.properties`;
const SEEDS = { ...DATA, [CONFIG]: '', 'queue/seed.json': '', 'queue/fix.sh': 'chown -R 1 /a' };
const [ON_CONFIG, ON_SCRIPT, ON_SEED] = ['config', 'fix.sh', 'seed.json'].map(
  (it) => `queue/${it}:/a/${it}`,
);

function withHelper(script: string, fields: object = {}): ReturnType<typeof plan> {
  const fix = {
    image: 'busybox',
    volumes: ['./queue:/a'],
    command: ['sh', '-c', script],
    ...fields,
  };
  return plan({ queue: BITNAMI, fix }, SEEDS);
}

it.each<[string, (string | undefined)[], object?]>([
  ['chown -R 1001:1001 /a', []],
  ['date; chown -R $$(id -u):`id -g` /a; sync', []],
  ['cd /a && chown -R "$$(stat -c %u "$$(pwd)")" "$$PWD"', []],
  ['chown -R 1 $${DIR:-/a}', []],
  ['mkdir -p /a/data /a/config && chown -R 1001:1001 /a && ls -l /a/config', []],
  ['chown -R 1001:1001 .', [], { working_dir: '/a' }],
  ['cd /a/ && chmod --recursive g+w *', []],
  ['D=/a; chgrp -R 0 "$$D"', []],
  ['chown -R 1 $$DIR', [], { environment: { DIR: '/a' } }],
  ['find /a -type d -exec chmod 755 {} +', []],
  ['for d in data config; do chown -R 1 /a/$$d; done', [ON_SCRIPT, ON_SEED]],
  ['chown 1 /a/{data,config}', [IN_CONFIG, ON_SCRIPT, ON_SEED]],
  ['mkdir -p /a/config/certs', [IN_CONFIG, ON_SCRIPT, ON_SEED]],
  ['cp /b/new /a/config/ && seed', [IN_CONFIG, ON_SCRIPT, ON_SEED]],
  [
    'for f in /a/*.json; do echo "==> $$f; rm /a/config"; cat "$$f"; done',
    [ON_CONFIG, ON_SCRIPT, ON_SEED],
  ],
  ['[ -f /a/seed.json ] || echo 1 > /a/seed.json; seed', [ON_CONFIG, ON_SCRIPT, ON_SEED]],
  ['cp -n /b /a/seed.json; cat /a/seed.json', [ON_CONFIG, ON_SCRIPT, ON_SEED]],
  ['sh -c "true && chown -R 1 /a"', []],
  ['echo a=1 >>/a/config/server.properties 2>&1', [ON_SCRIPT, ON_SEED]],
  ['cp /b/seed.json /a/ && rm /a/*.sh', [ON_CONFIG]],
  ['mkdir -p /a/config /a/data && chown -R 1 /a/data /another', [ON_CONFIG, ON_SCRIPT, ON_SEED]],
])('a helper that runs %s gets only %j, and no warning', (script, expected, fields = {}) => {
  const planned = withHelper(script, fields);
  expect(restoredIn('fix', planned)).toEqual(expected);
  expect(planned.notes('up')).not.toContain('warning');
});

it.each([
  ['chown -R 1 /a/data /a/config', ['/a', '/a/config', '/a/data']],
  ['mkdir -p /a/data /a/config/new', ['/a', '/a/config']],
  ['rm -rf /a/* && chown -R 1 /a', ['/a']],
])('a helper that runs %s finds the empty directories %j', (script, expected) => {
  expect(withHelper(script).merged('fix').tmpfs.toSorted()).toEqual(expected);
});

it.each([
  ['/a/fix.sh', ON_SCRIPT, '/a/fix.sh'],
  ['chown -R 1 /a && curl -d @/a/seed.json b', ON_SEED, '/a/seed.json'],
  ['echo 1 > /a/seed.json; cat /a/seed.json', ON_SEED, '/a/seed.json'],
  ['cd /a; chown -R 1 .; cat *.json', ON_SEED, '/a/seed.json'],
])('a helper that runs %s gets %s, with a warning that it is read-only', (script, mount, entry) => {
  const planned = withHelper(script);
  expect(restoredIn('fix', planned)).toContain(mount);
  expect(planned.notes('up')).toContain(`cannot change the read-only ${entry}, in a mount`);
});

it.each<[string, object, string | undefined]>([
  ['cat /s/access.log /s/2026/a.json', {}, '/s/2026, /s/access.log'],
  ['cd /s; for f in *; do cat $$f; done', {}, '/s/2026, /s/access.log, /s/batch-1, /s/kafka'],
  ['seed', { environment: { SEED: '/s/batch-1/a.json' } }, '/s/batch-1'],
  ['cat /s/myid /s/version-2/log.1 /s/absent.log; ls /s/kafka', {}, undefined],
])(
  'seeds with names like data stay hidden, and %s with %j warns of %s',
  (script, fields, named) => {
    const names = 'access.log 2026/a.json batch-1/a.json kafka/a.json myid version-2/log.1';
    const seed = {
      image: 'busybox',
      volumes: ['./data:/s'],
      command: ['sh', '-c', script],
      ...fields,
    };
    const planned = plan(
      {
        zookeeper: { image: 'zookeeper:3.8', volumes: ['./data:/data'] },
        queue: broker('queue'),
        seed,
      },
      Object.fromEntries(names.split(' ').map((it) => [`data/${it}`, ''])),
    );
    expect(restoredIn('seed', planned).filter((it) => !it.includes('version-2'))).toEqual([]);
    expect(/seed does not get (.*), in a mount/.exec(planned.notes('up'))?.[1]).toBe(named);
  },
);

it('mounts each entry so that Docker never creates a missing one on the host', () => {
  const { textFor } = plan({ queue: BITNAMI }, { ...DATA, 'queue/a\u007f.json': '' });
  expect(textFor(false)).not.toContain('\u007f');
  expect(parse(textFor(false)).services.queue.volumes).toContainEqual(
    expect.objectContaining({
      target: '/bitnami/kafka/a\u007f.json',
      bind: { create_host_path: false },
    }),
  );
});

it('warns of a symbolic link, which could lead to the data', () => {
  const planned = plan({ queue: BITNAMI }, DATA);
  symlinkSync('data', join(planned.project.directory, 'queue/current'));
  expect(restoredIn('queue', planned)).toEqual([]);
  expect(planned.notes('up')).toContain('queue does not get /bitnami/kafka/current');
});

it.each<[object]>([
  [{ kafka: CONFLUENT }],
  [{ queue: BITNAMI }],
  [
    {
      queue: {
        ...BITNAMI,
        volumes: ['data:/bitnami'],
        environment: { KAFKA_CFG_LOG_DIRS: '/bitnami/kafka/data' },
      },
    },
  ],
  [
    {
      kafka: CONFLUENT,
      fix: { image: 'busybox', command: 'chown -R 1000 /a/b', volumes: ['data:/a'] },
    },
  ],
])('does not warn of the ordinary mounts of %j', (services) => {
  expect(plan(services, DATA).notes('up')).not.toContain('warning');
});

it.each([
  [['sh', '-c', 'export STORE=/d/certs/a.jks; seed']],
  [['sh', '-c', 'STORE=/d/certs/a.jks seed']],
  [['env', 'STORE=/d/certs/a.jks', 'seed']],
  [['--store=/d/certs/a.jks']],
])('warns of a file in a hidden volume that only a variable or an option names: %j', (command) => {
  const seed = { image: 'busybox', volumes: ['data:/d'], command };
  const { plans } = plan({ zookeeper: ZOOKEEPER, kafka: broker('kafka', {}, CONFLUENT), seed });
  expect(dataAccessOf(plans.at(-1)!, plans, '/').withheld).toEqual(['/d/certs/a.jks']);
});

it("names each service that still mounts Kafka's data, also without the table", () => {
  const { notes } = plan(
    {
      ...{ kafka: CONFLUENT, queue: BITNAMI },
      prepare: { image: 'node', volumes: ['data:/data'] },
      app: { build: '.', volumes: ['.:/app'] },
      db: { image: 'postgres', volumes: ['rows:/data'] },
    },
    DATA,
  );
  expect(notes('up')).toMatch(/^prepare +node +still mounts Kafka's data at \/data$/m);
  expect(notes('up')).toMatch(/^app .* still mounts Kafka's data at \/app\/queue\/data$/m);
  expect(notes('up')).not.toMatch(/^db/m);
  expect(notes('run prepare')).toBe("odradek: prepare still mounts Kafka's data at /data");
});

it.each(['run --rm app', 'watch', 'start'])(
  '%s says that it starts a broker that keeps its image',
  (line) => {
    const services = { kafka: CONFLUENT, app: { build: '.', depends_on: ['kafka'] } };
    expect(plan(services, {}, ['kafka']).notes(line)).toBe(
      'odradek: kafka runs real Kafka, because --keep or ODRADEK_KEEP names it',
    );
    expect(plan(services).notes(line)).toBe('');
  },
);

it.each<[string[], object, string[]]>([
  [
    ['a', 'b', 'c'],
    { KAFKA_AUTHORIZER_CLASS_NAME: 'kafka.security.authorizer.AclAuthorizer' },
    ['a'],
  ],
  [['a', 'b'], {}, ['a', 'b']],
  [['a', 'b', 'c'], {}, []],
  [['a'], {}, []],
])(
  'of the brokers %j with %j, the table says that %j cannot fail over',
  (names, variables, expected) => {
    const brokers = Object.fromEntries(names.map((it) => [it, broker(it, variables)]));
    const table = plan({ zookeeper: ZOOKEEPER, ...brokers }).notes('up');
    expect(table.match(/^\w+(?= .*cannot fail over)/gm) ?? []).toEqual(expected);
  },
);

it('keeps a broker whose hook pre_start runs a missing program', () => {
  const outcomeWith = (command: string) =>
    plan({ kafka: { ...CONFLUENT, pre_start: [{ command }] } }).outcomes['kafka'];
  expect(outcomeWith('jcmd 1')).toBe("kept: it runs jcmd, which Odradek's image cannot run");
  expect(outcomeWith('sleep 1')).toMatch(/^broker/);
});

it('replaces a broker whose hook pre_stop runs a missing program, and drops the hook', () => {
  const planWith = (command: string) => plan({ kafka: { ...CONFLUENT, pre_stop: [{ command }] } });
  const [missing, present] = [planWith('jcmd 1'), planWith('sleep 1')];
  expect(missing.outcomes['kafka']).toMatch(/^broker.*without pre_stop, which runs jcmd$/);
  expect(missing.merged('kafka').stopHooks).toBeUndefined();
  expect(present.merged('kafka').stopHooks).toEqual([['sleep', '1']]);
});

/** Tests what becomes of a broker's records over several commands of `odradek compose`. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { compose, type Docker, removeFakeDocker } from './fake-docker.ts';

const DATA = '/var/lib/kafka/data';
const CONFLUENT = { image: 'confluentinc/cp-kafka' };
/** Kafka would keep its records in the container's layer. */
const APACHE = { image: 'apache/kafka:4.0.0' };
const OTHERS = { app: { image: 'node', depends_on: ['kafka'] }, db: { image: 'postgres' } };
/** Later releases read these labels. */
const LABELS = ['generation', 'definition', 'definition.compose-version', 'definition.source'];

afterEach(removeFakeDocker);

const fieldOf = (generated: string, key: string): string =>
  new RegExp(`"${key}":"([^"]*)"`).exec(generated)?.[1] ?? '';

/** Returns the line of `docker ps` for the broker's container that a generated file creates. */
function containerOf(generated: string, state = 'exited'): string {
  const labels = LABELS.map((it) => fieldOf(generated, `odradek.${it}`));
  const replaces = fieldOf(generated, 'odradek.replaces');
  return `${['shop-kafka-1', 'ours', state, 'kafka', replaces, 'False', ...labels].join('\t')}\n`;
}

/** Compose's hash follows the size of the service. */
function withBroker(kafka: object, docker: Docker = {}): Docker {
  const hash = String(JSON.stringify(kafka).length).padStart(64, '0');
  return { services: { kafka, ...OTHERS }, hash, ...docker };
}

/** Each step is a command and the broker's service. Resolves to whether each step after the first discards the records. */
async function discards(...steps: [string, object, Docker?][]): Promise<boolean[]> {
  const results: boolean[] = [];
  let last = '';
  for (const [line, kafka, docker] of steps) {
    const stopped = last && containerOf(last);
    const { generated, notes, error } = await compose(
      line,
      withBroker(kafka, { stopped, ...docker }),
    );
    expect(error).toBe('exit 0');
    const [before, now] = [last, generated].map((it) => fieldOf(it, 'ODRADEK_DATA_GENERATION'));
    expect(fieldOf(generated, 'odradek.generation')).toBe(now);
    expect(fieldOf(generated, 'ODRADEK_LOG_DIR')).toBe('/var/lib/odradek/data');
    expect(generated).not.toContain('ODRADEK_DATA_VOLATILE');
    expect(notes.includes('kafka loses its records'), notes).toBe(before !== now);
    if (last !== '') results.push(before !== now);
    last = generated;
  }
  return results;
}

const CHANGED = { ...APACHE, mem_limit: '1g' };

it('the records go once for each change of the service, and for no other command', async () => {
  const steps = await discards(
    ['up', APACHE],
    ['up', APACHE],
    ['up', CHANGED],
    ['up', CHANGED],
    ['run app', CHANGED],
    ['create', APACHE],
    ['up --force-recreate', APACHE],
    ['up', APACHE],
  );
  expect(steps).toEqual([false, true, false, false, true, true, false]);
});

it.each<[string, object, Docker?]>([
  ['up', CHANGED, { hash: 'unknown' }],
  ['run --later db', CHANGED],
  ['run db', { ...CHANGED, profiles: ['kafka'] }],
])(
  '%s, which may not recreate the broker %j, leaves the decision to the next command',
  async (...step) => {
    expect(await discards(['up', APACHE], step, ['up', CHANGED])).toEqual([false, true]);
  },
);

it('a named volume of a broker without a container gets a new generation only if Kafka would start empty', async () => {
  const kafka = { ...CONFLUENT, volumes: [`data:${DATA}`] };
  const command = ['bash', '-c', `rm -rf ${DATA}/*; /etc/confluent/docker/run`];
  for (const [service, isRenewed] of [
    [kafka, false],
    [{ ...kafka, command }, true],
  ] as const) {
    const { generated } = await compose('up', withBroker(service));
    expect(generated.includes('ODRADEK_DATA_GENERATION')).toBe(isRenewed);
    expect(generated).toContain('"source":"odradek-kafka","target":"/var/lib/odradek"');
  }
});

it.each<[string, object, boolean, string | undefined]>([
  ['up -V', CONFLUENT, true, 'its anonymous volumes are renewed'],
  ['up --no-recreate --scale kafka=0', CONFLUENT, true, 'its container is removed'],
  ['up', { ...CONFLUENT, volumes: [`data:${DATA}`] }, true, 'its data now lies in a named volume'],
  ['up', { ...CONFLUENT, volumes: [`data:${DATA}`] }, false, undefined],
  ['--keep kafka up', CONFLUENT, true, 'it gets its own image again'],
  ['up', CONFLUENT, true, undefined],
  ['up --scale kafka=1', CONFLUENT, true, undefined],
  ['up -V db', CONFLUENT, true, undefined],
  ['up --always-recreate-deps app', CONFLUENT, true, undefined],
  ['up -V --always-recreate-deps app', CONFLUENT, true, 'its anonymous volumes are renewed'],
])(
  '%s with the broker %j and an anonymous volume (%s) warns that the records go because %s',
  async (line, kafka, hasAnonymousVolume, reason) => {
    const stopped = containerOf((await compose('up', withBroker(CONFLUENT))).generated);
    const { notes } = await compose(line, withBroker(kafka, { stopped, hasAnonymousVolume }));
    const expected = reason === undefined ? [] : [expect.stringContaining(reason)];
    expect(notes.match(/kafka loses .*/g) ?? []).toEqual(expected);
  },
);

it.each<[string[], object, boolean]>([
  [[`./data:${DATA}`], {}, true],
  [[`./data:${DATA}`, 'other:/var/lib/kafka/data/old'], {}, true],
  [[`data:${DATA}`], { external: true }, true],
  [[`data:${DATA}`], {}, false],
  [[`data:${DATA}`, `./backup:${DATA}/backup`], {}, false],
])(
  'down --volumes keeps the records of a broker with %j and the volume %j: %s',
  async (volumes, data, isKept) => {
    const docker = { declaredVolumes: { data, other: {} }, volumes: ['shop_odradek-kafka'] };
    const { generated, notes } = await compose(
      'down -v',
      withBroker({ ...CONFLUENT, volumes }, docker),
    );
    expect(generated).toContain(`"odradek-kafka": ${isKept ? '{external: true}' : '{}'}`);
    expect(notes.includes('docker volume rm shop_odradek-kafka')).toBe(isKept);
  },
);

it.each<[string, Docker, string[]]>([
  ['run app', {}, ['up', 'run']],
  ['run app', { failing: 'run' }, ['up', 'run', 'start']],
  ['run --later app', {}, ['up', 'start', 'run']],
  ['run app', { interrupted: 'up' }, ['up']],
])(
  '%s with %j starts a broker that it has recreated, unless it is interrupted: %j',
  async (line, docker, expected) => {
    const { generated } = await compose('up', withBroker(CONFLUENT));
    const [stopped = '', later = ''] = ['running', 'created'].map((it) =>
      containerOf(generated, it),
    );
    const { commands } = await compose(line, withBroker(CONFLUENT, { stopped, later, ...docker }));
    expect(commands.map((it) => it.split(' ')[0])).toEqual(expected);
  },
);

it('an env_file in Latin-1 changes neither the image nor the records of a broker', async () => {
  const file = join(temporaryDirectory(), 'kafka.env');
  const generatedWith = async (encoding: BufferEncoding): Promise<string> => {
    writeFileSync(file, '# Köln\nKAFKA_BROKER_RACK=Köln\n', encoding);
    return (await compose('up', withBroker({ ...APACHE, env_file: file }))).generated;
  };
  const expected = await generatedWith('utf8');
  expect(expected).toContain('"image":"ours"');
  expect(await generatedWith('latin1')).toBe(expected);
});

describe('a broker that Odradek does not replace', () => {
  const kafka = { ...CONFLUENT, command: ['sh', '-c', 'python3 -V; /etc/confluent/docker/run'] };
  const stoppedWith = (image: string, replaces = CONFLUENT.image): Docker => ({
    stopped: `shop-kafka-1\t${image}\texited\tkafka\t${replaces}\n`,
  });

  it.each(['up', 'run app'])('keeps the container of another version from %s', async (line) => {
    const { commands, error } = await compose(line, withBroker(kafka, stoppedWith('earlier')));
    expect(commands).toEqual([]);
    expect(error).toMatch(/kafka would get its own image: it runs python3.*--keep kafka /s);
  });

  it.each([
    [true, 'up was not run, because kafka would get its own image'],
    [false, 'exit 0'],
  ])('and takes for a set-up container is guarded if it has records (%s)', async (has, error) => {
    const setUp = { ...CONFLUENT, command: ['sh', '-c', 'python3 start.py'] };
    const docker = { ...stoppedWith('earlier'), hasAnonymousVolume: has };
    expect((await compose('up', withBroker(setUp, docker))).error).toContain(error);
  });

  it.each<[string, Docker]>([
    ['up', stoppedWith('ours')],
    ['up', stoppedWith(CONFLUENT.image, '')],
    ['up', { volumes: ['shop_odradek-kafka'] }],
    ['--keep kafka up', stoppedWith('earlier')],
    ['up db', stoppedWith('earlier')],
    ['up --no-recreate', stoppedWith('earlier')],
    ['run kafka', stoppedWith('earlier')],
    ['start', stoppedWith('earlier')],
    ['down', stoppedWith('earlier')],
  ])('is no obstacle to %s with %j', async (line, docker) => {
    expect((await compose(line, withBroker(kafka, docker))).error).toBe('exit 0');
  });
});

const BITNAMI_RUN = {
  image: 'bitnami/kafka:3.7',
  command: '/run.sh',
  environment: { KAFKA_CFG_PROCESS_ROLES: 'broker,controller' },
  volumes: ['data:/bitnami/kafka'],
};

it.each<[object, Docker, boolean]>([
  [{}, {}, true],
  [{}, { volumes: ['shop_data'] }, false],
  [BITNAMI_RUN, {}, true],
  [BITNAMI_RUN, { volumes: ['shop_data'] }, false],
  [{}, { volumes: ['shop_data', 'shop_odradek-kafka'] }, true],
  [{ ports: ['9092:9092'] }, { volumes: ['shop_data'] }, true],
  [{ command: ['sh', '-c', 'exec /etc/confluent/docker/run'] }, { volumes: ['shop_data'] }, true],
])(
  'a broker that earlier releases may not have recognized, with %j and %j, is replaced: %s',
  async (fields, docker, expected) => {
    const command = ['sh', '-c', 'D=/etc/confluent/docker; exec $$D/run'];
    const kafka = { ...CONFLUENT, command, volumes: [`data:${DATA}`], ...fields };
    const given = withBroker(kafka, { declaredVolumes: { data: {} }, ...docker });
    const { generated, error } = await compose('up', given);
    expect([generated.includes('"image":"ours"'), error]).toEqual([expected, 'exit 0']);
  },
);

describe("Debezium's broker, whose image earlier releases ran,", () => {
  const real = 'shop-kafka-1\tdebezium/kafka\texited\tkafka\t\n';
  const ours = 'shop-kafka-1\tours\texited\tkafka\tdebezium/kafka\n';

  it.each<[string, string, Docker, boolean]>([
    ['up', 'data', {}, true],
    ['up', 'data', { stopped: real }, false],
    ['up', 'data', { stopped: 'shop-db-1\tpostgres\texited\tdb\t\n', volumes: ['other'] }, true],
    ['up', 'data', { volumes: ['other', 'shop_data'] }, false],
    ['up', 'data', { volumes: ['shop_data'], stopped: ours }, true],
    ['up', 'data', { volumes: ['shop_data', 'shop_odradek-kafka'] }, true],
    ['--replace kafka up', 'data', { volumes: ['shop_data'] }, true],
    ['up', './absent', {}, true],
    ['up', '.', {}, false],
    ['up', './compose.yaml/unreadable', {}, process.platform === 'win32'],
  ])(
    'for %s with its data in %s and %j is replaced: %s',
    async (line, source, docker, expected) => {
      const kafka = { image: 'quay.io/debezium/kafka:3.0', volumes: [`${source}:/kafka/data`] };
      const given = withBroker(kafka, { declaredVolumes: { data: {} }, ...docker });
      const { generated, error } = await compose(line, given);
      expect([generated.includes('"image":"ours"'), error]).toEqual([expected, 'exit 0']);
    },
  );

  it.each<[string, Docker, boolean]>([
    ['up', {}, false],
    ['up', { stopped: ours }, true],
    ['--replace kafka up', {}, true],
  ])(
    'without a version, in a cluster, for %s with %j is replaced: %s',
    async (line, docker, is) => {
      const kafka = {
        image: 'debezium/kafka',
        environment: { ZOOKEEPER_CONNECT: 'zookeeper:2181' },
      };
      const services = { zookeeper: { image: 'debezium/zookeeper' }, kafka, second: kafka };
      const { generated, error } = await compose(line, { services, ...docker });
      expect([generated.includes('"odradek.replaces":"debezium/kafka"'), error]).toEqual([
        is,
        'exit 0',
      ]);
    },
  );

  it('is switched by a command that also removes the container that up is about to create', async () => {
    const kafka = { image: 'debezium/kafka:3.0', volumes: ['data:/kafka/data'] };
    const given = withBroker(kafka, { declaredVolumes: { data: {} }, volumes: ['shop_data'] });
    expect((await compose('up', given)).notes).toMatch(
      /: docker compose -p shop -f .* rm --stop --force kafka && odradek/,
    );
  });

  it('is switched by a command that removes only its own container', async () => {
    const stopped = `${real}shop-db-1\tpostgres\texited\tdb\t\n`;
    const given = withBroker({ image: 'debezium/kafka:3.0' }, { stopped });
    expect((await compose('up', given)).notes).toMatch(
      /: docker rm --force shop-kafka-1 && odradek/,
    );
    expect(await compose('--replace db up', given)).toMatchObject({
      commands: [],
      error: 'cannot replace db, because it is no Kafka service of this project',
    });
  });
});

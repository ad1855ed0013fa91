/** Tests Debezium's broker image, and the images that a user declares. */
import { expect, it } from 'vitest';
import { findUnversionedClusters } from '../../../src/containers/compose/debezium-broker.ts';
import { planServices } from '../../../src/containers/compose/roles.ts';
import { plan } from '../docker/planned-project.ts';

const DEBEZIUM = 'quay.io/debezium/kafka';

it.each([
  ['1.7', '3.0'],
  ['1.9.7.Final', '3.2'],
  ['2.7', '3.7'],
  ['3.0.0.Final', '3.9'],
  ['3.4', '4.1'],
])('debezium/kafka:%s runs as Kafka %s', (tag, release) => {
  const { outcomes } = plan({ kafka: { image: `${DEBEZIUM}:${tag}` } });
  expect(outcomes['kafka']).toBe(`broker, as Kafka ${release}`);
});

it("joins Debezium's brokers that share a ZooKeeper, and hides /kafka/data", () => {
  const broker = (id: number): object => ({
    image: `${DEBEZIUM}:2.7`,
    environment: { BROKER_ID: id, ZOOKEEPER_CONNECT: 'zookeeper:2181', KAFKA_LOG_DIRS: '/ignored' },
    volumes: [`data-${id}:/kafka/data`],
  });
  const { merged } = plan({
    zookeeper: { image: 'debezium/zookeeper' },
    a: broker(5),
    b: broker(6),
  });
  expect(Object.fromEntries(merged('b').environment)).toMatchObject({
    KAFKA_BROKER_ID: '6',
    KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://b:9092',
    KAFKA_CONTROLLER_QUORUM_VOTERS: '5@a:19201,6@b:19202',
  });
  expect(merged('b').mounts.get('/kafka/data')).toEqual({ volume: '' });
  expect(merged('b').mounts.get('/var/lib/odradek')).toEqual({ volume: 'odradek-b' });
});

it.each<[string, object, object, string[]]>([
  [DEBEZIUM, {}, {}, ['a', 'b']],
  [`${DEBEZIUM}:latest`, { image: `${DEBEZIUM}:2.7` }, {}, ['a', 'b']],
  [
    DEBEZIUM,
    { image: 'confluentinc/cp-kafka:7.6.0' },
    { KAFKA_ZOOKEEPER_CONNECT: 'keeper' },
    ['a', 'b'],
  ],
  [`${DEBEZIUM}:2.7`, {}, {}, []],
  [DEBEZIUM, {}, { ZOOKEEPER_CONNECT: 'other:2181' }, []],
  [DEBEZIUM, {}, { ZOOKEEPER_CONNECT: 'keeper:2181/second' }, []],
  [DEBEZIUM, {}, { CLUSTER_ID: '4L6g3nShT-eMCtK--X86sw' }, []],
])(
  '%s and a broker with %j and %j may or may not be one cluster: %j',
  (image, fields, variables, expected) => {
    const environment = { ZOOKEEPER_CONNECT: 'keeper:2181' };
    const { plans } = plan({
      a: { image, environment },
      b: { image, ...fields, environment: { ...environment, ...variables } },
    });
    expect(findUnversionedClusters(plans).flatMap((it) => it.map(({ name }) => name))).toEqual(
      expected,
    );
  },
);

it("does not take Debezium's topic watcher for a broker", () => {
  const watcher = { image: DEBEZIUM, command: 'watch-topic -a orders' };
  expect(plan({ kafka: { image: DEBEZIUM }, watcher }).outcomes['watcher']).toBeUndefined();
});

const OWN = { events: { image: 'acme/events:7', environment: { KAFKA_PROCESS_ROLES: 'broker' } } };

it.each(['acme/events', 'acme/events:7'])('replaces the declared image %s', (name) => {
  const { notes, project } = plan(OWN, {
    '.env': `ODRADEK_IMAGE_ALIASES=${name}=bitnami/kafka:3.6`,
  });
  expect(notes('up')).toMatch(/^events +acme\/events:7 +Odradek: broker, as Kafka 3.6$/m);
  expect(planServices(project, [])).toMatchObject([{ role: 'server' }]);
});

it('names the variable where it meets an unknown image', () => {
  const { notes, project } = plan(OWN, {
    '.env': 'ODRADEK_IMAGE_ALIASES=acme/events:8=apache/kafka',
  });
  expect(notes('up')).toContain('ODRADEK_IMAGE_ALIASES');
  expect(() => planServices(project, [])).toThrow('ODRADEK_IMAGE_ALIASES=acme/events=apache/kafka');
  expect(plan({ kafka: { image: 'acme/kafka' } }).notes('up')).toContain(
    'ODRADEK_IMAGE_ALIASES=acme/kafka=',
  );
});

it.each([
  ['acme/events', 'is invalid'],
  ['acme/events=postgres', 'names no image that Odradek replaces'],
])('refuses the declaration %s', (text, problem) => {
  expect(() => plan(OWN, { '.env': `ODRADEK_IMAGE_ALIASES=${text}` })).toThrow(
    `"${text}" ${problem}`,
  );
});

it.each([
  ['kafka-topics --list --bootstrap-server kafka:9092 # after /etc/confluent/docker/run', 'set-up'],
  ['cat > /tmp/notes <<END\nkafka-server-start\nEND\nkafka-topics --list', 'set-up'],
  ['cat > /tmp/go.sh <<END\n/etc/confluent/docker/run\nEND\nbash /tmp/go.sh', 'server'],
  ['D=/etc/confluent/docker; exec $$D/run', 'server'],
  ['A=(kafka-server-start /a); A+=(--override b=c); exec "$${A[@]}"', 'server'],
  ['cat > /tmp/a <<END\n/etc/confluent/docker/run\nEND\ncp /tmp/a /tmp/b; sh /tmp/b', 'server'],
  ['kafka-topics --create --topic interest-start-dates', 'set-up'],
  ['kafka-topics --create --topic connect-distributed', 'set-up'],
  ['for T in game-server-started; do echo $$T; kafka-topics --create --topic $$T; done', 'set-up'],
  ['cat /etc/kafka/connect-standalone.properties; kafka-topics --list', 'set-up'],
  ['echo "Creating the topics for connect-distributed"; kafka-topics --list', 'set-up'],
  ['printf "Topics for\\n\nkafka-server-start"; kafka-topics --list', 'set-up'],
  ['echo /etc/confluent/docker/run > /tmp/a; sh /tmp/a & kafka-topics --list', 'server'],
  ['echo /etc/confluent/docker/run | bash -e & kafka-topics --list', 'server'],
  ['kafka-topics --list; /opt/kafka/bin/connect-distributed.sh /a', 'server'],
  ['A=/etc/confluent/docker/run; A+=" "; $$A & kafka-topics --list', 'server'],
])('takes the role of %j from the commands that it runs', (script, role) => {
  const image = 'confluentinc/cp-kafka:7.6.0';
  const { project } = plan({ kafka: { image }, other: { image, command: ['bash', '-c', script] } });
  expect(planServices(project, []).map((it) => it.role)).toEqual(['server', role]);
});

it.each([
  [{ ports: ['9092:9092'] }, 'server'],
  [{ environment: { KAFKA_PROCESS_ROLES: 'broker' } }, 'server'],
  [{}, 'set-up'],
])('a service with %j that runs a start script from a template is a %s', (fields, role) => {
  const image = 'confluentinc/cp-kafka:7.6.0';
  const script =
    'cat >a <<END\n/etc/confluent/docker/run\nEND\nenvsubst <a >b; sh b & kafka-topics --list';
  const other = { image, command: ['bash', '-c', script], ...fields };
  const { project } = plan({ kafka: { image }, other });
  expect(planServices(project, []).map((it) => it.role)).toEqual(['server', role]);
});

it("gives Apache's sample configs to a broker whose command is assembled by index", () => {
  const sample = '/opt/kafka/config/kraft/server.properties';
  const command = ['bash', '-c', `A[0]=kafka-server-start.sh; A[1]=${sample}; "$\${A[@]}"`];
  const { project } = plan({ kafka: { image: 'apache/kafka:3.9.0', command, ports: ['9092'] } });
  expect(planServices(project, [])[0]!.mounts.has(sample)).toBe(true);
});

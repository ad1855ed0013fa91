import { describe, expect, it } from 'vitest';
import { checkAccessConfig } from '../../../src/broker/security/authentication/check-access-config.ts';
import { zookeeperPorts } from '../../../src/containers/image/runtime/placeholder-ports.ts';
import { configOf, translate, type Variables } from './fake-container.ts';

const REPLICATED = { KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: '3' };
const VOTERS = { KAFKA_CONTROLLER_QUORUM_VOTERS: '1@kafka1:19201,2@kafka2:19202,3@kafka3:19203' };
const DEFAULT_ID = '5L6g3nShT-eMCtK--X86sw';
const DATA = '/var/lib/kafka/data';
/** The files of a broker that has run as a cluster of its own. */
const singleNode = (clusterId: string): Variables => ({
  [`${DATA}/meta.properties`]: `cluster.id=${clusterId}`,
  [`${DATA}/__cluster_metadata-0/quorum-state`]: '{"leaderId":2,"data_version":1}',
});

function broker(id: number, host: string, more: Variables = {}): Variables {
  return {
    KAFKA_BROKER_ID: String(id),
    KAFKA_ZOOKEEPER_CONNECT: 'zookeeper:2181',
    KAFKA_ZOOKEEPER_SESSION_TIMEOUT_MS: '6000',
    KAFKA_LISTENERS: 'OUT://:9092,IN://:29092',
    KAFKA_ADVERTISED_LISTENERS: `OUT://localhost:9092,IN://${host}:29092`,
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'OUT:PLAINTEXT,IN:PLAINTEXT',
    KAFKA_INTER_BROKER_LISTENER_NAME: 'IN',
    ...more,
  };
}

/** Returns the variables in the lines that a message asks the user to add. */
function printedLines(message: string): Variables {
  return Object.fromEntries(
    [...message.matchAll(/^ {2}(\w+): (\S+)/gm)].map(([, name, value]) => [name, value]),
  );
}

it('only a container with ZooKeeper reports a new topic as Kafka with ZooKeeper does', () => {
  const modesOf = (variables: Variables): boolean[] => {
    const config = configOf(variables);
    return [config.boolean('odradek.strict.zookeeper'), config.createsImmediately];
  };
  expect(modesOf(broker(1, 'kafka'))).toEqual([true, false]);
  expect(modesOf({})).toEqual([false, false]);
  expect(modesOf({ KAFKA_ODRADEK_AUTO_CREATE_IMMEDIATE: 'true' })).toEqual([false, true]);
});

function refusalOf(variables: Variables): string {
  try {
    configOf(variables);
  } catch (error) {
    return (error as Error).message;
  }
  return '';
}

describe('brokers with a replicated offsets topic', () => {
  it.each([
    ['kafka-#', 'kafka-1 kafka-2 kafka-3'],
    ['broker0#.example', 'broker01.example broker02.example broker03.example'],
  ])(
    'ZooKeeper-style brokers named %s are refused with a line that gives them one quorum and one cluster id',
    (pattern, hosts) => {
      const all = [1, 2, 3, 4].map((id) => broker(id, pattern.replace('#', `${id}`), REPLICATED));
      const line = printedLines(refusalOf(all[1]!));
      expect(printedLines(refusalOf(all[2]!))).toEqual(line);
      expect(printedLines(translate(all[0]!).warnings)).toEqual(line);
      const nodes = all.map((it) => configOf({ ...it, ...line }));
      for (const node of nodes) {
        expect(node.quorumVoters.map(({ host }) => host)).toEqual(hosts.split(' '));
        expect(node.quorumVoters).toEqual(nodes[0]!.quorumVoters);
        expect(node.text('odradek.cluster.id')).toBe(DEFAULT_ID);
        expect(node.unknownKeys).toEqual([]);
      }
      const ports = nodes.map((it) => it.controllerListeners[0]?.port);
      expect(ports).toEqual([...nodes[0]!.quorumVoters.map(({ port }) => port), undefined]);
    },
  );

  it('a ZooKeeper-style broker finds its quorum again after a restart', () => {
    const files = { [`${DATA}/meta.properties`]: `cluster.id=${DEFAULT_ID}` };
    expect(configOf(broker(2, 'kafka2', VOTERS), files).quorumVoters).toHaveLength(3);
  });

  it.each(['kafka', '10.0.0.2'])('broker 2 at %s is refused with the line to add', (host) => {
    expect(refusalOf(broker(2, host, REPLICATED))).toMatch(
      /several brokers.*zookeeper.connect.*remove the volumes.*\n {2}KAFKA_CONTROLLER_QUORUM_VOTERS: 1@/,
    );
  });

  it.each([
    [1, 'kafka'],
    [1, 'kafka1'],
    [1, '10.0.0.1'],
    [0, 'kafka0'],
    [1001, 'kafka1001'],
  ])('broker %i at %s may be the only one, so it starts and warns', (id, host) => {
    const { config, warnings } = translate(broker(id, host, REPLICATED));
    expect(config.isStandalone).toBe(true);
    expect(warnings).toMatch(/a cluster of its own.*KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR=1/);
    expect(printedLines(warnings)).toHaveProperty('KAFKA_CONTROLLER_QUORUM_VOTERS');
  });

  it.each([{}, { CLUSTER_ID: 'own' }])(
    'a broker with the data of a single node keeps it, and warns: %j',
    (id) => {
      const { config, warnings } = translate(
        broker(2, 'kafka2', { ...REPLICATED, ...id }),
        singleNode('own'),
      );
      expect(config.isStandalone).toBe(true);
      expect(warnings).toContain('a cluster of its own');
    },
  );
});

describe('brokers whose settings do not prove that there are others', () => {
  it('a single ZooKeeper-style broker starts, even with an id above 1 and a replicated default', () => {
    const { config } = translate(broker(2, 'kafka2', { KAFKA_DEFAULT_REPLICATION_FACTOR: '3' }));
    expect(config.isStandalone).toBe(true);
    expect(config.unknownKeys).toEqual([]);
  });

  it('the usual single broker prints one line without advice', () => {
    const { warnings } = translate(
      broker(1, 'kafka', { KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: '1' }),
    );
    expect(warnings).toBe('ZooKeeper is not used, so this broker is a cluster of its own');
  });

  it('every broker prints the same line, which makes one cluster of them', () => {
    const all = [1, 2, 3].map((id) => broker(id, `kafka${id}`));
    const [line, ...others] = all.map((it) => printedLines(translate(it).warnings));
    expect(others).toEqual([line, line]);
    for (const variables of all) {
      const { config, warnings } = translate({ ...variables, ...line });
      expect(config.quorumVoters.map(({ id }) => id)).toEqual([1, 2, 3]);
      expect(config.isController).toBe(true);
      expect(warnings).toBe('');
    }
  });

  it("a broker on the host's network prints voters on localhost", () => {
    const variables = broker(2, 'localhost', { KAFKA_ZOOKEEPER_CONNECT: 'localhost:22181' });
    expect(printedLines(translate(variables).warnings)).toEqual({
      KAFKA_CONTROLLER_QUORUM_VOTERS: '1@localhost:19201,2@localhost:19202,3@localhost:19203',
    });
  });

  it('a broker without an id is told to set one', () => {
    const { warnings } = translate({ KAFKA_ZOOKEEPER_CONNECT: 'zk:2181', KAFKA_BROKER_ID: '-1' });
    expect(printedLines(warnings)).toHaveProperty('KAFKA_BROKER_ID');
  });

  it.each([
    ['own', {}],
    [DEFAULT_ID, { CLUSTER_ID: DEFAULT_ID }],
  ])('the voters are refused on the data of the single-node cluster %s', (storedId, id) => {
    expect(() => configOf(broker(2, 'kafka2', { ...VOTERS, ...id }), singleNode(storedId))).toThrow(
      'holds a single-node cluster',
    );
  });
});

it('the added controller listener requires the credentials of the inter-broker listener', () => {
  const config = configOf(
    broker(1, 'kafka1', {
      ...VOTERS,
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'OUT:PLAINTEXT,IN:SASL_PLAINTEXT',
      KAFKA_SASL_ENABLED_MECHANISMS: 'PLAIN',
      KAFKA_SASL_MECHANISM_INTER_BROKER_PROTOCOL: 'PLAIN',
      KAFKA_LISTENER_NAME_IN_PLAIN_SASL_JAAS_CONFIG:
        'org.apache.kafka.common.security.plain.PlainLoginModule required username="a" password="b" user_a="b";',
    }),
  );
  expect(config.peerProtocol('controller')).toBe('SASL_PLAINTEXT');
  expect(() => checkAccessConfig(config)).not.toThrow();
});

it("the ports of a ZooKeeper ensemble on the host's network stay free", () => {
  expect(zookeeperPorts('localhost:2181')).toMatchObject([{ port: 2181 }]);
  expect(zookeeperPorts('localhost:22181,localhost:32181')).toEqual([]);
});

describe('brokers with an authorizer', () => {
  const ACLS = {
    ...VOTERS,
    KAFKA_AUTHORIZER_CLASS_NAME: 'kafka.security.authorizer.AclAuthorizer',
    KAFKA_ALLOW_EVERYONE_IF_NO_ACL_FOUND: 'true',
  };

  it.each([
    [{}, 'User:ANONYMOUS'],
    [{ KAFKA_SUPER_USERS: 'User:admin' }, 'User:admin;User:ANONYMOUS'],
  ])('voters that would deny each other are refused with the line to add: %o', (given, users) => {
    const lines = printedLines(refusalOf(broker(1, 'kafka1', { ...ACLS, ...given })));
    expect(lines).toEqual({ KAFKA_SUPER_USERS: users });
    expect(configOf(broker(1, 'kafka1', { ...ACLS, ...lines })).isController).toBe(true);
  });

  it('voters that authenticate need a super user', () => {
    const tls = { ...ACLS, KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'OUT:PLAINTEXT,IN:SSL' };
    expect(refusalOf(broker(1, 'kafka1', tls))).toContain('KAFKA_SUPER_USERS: User:NAME');
    const named = { ...tls, KAFKA_SUPER_USERS: 'User:CN=kafka' };
    expect(refusalOf(broker(1, 'kafka1', named))).not.toContain('KAFKA_SUPER_USERS');
  });

  it('the only voter and a broker that does not vote need no super user', () => {
    const one = { ...ACLS, KAFKA_CONTROLLER_QUORUM_VOTERS: '1@kafka1:19201' };
    expect([1, 2].map((id) => refusalOf(broker(id, `kafka${id}`, one)))).toEqual(['', '']);
  });
});

/** Tests the variables of Bitnami's and wurstmeister's images, and of Kafka releases before KRaft. */
import { describe, expect, it } from 'vitest';
import { readPeerCredentials } from '../../../src/broker/core/authentication/peer-credentials.ts';
import { readSaslConfig } from '../../../src/broker/core/authentication/sasl-config.ts';
import { newAuthorizer } from '../../../src/broker/core/metadata/authorizer.ts';
import { listedTopics } from '../../../src/containers/image/wurstmeister-variables.ts';
import { configOf, propertiesOf, translate, type Variables } from './fake-container.ts';

describe('Bitnami', () => {
  const sasl = {
    KAFKA_CFG_NODE_ID: '0',
    KAFKA_CFG_PROCESS_ROLES: 'controller,broker',
    KAFKA_CFG_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
    KAFKA_CFG_LISTENERS: 'CLIENT://:9092,INTERNAL://:9094,CONTROLLER://:9093',
    KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP:
      'CLIENT:SASL_PLAINTEXT,INTERNAL:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
    KAFKA_CFG_INTER_BROKER_LISTENER_NAME: 'INTERNAL',
    KAFKA_CLIENT_LISTENER_NAME: 'CLIENT',
    KAFKA_CLIENT_USERS: 'shop,billing',
    KAFKA_CLIENT_PASSWORDS: 'first,se"c\\ond',
  };

  it.each(['', 'PLAIN', 'SCRAM-SHA-512'])(
    'KAFKA_CLIENT_USERS are the only users with the mechanisms "%s"',
    (mechanisms) => {
      const config = configOf({ ...sasl, KAFKA_CFG_SASL_ENABLED_MECHANISMS: mechanisms });
      const { plainPasswords } = readSaslConfig(config, 'CLIENT');
      expect(Object.fromEntries(plainPasswords)).toEqual({ shop: 'first', billing: 'se"c\\ond' });
      expect(config.unknownKeys).toEqual([]);
    },
  );

  it('brokers and controllers authenticate as their own users', () => {
    const config = configOf({
      ...sasl,
      KAFKA_CFG_SASL_MECHANISM_INTER_BROKER_PROTOCOL: 'SCRAM-SHA-256',
      KAFKA_INTER_BROKER_USER: 'broker',
      KAFKA_INTER_BROKER_PASSWORD: 'a,b',
      KAFKA_CONTROLLER_USER: 'controller',
      KAFKA_CONTROLLER_PASSWORD: 'c',
    });
    expect(readPeerCredentials(config, 'broker')).toMatchObject({
      mechanism: 'SCRAM-SHA-256',
      username: 'broker',
      password: 'a,b',
    });
    expect(readPeerCredentials(config, 'controller')).toMatchObject({ username: 'controller' });
    expect([...readSaslConfig(config, 'CONTROLLER').plainPasswords.keys()]).toEqual(['controller']);
  });

  it('a user without a password fails startup', () => {
    expect(() => configOf({ ...sasl, KAFKA_CLIENT_PASSWORDS: 'first' })).toThrow(
      'expected 2, found 1',
    );
  });

  it('users without a SASL listener cause a warning', () => {
    expect(translate({ KAFKA_CLIENT_USERS: 'shop' }).warnings).toMatch(
      /^KAFKA_CLIENT_USERS: ignored/,
    );
  });

  it("a server.properties at Bitnami's path causes a warning", () => {
    const files = { '/bitnami/kafka/config/server.properties': '' };
    expect(translate({}, files).warnings).toContain('server.properties is not read');
  });

  it('an unread server.properties fails startup only if it alone restricts access', () => {
    const withFile = (text: string, variables: Variables = {}) =>
      translate(variables, { '/bitnami/kafka/config/server.properties': text }).warnings;
    const authorizer = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer';
    const secured = `authorizer.class.name=${authorizer}`;
    expect(() => withFile(secured)).toThrow('Without its authorizer.class.name');
    expect(withFile(secured, { KAFKA_AUTHORIZER_CLASS_NAME: authorizer })).toContain('not read');
    const usual = `#${secured}\nlistener.security.protocol.map=SSL:SSL,SASL_SSL:SASL_SSL`;
    expect(withFile(usual)).toContain('not read');
  });

  it('under odradek compose, it causes the warning unless it is also mounted where it is read', () => {
    const files = { '/bitnami/kafka/config/server.properties': '' };
    const warningsWith = (others: Variables) =>
      translate({}, { ...files, ...others }, { forcedLogDir: '/var/lib/odradek/data' }).warnings;
    expect(warningsWith({})).toContain('server.properties is not read');
    expect(warningsWith({ '/mnt/shared/config/server.properties': '' })).toBe('');
  });
});

it.each(['kafka.security.authorizer.AclAuthorizer', 'kafka.security.auth.SimpleAclAuthorizer'])(
  '%s selects the standard authorizer',
  (name) => {
    expect(newAuthorizer(configOf({ KAFKA_AUTHORIZER_CLASS_NAME: name }))).not.toBeNull();
  },
);

describe('wurstmeister', () => {
  const run = (command: string): string => `${command.replace(/^echo |^false/, '')}\n`;

  it.each([
    [{ KAFKA_ADVERTISED_HOST_NAME: 'kafka' }, 9092, 'kafka:9092'],
    [{ KAFKA_ADVERTISED_HOST_NAME: 'a', KAFKA_ADVERTISED_PORT: '9093' }, 9092, 'a:9093'],
    [{ KAFKA_ADVERTISED_HOST_NAME: 'a', KAFKA_PORT: '9095' }, 9095, 'a:9095'],
    [{ KAFKA_ADVERTISED_HOST_NAME: 'a', KAFKA_LISTENERS: 'PLAINTEXT://:9096' }, 9096, 'a:9096'],
    [
      { KAFKA_ADVERTISED_HOST_NAME: 'a', KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://b:9097' },
      9097,
      'b:9097',
    ],
    [{ KAFKA_ADVERTISED_HOST_NAME: '0.0.0.0' }, 9092, 'localhost:9092'],
    [{ HOSTNAME_COMMAND: 'echo c' }, 9092, 'c:9092'],
    [{ HOSTNAME_COMMAND: 'false' }, 9092, 'localhost:9092'],
    [
      {
        HOSTNAME_COMMAND: 'echo c',
        PORT_COMMAND: 'echo 9098',
        KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://_{HOSTNAME_COMMAND}:_{PORT_COMMAND}',
      },
      9098,
      'c:9098',
    ],
  ])('a broker with %j listens on port %i and advertises %s', (variables, port, advertised) => {
    const config = configOf(variables, {}, { run });
    expect(config.listeners).toMatchObject([{ port }]);
    expect(config.advertisedListeners.map((it) => `${it.host}:${it.port}`)).toEqual([advertised]);
    expect(config.unknownKeys).toEqual([]);
  });

  it('commands supply the id and the rack, unless a variable does', () => {
    const commands = { BROKER_ID_COMMAND: 'echo 7', RACK_COMMAND: 'echo west' };
    const config = configOf(commands, {}, { run });
    expect([config.nodeId, config.text('broker.rack')]).toEqual([7, 'west']);
    expect(configOf({ ...commands, KAFKA_BROKER_ID: '3' }, {}, { run }).nodeId).toBe(3);
  });

  it.each([
    [{ HOSTNAME_COMMAND: 'echo 10.0.0.2 10.0.1.2' }, '"10.0.0.2 10.0.1.2:9092" is invalid'],
    [{ KAFKA_ADVERTISED_PORT: 'tcp://a:1' }, '":tcp://a:1" is invalid'],
    [{ BROKER_ID_COMMAND: 'echo 0a1b2c' }, 'BROKER_ID_COMMAND is ignored'],
  ])('a broker with %j starts with its defaults, and warns', (variables, warning) => {
    const { config, warnings } = translate(variables, {}, { run });
    expect(config.nodeId).toBe(1);
    expect(config.advertisedListeners).toMatchObject([{ host: 'localhost', port: 9092 }]);
    expect(warnings).toContain(warning);
  });

  it('existing data keeps its id if a command prints another', () => {
    const files = { '/var/lib/kafka/data/meta.properties': 'cluster.id=a\nnode.id=1' };
    const { config, warnings } = translate({ BROKER_ID_COMMAND: 'echo 7' }, files, { run });
    expect(config.nodeId).toBe(1);
    expect(warnings).toContain('belongs to broker 1');
  });

  it("KAFKA_ADVERTISED_HOST_NAME leaves a controller's listener and those of a file in place", () => {
    const host = { KAFKA_ADVERTISED_HOST_NAME: 'a' };
    const kraft = {
      KAFKA_NODE_ID: '1',
      KAFKA_PROCESS_ROLES: 'broker,controller',
      KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
      KAFKA_CONTROLLER_QUORUM_VOTERS: '1@localhost:9093',
    };
    expect(configOf({ ...host, ...kraft }).listeners).toMatchObject([
      { port: 9092 },
      { port: 9093 },
    ]);
    const files = { '/mnt/shared/config/server.properties': 'listeners=PLAINTEXT://:9095' };
    expect(configOf(host, files).listeners).toMatchObject([{ port: 9095 }]);
  });

  it('a broker that relied on the Docker socket for its port is told to set the port', () => {
    const machine = { volumes: ['/var/run/docker.sock'] };
    const variables = { KAFKA_ADVERTISED_HOST_NAME: 'a' };
    expect(translate(variables, {}, machine).warnings).toContain('set KAFKA_ADVERTISED_PORT');
    expect(translate({ ...variables, KAFKA_ADVERTISED_PORT: '1' }, {}, machine).warnings).toBe('');
  });

  it('a command without output is reported', () => {
    const command = { HOSTNAME_COMMAND: 'false' };
    expect(translate(command, {}, { run }).warnings).toContain('HOSTNAME_COMMAND is ignored');
    const variables = { ...command, KAFKA_ADVERTISED_LISTENERS: 'A://_{HOSTNAME_COMMAND}:1' };
    expect(() => configOf(variables, {}, { run })).toThrow('HOSTNAME_COMMAND printed nothing');
  });

  it('KAFKA_CREATE_TOPICS is parsed, and an invalid entry is reported', () => {
    const warnings: string[] = [];
    const variables = { KAFKA_CREATE_TOPICS: '"events:4:1, users:1:1:compact,bare,bad:x,"' };
    expect(listedTopics(variables, (it) => warnings.push(it))).toEqual([
      { name: 'events', partitions: 4, replicas: 1 },
      { name: 'users', partitions: 1, replicas: 1, cleanupPolicy: 'compact' },
      { name: 'bare' },
    ]);
    expect(warnings).toEqual([expect.stringContaining('"bad:x" is ignored')]);
    expect(configOf(variables).unknownKeys).toEqual([]);
  });

  it('KAFKA_CREATE_TOPICS keeps two cleanup policies together', () => {
    const variables = { KAFKA_CREATE_TOPICS: 'a:2:1:compact,delete,b:1:1:compact,delete:1:1' };
    expect(
      listedTopics(variables, expect.unreachable).map((it) => [it.name, it.cleanupPolicy]),
    ).toEqual([
      ['a', 'compact,delete'],
      ['b', 'compact'],
      ['delete', undefined],
    ]);
  });

  it('KAFKA_CREATE_TOPICS may have one topic on each line', () => {
    const variables = {
      KAFKA_CREATE_TOPICS: 'a:1:1:compact,delete\nb:2:1\n',
      KAFKA_CREATE_TOPICS_SEPARATOR: "$'\\n'",
    };
    expect(listedTopics(variables, () => {})).toMatchObject([
      { cleanupPolicy: 'compact,delete' },
      { name: 'b' },
    ]);
  });
});

it('a client listener that is bound to localhost causes a warning', () => {
  const { warnings } = translate({
    KAFKA_LISTENERS: 'PLAINTEXT://localhost:29092,OUT://localhost:9092',
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'PLAINTEXT:PLAINTEXT,OUT:PLAINTEXT',
  });
  expect(warnings).toBe(
    'a published port cannot reach the listener OUT://localhost:9092: use OUT://0.0.0.0:9092 in KAFKA_LISTENERS',
  );
});

it("advertises the container's name by default only with Bitnami's variable", () => {
  const advertised = (variables: Variables) => propertiesOf(variables).get('advertised.listeners');
  expect(advertised({ ALLOW_PLAINTEXT_LISTENER: 'yes' })).toBe('PLAINTEXT://0a1b2c3d4e5f:9092');
  expect(advertised({})).toBe('PLAINTEXT://localhost:9092');
});

describe("with Bitnami's variable, startup says what clients on the host need", () => {
  const bitnami = { ALLOW_PLAINTEXT_LISTENER: 'yes' };

  it.each<[Variables, string]>([
    [{}, 'PLAINTEXT://localhost:9092'],
    [{ KAFKA_CFG_ADVERTISED_LISTENERS: 'PLAINTEXT://:9094' }, 'PLAINTEXT://localhost:9094'],
  ])('the advice for %j makes the broker advertise localhost', (variables, advertised) => {
    const { warnings } = translate({ ...bitnami, ...variables });
    const [, name, value] = /for clients on the host, set (\w+)=(\S+)/.exec(warnings)!;
    const advised = { ...bitnami, ...variables, [name!]: value! };
    expect(propertiesOf(advised).get('advertised.listeners')).toBe(advertised);
    expect(translate(advised).warnings).toBe('');
  });

  it('a node of a cluster needs a second listener', () => {
    const voters = { KAFKA_BROKER_ID: '1', KAFKA_CONTROLLER_QUORUM_VOTERS: '1@a:9093,2@b:9093' };
    expect(translate({ ...bitnami, ...voters }).warnings).toContain('on the host, add a listener');
  });

  it('a broker with an advertised host of its own needs no advice', () => {
    const named = { ...bitnami, KAFKA_CFG_ADVERTISED_LISTENERS: 'PLAINTEXT://kafka:9092' };
    expect(translate(named).warnings).toBe('');
  });
});

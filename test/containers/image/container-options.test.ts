import { describe, expect, it } from 'vitest';
import { parseProperties } from '../../../src/base/text/properties.ts';
import { containerOptions } from '../../../src/containers/image/container-options.ts';
import { configOf, filesOf, inputOf, propertiesOf, type Variables } from './fake-container.ts';

/** The environment that `kafka.KafkaContainer` of Testcontainers for Java sets. */
const JAVA_MODULE: Variables = {
  CLUSTER_ID: '4L6g3nShT-eMCtK--X86sw',
  KAFKA_LISTENERS: 'PLAINTEXT://:9092,BROKER://:9093,CONTROLLER://:9094',
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'BROKER:PLAINTEXT,PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT',
  KAFKA_INTER_BROKER_LISTENER_NAME: 'BROKER',
  KAFKA_PROCESS_ROLES: 'broker,controller',
  KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
  KAFKA_CONTROLLER_QUORUM_VOTERS: '1@localhost:9094',
  KAFKA_NODE_ID: '1',
  KAFKA_LOG_FLUSH_INTERVAL_MESSAGES: '9223372036854775807',
  KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://localhost:32768,BROKER://0a1b2c:9093',
};

describe('a container without configuration', () => {
  it('a container is a standalone node that clients reach through the published port', () => {
    const config = configOf({});
    expect(config.isStandalone).toBe(true);
    expect(config.listeners).toMatchObject([{ name: 'PLAINTEXT', host: '0.0.0.0', port: 9092 }]);
    expect(config.advertisedListeners).toMatchObject([{ host: 'localhost', port: 9092 }]);
    expect(config.logDirs).toEqual(['/var/lib/kafka/data']);
  });

  it.each([
    ['/tmp/kraft-combined-logs', '/tmp/kraft-combined-logs'],
    ['/bitnami/kafka', '/bitnami/kafka/data'],
  ])(
    'a container keeps its data in a volume mounted at %s, as other Kafka images do',
    (volume, dataDir) => {
      const machine = { volumes: [volume] };
      expect(configOf({}, {}, machine).logDirs).toEqual([dataDir]);
      expect(configOf({ KAFKA_LOG_DIRS: '/data' }, {}, machine).logDirs).toEqual(['/data']);
    },
  );

  it('a container stays standalone when a few configs are set', () => {
    const config = configOf({ KAFKA_CFG_NUM_PARTITIONS: '3', KAFKA_HEAP_OPTS: '-Xmx1g' });
    expect(config.isStandalone).toBe(true);
    expect(config.int('num.partitions')).toBe(3);
    expect(config.unknownKeys).toEqual([]);
  });
});

describe('variables', () => {
  it('container variables provide the whole config of a node that sets its roles', () => {
    const config = configOf(JAVA_MODULE);
    expect(config.nodeId).toBe(1);
    expect(config.controllerListeners).toMatchObject([{ port: 9094 }]);
    expect(config.advertisedListeners).toMatchObject([{ port: 32768 }, { host: '0a1b2c' }]);
    expect(config.nullableString('odradek.cluster.id')).toBe('4L6g3nShT-eMCtK--X86sw');
  });

  it('container variables may have a trailing comma', () => {
    const advertised = `${JAVA_MODULE['KAFKA_ADVERTISED_LISTENERS']},`;
    const config = configOf({ ...JAVA_MODULE, KAFKA_ADVERTISED_LISTENERS: advertised });
    expect(config.advertisedListeners).toHaveLength(2);
  });

  it('container variables of other images and of Kubernetes are ignored, and misspelled ones cause a warning', () => {
    const config = configOf({
      KAFKA_ENABLE_KRAFT: 'yes',
      KAFKA_CONFLUENT_SUPPORT_METRICS_ENABLE: 'false',
      KAFKA_SECURITY_PROTOCOL: 'SSL',
      KAFKA_PORT: 'tcp://10.0.0.1:9092',
      KAFKA_PORT_9092_TCP_ADDR: '10.0.0.1',
      KAFKA_SERVICE_PORT_CLIENT: '9092',
      KAFKA_NUM_PARTITION: '3',
    });
    expect(config.unknownKeys).toEqual(['num.partition']);
  });

  it('container variables may give the cluster id in standard Base64', () => {
    const properties = propertiesOf({ CLUSTER_ID: '4L6g3nShT+eMCtK//X86sw==' });
    expect(properties.get('odradek.cluster.id')).toBe('4L6g3nShT-eMCtK__X86sw');
  });

  it('container variables may disable hostname verification with an empty value', () => {
    const properties = propertiesOf({
      KAFKA_SSL_ENDPOINT_IDENTIFICATION_ALGORITHM: '',
      KAFKA_NUM_PARTITIONS: '',
    });
    expect(properties.get('ssl.endpoint.identification.algorithm')).toBe('');
    expect(properties.has('num.partitions')).toBe(false);
  });
});

describe('the id of a cluster', () => {
  const cluster = { ...JAVA_MODULE, CLUSTER_ID: '' };

  it('the cluster id defaults to the same value on all nodes', () => {
    const ids = ['1', '2'].map((id) => propertiesOf({ ...cluster, KAFKA_NODE_ID: id }));
    expect(ids[0]!.get('odradek.cluster.id')).toHaveLength(22);
    expect(ids[0]!.get('odradek.cluster.id')).toBe(ids[1]!.get('odradek.cluster.id'));
  });

  it('the cluster id is taken from the volume, if it has one', () => {
    const files = { '/var/lib/kafka/data/meta.properties': 'cluster.id=other' };
    expect(propertiesOf(JAVA_MODULE, files).get('odradek.cluster.id')).toBe('other');
  });
});

describe('listeners without KAFKA_LISTENERS', () => {
  const { KAFKA_LISTENERS: _, ...without } = JAVA_MODULE;

  it('default listeners are derived from the advertised listeners and the controller address', () => {
    const config = configOf({ ...without, KAFKA_ADVERTISED_LISTENERS: 'BROKER://kafka:19092' });
    expect(config.listeners).toMatchObject([
      { name: 'BROKER', host: '0.0.0.0', port: 19092 },
      { name: 'CONTROLLER', host: '0.0.0.0', port: 9094 },
    ]);
  });

  it('default listeners cannot be derived if one port is advertised twice', () => {
    const advertised = 'BROKER://kafka:9092,PLAINTEXT://localhost:9092';
    expect(() => configOf({ ...without, KAFKA_ADVERTISED_LISTENERS: advertised })).toThrow(
      /KAFKA_LISTENERS is required.*9092/,
    );
  });

  it('default listeners consist of the controller listener on a controller-only node', () => {
    const config = configOf({
      KAFKA_PROCESS_ROLES: 'controller',
      KAFKA_NODE_ID: '2',
      KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
      KAFKA_CONTROLLER_QUORUM_VOTERS: '1@a:9093,2@b:9193',
    });
    expect(config.listeners).toMatchObject([{ name: 'CONTROLLER', port: 9193 }]);
  });
});

describe('an invalid advertised address', () => {
  it.each([
    ['alone', {}],
    ['in a cluster', { ...JAVA_MODULE, KAFKA_LISTENERS: '' }],
  ])(
    'an invalid advertised address is reported as an error of advertised.listeners, %s',
    (_, variables: Variables) => {
      const advertised = { KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://kafka' };
      expect(() => configOf({ ...variables, ...advertised })).toThrow(
        expect.objectContaining({ key: 'advertised.listeners' }),
      );
    },
  );
});

describe('a controller without quorum voters', () => {
  it.each([
    ['all of it', JAVA_MODULE],
    ['a part', { KAFKA_LISTENERS: 'PLAINTEXT://:9092,CONTROLLER://localhost:9094' }],
  ])(
    'a controller without quorum voters is the only voter (config given: %s)',
    (_, { KAFKA_CONTROLLER_QUORUM_VOTERS: __, ...variables }: Variables) => {
      expect(configOf(variables).quorumVoters).toEqual([{ id: 1, host: 'localhost', port: 9094 }]);
    },
  );
});

describe('mounted files', () => {
  const server = '/mnt/shared/config/server.properties';

  it('mounted files are overridden by variables, which are overridden by arguments', () => {
    const files = { [server]: 'num.partitions=2\nmessage.max.bytes=5\nnum.io.threads=1' };
    const settings = new Map([
      ['KAFKA_NUM_PARTITIONS', '4'],
      ['num.io.threads', '3'],
    ]);
    const variables = { KAFKA_NUM_PARTITIONS: '3', KAFKA_MESSAGE_MAX_BYTES: '6' };
    const config = configOf(variables, files, { settings });
    expect(config.int('num.partitions')).toBe(4);
    expect(config.int('message.max.bytes')).toBe(6);
    expect(config.int('num.io.threads')).toBe(3);
  });

  it('mounted files may have any name where there is no server.properties', () => {
    const files = {
      '/mnt/shared/config/a.properties': 'num.partitions=2',
      '/mnt/shared/config/b.properties': 'num.partitions=3',
      '/mnt/shared/config/log4j.properties': 'log4j.rootLogger=INFO',
    };
    const config = configOf({}, files);
    expect(config.int('num.partitions')).toBe(3);
    expect(config.unknownKeys).toEqual([]);
    expect(configOf({}, { ...files, [server]: '' }).int('num.partitions')).toBe(1);
  });

  it('mounted files apply in the order of their names, however the directory lists them', () => {
    const files = {
      '/mnt/shared/config/b.properties': 'num.partitions=3',
      '/mnt/shared/config/a.properties': 'num.partitions=2',
    };
    expect(configOf({}, files).int('num.partitions')).toBe(3);
  });

  it('mounted files with another extension are not read', () => {
    const files = { '/mnt/shared/config/server.properties.bak': 'num.partitions=2' };
    expect(configOf({}, files).int('num.partitions')).toBe(1);
  });

  it('several mounted files do not bring back the ZooKeeper variables', () => {
    const files = { '/mnt/shared/config/a.properties': '', '/mnt/shared/config/b.properties': '' };
    const properties = propertiesOf({ KAFKA_ZOOKEEPER_CONNECT: 'zookeeper:2181' }, files);
    expect([...properties.keys()].filter((key) => key.startsWith('zookeeper'))).toEqual([]);
  });
});

describe('errors', () => {
  it('errors can name the variable or the file that has the mistake', () => {
    const files = { '/mnt/shared/config/server.properties': 'num.partitions=x' };
    const input = inputOf({ KAFKA_LOG_DIRS: '' });
    const { configFile, overrides } = containerOptions(input, filesOf(files));
    expect(configFile).toBe('/mnt/shared/config/server.properties');
    expect(overrides?.has('num.partitions')).toBe(false);
  });
});

describe('secrets', () => {
  const variables: Variables = {
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'CLIENTS:SSL',
    KAFKA_ADVERTISED_LISTENERS: 'CLIENTS://localhost:9093',
    KAFKA_SSL_KEYSTORE_FILENAME: 'broker.jks',
    KAFKA_SSL_KEYSTORE_CREDENTIALS: 'store',
    KAFKA_SSL_KEY_CREDENTIALS: 'key',
  };
  const files = { '/etc/kafka/secrets/store': 'a b\r\n', '/etc/kafka/secrets/key': ' c' };

  it('secrets are read from the files that the variables name', () => {
    const properties = propertiesOf(variables, files);
    expect(properties.get('ssl.keystore.location')).toBe('/etc/kafka/secrets/broker.jks');
    expect(properties.get('ssl.keystore.password')).toBe('a b');
    expect(properties.get('ssl.key.password')).toBe(' c');
    expect([...properties.keys()].filter((key) => /filename|credentials/.test(key))).toEqual([]);
  });

  it('secrets are read only if a listener needs them', () => {
    expect(() => propertiesOf(variables)).toThrow('cannot read /etc/kafka/secrets/store');
    const plain = { KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'CLIENTS:PLAINTEXT' };
    expect(() => propertiesOf({ ...variables, ...plain })).not.toThrow();
  });
});

describe('a file that --print-config has written', () => {
  it('a file written by --print-config takes precedence over the variables', () => {
    const files = { '/etc/kafka/kafka.properties': 'num.partitions=2' };
    const others = { configFile: '/etc/kafka/kafka.properties' };
    expect(configOf({ KAFKA_NUM_PARTITIONS: '3' }, files, others).int('num.partitions')).toBe(2);
  });
});

describe('variables are unescaped as values in a properties file', () => {
  it.each([
    'PlainLoginModule required \\\n  username="admin" \\\r\n  password="secret";',
    '-----BEGIN PRIVATE KEY-----\\nMIGH\\n-----END PRIVATE KEY-----',
    'RULE:^CN=(\\\\w+)$/$1/',
    '  \\u00e9\\t\\\\',
    'ends with a backslash\\',
  ])('the variable value %j is unescaped as in a properties file', (text) => {
    const properties = propertiesOf({ KAFKA_SASL_JAAS_CONFIG: text });
    expect(properties.get('sasl.jaas.config')).toBe(parseProperties(`key=${text}`).get('key'));
  });

  it('a plain line break stays in the value', () => {
    expect(propertiesOf({ KAFKA_SSL_KEYSTORE_KEY: 'a\nb' }).get('ssl.keystore.key')).toBe('a\nb');
  });
});

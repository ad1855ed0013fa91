/** Tests who can authenticate to a broker with the users, the JAAS file and the key stores of bitnami/kafka. */
import { describe, expect, it } from 'vitest';
import { readPeerCredentials } from '../../../src/broker/core/authentication/peer-credentials.ts';
import { readSaslConfig } from '../../../src/broker/core/authentication/sasl-config.ts';
import { containerOptions } from '../../../src/containers/image/container-options.ts';
import {
  configOf,
  filesOf,
  inputOf,
  propertiesOf,
  translate,
  type Variables,
} from './fake-container.ts';

const PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule';
const LISTENERS = {
  KAFKA_CFG_NODE_ID: '0',
  KAFKA_CFG_PROCESS_ROLES: 'controller,broker',
  KAFKA_CFG_CONTROLLER_LISTENER_NAMES: 'QUORUM',
  KAFKA_CFG_LISTENERS: 'CLIENT://:9092,INTERNAL://:9094,QUORUM://:9093',
  KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP:
    'CLIENT:SASL_PLAINTEXT,INTERNAL:SASL_PLAINTEXT,QUORUM:SASL_PLAINTEXT',
  KAFKA_CFG_INTER_BROKER_LISTENER_NAME: 'INTERNAL',
};
const CLIENTS = { ...LISTENERS, KAFKA_CLIENT_USERS: 'ann,bob', KAFKA_CLIENT_PASSWORDS: 'a,b' };
const BROKER = { KAFKA_INTER_BROKER_USER: 'node', KAFKA_INTER_BROKER_PASSWORD: 'n' };
const CONTROLLER = { KAFKA_CONTROLLER_USER: 'voter', KAFKA_CONTROLLER_PASSWORD: 'v' };

/** Returns the `name=password` pairs of the client, the inter-broker and the controller listener. */
function usersOf(variables: Variables): string[] {
  const config = configOf(variables);
  return ['CLIENT', 'INTERNAL', 'QUORUM'].map((listener) =>
    [...readSaslConfig(config, listener).plainPasswords].map((it) => it.join('=')).join(' '),
  );
}

describe("Bitnami's users", () => {
  const ALL = ['ann=a bob=b', 'ann=a bob=b node=n', 'voter=v'];

  it.each<[string, Variables, string[]]>([
    ['only clients', {}, ['ann=a bob=b', 'ann=a bob=b', 'ann=a']],
    ["a broker's user", BROKER, ['ann=a bob=b', 'ann=a bob=b node=n', 'node=n']],
    ["a controller's user", CONTROLLER, ['ann=a bob=b', 'ann=a bob=b', 'voter=v']],
    ['all kinds of users', { ...BROKER, ...CONTROLLER }, ALL],
    ['no clients', { ...BROKER, KAFKA_CLIENT_USERS: '' }, ['', 'node=n', 'node=n']],
    [
      'other separators',
      { KAFKA_CLIENT_USERS: 'ann; bob eve,', KAFKA_CLIENT_PASSWORDS: 'a b;e' },
      ['ann=a bob=b eve=e', 'ann=a bob=b eve=e', 'ann=a'],
    ],
    [
      'one client, whose password has separators',
      { KAFKA_CLIENT_USERS: '', KAFKA_CLIENT_USER: 'ann', KAFKA_CLIENT_PASSWORD: 'a,b;c' },
      ['ann=a,b;c', 'ann=a,b;c', 'ann=a,b;c'],
    ],
    [
      "a listener's own JAAS config",
      { KAFKA_CFG_LISTENER_NAME_CLIENT_PLAIN_SASL_JAAS_CONFIG: `${PLAIN} required user_own="o";` },
      ['own=o', 'ann=a bob=b', 'ann=a'],
    ],
    [
      'another config of a listener',
      { KAFKA_CFG_LISTENER_NAME_CLIENT_SASL_ENABLED_MECHANISMS: 'PLAIN', ...BROKER, ...CONTROLLER },
      ALL,
    ],
    [
      'listener names in lower case',
      {
        ...BROKER,
        ...CONTROLLER,
        KAFKA_CFG_CONTROLLER_LISTENER_NAMES: 'quorum',
        KAFKA_CFG_INTER_BROKER_LISTENER_NAME: 'internal',
        KAFKA_CFG_LISTENERS: LISTENERS.KAFKA_CFG_LISTENERS.toLowerCase(),
        KAFKA_CFG_CONTROLLER_QUORUM_VOTERS: '0@localhost:9093',
      },
      ALL,
    ],
    [
      'spaces in the protocol map',
      {
        ...BROKER,
        ...CONTROLLER,
        KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP:
          'CLIENT: SASL_PLAINTEXT, INTERNAL :SASL_PLAINTEXT, QUORUM:SASL_PLAINTEXT',
      },
      ALL,
    ],
  ])('with %s, each listener admits exactly its users', (_, variables, expected) => {
    expect(usersOf({ ...CLIENTS, ...variables })).toEqual(expected);
  });

  it.each<[Variables, string]>([
    [{ KAFKA_CLIENT_PASSWORDS: 'a' }, 'expected 2, found 1'],
    [{ KAFKA_CLIENT_PASSWORDS: 'a,b,c' }, 'expected 2, found 3'],
    [{ KAFKA_CLIENT_PASSWORDS: 'a,' }, 'expected 2, found 1'],
    [{ KAFKA_INTER_BROKER_USER: 'node' }, 'KAFKA_INTER_BROKER_PASSWORD must have one password'],
    [{ ...CONTROLLER, KAFKA_CONTROLLER_PASSWORD: '' }, 'KAFKA_CONTROLLER_PASSWORD must have one'],
  ])('no user gets an empty password or that of another: %j', (variables, message) => {
    expect(() => configOf({ ...CLIENTS, ...variables })).toThrow(message);
  });

  it.each<Variables>([{}, { KAFKA_CLIENT_PASSWORDS: 'a' }, { KAFKA_CLIENT_USERS: '' }])(
    "the image's default user does not exist with %j",
    (variables) => {
      const sources = containerOptions(inputOf({ ...LISTENERS, ...variables }), filesOf({}));
      expect([...sources.overrides!.keys()].filter((it) => /sasl|scram/.test(it))).toEqual([]);
    },
  );

  it.each<[Variables, string, string]>([
    [{}, 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512', 'true'],
    [{ KAFKA_CFG_SASL_ENABLED_MECHANISMS: 'SCRAM-SHA-512' }, 'SCRAM-SHA-512', 'true'],
    [
      { KAFKA_ODRADEK_SCRAM_FOR_PLAIN_USERS: 'false' },
      'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512',
      'false',
    ],
  ])('with %j, clients may use %s', (variables, mechanisms, hasScramUsers) => {
    const properties = propertiesOf({ ...CLIENTS, ...variables });
    expect(properties.get('sasl.enabled.mechanisms')).toBe(mechanisms);
    expect(properties.get('odradek.scram.for.plain.users')).toBe(hasScramUsers);
    expect([...properties.keys()].filter((it) => it.endsWith('.sasl.enabled.mechanisms'))).toEqual(
      [],
    );
  });

  it("the nodes' mechanism is enabled only on the listener that needs it", () => {
    const variables = {
      ...CLIENTS,
      ...BROKER,
      KAFKA_CFG_SASL_ENABLED_MECHANISMS: 'SCRAM-SHA-512,SCRAM-SHA-256',
      KAFKA_CFG_SASL_MECHANISM_CONTROLLER_PROTOCOL: 'PLAIN',
    };
    const key = 'listener.name.quorum.sasl.enabled.mechanisms';
    expect([...propertiesOf(variables)].filter(([it]) => it.endsWith('mechanisms'))).toEqual([
      ['sasl.enabled.mechanisms', 'SCRAM-SHA-512,SCRAM-SHA-256'],
      [key, 'SCRAM-SHA-512,SCRAM-SHA-256,PLAIN'],
    ]);
    const own = { ...variables, KAFKA_CFG_LISTENER_NAME_QUORUM_SASL_ENABLED_MECHANISMS: 'PLAIN' };
    expect(propertiesOf(own).get(key)).toBe('PLAIN');
    const login = { username: 'node', password: 'n' };
    expect([
      readPeerCredentials(configOf(variables), 'broker'),
      readPeerCredentials(configOf(variables), 'controller'),
    ]).toMatchObject([
      { ...login, mechanism: 'SCRAM-SHA-512' },
      { ...login, mechanism: 'PLAIN' },
    ]);
  });

  it('a listener without SASL gets no users, and applied users cause no warning', () => {
    const map = 'CLIENT:SASL_PLAINTEXT,INTERNAL:PLAINTEXT,QUORUM:PLAINTEXT';
    const variables = { ...CLIENTS, KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP: map };
    expect([...propertiesOf(variables).keys()].filter((it) => it.includes('jaas'))).toEqual([
      'listener.name.client.plain.sasl.jaas.config',
    ]);
    expect(translate(variables).warnings).toBe('');
  });
});

describe("Bitnami's JAAS file", () => {
  const FILE = '/opt/bitnami/kafka/config/kafka_jaas.conf';
  const OPTION = '-Djava.security.auth.login.config';

  it.each<[string, Variables, string | undefined]>([
    [FILE, {}, `${OPTION}=${FILE} `],
    [FILE.slice('/opt'.length), {}, `${OPTION}=${FILE.slice('/opt'.length)} `],
    [FILE, { KAFKA_SUPER_USERS: 'User:ann' }, `${OPTION}=${FILE} `],
    [FILE, { KAFKA_OPTS: `${OPTION}=/own` }, `${OPTION}=${FILE} ${OPTION}=/own`],
    [FILE, CLIENTS, undefined],
    [FILE, BROKER, undefined],
    ['/etc/kafka/kafka_jaas.conf', {}, undefined],
  ])('the file %s with %j gives the Java options %s', (path, variables, expected) => {
    const input = inputOf({ ...LISTENERS, ...variables });
    const { environment } = containerOptions(input, filesOf({ [path]: '' }));
    expect(environment?.['KAFKA_OPTS']).toBe(expected);
  });

  it('a JAAS file in KAFKA_OPTS takes the place of the users, with a warning', () => {
    const warnings: string[] = [];
    const variables = { ...CLIENTS, KAFKA_OPTS: `${OPTION}=/own` };
    const input = inputOf(variables, { warn: (it) => warnings.push(it) });
    const { overrides } = containerOptions(input, filesOf({}));
    expect([...overrides!.keys()].filter((it) => it.includes('jaas'))).toEqual([]);
    expect(warnings).toEqual([expect.stringMatching(/^KAFKA_CLIENT_USERS: ignored/)]);
    expect(usersOf({ ...CLIENTS, KAFKA_OPTS: '-Xmx1g' })[0]).toBe('ann=a bob=b');
  });
});

describe("Bitnami's key stores", () => {
  const CERTS = '/opt/bitnami/kafka/config/certs/kafka';
  const FILES = Object.fromEntries(
    ['keystore.jks', 'truststore.jks', 'keystore.pem', 'keystore.key', 'truststore.pem'].map(
      (it) => [`${CERTS}.${it}`, `text of ${it}`],
    ),
  );
  const JKS = {
    'ssl.keystore.location': `${CERTS}.keystore.jks`,
    'ssl.truststore.location': `${CERTS}.truststore.jks`,
    'ssl.client.auth': 'required',
  };
  const PEM = {
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.certificate.chain': 'text of keystore.pem',
    'ssl.keystore.key': 'text of keystore.key',
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.certificates': 'text of truststore.pem',
    'ssl.client.auth': 'required',
  };
  const PASSWORDS = { 'ssl.keystore.password': 'p', 'ssl.key.password': 'p' };

  function tlsConfigs(variables: Variables, files: Variables): Variables {
    const properties = propertiesOf({ KAFKA_CFG_LISTENERS: 'SSL://:9092', ...variables }, files);
    return Object.fromEntries([...properties].filter(([key]) => /\b(?:ssl|tls)\./.test(key)));
  }

  it.each<[Variables, Variables]>([
    [{}, JKS],
    [{ KAFKA_TLS_CLIENT_AUTH: '' }, JKS],
    [{ KAFKA_TLS_CLIENT_AUTH: 'none' }, { ...JKS, 'ssl.client.auth': 'none' }],
    [
      { KAFKA_TLS_CLIENT_AUTH: 'none', KAFKA_CFG_SSL_CLIENT_AUTH: 'requested' },
      { ...JKS, 'ssl.client.auth': 'requested' },
    ],
    [
      { KAFKA_TLS_CLIENT_AUTH: 'none', KAFKA_TLS_SSL_CLIENT_AUTH: 'required' },
      { ...JKS, 'ssl.client.auth': 'none', 'listener.name.ssl.ssl.client.auth': 'required' },
    ],
    [{ KAFKA_CERTIFICATE_PASSWORD: 'p' }, { ...JKS, ...PASSWORDS, 'ssl.truststore.password': 'p' }],
    [{ KAFKA_TLS_TRUSTSTORE_FILE: '/ca.jks' }, { ...JKS, 'ssl.truststore.location': '/ca.jks' }],
    [{ KAFKA_TLS_TYPE: 'JKS' }, JKS],
    [{ KAFKA_TLS_TYPE: 'pem' }, PEM],
    [
      { KAFKA_TLS_TYPE: 'PEM', KAFKA_CERTIFICATE_PASSWORD: 'p' },
      { ...PEM, 'ssl.key.password': 'p' },
    ],
    [{ KAFKA_CFG_LISTENERS: 'PLAINTEXT://:9092' }, {}],
    [
      {
        KAFKA_CFG_LISTENERS: 'CLIENT://:9092',
        KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP: 'CLIENT:SSL',
      },
      JKS,
    ],
    [{ KAFKA_CFG_SSL_KEYSTORE_LOCATION: '/own.jks' }, { 'ssl.keystore.location': '/own.jks' }],
  ])("the image's stores with %j give the configs %j", (variables, expected) => {
    expect(tlsConfigs(variables, FILES)).toEqual(expected);
  });

  it('a client certificate is required without a trust store too', () => {
    const files = { [`${CERTS}.keystore.jks`]: '' };
    expect(tlsConfigs({ KAFKA_CERTIFICATE_PASSWORD: 'p' }, files)).toEqual({
      ...{ ...JKS, 'ssl.truststore.location': undefined },
      ...PASSWORDS,
    });
    expect(tlsConfigs({}, {})).toEqual({});
  });

  it('KAFKA_TLS_CLIENT_AUTH is reported as unknown beside an explicit key store', () => {
    const variables = {
      KAFKA_CFG_SSL_KEYSTORE_LOCATION: '/own.jks',
      KAFKA_TLS_CLIENT_AUTH: 'required',
    };
    expect(configOf(variables, FILES).unknownKeys).toEqual(['tls.client.auth']);
  });
});

describe("Bitnami's NAME_FILE variables", () => {
  const FROM_FILE = { ...CLIENTS, KAFKA_CLIENT_PASSWORDS_FILE: '/run/passwords' };

  it('a file overrides its variable, without its final line breaks', () => {
    const variables = {
      ...FROM_FILE,
      KAFKA_CONTROLLER_USER_FILE: '/run/user',
      KAFKA_CONTROLLER_PASSWORD_FILE: '/run/password',
      KAFKA_CFG_SASL_ENABLED_MECHANISMS_FILE: '/run/mechanisms',
      KAFKA_CLIENT_USERS_FILE: '',
    };
    const files = {
      '/run/passwords': 'x,y\n',
      '/run/user': 'voter',
      '/run/password': 'v \n\n',
      '/run/mechanisms': 'PLAIN\n',
    };
    expect(propertiesOf(variables, files)).toEqual(
      propertiesOf({
        ...CLIENTS,
        ...CONTROLLER,
        KAFKA_CLIENT_PASSWORDS: 'x,y',
        KAFKA_CONTROLLER_PASSWORD: 'v ',
        KAFKA_CFG_SASL_ENABLED_MECHANISMS: 'PLAIN',
      }),
    );
  });

  it('an unreadable file is skipped with a warning, and the error about the passwords names it', () => {
    const machine = { unreadable: '/run/passwords' };
    expect(translate(FROM_FILE, {}, machine).warnings).toBe(
      'KAFKA_CLIENT_PASSWORDS_FILE is ignored: cannot read /run/passwords: EACCES',
    );
    expect(() => configOf({ ...FROM_FILE, KAFKA_CLIENT_PASSWORDS: '' }, {}, machine)).toThrow(
      'KAFKA_CLIENT_PASSWORDS_FILE must name a readable file with one password for each user',
    );
  });
});

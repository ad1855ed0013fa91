/** Tests that each security setting of Redpanda is applied or refused. */
import { describe, expect, it } from 'vitest';
import { STANDARD_AUTHORIZER } from '../../../src/broker/core/metadata/authorizer.ts';
import { redpandaOptions } from '../../../src/containers/image/redpanda-options.ts';
import { RefusalError } from '../../../src/interpreter/errors.ts';
import { filesOf } from './fake-container.ts';

/** The settings of redpanda.yaml, of .bootstrap.yaml, and of `--set`. */
type Settings = { readonly file?: object; readonly cluster?: object; readonly set?: string };

const TLS = { enabled: true, key_file: '/tls/key', cert_file: 'tls/cert' };
const MUTUAL_TLS = { ...TLS, require_client_auth: true, truststore_file: '/tls/ca' };
const SERVER = { key: 'KEY', cert: 'CERT', requestCert: false };

function read({ file = {}, cluster = {}, set }: Settings, servesSecurity: boolean = true) {
  const files = filesOf({
    '/etc/redpanda/redpanda.yaml': JSON.stringify(file),
    '/etc/redpanda/.bootstrap.yaml': JSON.stringify(cluster),
    ...{ '/tls/key': 'KEY', '/tls/cert': 'CERT', '/tls/ca': 'CA' },
  });
  const warnings: string[] = [];
  const words = set === undefined ? [] : ['--set', set];
  const { options, security } = redpandaOptions(
    words,
    files,
    'host',
    (it) => warnings.push(it),
    servesSecurity,
  );
  return { properties: options.overrides!, security, warnings };
}

/** Returns the settings of the listeners A and B, with the authentication method of A. */
function twoListeners(method: string | undefined, others: object = {}): Settings {
  const listeners = [
    { name: 'b', port: 9093 },
    { name: 'a', port: 9092, authentication_method: method },
  ];
  return { file: { redpanda: { kafka_api: listeners, ...others } } };
}

describe("Redpanda's Kafka listeners", () => {
  const [OPEN, SASL] = ['PLAINTEXT', 'SASL_PLAINTEXT'];

  it.each<[string | undefined, object, string, string, boolean]>([
    [undefined, {}, OPEN, OPEN, false],
    ['sasl', {}, SASL, OPEN, false],
    [undefined, { enable_sasl: true }, SASL, SASL, true],
    [undefined, { enable_sasl: 'yes' }, SASL, SASL, true],
    [undefined, { enable_sasl: 'True', kafka_enable_authorization: null }, SASL, SASL, true],
    ['none', { enable_sasl: true }, OPEN, SASL, true],
    ['sasl', { enable_sasl: false }, SASL, OPEN, false],
    ['sasl', { kafka_enable_authorization: true }, SASL, OPEN, true],
    ['sasl', { enable_sasl: true, kafka_enable_authorization: false }, SASL, OPEN, false],
    [undefined, { enable_sasl: true, kafka_enable_authorization: 'on' }, OPEN, OPEN, true],
    [undefined, { kafka_api_tls: [{ ...TLS, name: 'a' }] }, 'SSL', OPEN, false],
    ['sasl', { kafka_api_tls: [{ ...TLS, name: 'A', enabled: 'y' }] }, 'SASL_SSL', OPEN, false],
    ['sasl', { kafka_api_tls: [{ ...TLS, name: 'a', enabled: false }] }, SASL, OPEN, false],
    ['sasl', { kafka_api_tls: [TLS, { ...TLS, name: 'b' }] }, SASL, 'SSL', false],
  ])('with the method %s and %j, A uses %s, B uses %s, and ACLs apply: %s', (...row) => {
    const [method, others, a, b, authorizes] = row;
    const { properties, warnings } = read(twoListeners(method, others));
    expect(properties.get('listener.security.protocol.map')).toBe(`B:${b},A:${a}`);
    expect(properties.get('authorizer.class.name')).toBe(
      authorizes ? STANDARD_AUTHORIZER : undefined,
    );
    expect(properties.has('allow.everyone.if.no.acl.found')).toBe(false);
    expect(warnings).toEqual([]);
  });

  it('a listener without a port keeps its authentication', () => {
    const { properties } = read({
      file: { redpanda: { kafka_api: { authentication_method: 'sasl' } } },
    });
    expect(properties.get('listener.security.protocol.map')).toBe(`PLAINTEXT:${SASL}`);
  });

  it.each<[Settings, string]>([
    [{ cluster: { enable_sasl: true } }, SASL],
    [{ set: 'redpanda.enable_sasl=true' }, SASL],
    [{ file: { redpanda: { enable_sasl: false } }, cluster: { enable_sasl: true } }, SASL],
    [{ cluster: { enable_sasl: false }, set: 'redpanda.enable_sasl=true' }, SASL],
    [{ file: { redpanda: { kafka_api_tls: TLS } } }, 'SSL'],
    [{ set: `redpanda.kafka_api_tls=${JSON.stringify([TLS])}` }, 'SSL'],
  ])('with %j, the default listener uses %s', (settings, protocol) => {
    const { properties, warnings } = read(settings);
    expect(properties.get('listener.security.protocol.map')).toBe(`PLAINTEXT:${protocol}`);
    expect(warnings).toEqual([]);
  });

  it.each<[unknown, string[], string]>([
    [undefined, [], ''],
    ['ann', ['ann'], 'User:ann'],
    [['ann', 7], ['ann', '7'], 'User:ann;User:7'],
  ])('the superusers %j are %j', (superusers, names, config) => {
    const { properties, security } = read({ cluster: { enable_sasl: true, superusers } });
    expect([security?.superusers, properties.get('super.users')]).toEqual([names, config]);
  });

  it('each listener gets only its own mechanisms, key and client authentication', () => {
    const tls = [
      { ...MUTUAL_TLS, name: 'b' },
      { ...MUTUAL_TLS, name: 'a', require_client_auth: false },
    ];
    const { properties } = read(twoListeners('sasl', { kafka_api_tls: tls }));
    const configsOf = (prefix: string): object =>
      Object.fromEntries(
        [...properties].flatMap(([key, it]) =>
          key.startsWith(prefix) ? [[key.slice(prefix.length), it]] : [],
        ),
      );
    const keyStore = {
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.key': 'KEY',
      'ssl.keystore.certificate.chain': 'CERT',
    };
    const module = 'org.apache.kafka.common.security.scram.ScramLoginModule required;';
    expect(configsOf('listener.name.a.')).toEqual({
      ...keyStore,
      'sasl.enabled.mechanisms': 'SCRAM-SHA-256,SCRAM-SHA-512',
      'scram-sha-256.sasl.jaas.config': module,
      'scram-sha-512.sasl.jaas.config': module,
    });
    expect(configsOf('listener.name.b.')).toEqual({
      ...keyStore,
      'ssl.client.auth': 'required',
      'ssl.truststore.type': 'PEM',
      'ssl.truststore.certificates': 'CA',
    });
  });
});

describe("Redpanda's HTTP ports", () => {
  const basic = { name: 'closed', port: 1, authentication_method: 'http_basic' };
  const apis = [basic, { name: 'open', port: 2, authentication_method: 'none' }, { port: 3 }];
  const mutual = { ...SERVER, requestCert: true, ca: 'CA' };

  it.each([
    ['schema-registry', 'schema_registry', 'rest'],
    ['rest', 'pandaproxy', 'schema-registry'],
  ] as const)('each port of the %s has its own login and TLS', (kind, section, other) => {
    const tls = [{ ...MUTUAL_TLS, name: 'open' }, TLS];
    const file = { [section]: { [`${section}_api`]: apis, [`${section}_api_tls`]: tls } };
    const { protectionOf } = read({ file }).security!;
    expect([1, 2, 3, 4].map((port) => protectionOf(kind, port))).toEqual([
      { requiresLogin: true },
      { requiresLogin: false, tls: mutual },
      { requiresLogin: false, tls: SERVER },
      { requiresLogin: true },
    ]);
    expect([protectionOf(other, 1), protectionOf('admin', 1)]).toEqual(
      Array(2).fill({ requiresLogin: false }),
    );
  });

  it.each<[Settings, object]>([
    [{ cluster: { admin_api_require_auth: true } }, { requiresLogin: true }],
    [{ set: 'redpanda.admin_api_require_auth=true' }, { requiresLogin: true }],
    [{ file: { redpanda: { admin_api_tls: MUTUAL_TLS } } }, { requiresLogin: false, tls: mutual }],
  ])('with %j, only the admin API has the protection %j', (settings, expected) => {
    const { protectionOf } = read(settings).security!;
    expect(protectionOf('admin', 9644)).toEqual(expected);
    expect(protectionOf('rest', 8082)).toEqual({ requiresLogin: false });
  });
});

describe('the settings of Redpanda that are not translated', () => {
  const withTls = (entry: object): Settings => ({ file: { redpanda: { kafka_api_tls: [entry] } } });

  it.each<[Settings, string]>([
    [twoListeners('mtls_identity'), 'the authentication method mtls_identity'],
    [twoListeners('http_basic'), 'the authentication method http_basic'],
    [{ cluster: { enable_sasl: true, sasl_mechanisms: ['SCRAM', 'GSSAPI'] } }, 'sasl_mechanisms'],
    [{ cluster: { enable_sasl: true, http_authentication: ['OIDC'] } }, 'http_authentication'],
    [{ cluster: { schema_registry_enable_authorization: true } }, 'registry_enable_authorization'],
    [{ file: { redpanda: { rpc_server_tls: TLS } } }, 'rpc_server_tls'],
    [{ file: { enable_sasl: true } }, 'the security setting enable_sasl'],
    [{ set: 'redpanda.kafka_api[0].authentication_method=sasl' }, 'authentication_method'],
    [{ set: 'pandaproxy.pandaproxy_api_tls.enabled=yes' }, 'pandaproxy_api_tls.enabled'],
    [withTls({ ...TLS, crl_file: '/tls/ca' }), 'the TLS setting crl_file'],
    [withTls({ ...TLS, key_file: '' }), 'have no key_file'],
    [withTls({ ...TLS, require_client_auth: true }), 'have no truststore_file'],
  ])('%j needs the real image', (settings, reason) => {
    expect(() => read(settings)).toThrow(reason);
    expect(() => read(settings)).toThrow(RefusalError);
  });

  const HARMLESS: readonly Settings[] = [
    twoListeners('none', { kafka_api_tls: [{ enabled: false }] }),
    { cluster: { superusers: ['ann'], enable_sasl: false, kafka_enable_authorization: 'no' } },
    { file: { pandaproxy: { pandaproxy_api: [{ authentication_method: 'none' }] } } },
    { set: 'redpanda.enable_idempotence=true' },
  ];

  it.each(HARMLESS)('%j asks for no security', (settings) => {
    expect([read(settings).security, read(settings, false).security]).toEqual([
      undefined,
      undefined,
    ]);
  });

  it.each<[Settings, string]>([
    [twoListeners('sasl'), 'authentication_method'],
    [{ cluster: { enable_sasl: true } }, 'enable_sasl'],
    [{ cluster: { enable_sasl: 'true' } }, 'enable_sasl'],
    [{ file: { redpanda: { kafka_enable_authorization: 'yes' } } }, 'kafka_enable_authorization'],
    [{ file: { redpanda: { kafka_api_tls: [{}, { enabled: 'on' }] } } }, 'kafka_api_tls'],
    [
      {
        file: { schema_registry: { schema_registry_api: { authentication_method: 'http_basic' } } },
      },
      'authentication_method',
    ],
    [{ file: { pandaproxy: { pandaproxy_api_tls: [MUTUAL_TLS] } } }, 'pandaproxy_api_tls'],
  ])("Odradek's image does not start with %j", (settings, name) => {
    expect(() => read(settings, false)).toThrow(`${name} is not supported by rpk redpanda start`);
  });
});

/** An HTTP caller gets the rights that it would have as a Kafka client, and never those of the inter-broker listener. */
import { expect, it } from 'vitest';
import { KafkaConfig } from '../../src/broker/core/config/kafka-config.ts';
import { isMoreExposed } from '../../src/services/admin-service.ts';
import { chooseClientListener, clientOptionsOf } from '../../src/services/client-listener.ts';
import { controllerCallerAccess } from '../../src/services/controller-access.ts';
import { nodeProperties } from '../../src/start/node-properties.ts';

/** Nothing listens: these are only names in a config. */
const [LOCAL, PUBLIC, ANY] = ['127.0.0.1', 'kafka.invalid', ''];

/** The first listener is the inter-broker listener. SSL requires a client certificate. */
function configOf(hosts: Record<string, string>): KafkaConfig {
  const overrides = {
    listeners: Object.entries(hosts)
      .map(([name, host], at) => `${name}://${host}:${at + 1}`)
      .join(),
    'listener.security.protocol.map':
      'INNER:PLAINTEXT,OPEN:PLAINTEXT,SASL:SASL_PLAINTEXT,SSL:SSL,CONTROLLER:PLAINTEXT',
    'inter.broker.listener.name': Object.keys(hosts)[0]!,
    'ssl.client.auth': 'required',
    'sasl.enabled.mechanisms': 'SCRAM-SHA-256',
    'sasl.mechanism.inter.broker.protocol': 'SCRAM-SHA-256',
  };
  return new KafkaConfig(
    nodeProperties({ memory: true, overrides: new Map(Object.entries(overrides)) }),
  );
}

it.each<[Record<string, string>, string | undefined, string | null]>([
  [{ INNER: LOCAL }, PUBLIC, 'INNER via INNER'],
  [{ INNER: ANY, SASL: ANY }, LOCAL, 'SASL via SASL'],
  [{ SASL: ANY, OPEN: ANY }, LOCAL, 'OPEN via OPEN'],
  [{ INNER: ANY, SSL: ANY }, LOCAL, null],
  [{ INNER: ANY, SSL: ANY, OPEN: LOCAL }, PUBLIC, null],
  [{ INNER: ANY, OPEN: LOCAL, SASL: ANY }, PUBLIC, 'SASL via SASL'],
  [{ INNER: ANY, SASL: ANY, OPEN: LOCAL }, 'localhost', 'OPEN via INNER'],
  [{ INNER: ANY, SASL: ANY, OPEN: LOCAL }, undefined, 'OPEN via INNER'],
  [{ INNER: ANY, SASL: ANY, OPEN: ANY }, PUBLIC, 'OPEN via INNER'],
  [{ INNER: ANY, SASL: ANY, OPEN: PUBLIC }, PUBLIC, 'OPEN via INNER'],
])('with the listeners %j, a service on %s acts as %s', (hosts, serviceHost, expected) => {
  const chosen = chooseClientListener(configOf(hosts), serviceHost);
  expect(chosen && `${chosen.listener.name} via ${chosen.via.name}`).toBe(expected);
  expect(chosen?.authenticates).toBe(expected?.startsWith('SASL'));
});

it("a service connects to its listener's bound address, with that listener's protocol", async () => {
  const config = configOf({ INNER: LOCAL, SASL: ANY });
  const listeners = config.brokerListeners;
  expect(await clientOptionsOf({ config, listeners }, listeners[1]!)).toMatchObject({
    bootstrapServers: '127.0.0.1:2',
    properties: new Map([['security.protocol', 'SASL_PLAINTEXT']]),
  });
});

it.each([
  [PUBLIC, LOCAL, true],
  [PUBLIC, ANY, false],
  [LOCAL, LOCAL, false],
])(
  'an admin server on %s is more exposed than a listener on "%s": %s',
  (adminHost, host, expected) => {
    expect(
      isMoreExposed({ config: configOf({ INNER: LOCAL, OPEN: host }) } as never, adminHost),
    ).toBe(expected);
  },
);

it("a controller's admin server connects anonymously only if no listener is secured", () => {
  const [PLAINTEXT, SSL, SASL_PLAINTEXT] = [0, 1, 2];
  const accessOf = (protocols: number[], adminHost = LOCAL, fenced = false) => {
    const endPoints = protocols.map((securityProtocol, at) => ({
      host: LOCAL,
      port: at + 1,
      securityProtocol,
    }));
    const broker = { image: { brokers: new Map([[1, { brokerId: 1, fenced, endPoints }]]) } };
    const { client, authenticates } = controllerCallerAccess(
      { broker, config: configOf({ INNER: LOCAL }) } as never,
      adminHost,
      '',
    );
    return [client.bootstrapServers, authenticates];
  };
  expect(accessOf([PLAINTEXT])).toEqual(['127.0.0.1:1', false]);
  expect(accessOf([PLAINTEXT, SSL, SASL_PLAINTEXT])).toEqual(['127.0.0.1:3', true]);
  expect(() => accessOf([PLAINTEXT, SSL])).toThrow('client certificate');
  expect(() => accessOf([PLAINTEXT], PUBLIC)).toThrow('reachable from other machines');
  expect(() => accessOf([PLAINTEXT], LOCAL, true)).toThrow('no broker');
});

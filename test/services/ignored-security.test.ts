/** A service in the broker's process is never more open than its own settings or the broker's listener. */
import { expect, it, onTestFinished } from 'vitest';
import { newLocalCertificate } from '../../src/platform/tls/local-certificate.ts';
import { type LaunchPlan, prepareLaunch } from '../../src/start/launch.ts';
import { plainNode } from '../../src/start/single-node.ts';

async function start(environment: Record<string, string>, more: Partial<LaunchPlan> = {}) {
  const services = (['schemaRegistry', 'rest'] as const).map((kind) => ({
    kind,
    port: 0,
    environment,
  }));
  const plan = { defaultPort: 0, memory: true, logLevel: 'silent', services, ...more } as const;
  const launch = await prepareLaunch(plan, plainNode);
  onTestFinished(() => launch.stop());
  await launch.start();
  return launch.addresses;
}

it.each([
  ['SCHEMA_REGISTRY_LISTENERS', 'https://127.0.0.1:1'],
  ['KAFKA_REST_LISTENERS', 'https://127.0.0.1:1'],
  [
    'SCHEMA_REGISTRY_RESOURCE_EXTENSION_CLASS',
    'io.confluent.kafka.schemaregistry.security.SchemaRegistrySecurityResourceExtension',
  ],
  [
    'KAFKA_REST_REST_SERVLET_INITIALIZOR_CLASSES',
    'io.confluent.common.security.jetty.initializer.InstallBearerOrBasicSecurityHandler',
  ],
])('startup fails on the security setting %s=%s', async (name, value) => {
  await expect(start({ [name]: value })).rejects.toThrow(`${name} is not supported`);
});

it('another extension only causes a warning, and so does an HTTPS listener beside --tls', async () => {
  const environment = {
    SCHEMA_REGISTRY_RESOURCE_EXTENSION_CLASS:
      'io.confluent.dekregistry.DekRegistryResourceExtension',
    KAFKA_REST_LISTENERS: 'https://127.0.0.1:1',
  };
  expect((await start(environment, { tls: 'temporary' })).warnings).toHaveLength(2);
});

// This name leads to loopback, but Odradek takes it for any other host.
const HOST = '0x7f.0.0.1';

it.runIf(process.platform === 'linux').each([
  ['SSL', '127.0.0.1'],
  ['PLAINTEXT', HOST],
])('beside a public %s listener, a service without HTTPS listens on %s', async (protocol, host) => {
  const { key, certificate } = newLocalCertificate(['localhost'], Date.now());
  const overrides = new Map([
    ['listeners', `${protocol}://${HOST}:0`],
    ['inter.broker.listener.name', protocol],
    ['ssl.keystore.type', 'PEM'],
    ['ssl.keystore.key', key],
    ['ssl.keystore.certificate.chain', certificate],
  ]);
  const { schemaRegistryUrl } = await start({}, { overrides });
  expect(schemaRegistryUrl).toContain(`http://${host}:`);
});

// Tests SASL GSSAPI against MIT's KDC. Java, librdkafka and Sarama authenticate with each encryption type, and are
// refused where Apache Kafka refuses them. The cases of Odradek's own client are in kerberos-client.js.
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { freePort } from '../../../support/free-port.js';
import { ENCRYPTION_TYPES, Kdc, keytabModule, REALM } from '../../../support/kdc.js';
import { startTarget } from '../../../support/process/target.js';
import { Client, odradek } from './security.js';

export const TOPIC = 'secured';
export const OTHER_REALM = 'OTHER.TEST';
const keystores = fileURLToPath(new URL('../../../fixtures/keystores', import.meta.url));
const RULES = [
  'RULE:[2:$1-$2@$0](Batch-.*@ODRADEK[.]TEST)s/-.*//L',
  'RULE:[1:$1@$0](carol@OTHER[.]TEST)s/@.*//',
  'DEFAULT',
];

/** Creates the principals. `clients.keytab` has the keys of all clients, and `service.keytab` those of the listeners. */
async function createRealms(directory, services) {
  const kdc = await Kdc.start(directory, [REALM, OTHER_REALM]);
  const [clients, service] = ['clients', 'service'].map((it) => join(directory, `${it}.keytab`));
  await kdc.addPrincipal(`alice@${REALM}`, clients, '+requires_preauth');
  for (const name of [
    `bob@${REALM}`,
    `Batch/nightly@${REALM}`,
    `carol@${OTHER_REALM}`,
    `alice@${OTHER_REALM}`,
  ]) {
    await kdc.addPrincipal(name, clients);
  }
  for (const name of services) {
    const principal = `${name}/localhost@${REALM}`;
    const isType = ENCRYPTION_TYPES.includes(name);
    await kdc.addPrincipal(principal, service, ...(isType ? ['-e', `${name}:normal`] : []));
    if (isType) await kdc.admin(['setstr', principal, 'session_enctypes', name]);
  }
  // The users of the other realm can get tickets for this one.
  for (const realm of kdc.realms) {
    await kdc.admin(['addprinc', '-pw', 'trust-secret', `krbtgt/${REALM}@${OTHER_REALM}`], realm);
  }
  return { kdc, keytabs: { clients, service } };
}

/**
 * Starts a KDC and a broker with one GSSAPI listener for each service, and calls `test`. The listener of the service
 * `kafka` uses TLS if `tls` is set.
 */
export async function withKerberos(context, { services, tls = false, configs = {} }, test) {
  const { kdc, keytabs } = await createRealms(join(context.directory, 'kdc'), services);
  try {
    const ports = new Map();
    for (const service of services) ports.set(service, await freePort());
    const nameOf = (service) => `K${services.indexOf(service)}`;
    const port = await freePort();
    const all = {
      'advertised.listeners': [
        `PLAINTEXT://127.0.0.1:${port}`,
        ...services.map((it) => `${nameOf(it)}://localhost:${ports.get(it)}`),
      ].join(),
      'listener.security.protocol.map': [
        'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT',
        ...services.map(
          (it) => `${nameOf(it)}:${tls && it === 'kafka' ? 'SASL_SSL' : 'SASL_PLAINTEXT'}`,
        ),
      ].join(),
      'sasl.kerberos.service.name': 'kafka',
      'sasl.kerberos.principal.to.local.rules': RULES.join(),
      'ssl.keystore.location': join(keystores, 'broker.p12'),
      'ssl.keystore.password': 'store-secret',
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS;User:alice',
      ...configs,
    };
    for (const service of services) {
      const key = `listener.name.${nameOf(service).toLowerCase()}.gssapi.sasl.jaas.config`;
      all[key] = keytabModule(keytabs.service, `${service}/localhost@${REALM}`);
    }
    context.server = await startTarget(context.target, join(context.directory, 'data'), {
      port,
      configs: all,
      listeners: new Map(services.map((it) => [nameOf(it), ports.get(it)])),
      environment: kdc.environment,
    });
    const { bootstrap } = context.server;
    odradek(bootstrap, 'topics', 'create', TOPIC, '-p', '1');
    const users = ['batch', 'carol'].flatMap((user) => ['--allow-principal', `User:${user}`]);
    odradek(bootstrap, 'acls', 'add', '--topic', TOPIC, '--group', '*', ...users);
    await test({ kdc, keytabs, ports });
  } finally {
    await kdc.stop();
  }
}

async function runClient(client) {
  const as = (principal, service = ENCRYPTION_TYPES[0]) => [
    'SASL_PLAINTEXT',
    'GSSAPI',
    principal,
    service,
  ];
  const alice = `alice@${REALM}`;
  for (const type of ENCRYPTION_TYPES) await client.expect('in', type, ...as(alice, type));
  await client.expect('in', 'tls', 'SASL_SSL', 'GSSAPI', alice, 'kafka');
  await client.expect('in', 'mapped-by-a-rule', ...as(`Batch/nightly@${REALM}`));
  await client.expect('authorization', 'no-acl', ...as(`bob@${REALM}`));
  await client.expect('in', 'trusted-realm', ...as(`carol@${OTHER_REALM}`));
  // Apache Kafka closes the connection after a successful exchange instead, and its clients retry until they time out.
  if (client.context.target !== 'kafka') {
    await client.expect(
      'authentication',
      'same-name-in-another-realm',
      ...as(`alice@${OTHER_REALM}`),
    );
  }
  await client.expect('authentication', 'another-service', ...as(alice, 'other'));
  await client.expect('in', 're-authentication', ...as(alice, 'brief'), 7);
}

/** `programs` maps each client's name to its command. */
export function runKerberosSuite(context, programs) {
  const services = ['brief', 'kafka', ...ENCRYPTION_TYPES];
  const configs = { 'listener.name.k0.gssapi.connections.max.reauth.ms': '2000' };
  return withKerberos(
    context,
    { services, tls: true, configs },
    async ({ kdc, keytabs, ports }) => {
      // The listener's keytab has this key too, but a listener serves only its own principal.
      await kdc.addPrincipal(`other/localhost@${REALM}`, keytabs.service);
      ports.set('other', ports.get(ENCRYPTION_TYPES[0]));
      const environment = { ...kdc.environment, KEYTAB: keytabs.clients };
      const clients = Object.entries(programs).map(
        ([name, program]) => new Client(context, name, program, ports, environment),
      );
      await Promise.all(clients.map(runClient));
      for (const client of clients) await client.program.kill();
    },
  );
}

/** The stacks that make their own certificates, or use kcat or socat, and Redpanda. There is no daemon. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { get } from 'node:https';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { newLocalCertificate } from '../../../src/platform/tls/local-certificate.ts';
import { buildProgram } from '../../cli/program-process.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { DockerRun } from './docker-client.ts';
import { clientOf, http, produce, type Started, SuiteNetwork } from './suite-network.ts';

const directory = temporaryDirectory();
const fixture = (name: string): string =>
  readFileSync(new URL(`../../fixtures/containers/${name}`, import.meta.url), 'utf8');
const STARTED = /Kafka Server started|started Redpanda/;
const NO_RETRY = { retry: { retries: 0 } };
let run: DockerRun;

beforeAll(async () => {
  buildProgram();
  run = await DockerRun.start(join(directory, 'none.sock'));
});
afterAll(() => run.end());

function on({ name }: SuiteNetwork): object {
  return { NetworkingConfig: { EndpointsConfig: { [name]: {} } } };
}

it('a broker serves mutual TLS with the key store that its start script has made, which is also its trust store', async () => {
  const network = new SuiteNetwork(run);
  const stores = ['KEYSTORE', 'TRUSTSTORE'].flatMap((it) => [
    [`KAFKA_SSL_${it}_LOCATION`, '/broker.p12'],
    [`KAFKA_SSL_${it}_PASSWORD`, 'store-secret'],
  ]);
  const variables = {
    ...Object.fromEntries(stores),
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'HOST:SSL,INNER:PLAINTEXT',
    KAFKA_SSL_CLIENT_AUTH: 'required',
  };
  const kafka = await network.kafka('kafka', variables, {}, `id\n${fixture('certificates.sh')}`);
  await network.logged(kafka, /uid=1000\(appuser\).*Kafka Server started/s);
  const read = async (name: string): Promise<string> =>
    (await run.exec(kafka.id, `cat ${name}`)).output;
  const ssl = {
    ca: await read('ca.crt'),
    cert: await read('client.crt'),
    key: await read('client.key'),
  };
  expect(await produce(clientOf(kafka, { ssl }), 't')).toBe(0);
  const stranger = { ...ssl, cert: await read('self.crt'), key: await read('broker.key') };
  await expect(produce(clientOf(kafka, { ssl: stranger, ...NO_RETRY }), 't')).rejects.toThrow(
    /onnection/,
  );
});

const STORE = '-keystore s -storepass secret';
const NEW_KEY = `keytool -genkeypair -keyalg EC -dname CN=a ${STORE}`;
const NEW_CA =
  'openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=ca -keyout ca -out ca';
it.each([
  ['openssl req -new -engine x', 127, '`openssl req -engine`'],
  ['openssl genrsa 65536', 127, 'key type rsa 65536'],
  [`${NEW_CA} -addext nameConstraints=x`, 127, 'nameConstraints'],
  [`openssl x509 -in ${import.meta.filename}`, 1, 'No such file'],
  [`${NEW_KEY}; ${NEW_KEY}`, 1, 'alias <mykey> already exists'],
  [`${NEW_KEY}; keytool -certreq ${STORE}2`, 1, 'password is incorrect'],
  [`${NEW_KEY}; ${NEW_CA}; keytool -import -file ca ${STORE}`, 1, "don't match"],
  [
    `${NEW_KEY}; ${NEW_CA}; keytool -certreq ${STORE} | openssl x509 -req -CA ca | keytool -import ${STORE}`,
    1,
    'establish chain',
  ],
  ['kcat -b localhost -C -t t -s avro', 127, '`kcat -C -s`'],
  ['kcat -b localhost -P -t t -X transactional.id=a', 127, '`kcat -X transactional.id`'],
  ['socat TCP-LISTEN:1,fork STDOUT', 127, 'does not imitate'],
])('a command fails with its reason: %#', async (script, code, reason) => {
  const { id } = await run.waiting();
  expect(await run.exec(id, script)).toEqual({ code, output: expect.stringContaining(reason) });
});

it('a kcat container prints what the real kcat prints', async () => {
  const network = new SuiteNetwork(run);
  await network.logged(
    await network.kafka('kafka', { KAFKA_NUM_PARTITIONS: 3, KAFKA_BROKER_ID: 1 }),
    STARTED,
  );
  const { id } = await run.waiting({
    ...on(network),
    Image: 'confluentinc/cp-kcat:7.9.0',
    Env: ['KAFKA_BOOTSTRAP_SERVERS=kafka:9093'],
  });
  expect(await run.exec(id, `(${fixture('kcat.sh')}) 2>/dev/null`)).toEqual({
    code: 0,
    output: fixture('kcat.txt'),
  });
});

it('socat forwards to a broker that starts later, and advertises the port of socat', async () => {
  const network = new SuiteNetwork(run);
  const socat = await run.waiting({
    ...on(network),
    Image: 'alpine/socat',
    Cmd: ['TCP-LISTEN:9092,fork,reuseaddr', 'TCP:kafka:9093'],
  });
  const advertise = `export KAFKA_ADVERTISED_LISTENERS=INNER://localhost:${socat.port}`;
  await network.logged(await network.kafka('kafka', {}, {}, advertise), STARTED);
  expect(await produce(clientOf(socat), 't')).toBe(0);
  await run.json(`POST /containers/${socat.id}/restart`);
  expect(await produce(clientOf(socat), 't')).toBe(1);
});

async function startSecuredRedpanda(pem: string): Promise<Started> {
  const redpanda = await run.waiting({
    Image: 'redpandadata/redpanda:v24.2.4',
    Entrypoint: ['env'],
    Env: ['RP_BOOTSTRAP_USER=admin:secret'],
    HostConfig: { PublishAllPorts: true },
  });
  const { id, port } = redpanda;
  const tls = [{ name: 'host', enabled: true, cert_file: '/tls.pem', key_file: '/tls.pem' }];
  const listeners = (ofHost: number): object[] =>
    Object.entries({ inner: 9093, host: ofHost }).map(([name, it]) => ({
      name,
      address: 'localhost',
      port: it,
    }));
  const config = {
    redpanda: {
      kafka_api: listeners(9092),
      advertised_kafka_api: listeners(port),
      kafka_api_tls: tls,
      admin_api_require_auth: 'yes',
    },
    schema_registry: {
      schema_registry_api: [{ name: 'host', port: 8081, authentication_method: 'http_basic' }],
      schema_registry_api_tls: tls,
    },
  };
  await run.copy(id, 'tls.pem', pem);
  await run.copy(id, 'etc/redpanda/redpanda.yaml', JSON.stringify(config));
  await run.copy(
    id,
    'start.sh',
    'rpk redpanda start --set redpanda.enable_sasl=true --set "redpanda.superusers=[admin]"',
  );
  await new SuiteNetwork(run).logged(redpanda, STARTED);
  return redpanda;
}

it("Redpanda's listeners and HTTP ports have the SASL, TLS and ACLs of its config", async () => {
  const { ca, certificate, key } = newLocalCertificate([], Date.now());
  const redpanda = await startSecuredRedpanda(certificate + key);
  const { id } = redpanda;
  const rpk = async (words: string, user: string): Promise<string> =>
    (await run.exec(id, `rpk ${words} -X user=${user} -X pass=secret`)).output;
  expect(await rpk('security user create bob -p secret', 'admin')).toContain('Created user "bob"');
  expect(await rpk('security user create eve -p secret', 'bob')).toContain('403');
  expect(await rpk('topic create made --brokers localhost:9093', 'admin')).toMatch(
    /^TOPIC +STATUS\nmade +OK$/m,
  );
  const send = (username: string, password: string, options: object = {}): Promise<number> =>
    produce(
      clientOf(redpanda, {
        ssl: { ca },
        sasl: { mechanism: 'scram-sha-256', username, password },
        ...options,
      }),
      'made',
    );
  expect(await send('admin', 'secret')).toBe(0);
  await expect(send('admin', 'wrong', NO_RETRY)).rejects.toThrow(/authentication failed/i);
  await expect(send('admin', 'secret', { ssl: true, ...NO_RETRY })).rejects.toThrow(/certificate/);
  await expect(send('bob', 'secret', NO_RETRY)).rejects.toThrow(/not authorized/i);
  const { Ports } = (await run.json(`GET /containers/${id}/json`)).NetworkSettings;
  for (const [auth, status] of [
    ['bob:secret', 200],
    ['bob:wrong', 401],
  ] as const) {
    const [response] = await once(
      get(`https://localhost:${Ports['8081/tcp'][0].HostPort}/subjects`, {
        ca,
        auth,
        agent: false,
      }),
      'response',
    );
    expect(response.resume().statusCode).toBe(status);
  }
});

it('Redpanda logs its cluster id and each new topic to standard error, and describes its HTTP APIs', async () => {
  const redpanda = await run.waiting({
    Image: 'redpandadata/redpanda:v24.3.5',
    Entrypoint: ['env'],
    HostConfig: { PublishAllPorts: true },
  });
  const { id, port } = redpanda;
  await run.copy(id, 'start.sh', `rpk redpanda start --advertise-kafka-addr localhost:${port}`);
  const network = new SuiteNetwork(run);
  await network.logged(redpanda, STARTED);
  const admin = clientOf(redpanda).admin();
  const { clusterId } = await admin.describeCluster();
  for (const topic of ['first', 'second'])
    await admin.createTopics({ topics: [{ topic, numPartitions: 2 }] });
  await admin.disconnect();
  const { text } = await run.call(`GET /containers/${id}/logs?stderr=1`);
  expect(text).toContain(`Initialized cluster_id to ${clusterId}\n`);
  expect(text.match(/(?<=Create topics .*kafka\/)\w+(?=}, partition_count: 2)/g)).toEqual([
    'first',
    'second',
  ]);
  const { Ports } = (await run.json(`GET /containers/${id}/json`)).NetworkSettings;
  for (const [inner, path] of Object.entries({
    8081: '/subjects',
    8082: '/topics',
    9644: '/v1/status/ready',
  })) {
    const server = { id, port: Ports[`${inner}/tcp`][0].HostPort };
    expect((await http(server, '/v1')).paths).toHaveProperty([path, 'get']);
    expect((await fetch(`http://127.0.0.1:${server.port}${path}`)).status).toBe(200);
  }
});

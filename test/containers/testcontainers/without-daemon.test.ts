import { existsSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { buildProgram, killAll } from '../../cli/program-process.ts';
import { accepts } from '../../support/accepts.js';
import { waitUntil } from '../../support/progress.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { readRecorded } from '../shell/differential/recorded.ts';
import { DECLARED_IMAGE, DockerRun, IMAGE } from './docker-client.ts';

const directory = temporaryDirectory();
const noDaemon = join(directory, 'none.sock');
const hostFile = join(directory, 'host.properties');
const SERVER = '--bootstrap-server localhost:9092';
let run: DockerRun;
let shared: string;

beforeAll(async () => {
  buildProgram();
  writeFileSync(hostFile, 'client.id=host\n');
  run = await DockerRun.start(noDaemon);
  shared = (await run.kafka()).id;
});
afterAll(async () => {
  await run.end();
  await killAll();
});

describe('a replaced container', () => {
  it('each container is an empty broker with its own variables', async () => {
    for (const count of [2, 3]) {
      const admin = (await run.kafka(`KAFKA_NUM_PARTITIONS=${count}`)).client.admin();
      expect(await admin.listTopics()).toEqual([]);
      await admin.createTopics({ topics: [{ topic: 'a' }] });
      expect(await admin.fetchTopicOffsets('a')).toHaveLength(count);
      await admin.disconnect();
    }
    const lines = run.program.output.match(/^odradek: .*replaced.*/gm)!;
    expect(lines.filter((it) => it.includes(`${IMAGE} `))).toEqual([
      `odradek: ${IMAGE} is replaced by Odradek, as Kafka 3.5`,
    ]);
  });

  it('a stopped container refuses clients, and starts again with its port and records', async () => {
    // A restart must not wait for the previous session to expire.
    const { id, port, client } = await run.kafka('KAFKA_BROKER_SESSION_TIMEOUT_MS=600000');
    const producer = client.producer();
    const send = () => producer.send({ topic: 'a', messages: [{ value: 'x' }] });
    await producer.connect();
    await send();
    await run.json(`POST /containers/${id}/stop`);
    expect(await accepts(`127.0.0.1:${port}`)).toBe(false);
    await run.json(`POST /containers/${id}/start`);
    expect(await send()).toMatchObject([{ baseOffset: '1' }]);
    await run.json(`POST /containers/${id}/restart`);
    expect(await send()).toMatchObject([{ baseOffset: '2' }]);
    await producer.disconnect();
    const { text } = await run.call(`GET /containers/${id}/logs?stdout=1`);
    expect(text.match(/Kafka Server started/g)).toHaveLength(3);
  });

  it('a paused container responds only after it is unpaused', async () => {
    const { id, client } = await run.kafka();
    const admins = [client.admin(), client.admin()];
    await admins[0]!.connect();
    await run.json(`POST /containers/${id}/pause`);
    const responded = vi.fn();
    const listings = admins.map((it) => it.listTopics().then(responded));
    // Another broker of the same process starts and responds in the meantime.
    const other = (await run.kafka()).client.admin();
    await other.listTopics();
    expect(responded).not.toHaveBeenCalled();
    await run.json(`POST /containers/${id}/unpause`);
    await Promise.all(listings);
    await Promise.all([...admins, other].map((it) => it.disconnect()));
  });

  it('containers are listed by label until they are removed', async () => {
    const { id } = await run.waiting({ Labels: { suite: 'one' } });
    const route = 'GET /containers/json?filters={"label":["suite=one"]}';
    expect(await run.json(route)).toMatchObject([{ Id: id }]);
    expect((await run.call(`DELETE /containers/${id}`)).status).toBe(409);
    await run.json(`DELETE /containers/${id}?force=1`);
    expect(await run.json(route)).toEqual([]);
  });

  it('a broker for ZooKeeper takes new advertised listeners from kafka-configs', async () => {
    const { id, port, client } = await run.kafka('KAFKA_ZOOKEEPER_CONNECT=localhost:2181');
    const change = `--add-config 'advertised.listeners=[PLAINTEXT://localhost:${port}]'`;
    await run.exec(id, `kafka-configs ${SERVER} --alter --broker 1 ${change}`);
    const admin = client.admin();
    expect((await admin.describeCluster()).brokers).toMatchObject([{ host: 'localhost', port }]);
    await admin.disconnect();
  });

  it('a copied file does not end a long sleep', async () => {
    const { id } = await run.waiting({ Cmd: ['sleep', 'infinity'] });
    await run.copy(id, 'a', 'kept');
    expect((await run.exec(id, 'cat /a')).output).toBe('kept');
  });

  it('AutoRemove applies when the main process exits, but not at a restart', async () => {
    const HostConfig = { AutoRemove: true, PortBindings: { '9092/tcp': [{ HostPort: '' }] } };
    const { id } = await run.waiting({ HostConfig });
    await run.json(`POST /containers/${id}/restart`);
    await run.copy(id, 'start.sh', 'exit 3');
    expect((await run.call(`GET /containers/${id}/json`)).status).toBe(404);
  });

  it('an image is found by the id that its inspection returned, as Compose needs for a platform', async () => {
    const { Id } = await run.json(`GET /images/${IMAGE}/json`);
    expect(await run.json(`GET /images/${Id}/json`)).toMatchObject({ Id, RepoTags: [IMAGE] });
    expect((await run.call(`GET /images/sha256:${'0'.repeat(64)}/json`)).status).toBe(404);
  });

  it('the health status follows the check after it has passed', async () => {
    const Healthcheck = { Test: ['CMD-SHELL', 'grep -q up /state'], Interval: 1_000_000 };
    const { id } = await run.waiting({ Healthcheck });
    const health = async () => (await run.json(`GET /containers/${id}/json`)).State.Health.Status;
    expect(await health()).toBe('starting');
    for (const state of ['up', 'down', 'up']) {
      await run.copy(id, 'state', state);
      await expect.poll(health).toBe(state === 'up' ? 'healthy' : 'unhealthy');
    }
    await run.json(`POST /containers/${id}/pause`);
    expect(await health()).toBe('unhealthy');
  });

  it('an invalid config value is reported without asking for Docker', async () => {
    const failure = await run.kafka('KAFKA_NUM_PARTITIONS=many').catch(String);
    expect(failure).toMatch(/many.*num\.partitions/);
    expect(failure).not.toContain('Docker');
  });

  it('a malformed archive or body is rejected', async () => {
    const junk = Buffer.alloc(2048, 'x');
    expect((await run.call(`PUT /containers/${shared}/archive?path=/`, junk)).status).toBe(400);
    expect((await run.call('POST /containers/create', junk)).text).toContain('invalid JSON');
  });
});

describe('exec', () => {
  it('a finished exec is forgotten after 500 others, and a running one is kept', async () => {
    const { id } = await run.waiting();
    const start = async (...Cmd: string[]) => {
      const { Id } = await run.json(`POST /containers/${id}/exec`, { Cmd });
      await run.call(`POST /exec/${Id}/start`, { Detach: true });
      return `GET /exec/${Id}/json`;
    };
    const [running, finished] = [await start('sleep', 'infinity'), await start('true')];
    for (let count = 0; count < 500; count++) await start('true');
    expect((await run.call(finished)).status).toBe(404);
    expect(await run.json(running)).toMatchObject({
      Running: true,
      ProcessConfig: { entrypoint: 'sleep' },
    });
  });

  it.each([
    [`kafka-configs ${SERVER} --describe --entity-type users`, ''],
    ['kafka-run-class kafka.tools.GetOffsetShell --broker-list localhost:9092', 't:0:0\n'],
    [`kafka-run-class.sh kafka.admin.TopicCommand ${SERVER} --list`, 't\n'],
  ])('a tool works at Kafka 3.0: %s', async (script, output) => {
    const Env = ['KAFKA_LISTENERS=PLAINTEXT://:9092'];
    const { id } = await run.waiting({ Image: 'confluentinc/cp-kafka:7.0.1', Env });
    await run.copy(id, 'start.sh', '/etc/confluent/docker/run');
    const create = `kafka-topics ${SERVER} --create --topic t`;
    await waitUntil(async () => (await run.exec(id, create)).code === 0, 'the broker');
    expect(await run.exec(id, script)).toEqual({ code: 0, output });
  });

  it("Kafka's tools and rpk reach the container's broker and files", async () => {
    await run.copy(shared, 'cut.json', '{"partitions":[{"topic":"t","partition":0,"offset":1}]}');
    const script = `set -e
      printf 'a\\nb\\n' | /opt/kafka/bin/kafka-console-producer.sh --broker-list $HOSTNAME:9092 --topic t
      kafka-delete-records ${SERVER} --offset-json-file cut.json > /dev/null
      kafka-topics ${SERVER} --describe --topic t | grep -q 'Leader: 1'
      rpk topic consume t -n 1 -f '%o %v'`;
    expect(await run.exec(shared, script)).toEqual({ code: 0, output: '1 b' });
  });

  it.each(readRecorded('exec'))(
    'a script gives the same result as in bash: $script',
    async ({ script, real }) => {
      expect(await run.exec(shared, script)).toEqual({ code: real.status, output: real.stdout });
    },
  );

  it.each(['cluster health --format text', 'cluster info --format text', 'cluster info -c'])(
    'rpk %s is passed on',
    async (words) => {
      expect(await run.exec(shared, `rpk ${words}`)).toMatchObject({ code: 0 });
    },
  );

  it.each(['--key=', '-k=', '--partition --partitions='])(
    "the value of rpk's %s is not taken for an option that names the host's file",
    async (option) => {
      const script = `rpk topic consume t -n 0 ${option}--command-config=${hostFile}.absent`;
      expect((await run.exec(shared, script)).output).not.toContain('cannot read');
    },
  );

  it("a tool does not read the host's file that a property of librdkafka names", async () => {
    const config = `printf 'security.protocol=SSL\\nssl.ca.location=%s' '${hostFile}' > c`;
    const { output } = await run.exec(
      shared,
      `${config}; kafka-topics ${SERVER} --list --command-config c`,
    );
    expect(output).toContain('TLS');
    expect(output).not.toContain('ssl.truststore');
  });

  it.each([
    ['cat FILE', 1, 'No such file'],
    [`kafka-topics ${SERVER} --list --command-config FILE`, 1, 'No such file'],
    [`kafka-delete-records ${SERVER} --offset-json-file=FILE`, 1, 'No such file'],
    ['kafka-console-producer --producer-property ssl.keystore.location=FILE', 127, 'ssl.keystore'],
    ['echo config.providers=f > c; kafka-topics --list --command-config c', 127, 'config.prov'],
    ['kafka-storage info --config FILE', 127, 'does not imitate'],
    ['kafka-run-class kafka.tools.StorageTool info --config FILE', 127, 'does not imitate'],
    ['kafka-run-class kafka.tools.DumpLogSegments --files FILE', 127, 'DumpLogSegments'],
    ['kafka-dump-log --files FILE', 127, 'kafka-dump-log'],
    [
      'echo config.providers=f > c; kafka-streams-application-reset --config-file c',
      127,
      'config.prov',
    ],
    ['rpk topic produce t --file FILE', 127, 'rpk --file'],
    ['rpk topic create t --config FILE', 127, 'rpk --config'],
    ['rpk topic describe t -cb other.invalid:9092', 127, 'rpk -b'],
    ['rpk topic list --command-config=FILE', 127, 'rpk --command-config'],
    ['rpk topic produce t -f FILE', 1, 'is not supported'],
    ['kafka-topics --list --bootstrap-server other.invalid:9092', 127, 'the host other.invalid'],
    ['sleep infinity | perl', 127, '`perl`'],
    ['cd /unknown', 127, 'cd /unknown'],
    ['set -u; echo $NONE', 127, '$NONE is not set'],
    ['[ -x /usr/bin/kafka-topics ]', 127, 'test -x'],
    ['rm FILE || true', 127, '`rm`'],
    ['echo "sh /loop" > /loop; sh /loop', 127, 'nests more than'],
  ])('exec reaches nothing outside the container: %s', async (script, code, reason) => {
    const result = await run.exec(shared, script.replace('FILE', hostFile));
    expect(result).toEqual({ code, output: expect.stringContaining(reason) });
  });

  it('a file that is written or copied in does not appear on the host', async () => {
    const path = join(directory, 'written');
    await run.copy(shared, `../..${path}`, 'a');
    expect((await run.exec(shared, `echo b >> ${path}; cat ${path}`)).output).toBe('ab\n');
    expect(existsSync(path)).toBe(false);
  });
});

it('replaces a declared image under its own name', async () => {
  const { Id } = await run.json('POST /containers/create', { Image: DECLARED_IMAGE });
  await run.json(`POST /containers/${Id}/start`);
  await run.printed(`${DECLARED_IMAGE} is replaced by Odradek, as Kafka 3.8`);
  expect(await run.json(`GET /images/${DECLARED_IMAGE}/json`)).toMatchObject({
    RepoTags: [DECLARED_IMAGE],
  });
});

describe('what needs Docker', () => {
  it("refuses Debezium's broker, and names the variable for an image of the user's own", async () => {
    const { text } = await run.call('POST /containers/create', { Image: 'debezium/kafka:3.5' });
    expect(text).toMatch(/needs Docker.*ODRADEK_IMAGE_ALIASES/);
  });

  it.each([
    [{ Image: 'postgres:16' }, 'it is not a Kafka or Redpanda image that Odradek replaces'],
    [{ Env: ['KAFKA_CONFIG_PROVIDERS=file'] }, 'it sets config.providers'],
    [{ HostConfig: { Binds: ['data:/data'] } }, 'it mounts a volume or a file of the host'],
  ])('creating %j fails with the image and the reason', async (spec, reason) => {
    const { Image } = { Image: IMAGE, ...spec };
    const line = `${Image} needs Docker, because ${reason}, but no Docker daemon responds at unix://${noDaemon}`;
    await expect(run.waiting(spec)).rejects.toThrow(line);
    await run.printed(line);
  });

  const registry =
    'schema_registry: {schema_registry_api: [{authentication_method: mtls_identity}]}';
  it.each([
    ['KAFKA_LISTENERS=SSL://:9092,PLAINTEXT://:9093 /etc/kafka/docker/run', 'no key store is set'],
    ['rpk redpanda start --set redpanda.kafka_api_tls.enabled=true', 'redpanda.kafka_api_tls'],
    ['rpk redpanda start --set redpanda.kafka_api_tls.enabled=Yes', 'redpanda.kafka_api_tls'],
    [`echo '${registry}' > /etc/redpanda/redpanda.yaml; rpk redpanda start`, 'authentication'],
    ['echo a=b >> /etc/kafka/kafka.properties; /etc/kafka/docker/run', 'kafka.properties'],
    ['KAFKA_NUM_PARTITIONS=many /etc/kafka/docker/run', 'num.partitions'],
    ['keytool -list; /etc/kafka/docker/run', '`keytool -list`'],
  ])('a start script with %s fails, and nothing is served', async (script, reason) => {
    const { id, port } = await run.waiting();
    await expect(run.copy(id, 'start.sh', script)).rejects.toThrow(reason);
    expect(await accepts(`127.0.0.1:${port}`)).toBe(false);
  });
});

describe('the run', () => {
  it('the socket is private and ends with the command, which is told of no other broker', async () => {
    const own = await DockerRun.start(noDaemon);
    expect(statSync(dirname(own.socketPath)).mode & 0o777).toBe(0o700);
    expect(own.variables).not.toHaveProperty('KAFKA_BOOTSTRAP_SERVERS');
    expect(await own.end()).toContain('the command requested no container');
    expect(existsSync(dirname(own.socketPath))).toBe(false);
  });

  it('a finding names its container, also after that was restarted and removed', async () => {
    const own = await DockerRun.start(noDaemon, '--audit');
    await own.kafka();
    const { id, client } = await own.kafka('KAFKA_MESSAGE_MAX_BYTES=100');
    const producer = client.producer();
    await producer.connect();
    await producer.send({ topic: 'a', acks: 0, messages: [{ value: 'x'.repeat(200) }] });
    await producer.send({ topic: 'a', messages: [{ value: 'x' }] });
    await producer.disconnect();
    await own.json(`POST /containers/${id}/restart`);
    await own.json(`DELETE /containers/${id}?force=1`);
    expect(await own.end()).toMatch(/^LOSS .*\[confluentinc\/cp-kafka:7.5.0 #2\]/m);
    expect(await own.program.ended).toBe(1);
  });

  it('an option that would not reach the containers is refused', async () => {
    await expect(DockerRun.start(noDaemon, '--topic', 'a')).rejects.toThrow(
      '--topic does not apply',
    );
  });
});

/** Tests each route of the REST Proxy API v3 with the example from Confluent's API reference. */
import { request } from 'node:http';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { POSTPONED_RETENTION } from '../support/retention.ts';
import { RestProxy, type RestResponse, V2 } from './rest-proxy.ts';

let proxy: RestProxy;
let root = '';

beforeAll(async () => {
  proxy = await RestProxy.start({
    ...POSTPONED_RETENTION,
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
  });
  root = `/v3/clusters/${(await proxy.cluster()).clusterId}`;
  await proxy.createTopic('topic-1', 2);
});
afterAll(() => proxy.stop());

const get = (path: string): Promise<RestResponse> => proxy.request('GET', `${root}${path}`);
const post = (path: string, body: unknown): Promise<RestResponse> =>
  proxy.request('POST', `${root}${path}`, body);
const url = (path: string): string => `${proxy.server.url}${root}${path}`;
const related = (path: string): object => ({ related: url(path) });

describe('a cluster', () => {
  it('a cluster links to its resources', async () => {
    const { status, type, body } = await proxy.request('GET', '/v3/clusters');
    expect([status, type]).toEqual([200, 'application/json']);
    const clusterId = root.split('/').at(-1);
    expect(body).toEqual({
      kind: 'KafkaClusterList',
      metadata: { self: `${proxy.server.url}/v3/clusters`, next: null },
      data: [
        {
          kind: 'KafkaCluster',
          metadata: { self: url(''), resource_name: `crn:///kafka=${clusterId}` },
          cluster_id: clusterId,
          controller: related('/brokers/1'),
          acls: related('/acls'),
          brokers: related('/brokers'),
          broker_configs: related('/broker-configs'),
          consumer_groups: related('/consumer-groups'),
          topics: related('/topics'),
          partition_reassignments: related('/topics/-/partitions/-/reassignment'),
        },
      ],
    });
    expect((await get('')).body).toEqual(body.data[0]);
  });

  it('returns 404 for another cluster id', async () => {
    expect(await proxy.request('GET', '/v3/clusters/other/topics')).toMatchObject({
      status: 404,
      body: { error_code: 404, message: 'Cluster other cannot be found.' },
    });
  });

  it('lists the brokers of a cluster', async () => {
    const port = Number(proxy.broker.bootstrapServers.split(':')[1]);
    const { body } = await get('/brokers');
    expect(body.data).toHaveLength(1);
    expect(body.data[0]).toMatchObject({ kind: 'KafkaBroker', broker_id: 1, port, rack: null });
    expect((await get('/brokers/1')).body).toEqual(body.data[0]);
    expect((await get('/brokers/9')).status).toBe(404);
  });
});

describe('topics', () => {
  it('creates a topic, adds partitions to it, and deletes it', async () => {
    const made = await post('/topics', {
      topic_name: 'topic-X',
      partitions_count: 4,
      replication_factor: 1,
      configs: [
        { name: 'cleanup.policy', value: 'compact' },
        { name: 'compression.type', value: 'gzip' },
      ],
    });
    expect(made.status).toBe(201);
    expect(made.body).toMatchObject({
      kind: 'KafkaTopic',
      metadata: { self: url('/topics/topic-X') },
      topic_name: 'topic-X',
      is_internal: false,
      replication_factor: 1,
      partitions_count: 4,
      partitions: related('/topics/topic-X/partitions'),
      configs: related('/topics/topic-X/configs'),
      partition_reassignments: related('/topics/topic-X/partitions/-/reassignment'),
    });
    expect((await get('/topics/topic-X')).body).toEqual(made.body);
    const grown = await proxy.request('PATCH', `${root}/topics/topic-X`, { partitions_count: 10 });
    expect(grown).toMatchObject({ status: 200, body: { partitions_count: 10 } });
    expect((await proxy.request('DELETE', `${root}/topics/topic-X`)).status).toBe(204);
    expect(await get('/topics/topic-X')).toMatchObject({
      status: 404,
      body: {
        error_code: 40403,
        message: 'This server does not host this topic-partition.',
      },
    });
  });

  it('does not create a topic with validate_only', async () => {
    const dry = { topic_name: 'dry', partitions_count: 64, replication_factor: 1 };
    expect((await post('/topics', { ...dry, validate_only: true })).status).toBe(200);
    expect((await get('/topics/dry')).status).toBe(404);
    expect(await post('/topics', { ...dry, replication_factor: 3 })).toMatchObject({
      status: 400,
      body: { error_code: 40002 },
    });
  });

  it('creates a topic with a manual replica assignment', async () => {
    const assigned = { topic_name: 'assigned', replicas_assignments: [{ 0: [1] }, { 1: [1] }] };
    expect(await post('/topics', assigned)).toMatchObject({
      status: 201,
      body: { partitions_count: 2 },
    });
  });

  it('lists topics, and reports their authorized operations', async () => {
    const { body } = await get('/topics');
    expect(body.data.map((it: { topic_name: string }) => it.topic_name)).toContain('topic-1');
    const one = await get('/topics/topic-1?include_authorized_operations=true');
    expect(one.body.authorized_operations).toContain('WRITE');
  });

  it('describes the partitions and replicas of a topic', async () => {
    const { body } = await get('/topics/topic-1/partitions');
    expect(body.data).toHaveLength(2);
    expect(body.data[1]).toMatchObject({
      kind: 'KafkaPartition',
      partition_id: 1,
      leader: related('/topics/topic-1/partitions/1/replicas/1'),
      replicas: related('/topics/topic-1/partitions/1/replicas'),
      reassignment: related('/topics/topic-1/partitions/1/reassignment'),
    });
    expect((await get('/topics/topic-1/partitions/1')).body).toEqual(body.data[1]);
    const replicas = await get('/topics/topic-1/partitions/1/replicas');
    expect(replicas.body.data).toMatchObject([
      { kind: 'KafkaReplica', broker_id: 1, is_leader: true, is_in_sync: true },
    ]);
    const replica = await get('/topics/topic-1/partitions/1/replicas/1');
    expect(replica.body).toEqual(replicas.body.data[0]);
    const ofBroker = await get('/brokers/1/partition-replicas');
    expect(ofBroker.body.data).toContainEqual(replica.body);
  });

  it('reports no reassignments when none is in progress', async () => {
    expect((await get('/topics/-/partitions/-/reassignment')).body.data).toEqual([]);
    expect((await get('/topics/topic-1/partitions/-/reassignment')).body.data).toEqual([]);
    expect((await get('/topics/topic-1/partitions/1/reassignment')).status).toBe(404);
  });
});

describe('configs', () => {
  it.each([
    ['a topic', '/topics/topic-1/configs', 'DYNAMIC_TOPIC_CONFIG', { topic_name: 'topic-1' }],
    ['a broker', '/brokers/1/configs', 'DYNAMIC_BROKER_CONFIG', { broker_id: 1 }],
    ['all brokers', '/broker-configs', 'DYNAMIC_DEFAULT_BROKER_CONFIG', { config_type: 'BROKER' }],
  ])('sets and resets the configs of %s', async (_, path, source, owner) => {
    const one = `${path}/compression.type`;
    expect((await proxy.request('PUT', `${root}${one}`, { value: 'gzip' })).status).toBe(204);
    const { body } = await get(one);
    expect(body).toMatchObject({
      ...owner,
      name: 'compression.type',
      value: 'gzip',
      is_default: false,
      is_read_only: false,
      is_sensitive: false,
      source,
    });
    expect(body.synonyms[0]).toEqual({ name: 'compression.type', value: 'gzip', source });
    const all = await get(path);
    expect(all.body.data).toContainEqual(body);
    expect((await proxy.request('DELETE', `${root}${one}`)).status).toBe(204);
    const data = [{ name: 'compression.type', value: 'zstd' }];
    expect((await post(`${path}:alter`, { data, validate_only: true })).status).toBe(204);
    expect((await post(`${path}:alter`, { data })).status).toBe(204);
    expect((await get(one)).body.value).toBe('zstd');
    await post(`${path}:alter`, { data: [{ name: 'compression.type', operation: 'DELETE' }] });
  });

  it('alters the configs of several topics in one request, with failures reported per topic', async () => {
    const configs = [{ name: 'retention.ms', value: '1000000' }];
    const entry = (name: string): object => ({ topic_name: name, configs });
    const path = '/topics/-/configs:alter';
    expect((await post(path, { data: [entry('topic-1')] })).status).toBe(204);
    expect((await get('/topics/topic-1/configs/retention.ms')).body.value).toBe('1000000');
    expect(await post(path, { data: [entry('topic-1'), entry('nowhere')] })).toMatchObject({
      status: 207,
      body: { failures: [{ topic_name: 'nowhere', error_code: 40403 }] },
    });
  });

  it.each(['topic-1', 'topic-of-tomorrow'])(
    'lists the default configs that %s would have as a new topic',
    async (name) => {
      const { body } = await get(`/topics/${name}/default-configs`);
      const retention = body.data.find((it: { name: string }) => it.name === 'retention.ms');
      expect(retention).toMatchObject({ value: '604800000', is_default: true, topic_name: name });
    },
  );

  it('lists the configs of all topics and all brokers in one request', async () => {
    const topics = await get('/topics/-/configs');
    const names = topics.body.data.map((it: { topic_name: string }) => it.topic_name);
    expect(names).toContain('topic-1');
    expect((await get('/brokers/-/configs')).body.data[0].broker_id).toBe(1);
  });

  it('rejects configs with unknown names', async () => {
    expect((await get('/topics/topic-1/configs/no.such')).status).toBe(404);
    const put = await proxy.request('PUT', `${root}/topics/topic-1/configs/no.such`, {
      value: '1',
    });
    expect(put).toMatchObject({ status: 400, body: { error_code: 40002 } });
  });
});

describe('ACLs', () => {
  const acl = {
    resource_type: 'TOPIC',
    resource_name: 'topic-',
    pattern_type: 'PREFIXED',
    principal: 'User:alice',
    host: '*',
    operation: 'ALL',
    permission: 'ALLOW',
  };

  it('creates, finds and deletes ACLs', async () => {
    expect((await post('/acls', acl)).status).toBe(201);
    const bob = { ...acl, principal: 'User:bob', operation: 'READ' };
    expect((await post('/acls:batch', { data: [bob] })).status).toBe(201);
    const found = await get('/acls?principal=User:alice');
    expect(found.body.kind).toBe('KafkaAclList');
    expect(found.body.data).toMatchObject([{ kind: 'KafkaAcl', ...acl }]);
    const filter = 'resource_type=TOPIC&pattern_type=PREFIXED&operation=ANY&permission=ANY';
    expect((await proxy.request('DELETE', `${root}/acls`)).status).toBe(400);
    const deleted = await proxy.request('DELETE', `${root}/acls?${filter}`);
    expect(deleted.body.data).toHaveLength(2);
    expect((await get('/acls')).body.data).toEqual([]);
  });

  it('rejects an ACL for the operation ANY', async () => {
    expect(await post('/acls', { ...acl, operation: 'ANY' })).toMatchObject({
      status: 400,
      body: { message: 'Bad Request: operation cannot be ANY' },
    });
  });
});

describe('consumer groups', () => {
  it('reports the members, assignments and lag of consumer groups', async () => {
    await proxy.createTopic('lagging', 1);
    const produce = (): Promise<RestResponse> =>
      proxy.request('POST', '/topics/lagging', { records: [{ value: 'YQ==' }] });
    await produce();
    const settings = { name: 'one', 'auto.offset.reset': 'earliest' };
    await proxy.request('POST', '/consumers/group-1', settings);
    const instance = '/consumers/group-1/instances/one';
    await proxy.request('POST', `${instance}/subscription`, { topics: ['lagging'] });
    expect((await proxy.request('GET', `${instance}/records?timeout=5000`)).body).toHaveLength(1);
    await proxy.request('POST', `${instance}/offsets`, undefined, { accept: V2 });
    await produce();
    await produce();

    const group = await get('/consumer-groups/group-1');
    expect(group.body).toMatchObject({
      kind: 'KafkaConsumerGroup',
      consumer_group_id: 'group-1',
      is_simple: false,
      partition_assignor: 'range',
      state: 'STABLE',
      coordinator: related('/brokers/1'),
      lag_summary: related('/consumer-groups/group-1/lag-summary'),
    });
    expect((await get('/consumer-groups')).body.data).toContainEqual(group.body);
    const consumers = await get('/consumer-groups/group-1/consumers');
    const [{ consumer_id: id, client_id: clientId }] = consumers.body.data;
    const path = `/consumer-groups/group-1/consumers/${encodeURIComponent(id)}`;
    expect((await get(path)).body).toEqual(consumers.body.data[0]);
    const assignments = await get(`${path}/assignments`);
    expect(assignments.body.data).toMatchObject([{ topic_name: 'lagging', partition_id: 0 }]);
    const assignment = await get(`${path}/assignments/lagging/partitions/0`);
    expect(assignment.body).toEqual(assignments.body.data[0]);

    const lag = { consumer_id: id, client_id: clientId, current_offset: 1, log_end_offset: 3 };
    const lags = await get('/consumer-groups/group-1/lags');
    expect(lags.body.data).toMatchObject([{ kind: 'KafkaConsumerLag', ...lag, lag: 2 }]);
    const one = await get('/consumer-groups/group-1/lags/lagging/partitions/0');
    expect(one.body).toEqual(lags.body.data[0]);
    expect((await get('/consumer-groups/group-1/lag-summary')).body).toMatchObject({
      kind: 'KafkaConsumerGroupLagSummary',
      max_lag_consumer_id: id,
      max_lag_topic_name: 'lagging',
      max_lag: 2,
      total_lag: 2,
    });
    await proxy.request('DELETE', instance);
    expect((await get('/consumer-groups/nobody')).status).toBe(404);
  });
});

describe('records', () => {
  const record = {
    partition_id: 1,
    headers: [{ name: 'Header-1', value: 'SGVhZGVyLTE=' }],
    key: { type: 'BINARY', data: 'Zm9vYmFy' },
    value: { type: 'JSON', data: { foo: 'bar' } },
    timestamp: '2021-02-05T19:14:42Z',
  };

  it('produces records, and returns their partition and offset', async () => {
    await proxy.createTopic('produced', 2);
    const { status, body } = await post('/topics/produced/records', record);
    expect(status).toBe(200);
    expect(body).toEqual({
      error_code: 200,
      cluster_id: root.split('/').at(-1),
      topic_name: 'produced',
      partition_id: 1,
      offset: 0,
      timestamp: '2021-02-05T19:14:42Z',
      key: { type: 'BINARY', size: 6 },
      value: { type: 'JSON', size: 13 },
    });
  });

  it('streams one delivery report or error per record while the request stays open', async () => {
    const stream = new RecordStream('/topics/topic-1/records');
    stream.write(record);
    expect(await stream.next()).toMatchObject({ error_code: 200 });
    stream.write({ ...record, partition_id: 99 });
    expect(await stream.next()).toMatchObject({ error_code: 40403 });
    stream.write({ key: { type: 'BINARY', data: 'ä' } });
    expect(await stream.next()).toEqual({
      error_code: 400,
      message: 'Bad Request: data="ä" is not a valid base64 string.',
    });
    stream.write(record);
    expect(await stream.next()).toMatchObject({ error_code: 200 });
    stream.end();
    expect(await stream.next()).toBeNull();
  });

  it('produces records of the type STRING', async () => {
    const text = { type: 'STRING', data: 'äöü' };
    const { body } = await post('/topics/topic-1/records', { value: text });
    expect(body.value).toEqual({ type: 'STRING', size: 6 });
  });

  it('produces records in batches', async () => {
    const entries = [
      { id: '1', ...record },
      { id: '2', ...record, partition_id: 99 },
    ];
    const { status, body } = await post('/topics/topic-1/records:batch', { entries });
    expect(status).toBe(207);
    expect(body.successes).toMatchObject([{ id: '1', partition_id: 1 }]);
    expect(body.failures).toMatchObject([{ id: '2', error_code: 40403 }]);
  });

  it.each([[['1', '1']], [['']], [[]]])('rejects a batch with the entry ids %j', async (ids) => {
    const entries = ids.map((id) => ({ id, value: { type: 'STRING', data: 'a' } }));
    const { status, body } = await post('/topics/topic-1/records:batch', { entries });
    expect([status, body.error_code]).toEqual([422, 42208]);
  });

  it('returns 405 for a method that the path does not support', async () => {
    const response = await fetch(url('/topics/topic-1/records:batch'));
    expect([response.status, response.headers.get('allow')]).toEqual([405, 'POST']);
  });
});

/** A full-duplex produce request: the test writes records to the body while it reads the response. */
class RecordStream {
  private readonly asked: ReturnType<typeof request>;
  private readonly lines: string[] = [];
  private text = '';
  private isOver = false;
  private wake: () => void = () => {};

  constructor(path: string) {
    const headers = { 'content-type': 'application/json' };
    this.asked = request(url(path), { method: 'POST', headers }, (response) => {
      response.setEncoding('utf8');
      response.on('data', (text: string) => {
        const lines = (this.text + text).split('\r\n');
        this.text = lines.pop()!;
        this.lines.push(...lines);
        this.wake();
      });
      response.on('end', () => {
        this.isOver = true;
        this.wake();
      });
    });
  }

  write(record: object): void {
    this.asked.write(JSON.stringify(record));
  }

  end(): void {
    this.asked.end();
  }

  /** Returns the next delivery report, or null when the response has ended. */
  async next(): Promise<object | null> {
    while (this.lines.length === 0 && !this.isOver) {
      await new Promise<void>((resolve) => {
        this.wake = resolve;
      });
    }
    const line = this.lines.shift();
    return line === undefined ? null : JSON.parse(line);
  }
}

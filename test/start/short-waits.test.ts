/** What `--short-waits`, its config and its variable change, and what they leave alone. */
import { afterEach, describe, expect, it, vi } from 'vitest';
import { KafkaConfig } from '../../src/broker/core/config/kafka-config.ts';
import { DIFFERENCES, type Difference } from '../../src/protocol/config/strict-mode.ts';
import { ErrorCode } from '../../src/protocol/error-codes.ts';
import { clusterConfigs } from '../../src/start/cluster-configs.ts';
import { type NodeOptions, nodeProperties } from '../../src/start/node-properties.ts';
import { SimBroker } from '../simulator/sim-broker.ts';

const DELAY = 'group.initial.rebalance.delay.ms';
const REMOVED = 'odradek.rebalance.delay.removed';
const SHORT_WAITS = {
  'odradek.short.waits': 'true',
  [DELAY]: '0',
  [REMOVED]: 'true',
  'group.streams.initial.rebalance.delay.ms': '0',
  'group.consumer.heartbeat.interval.ms': '300',
  'group.share.heartbeat.interval.ms': '300',
  'group.streams.heartbeat.interval.ms': '300',
  'odradek.fetch.early.response': 'auto',
};

const overriding = (configs: Record<string, string>) => ({
  overrides: new Map(Object.entries(configs)),
});
const propertiesOf = (options: NodeOptions) => Object.fromEntries(nodeProperties(options));

afterEach(() => vi.unstubAllEnvs());

describe.each<[string, NodeOptions]>([
  ['a strict broker', { strict: true, quickRestart: true }],
  ['a strict container', { strict: true, isContainer: true }],
  ['a node with its own roles', overriding({ 'process.roles': 'broker' })],
])('%s', (_, options) => {
  it('gets the short waits from the option, and nothing else', () => {
    const expected = { ...propertiesOf(options), ...SHORT_WAITS };
    expect(propertiesOf(options)).not.toHaveProperty([DELAY]);
    expect(propertiesOf({ ...options, shortWaits: true })).toEqual(expected);
  });

  it.each([
    ['ODRADEK_SHORT_WAITS', 'true'],
    ['ODRADEK_SHORT_WAITS', '1'],
    ['KAFKA_ODRADEK_SHORT_WAITS', 'true'],
  ])('gets them from %s=%s', (name, value) => {
    expect(propertiesOf({ ...options, environment: { [name]: value } })).toMatchObject(SHORT_WAITS);
  });
});

it('a strict cluster gets the short waits, and keeps its timeouts and replication', async () => {
  const configsOf = async (more: NodeOptions) => {
    const spec = { cluster: { brokers: 3 }, port: 19_092, memory: true, strict: true, ...more };
    const configs = await clusterConfigs({ spec, security: {} } as never, false);
    return configs.map((it) => ({
      ...Object.fromEntries(it.staticProperties),
      'odradek.cluster.id': 'random',
    }));
  };
  const expected = (await configsOf({})).map((it) => ({ ...it, ...SHORT_WAITS }));
  expect(await configsOf({ shortWaits: true })).toEqual(expected);
});

it('the config takes precedence over the option', () => {
  const options = {
    strict: true,
    shortWaits: true,
    ...overriding({ 'odradek.short.waits': 'false' }),
  };
  expect(propertiesOf(options)).not.toHaveProperty([DELAY]);
});

it("the option leaves a local broker's heartbeat bounds as they are", () => {
  expect(propertiesOf({ shortWaits: true })).toMatchObject(propertiesOf({}));
});

it("a user's config takes precedence over each short wait", () => {
  const own = {
    [DELAY]: '700',
    'group.consumer.heartbeat.interval.ms': '6000',
    'odradek.fetch.early.response': 'false',
  };
  const properties = propertiesOf({ strict: true, shortWaits: true, ...overriding(own) });
  expect(properties).toMatchObject({ ...own, 'group.share.heartbeat.interval.ms': '300' });
  expect(properties).not.toHaveProperty(['group.consumer.min.heartbeat.interval.ms']);
});

describe.each(['consumer', 'share', 'streams'])('the heartbeat configs of %s groups', (type) => {
  const keyOf = (name: string) => `group.${type}.${name}heartbeat.interval.ms`;
  const otherKey = `group.${type === 'share' ? 'consumer' : 'share'}.heartbeat.interval.ms`;

  async function configOf(options: object): Promise<KafkaConfig> {
    if (!('cluster' in options)) return new KafkaConfig(nodeProperties(options));
    const spec = { port: 19_092, memory: true, ...options };
    return (await clusterConfigs({ spec, security: {} } as never, false))[0]!;
  }

  /** Returns the interval and its bounds, or the reason why the broker refuses them. */
  const outcomeOf = (options: object) =>
    configOf(options).then(
      (config) => ['', 'min.', 'max.'].map((it) => config.int(keyOf(it))),
      (error: Error) => error.message,
    );

  it.each<[Record<string, number>, boolean]>([
    [{ 'min.': 100 }, true],
    [{ 'min.': 1000 }, true],
    [{ 'min.': 6000 }, false],
    [{ 'max.': 200 }, false],
    [{ 'max.': 1000 }, false],
    [{ 'max.': 6000 }, true],
    [{ '': 6000 }, true],
    [{ 'min.': 1000, 'max.': 6000 }, true],
    [{ 'min.': 1000, '': 500 }, false],
    [{ 'min.': 100, '': 150, 'max.': 200 }, true],
  ])('get no short wait beside %j, which is valid: %s', async (values, isValid) => {
    const own = Object.entries(values).map(([name, value]) => [keyOf(name), String(value)]);
    const given = overriding(Object.fromEntries(own));
    const expected = await outcomeOf({ strict: true, ...given });
    expect(Array.isArray(expected)).toBe(isValid);
    for (const launch of [{}, { strict: true, shortWaits: true }, { cluster: { brokers: 1 } }]) {
      expect(await outcomeOf({ ...launch, ...given })).toEqual(expected);
      if (isValid) expect((await configOf({ ...launch, ...given })).int(otherKey)).toBe(300);
    }
  });
});

it('a delay that the user has removed does not count as removed by Odradek', () => {
  expect(propertiesOf({})).toHaveProperty([REMOVED], 'true');
  expect(propertiesOf(overriding({ [DELAY]: '0' }))).not.toHaveProperty([REMOVED]);
});

it("the config takes precedence over the variable, and false gives a local broker Kafka's waits", () => {
  vi.stubEnv('ODRADEK_SHORT_WAITS', 'true');
  const keys = Object.keys(propertiesOf(overriding({ 'odradek.short.waits': 'false' })));
  expect(keys.filter((it) => it in SHORT_WAITS)).toEqual(['odradek.short.waits']);
});

it('an empty variable has no effect, and another word is refused', () => {
  const withVariable = (value: string) =>
    propertiesOf({ strict: true, environment: { ODRADEK_SHORT_WAITS: value } });
  expect(withVariable('')).toEqual(propertiesOf({ strict: true }));
  expect(() => withVariable('fast')).toThrow('ODRADEK_SHORT_WAITS must be true or false');
});

it.each<[string, NodeOptions, string[]]>([
  ['strict mode', { strict: true }, []],
  [
    'strict mode with short waits',
    { strict: true, shortWaits: true },
    ['rebalanceDelay', 'kafkaPythonDelay', 'heartbeats', 'earlyFetch'],
  ],
  ['a local broker', {}, Object.keys(DIFFERENCES)],
])('the broker applies the right differences in %s', (_, options, expected) => {
  const config = new KafkaConfig(nodeProperties(options));
  const all = Object.keys(DIFFERENCES) as Difference[];
  expect(all.filter((it) => config.differsIn(it))).toEqual(expected);
});

describe('a strict broker with short waits', () => {
  const properties = { ...SHORT_WAITS, 'odradek.strict': 'true' };

  it("refuses a group's heartbeat interval below Kafka's minimum", () => {
    const configs = [{ name: 'consumer.heartbeat.interval.ms', configOperation: 0, value: '1000' }];
    const request = { resources: [{ resourceType: 32, resourceName: 'g', configs }] };
    const { responses } = new SimBroker({ properties }).requestOnce(
      'IncrementalAlterConfigs',
      1,
      request,
    );
    expect(responses[0]!.errorMessage).toContain('5000');
  });

  it('reports an auto-created topic as unknown at first', () => {
    const request = { topics: [{ name: 'new' }], allowAutoTopicCreation: true };
    const { topics } = new SimBroker({ properties }).requestOnce('Metadata', 12, request);
    expect(topics[0]!.errorCode).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  });

  it('gives Kafka Streams as long as Apache Kafka does to find a missing source topic', () => {
    const sim = new SimBroker({ properties });
    sim.requestOnce('FindCoordinator', 6, { coordinatorKeys: ['g'] });
    sim.runFor(100);
    const response = sim.requestOnce('StreamsGroupHeartbeat', 0, {
      ...{ groupId: 'g', memberId: 'a', processId: 'a', rebalanceTimeoutMs: 60_000 },
      topology: { epoch: 0, subtopologies: [{ subtopologyId: '0', sourceTopics: ['missing'] }] },
      ...{ activeTasks: [], standbyTasks: [], warmupTasks: [] },
    });
    expect(response).toMatchObject({ errorCode: ErrorCode.NONE, heartbeatIntervalMs: 5000 });
  });
});

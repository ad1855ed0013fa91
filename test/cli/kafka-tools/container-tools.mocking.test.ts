/** Tests the commands that the health checks and set-up steps of Compose files run. */
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { runCommandLine } from '../../../src/cli/command-line.ts';
import { readLocalBroker } from '../../../src/containers/image/runtime/local-broker.ts';
import { type Broker, startBroker } from '../../../src/index.ts';
import { acceptsConnections } from '../../../src/platform/net/listen.ts';
import { freePort } from '../../support/free-port.js';
import { runCommand } from '../run-command.ts';

vi.mock('../../../src/containers/image/runtime/local-broker.ts');

// Without an address, `rpk` would prefer a broker that another test has started in this directory.
vi.mock('../../../src/start/project/broker-entries.ts', () => ({
  readBrokerEntries: () => [],
  readEntries: () => [],
  readCrashedEntries: () => [],
}));
vi.mock('../../../src/platform/net/listen.ts', { spy: true });

let broker: Broker;

beforeAll(async () => {
  // Loading a command can stall this process for longer than the default session lasts.
  const config = { 'broker.session.timeout.ms': 600_000 };
  broker = await startBroker({ port: 0, memory: true, adminPort: 0, config });
});
beforeEach(() => {
  vi.mocked(readLocalBroker).mockReturnValue({
    bootstrapServer: broker.bootstrapServers,
    zookeeper: 'zk1:2181,zk2:2181',
  });
});
afterAll(async () => {
  await broker.stop();
  process.exitCode = undefined;
});

async function run(line: string, input: string = ''): Promise<string> {
  const words = line.split(' ');
  const { stdout } = await runCommand(words, [Buffer.from(input)], runCommandLine);
  return stdout.toString();
}

describe("Kafka's tools", () => {
  it("a tool with --zookeeper or --broker-list reaches the container's broker", async () => {
    expect(await run('kafka-topics.sh --zookeeper zk2:2181 --create --topic old')).toBe(
      'Created topic old.\n',
    );
    await run(
      `kafka-console-producer --broker-list=${broker.bootstrapServers} --topic old`,
      'one\n',
    );
    const consume = '--zookeeper=localhost:2181 --whitelist ol. --from-beginning --max-messages 1';
    expect(await run(`kafka-console-consumer ${consume}`)).toBe('one\n');
  });

  it('in place of a real image, a tool waits for a broker that is still starting', async () => {
    const port = await freePort();
    let late: Broker | undefined;
    vi.stubEnv('ODRADEK_REPLACES', 'apache/kafka');
    onTestFinished(async () => {
      vi.unstubAllEnvs();
      await late?.stop();
    });
    // The broker starts only after the tool has found its port closed.
    vi.mocked(acceptsConnections)
      .mockImplementationOnce(async () => false)
      .mockImplementationOnce(async () => {
        late = await startBroker({ port, memory: true });
        return true;
      });
    expect(
      await run(`kafka-topics --bootstrap-server 127.0.0.1:${port} --create --topic late`),
    ).toBe('Created topic late.\n');
  });

  it('in place of a real image, its former variables apply', async () => {
    const variables = { ODRADEK_REPLACES: 'bitnami/kafka:2.8', KAFKA_SEGMENT_BYTES: '2000000' };
    for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
    onTestFinished(() => void vi.unstubAllEnvs());
    expect(await run('start --container --print-config')).toContain('log.segment.bytes=2000000\n');
  });

  it('--broker-list keeps its meaning in a tool that still has it', async () => {
    expect(await run('kafka-log-dirs --zookeeper zk1:2181 --describe --broker-list 1')).toContain(
      '"broker":1',
    );
  });

  it.each(['other:2181', 'zk1:2181/other'])(
    'a tool with the ZooKeeper %s of another cluster prints the command to use',
    async (zookeeper) => {
      await expect(
        run(`kafka-topics.sh --delete --zookeeper ${zookeeper} --topic a.*`),
      ).rejects.toThrow(
        "run:\n  kafka-topics.sh --bootstrap-server BROKER:PORT --delete --topic 'a.*'",
      );
    },
  );

  it('kafka-cluster prints the cluster id', async () => {
    expect(await run(`kafka-cluster.sh cluster-id -b ${broker.bootstrapServers}`)).toMatch(
      /^Cluster ID: [\w-]{22}\n$/,
    );
  });
});

describe('rpk', () => {
  beforeAll(async () => {
    const server = `-X brokers=${broker.bootstrapServers}`;
    await run(`rpk topic create events --partitions=1 --replicas=1 ${server}`);
    await run(`rpk topic produce events -H from:a:b -f %k,%v\\n ${server}`, 'k,first\nk,sécond\n');
  });

  it("rpk cluster health finds the container's broker on any port", async () => {
    expect(await run('rpk cluster health --exit-when-healthy')).toMatch(
      /^Healthy: +true\n.*\nAll nodes: +\[1\]/m,
    );
  });

  it('rpk cluster health asks the admin API of another container', async () => {
    vi.mocked(readLocalBroker).mockReturnValue(null);
    const { host } = new URL(broker.adminUrl!);
    // This request comes first, because Vitest can take longer to transform the admin server than rpk waits.
    const response = await fetch(`${broker.adminUrl}/v1/status/ready`);
    expect(await response.json()).toEqual({ status: 'ready' });
    expect(await run(`rpk cluster health -X admin.hosts=${host}`)).toMatch(/^Healthy: +true/m);
  });

  it('the admin API lists the brokers for Redpanda Console', async () => {
    const response = await fetch(`${broker.adminUrl}/v1/brokers`);
    expect(await response.json()).toEqual([
      { node_id: 1, membership_status: 'active', is_alive: true },
    ]);
  });

  it('rpk warns about each -X option that it ignores, without its value', async () => {
    const line = `rpk topic list -X admin.tls.key=secret -Xbrokers=${broker.bootstrapServers} -X=globals.retry_timeout=1s`;
    const { stdout, stderr } = await runCommand(line.split(' '), [], runCommandLine);
    expect(stdout.toString()).toContain('events');
    expect(stderr.trimEnd().split('\n')).toEqual([
      'odradek: rpk ignores -X admin.tls.key',
      'odradek: rpk ignores -X globals.retry_timeout',
    ]);
  });

  it('rpk topic consume starts at the first record and prints JSON', async () => {
    const text = await run('rpk topic consume events -n 1');
    expect(text).toMatch(/^\{\n {2}"topic": "events",\n {2}"key": "k",\n {2}"value": "first",\n/);
    expect(JSON.parse(text)).toMatchObject({
      headers: [{ key: 'from', value: 'a:b' }],
      partition: 0,
      offset: 0,
    });
  });

  it.each([
    ['--offset start --num 2 --format %v\\n', 'first\nsécond\n'],
    ['-o :end -f %o=%k;', '0=k;1=k;'],
    ['-o -1 -n=1 -f %t/%p/%o', 'events/0/1'],
    [
      '-o 1:end --pretty-print=false --meta-only',
      expect.stringMatching(/^\{"topic.*"value_size":7,.*\}\n$/),
    ],
  ])('rpk topic consume %s', async (options, expected) => {
    expect(await run(`rpk topic consume events ${options}`)).toEqual(expected);
  });

  it.each(['-o 5:1', '-f %v{hex}', '-f %s'])('rpk topic consume refuses %s', async (options) => {
    await expect(run(`rpk topic consume events ${options}`)).rejects.toThrow('is not supported');
  });
});

describe("rpk's topic commands", () => {
  const configOf = async (topic: string, key: string): Promise<string | undefined> =>
    (await run(`rpk topic describe ${topic} -c`))
      .split('\n')
      .find((it) => it.startsWith(`${key} `))
      ?.replace(/ +/g, ' ');

  beforeAll(async () => {
    const server = `--brokers ${broker.bootstrapServers}`;
    await run(`rpk topic create loans fines -p2 ${server}`);
    await run(`rpk topic produce loans -p 1 ${server}`, 'a\nb\n');
  });

  it("rpk topic list has rpk's header, and lists the named topics", async () => {
    expect(await run('rpk topic list')).toMatch(/^NAME +PARTITIONS {2}REPLICAS\n/);
    expect(await run('rpk topic ls loans fines')).toBe(
      'NAME   PARTITIONS  REPLICAS\nfines  2           1\nloans  2           1\n',
    );
    await expect(run('rpk topic list unknown')).rejects.toThrow('topic unknown does not exist');
  });

  it('rpk topic alter-config sets and deletes the configs of several topics', async () => {
    expect(
      await run('rpk topic alter-config loans fines -s retention.ms=6 -ssegment.ms:7 --no-confirm'),
    ).toBe('TOPIC  STATUS\nloans  OK\nfines  OK\n');
    expect(await configOf('fines', 'segment.ms')).toBe('segment.ms 7 DYNAMIC_TOPIC_CONFIG');
    await run('rpk topic alter-config fines -d retention.ms');
    expect(await configOf('fines', 'retention.ms')).toBe('retention.ms 604800000 DEFAULT_CONFIG');
    expect(await configOf('loans', 'retention.ms')).toBe('retention.ms 6 DYNAMIC_TOPIC_CONFIG');
    await run('rpk topic alter-config loans fines --delete retention.ms --delete=segment.ms');
  });

  it('rpk topic alter-config fails if one topic fails, and alters the others', async () => {
    await expect(run('rpk topic alter-config none fines -s flush.ms=9')).rejects.toThrow(
      'topic none does not exist',
    );
    expect(await configOf('fines', 'flush.ms')).toBe('flush.ms 9 DYNAMIC_TOPIC_CONFIG');
  });

  const SUMMARY = 'NAME        loans\nPARTITIONS  2\nREPLICAS    1\n';
  const PARTITIONS = [
    'PARTITION  LEADER  EPOCH  REPLICAS  LOG-START-OFFSET  HIGH-WATERMARK',
    '0          1       0      [1]       0                 0',
    '1          1       0      [1]       0                 2\n',
  ].join('\n');

  it.each([
    ['-s', SUMMARY],
    ['--print-partitions', PARTITIONS],
    ['-ps', `SUMMARY\n=======\n${SUMMARY}\nPARTITIONS\n==========\n${PARTITIONS}`],
    ['-s --print-all=false', SUMMARY],
  ])('rpk topic describe %s', async (options, expected) => {
    expect(await run(`rpk topic describe loans ${options}`)).toBe(expected);
  });

  it.each([
    ['loans', 'SUMMARY CONFIGS'],
    ['loans -a', 'SUMMARY CONFIGS PARTITIONS'],
    ['loans fines -c', 'SUMMARY CONFIGS PARTITIONS SUMMARY CONFIGS PARTITIONS'],
  ])('rpk topic describe %s prints the sections %s', async (words, sections) => {
    const text = await run(`rpk topic describe ${words}`);
    expect(text.match(/^\w+(?=\n=)/gm)?.join(' ')).toBe(sections);
  });

  it('rpk topic describe fails for a missing topic, by which scripts detect it', async () => {
    await expect(run('rpk topic describe none')).rejects.toThrow('topic none does not exist');
  });

  it("rpk topic create takes -1 for the broker's defaults", async () => {
    await run('rpk topic create defaults -p -1 -r=-1 -c cleanup.policy:compact');
    expect(await configOf('defaults', 'cleanup.policy')).toContain('compact DYNAMIC');
  });

  it('rpk topic produce writes nothing if an option lacks its value, as after an empty variable', async () => {
    await run('rpk topic create unkeyed');
    const { stderr } = await runCommand(
      ['rpk', 'topic', 'produce', 'unkeyed', '-k'],
      [],
      runCommandLine,
    );
    expect(stderr).toContain('argument missing');
    expect(await run('rpk topic consume unkeyed -o :end')).toBe('');
  });

  it('a key that begins with a hyphen is not taken for an option', async () => {
    await run('rpk topic create hyphens');
    await run('rpk topic produce hyphens -k -a', 'one\n');
    await run('rpk topic produce hyphens -k b', 'two\n');
    expect(await run('rpk topic consume hyphens -o :end -f %k=%v;')).toBe('-a=one;b=two;');
  });

  it('rpk topic describe names the option that it lacks, and not one that it has', async () => {
    const words = 'rpk topic describe loans -p --format json'.split(' ');
    const { stderr } = await runCommand(words, [], runCommandLine);
    expect(stderr).toContain("unknown option '--format'");
  });

  it.each([
    ['topic list', '--json'],
    ['topic consume loans', '--from-beginning'],
    ['topic delete loans', '--json'],
    ['group list', '--command-config'],
    ['topic describe loans', '--bootstrap-server'],
  ])("rpk %s refuses odradek's option %s", async (command, option) => {
    const words = `rpk ${command} ${option}`.split(' ');
    const { stderr } = await runCommand(words, [], runCommandLine);
    expect(stderr).toContain(`unknown option '${option}'`);
  });

  it.each([
    'info --format json',
    'info --json',
    'info -b other:9092',
    'health --bootstrap-server other:9092',
    'health --tls',
  ])('rpk cluster %s fails instead of ignoring the option', async (words) => {
    await expect(run(`rpk cluster ${words}`)).rejects.toThrow('is not supported');
  });

  it("rpk cluster info accepts Redpanda's options that only select what it prints", async () => {
    expect(await run('rpk cluster info -b -v --format text')).toContain('BROKERS');
  });
});

it('rpk cluster config set --help prints its usage', async () => {
  expect(await run('rpk cluster config set --help')).toContain('auto_create_topics_enabled');
});

describe.each(['Kafka', 'admin'])('rpk cluster config set through the %s API', (api) => {
  const set = (words: string): Promise<string> => {
    if (api === 'Kafka') return run(`rpk cluster config set ${words}`);
    vi.mocked(readLocalBroker).mockReturnValue(null);
    return run(`rpk cluster config set ${words} --api-urls ${new URL(broker.adminUrl!).host}`);
  };

  it.each([
    'auto_create_topics_enabled true',
    'default_topic_partitions=1 --no-confirm',
    'log_retention_ms 604800000',
    'enable_idempotence true',
  ])('rpk cluster config set accepts the present value: %s', async (words) => {
    expect(await set(words)).toContain('already');
  });

  it.each([
    ['auto_create_topics_enabled false', '--override auto.create.topics.enable=false'],
    ['auto_create_topics_enabled=false', '--set redpanda.auto_create_topics_enabled=false'],
    ['log_compression_type none', '--override compression.type=uncompressed'],
    ['log_retention_ms=-1', '--override log.retention.ms=-1'],
    ['default_topic_partitions many', 'num.partitions'],
    ['enable_sasl true', 'enable_sasl, which Odradek does not translate'],
    ['auto_create_topics_enabled', 'a property and a value'],
  ])('rpk cluster config set refuses %s', async (words, message) => {
    await expect(set(words)).rejects.toThrow(message);
  });
});

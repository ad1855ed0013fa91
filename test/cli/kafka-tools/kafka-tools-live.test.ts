// Tests the output that transcripts cannot capture, because member ids, directories and ports differ in each run.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { runCommandLine } from '../../../src/cli/command-line.ts';
import { Client } from '../../../src/client/client.ts';
import { GroupMember } from '../../../src/client/group/group-member.ts';
import { ShareMember } from '../../../src/client/share/share-member.ts';
import { type Broker, startBroker } from '../../../src/index.ts';
import { freePort, freePorts } from '../../support/free-port.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { runCommand } from '../run-command.ts';

let broker: Broker;
let client: Client;

beforeAll(async () => {
  broker = await startBroker({ port: 0, memory: true });
  client = new Client(broker);
});
afterAll(async () => {
  await client.close();
  await broker.stop();
  process.exitCode = undefined;
});

async function run(line: string, input: string = ''): Promise<string> {
  const words = line.split(' ');
  const hasPlace = words[0] === 'kafka-storage' || words.includes('--bootstrap-controller');
  if (!hasPlace) words.push('--bootstrap-server', broker.bootstrapServers);
  const { stdout, stderr } = await runCommand(words, [Buffer.from(input)], () =>
    runCommandLine(words),
  );
  return stdout.toString() + (process.exitCode === 0 ? '' : stderr);
}

describe('kafka-consumer-groups', () => {
  it('shows members and their assignments', async () => {
    await run('kafka-topics --create --topic read --partitions 2');
    await run('kafka-console-producer --topic read', 'a\nb\n');
    const member = new GroupMember(client, 'readers', ['read']);
    await member.join();
    await member.commit([{ topic: 'read', partition: 0, nextOffset: 0 }]);
    const offsets = await run('kafka-consumer-groups --describe --group readers');
    expect(offsets).toMatch(
      /^\nGROUP +TOPIC +PARTITION +CURRENT-OFFSET +LOG-END-OFFSET +LAG +CONSUMER-ID +HOST +CLIENT-ID\n/,
    );
    expect(offsets).toMatch(
      /\nreaders +read +0 +0 +(\d) +\1 +odradek-cli-\S+ +\/127\.0\.0\.1 +odradek-cli\n/,
    );
    expect(offsets).toMatch(/\nreaders +read +1 +- +\d +- +odradek-cli-\S+ /);
    expect(await run('kafka-consumer-groups --describe --group readers --members')).toMatch(
      /\nreaders +odradek-cli-\S+ +\/127\.0\.0\.1 +odradek-cli +2 +\n$/,
    );
    expect(
      await run('kafka-consumer-groups --describe --group readers --members --verbose'),
    ).toMatch(/ 2 +- +read:0,1 +- +- +\n$/);
    expect(await run('kafka-consumer-groups --describe --group readers --state')).toMatch(
      /\nreaders +127\.0\.0\.1:\d+ {2}\(1\) +range +Stable +1\n$/,
    );
    const reset = 'kafka-consumer-groups --reset-offsets --group readers --topic read --to-latest';
    expect(await run(`${reset} --execute`)).toContain(
      "Error: Assignments can only be reset if the group 'readers' is inactive, but the current state is Stable.",
    );
    await member.leave();
  });
});

it('kafka-share-groups shows members, and kafka-share-consumer-perf-test reports throughput', async () => {
  await run('kafka-topics --create --topic shared --partitions 2');
  await run('kafka-console-producer --topic shared', 'a\nb\nc\n');
  const reset = 'kafka-share-groups --reset-offsets --group sharers --topic shared --to-earliest';
  await run(`${reset} --execute`);
  const member = new ShareMember(client, 'sharers', ['shared']);
  await member.join();
  const describe = 'kafka-share-groups --describe --group sharers';
  expect(await run(`${describe} --members --verbose`)).toMatch(
    /^\nGROUP +CONSUMER-ID +HOST +CLIENT-ID +#PARTITIONS +MEMBER-EPOCH +ASSIGNMENT\nsharers +\S{22} \/127\.0\.0\.1 +odradek-cli +2 +\d+ +shared:0,1\n$/,
  );
  expect(await run(`${describe} --state --verbose`)).toMatch(
    /\nsharers +127\.0\.0\.1:\d+ {2}\(1\) +Stable +\d+ +\d+ +1\n$/,
  );
  expect(await run(`${reset} --execute`)).toContain("Share group 'sharers' is not empty.");
  expect(await run('kafka-share-groups --delete --group sharers')).toContain(
    "GroupNotEmptyException: Share group 'sharers' is not EMPTY.",
  );
  await member.leave();
  const other = 'kafka-consumer-groups --reset-offsets --group sharers --topic shared --to-latest';
  expect(await run(`${other} --execute`)).toContain('Error: ');
  expect(await run(describe)).toMatch(/\nsharers +shared +0 +0 +\d+\n/);
  const test = 'kafka-share-consumer-perf-test --topic shared --group sharers --num-records 3';
  const time = String.raw`\d{4}-\d\d-\d\dT\d\d:\d\d`;
  expect(await run(`${test} --threads 2 --date-format yyyy-MM-dd'T'HH:mm`)).toMatch(
    new RegExp(`, fetch\\.time\\.ms\n${time}, ${time}, 0\\.0000, [0-9.]+, [0-9.]+, 3, \\d+\n$`),
  );
});

describe('the smaller tools', () => {
  it('kafka-broker-api-versions prints the API versions of a broker', async () => {
    const lines = (await run('kafka-broker-api-versions')).split('\n');
    expect(lines[0]).toBe(`${broker.bootstrapServers} (id: 1 rack: null isFenced: false) -> (`);
    expect(lines[1]).toBe('\tProduce(0): 0 to 13 [usable: 13],');
    expect(lines.at(-2)).toBe(')');
  });

  it('kafka-broker-api-versions reports an unreachable broker, and succeeds', async () => {
    const [port, nowhere] = await freePorts(2);
    const config = { 'advertised.listeners': `PLAINTEXT://127.0.0.1:${nowhere}` };
    const hidden = await startBroker({ port: port!, memory: true, config });
    try {
      const line = `kafka-broker-api-versions --bootstrap-server 127.0.0.1:${port}`;
      const printed = await runCommand(line.split(' '), [], () => runCommandLine(line.split(' ')));
      expect(printed.stdout.toString()).toMatch(
        new RegExp(`^127\\.0\\.0\\.1:${nowhere} \\(id: 1 .* -> ERROR: .*${nowhere}.*\\n$`),
      );
      expect(process.exitCode).toBe(0);
    } finally {
      await hidden.stop();
    }
  });

  it('kafka-log-dirs describes log directories as JSON', async () => {
    await run('kafka-topics --create --topic stored --partitions 1');
    const lines = (await run('kafka-log-dirs --describe --topic-list stored')).split('\n');
    expect(lines[1]).toBe('Received log directory information from brokers 1');
    expect(JSON.parse(lines[2]!)).toMatchObject({
      version: 1,
      brokers: [
        {
          broker: 1,
          logDirs: [
            {
              error: null,
              partitions: [{ partition: 'stored-0', size: 0, offsetLag: 0, isFuture: false }],
            },
          ],
        },
      ],
    });
  });

  it('kafka-cluster describes the cluster, and reports what it cannot unregister', async () => {
    expect(await run('kafka-cluster list-endpoints --include-fenced-brokers')).toMatch(
      /^ID {9}HOST {6}PORT {7}RACK {7}STATE {6}ENDPOINT_TYPE {2}\n1 .* null +unfenced +broker +\n$/,
    );
    expect(await run('kafka-cluster api-versions')).toBe(await run('kafka-broker-api-versions'));
    expect(await run('kafka-cluster unregister --id 7')).toContain('BROKER_ID_NOT_REGISTERED');
    expect(await run('kafka-cluster unregister-controller --id 7')).toContain(
      'CONTROLLER_ID_NOT_REGISTERED',
    );
    expect(await run('kafka-cluster unregister')).toContain('Missing required argument "[id]"');
    expect(await run('kafka-cluster unregister --id 4294967297')).toContain('not a 32-bit integer');
  });

  it('kafka-metadata-quorum describes the status and replication of the quorum', async () => {
    expect(await run('kafka-metadata-quorum describe --status')).toMatch(
      /^ClusterId: +\S+\nLeaderId: +1\n/,
    );
    expect(await run('kafka-metadata-quorum describe --replication')).toMatch(
      /^NodeId\tDirectoryId +\tLogEndOffset\tLag\t.*\n1 +\t\S{22}\t\d+ +\t0 +\t/,
    );
  });

  it('kafka-storage prints a random UUID, version mappings and feature dependencies', async () => {
    expect(await run('kafka-storage random-uuid')).toMatch(/^\S{22}\n$/);
    expect(await run('kafka-storage version-mapping -r 3.9')).toBe(
      'metadata.version=21 (3.9)\nkraft.version=1\ntransaction.version=0\ngroup.version=0\n' +
        'eligible.leader.replicas.version=0\nshare.version=0\nstreams.version=0\n',
    );
    const features = '-f eligible.leader.replicas.version=1 --feature metadata.version=30';
    expect(await run(`kafka-storage feature-dependencies ${features}`)).toBe(
      'eligible.leader.replicas.version=1 requires:\n    metadata.version=23 (4.0-IV1)\n' +
        'metadata.version=30 (4.3-IV0) has no dependencies.\n',
    );
  });

  it('kafka-storage info describes the log directories', async () => {
    const directory = temporaryDirectory();
    const config = join(directory, 'server.properties');
    const [first, second] = [join(directory, 'a'), join(directory, 'b')];
    const listeners =
      'listeners=PLAINTEXT://:9092,CONTROLLER://:9093\ncontroller.quorum.bootstrap.servers=localhost:9093';
    const logDirs = `${first},${second}`.replaceAll('\\', '\\\\');
    writeFileSync(config, `node.id=7\n${listeners}\nlog.dirs=${logDirs}\n`);
    expect(await run(`kafka-storage info -c ${config}`)).toBe(
      `Found problems:\n  ${first} does not exist\n  ${second} does not exist\n\n`,
    );
    await run(`kafka-storage format -t 4L6g3nShT-eMCtK--X86sw -c ${config} --standalone`);
    expect(await run(`kafka-storage info --config ${config}`)).toMatch(
      /^Found log directories:\n.*\n.*\n\nFound metadata: \{cluster.id=4L6g3nShT-eMCtK--X86sw, directory.id=\S{22}, node.id=7, version=1\}\n\n$/,
    );
  });

  it('accepts the script names of the tools, and rejects unsupported tools', async () => {
    await run('kafka-topics --create --topic listed');
    expect(await run('kafka-topics.sh --list')).toContain('listed\n');
    await expect(run('kafka-mirror-maker --list')).rejects.toThrow(
      'kafka-mirror-maker is not supported',
    );
    await expect(run('kafka-features.sh describe')).rejects.toThrow('use odradek features');
  });

  it.each(['avro', 'json-schema', 'protobuf'])(
    "Confluent's console tools for %s name the commands that replace them",
    async (format) => {
      await expect(run(`kafka-${format}-console-producer`)).rejects.toThrow(
        'use odradek produce --schema',
      );
      await expect(run(`kafka-${format}-console-consumer`)).rejects.toThrow(
        'use odradek consume --schema',
      );
    },
  );
});

it('kafka-configs, kafka-acls and kafka-cluster work with --bootstrap-controller', async () => {
  const port = await freePort();
  const own = await startBroker({
    config: {
      'process.roles': 'broker,controller',
      'node.id': 1,
      listeners: `PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:${port}`,
      'controller.listener.names': 'CONTROLLER',
      'controller.quorum.voters': `1@127.0.0.1:${port}`,
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS',
    },
  });
  const ask = (line: string): Promise<string> =>
    run(`${line} --bootstrap-controller 127.0.0.1:${port}`);
  expect(await ask('kafka-configs --alter --broker-defaults --add-config num.partitions=4')).toBe(
    'Completed updating default config for brokers in the cluster.\n',
  );
  expect(await ask('kafka-configs --describe --broker-defaults')).toContain('  num.partitions=4 ');
  expect(await ask('kafka-configs --describe --broker 1')).toBe(
    'Dynamic configs for broker 1 are:\n',
  );
  expect(await ask('kafka-configs --describe --topic orders')).toContain(
    'controllers do not serve topic or broker metadata',
  );
  await ask('kafka-acls --add --allow-principal User:a --operation Read --topic orders');
  expect(
    await ask('kafka-acls --remove --force --topic orders --deny-host ::1').catch(String),
  ).toContain('--deny-host needs --allow-principal or --deny-principal');
  expect(await ask('kafka-acls --list')).toContain('(principal=User:a, host=*, operation=READ, ');
  expect(await ask('kafka-cluster list-endpoints')).toBe(
    'ID         HOST      PORT       RACK       ENDPOINT_TYPE  \n' +
      `1          127.0.0.1 ${String(port).padEnd(10)} null       controller     \n`,
  );
  expect(await ask('kafka-cluster api-versions')).toContain('\tVote(52): ');
  expect(await ask('kafka-cluster unregister -i 1')).toBe('Broker 1 is no longer registered.\n');
  await own.stop();
});

it('kafka-console-producer validates enable.idempotence against acks', async () => {
  const produce = 'kafka-console-producer --topic once';
  const property = '--command-property enable.idempotence';
  expect(await run(`${produce} ${property}=false --request-required-acks 1`, 'a\n')).toBe('');
  expect(await run(`${produce} --request-required-acks 1`, 'b\n')).toBe('');
  expect(await run(`${produce} ${property}=true`, 'c\n')).toBe('');
  expect(await run(`${produce} ${property}=true --request-required-acks 1`, 'd\n')).toContain(
    'Must set acks to all in order to use the idempotent producer.',
  );
  expect(await run(`${produce} ${property}=maybe`, 'e\n')).toContain(
    'enable.idempotence: must be true or false, got maybe',
  );
});

it('reports options that have no effect, and rejects those of another subcommand', async () => {
  const options = '--topic idle --batch-size 5 --sync --command-property linger.ms=4';
  const line = `kafka-console-producer --bootstrap-server ${broker.bootstrapServers} ${options}`;
  const { stderr } = await runCommand(line.split(' '), [Buffer.from('a\n')], runCommandLine);
  expect(stderr).toBe(
    'ignored (no effect): --batch-size, --sync\nignored (no effect): --command-property linger.ms\n',
  );
  expect(await run('kafka-transactions list --topic idle')).toContain(
    "unrecognized arguments: '--topic'",
  );
  const security = '--command-property security.protocol=SSL';
  expect(await run(`kafka-console-consumer --topic idle ${security}`)).toContain(
    '--command-property security.protocol: set connection properties with --command-config, --user or --tls',
  );
});

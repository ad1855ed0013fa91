import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { parseMetaProperties } from '../../../src/broker/storage/meta-properties.ts';
import { decodeSnapshot } from '../../../src/broker/storage/snapshot-file.ts';
import { newProgram } from '../../../src/cli/program.ts';
import { Client } from '../../../src/client/client.ts';
import { startBroker } from '../../../src/index.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const CLUSTER_ID = 'I8CNKE4CTCKkDKb5s4OkAQ';
const OWN_DIRECTORY = 'JEXY6aqzQY-32P5TStzaFg';
const VOTERS = `1@localhost:39193:${OWN_DIRECTORY},2@127.0.0.1:39199:MvDxzVmcRsaTz33bUuRU6A`;
const CHECKPOINT = '00000000000000000000-0000000000.checkpoint';

let root = '';
let lines: string[] = [];

beforeEach(() => {
  // A backslash would be an escape in a properties file.
  root = temporaryDirectory().replaceAll('\\', '/');
  lines = [];
  vi.spyOn(console, 'log').mockImplementation((line: string) => lines.push(line));
});

afterEach(() => {
  vi.restoreAllMocks();
});

/** Writes a server.properties file. `more` replaces the line that configures the dynamic quorum. */
function writeConfig(more = 'controller.quorum.bootstrap.servers=localhost:39193'): string {
  const file = join(root, 'server.properties');
  const text = `process.roles=broker,controller
node.id=1
listeners=PLAINTEXT://127.0.0.1:39192,CONTROLLER://127.0.0.1:39193
controller.listener.names=CONTROLLER
log.dirs=${root}/b,${root}/a
metadata.log.dir=${root}/a
${more}
`;
  writeFileSync(file, text);
  return file;
}

async function format(...args: string[]): Promise<string[]> {
  const program = newProgram();
  program.exitOverride();
  const config = join(root, 'server.properties');
  await program.parseAsync(['format', '-t', CLUSTER_ID, '-c', config, ...args], { from: 'user' });
  return lines.splice(0);
}

function kafkas(name: string): Buffer {
  return readFileSync(new URL(`../../fixtures/format/${name}`, import.meta.url));
}

/** Decodes a snapshot without its timestamp, which depends on when it was formatted. */
function withoutTime(file: Buffer): object {
  return { ...decodeSnapshot(file)!, lastContainedLogTimestampMs: 0 };
}

describe('odradek format', () => {
  it("writes what Apache Kafka's kafka-storage writes", async () => {
    writeConfig();
    const credential =
      'SCRAM-SHA-256=[name=alice,iterations=8192,salt="N3E=",saltedpassword="YCE="]';
    const said = await format('-r', '4.3', '-I', VOTERS, '-S', credential, '-f', 'group.version=0');
    expect(said).toEqual([
      `Formatting dynamic metadata voter directory ${root}/a with metadata.version 4.3-IV0.`,
      `Formatting data directory ${root}/b with metadata.version 4.3-IV0.`,
    ]);
    for (const name of ['bootstrap.checkpoint', CHECKPOINT]) {
      const folder = name === CHECKPOINT ? 'a/__cluster_metadata-0' : 'a';
      const own = readFileSync(join(root, folder, name));
      expect(own.length).toBe(kafkas(name).length);
      expect(withoutTime(own)).toEqual(withoutTime(kafkas(name)));
    }
    const own = readFileSync(join(root, 'a/meta.properties'), 'utf8');
    const withoutDate = (text: string): string =>
      text.replace(/^#crc32c=\w{8}/, '#').replace(/^#\w.*\n/m, '');
    expect(withoutDate(own)).toBe(withoutDate(kafkas('meta.properties').toString()));
    expect(readdirSync(join(root, 'b')).sort()).toEqual([
      'bootstrap.checkpoint',
      'meta.properties',
    ]);
  });

  it('makes this node the only voter, with its own directory id', async () => {
    writeConfig();
    await format('--standalone');
    const snapshot = decodeSnapshot(readFileSync(join(root, 'a/__cluster_metadata-0', CHECKPOINT)));
    const properties = parseMetaProperties(readFileSync(join(root, 'a/meta.properties'), 'utf8'));
    expect(snapshot!.voters).toMatchObject([
      {
        voterId: 1,
        voterDirectoryId: properties!.directoryId,
        endpoints: [{ name: 'CONTROLLER', host: '127.0.0.1', port: 39_193 }],
      },
    ]);
  });

  it('formats a usable directory for a node without a controller listener', async () => {
    const dataDir = `${root}/data`;
    const configFile = join(root, 'server.properties');
    writeFileSync(configFile, `listeners=PLAINTEXT://127.0.0.1:0\nlog.dirs=${dataDir}\n`);
    await format('--standalone');
    const snapshot = decodeSnapshot(
      readFileSync(join(dataDir, '__cluster_metadata-0', CHECKPOINT)),
    );
    // A node that formats itself uses the same endpoint.
    const endpoints = [{ name: 'CONTROLLER', host: '127.0.0.1', port: 9093 }];
    expect(snapshot!.voters).toMatchObject([{ voterId: 1, endpoints }]);
    const broker = await startBroker({ port: 0, dataDir });
    const client = new Client(broker);
    expect((await client.fetchMetadata([])).clusterId).toBe(CLUSTER_ID);
    await client.close();
    await broker.stop();
  });

  it('writes no voters for a node that joins an existing quorum', async () => {
    writeConfig();
    const [first] = await format('--no-initial-controllers');
    expect(first).toContain('Formatting metadata directory');
    expect(readdirSync(join(root, 'a')).sort()).toEqual([
      'bootstrap.checkpoint',
      'meta.properties',
    ]);
  });

  it('skips formatted directories on request', async () => {
    writeConfig();
    await format('-s');
    const before = readFileSync(join(root, 'a/meta.properties'));
    await expect(format('-s')).rejects.toThrow(
      `Log directory ${root}/a is already formatted. Use --ignore-formatted to ignore this ` +
        'directory and format the others.',
    );
    expect(await format('-s', '-g')).toEqual(['All of the log directories are already formatted.']);
    rmSync(join(root, 'b'), { recursive: true });
    expect(await format('-s', '-g')).toEqual([
      `Formatting data directory ${root}/b with metadata.version 4.4-IV2.`,
    ]);
    expect(readFileSync(join(root, 'a/meta.properties'))).toEqual(before);
  });

  it.each<[string[], Record<string, number>]>([
    [['-r', '3.9'], { 'metadata.version': 21 }],
    [['-r', '4.0.1'], { 'metadata.version': 25, 'group.version': 1, 'transaction.version': 2 }],
    [
      ['-f', 'metadata.version=25', '-f', 'group.version=0'],
      { 'metadata.version': 25, 'transaction.version': 2 },
    ],
    [
      ['-r', '4.3-IV0', '-f', 'eligible.leader.replicas.version=0', '-f', 'kraft.version=1'],
      {
        'metadata.version': 30,
        'group.version': 1,
        'share.version': 1,
        'streams.version': 1,
        'transaction.version': 2,
      },
    ],
  ])('formatting with %j starts with the features %j', async (args, expected) => {
    writeConfig();
    await format('-s', ...args);
    const { records } = decodeSnapshot(readFileSync(join(root, 'a/bootstrap.checkpoint')))!;
    const levels = records.map((record) => {
      return record.kind === 'FeatureLevelRecord' ? [record.name, record.featureLevel] : [];
    });
    expect(levels).toEqual(Object.entries(expected));
  });

  const STATIC = 'controller.quorum.voters=1@127.0.0.1:39193';
  it.each<[string[], string, string?]>([
    [[], 'Because controller.quorum.voters is not set on this controller, you must specify one'],
    [['-s', '-N'], 'are mutually exclusive'],
    [['-s'], 'You cannot specify controller.quorum.voters and format the node with', STATIC],
    [['-f', 'kraft.version=1'], 'Cannot set kraft.version to 1 unless', STATIC],
    [['-s', '-f', 'kraft.version=0'], 'Cannot set kraft.version to 0 if'],
    [['-s', '-f', 'nope=1'], 'Unsupported feature: nope. Supported features are: eligible'],
    [
      ['-s', '-f', 'group.version=9'],
      'No feature:group.version with feature level 9. Valid feature levels are from 0 to 1.',
    ],
    [['-s', '-f', 'group.version'], 'equals sign not found.'],
    [['-s', '-f', 'group.version=x'], 'unable to parse x as a short.'],
    [['-s', '-f', 'metadata.version=20', '-r', '3.9'], 'Use --release-version instead of'],
    [
      ['-s', '-f', 'eligible.leader.replicas.version=1', '-r', '3.9'],
      'it depends on metadata.version level 23',
    ],
    [['-s', '-r', '9.9'], "Unknown metadata.version '9.9'."],
    [['-I', '1@localhost:39193'], 'expected id@host:port:directoryId'],
    [['-I', `1@[::1:39193:${OWN_DIRECTORY}`], 'expected id@host:port:directoryId'],
    [
      ['-I', `x@localhost:1:${OWN_DIRECTORY}`],
      `${OWN_DIRECTORY}": node id x is not a whole number`,
    ],
    [
      ['-I', `1@localhost:65536:${OWN_DIRECTORY}`],
      'port 65536 is not a whole number from 0 to 65535',
    ],
    [
      ['-I', '1@localhost:39193:short'],
      'invalid voter "1@localhost:39193:short": directory id short is not ' +
        'a 22-character UUID, as printed by odradek random-uuid',
    ],
    [['-I', `1@a:1:${OWN_DIRECTORY},1@b:2:${OWN_DIRECTORY}`], 'Node id 1 was specified more'],
    [['-s', '-S', 'SCRAM-SHA-1=[name=a,password=b]'], 'mechanism SCRAM-SHA-1 is not supported.'],
    [['-s', '-S', 'SCRAM-SHA-256=[password=b]'], "You must supply 'name' to add-scram"],
    [['-s', '-S', 'SCRAM-SHA-256=[name=a]'], "You must supply one of 'password'"],
    [
      ['-s', '-S', 'SCRAM-SHA-256=[name=a,password=b,iterations=5]'],
      "The 'iterations' value must be >= 4096 for add-scram using SCRAM_SHA_256",
    ],
    [
      ['-s', '-S', 'SCRAM-SHA-256=[name=a,password=b]', '-r', '3.4'],
      'SCRAM is only supported in metadata.version 3.5-IV2 or later.',
    ],
  ])('rejects %j: %s', async (args, message, more) => {
    writeConfig(more);
    await expect(format(...args)).rejects.toThrow(message);
    expect(existsSync(join(root, 'a/meta.properties'))).toBe(false);
  });

  it('needs no flag with a static quorum', async () => {
    writeConfig(STATIC);
    expect((await format())[0]).toContain('Formatting metadata directory');
  });

  it.each(['', '0.0.0.0'])(
    'records localhost for a voter that listens on all interfaces (//%s:)',
    async (host) => {
      const file = writeConfig();
      const text = readFileSync(file, 'utf8');
      writeFileSync(file, text.replace('CONTROLLER://127.0.0.1:', `CONTROLLER://${host}:`));
      await format('-s');
      const { voters } = decodeSnapshot(
        readFileSync(join(root, 'a/__cluster_metadata-0', CHECKPOINT)),
      )!;
      expect(voters).toMatchObject([
        { voterId: 1, endpoints: [{ name: 'CONTROLLER', host: 'localhost', port: 39193 }] },
      ]);
    },
  );

  it('rejects a log directory that is a regular file', async () => {
    writeConfig();
    writeFileSync(join(root, 'b'), '');
    await expect(format('-s')).rejects.toThrow(
      `log.dirs: ${root}/b cannot be used: ${join(root, 'b')} exists and is not a directory`,
    );
  });

  it('refuses directories of another cluster', async () => {
    writeConfig();
    await format('-s');
    const text = readFileSync(join(root, 'a/meta.properties'), 'utf8');
    writeFileSync(join(root, 'a/meta.properties'), text.replace(CLUSTER_ID, 'other'));
    await expect(format('-s', '-g')).rejects.toThrow('has cluster.id=other');
  });
});

/**
 * Runs every example of `--help` in a shell. Only addresses are changed, so that each server gets a free port. The short
 * tier runs a client command's later examples in this process, unless they use the shell's syntax.
 */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { EXAMPLES } from '../../../src/cli/help/examples.ts';
import { freePort } from '../../support/free-port.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { byTier } from '../../support/tier.ts';
import { buildProgram, killAll, Odradek } from '../program-process.ts';
import { runCommand } from '../run-command.ts';

const TIMEOUT_MS = 300_000;
const cwd = temporaryDirectory();
const launcher = fileURLToPath(new URL('../../../bin/odradek.js', import.meta.url));
const env: NodeJS.ProcessEnv = {
  PATH: `${join(cwd, 'bin')}:${process.env['PATH']}`,
  HOME: cwd,
  ODRADEK_PASSWORD: 'secret',
};
/** An npm registry that has no package. */
const npmRegistry = createServer((_, response) => response.writeHead(404).end());
let secureServers = '';
let clusterAdmin = '';

const timestamp = { type: 'long', logicalType: 'timestamp-millis' };
const FILES = {
  'bin/odradek': `#!/bin/sh\nexec "${process.execPath}" "${launcher}" "$@"`,
  ...Object.fromEntries(
    ['bin/npm', 'bin/go', 'bin/pytest'].map((it) => [it, '#!/bin/sh\ntest -n "$KAFKA_BROKERS"']),
  ),
  'orders.csv': 'id,city,total\n1,Oslo,19.90\n',
  'payments.csv': 'at\n2026-01-31 13:05\n',
  'invoice.avsc': JSON.stringify({
    type: 'record',
    name: 'R',
    fields: [{ name: 'at', type: timestamp }],
  }),
  'orders.json': JSON.stringify({
    name: 'orders',
    config: { 'connector.class': 'FileStreamSink', topics: 'invoices', file: 'orders.txt' },
  }),
  'password.txt': 'secret\n',
  'controller.properties':
    'process.roles=controller\nnode.id=3\nlog.dirs=controller\ncontroller.listener.names=CONTROLLER\n' +
    'listeners=CONTROLLER://127.0.0.1:0\ncontroller.quorum.bootstrap.servers=127.0.0.1:0\n',
};

/** The commands that prepare what an example refers to. */
const BEFORE: { readonly [command: string]: string } = {
  status: `address=$(odradek start --detach --port ${await freePort()} --record run.odr | grep -o '127.0.0.1:[0-9]*')
    odradek produce orders hello -b "\${address:?}"`,
  mirror: 'odradek topics create audit-log -b "$PROD"',
  'topics delete': 'odradek topics create old-orders',
  'groups list': `for group in billing old-billing; do
    odradek groups reset-offsets $group --topic orders --to-earliest --execute; done`,
  why: 'odradek groups reset-offsets billing --topic orders --to-latest --execute',
  'connectors list': 'odradek connectors apply orders.json --wait',
  'quorum add-voter': 'odradek format -t "$(odradek random-uuid)" -c controller.properties -N',
  format: 'rm -r controller',
};

/** The examples that need a state which no command creates, with the error that shows they have reached their server. */
const REFUSALS: { readonly [command: string]: string } = {
  'groups remove-members': '1 of 1 members were not removed',
  'transactions describe': 'transactional id checkout-1 does not exist',
  'transactions abort': 'no open transaction',
  'transactions force-terminate': 'transactional id checkout-1 does not exist',
  'quorum unregister-controller': 'Controller ID 3 is not currently registered',
  install: '.tgz: HTTP 404',
};

async function shell(line: string): Promise<string> {
  return (await promisify(execFile)('sh', ['-c', line], { cwd, env })).stdout;
}

/** These commands do more than send requests. */
const OWN_PROCESS = new Set(['run', 'install', 'verify']);
const startedCommands = new Set<string>();

async function runExample(line: string): Promise<unknown> {
  const words = line.split(' ').slice(1);
  const isPlain = /^[\w ,.:=/-]+$/.test(line) && !OWN_PROCESS.has(words[0]!);
  if (isPlain && startedCommands.has(words[0]!)) {
    await runCommand(words);
    return expect(process.exitCode ?? 0, line).toBe(0);
  }
  if (byTier(true, false)) startedCommands.add(words[0]!);
  return shell(line);
}

/** Gives this process the shell's directory and variables until the test ends. */
function enterShellEnvironment(): void {
  const previous = process.cwd();
  process.chdir(cwd);
  for (const [name, value] of Object.entries(env)) vi.stubEnv(name, value);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    process.chdir(previous);
  });
}

async function startBroker(options: string): Promise<{ readonly [name: string]: string }> {
  const broker = new Odradek(`start --memory --port 0 --json ${options}`.split(' '), { cwd, env });
  const line = () => JSON.parse(/^\{"bootstrapServers".*$/m.exec(broker.output)![0]);
  return vi.waitFor(line, TIMEOUT_MS);
}

/** Runs a server until it has printed its address, and expects a clean shutdown. */
async function serve(line: string): Promise<void> {
  const ports = line
    .replace('--console', '--console --admin-port 0')
    .replace(/--schema-registry$/, '--schema-registry 0');
  const child = spawn('sh', ['-c', `exec ${ports} --port 0`], { cwd, env });
  const exited = once(child, 'exit');
  let errors = '';
  child.stderr.on('data', (chunk) => (errors += chunk));
  const [first] = await Promise.race([once(child.stdout, 'data'), exited]);
  child.kill();
  expect(String(first), errors).toMatch(/ on \S*127\.0\.0\.1:\d+/);
  expect((await exited)[0], errors).toBe(0);
}

beforeAll(async () => {
  buildProgram();
  mkdirSync(join(cwd, 'bin'));
  for (const [path, text] of Object.entries(FILES))
    writeFileSync(join(cwd, path), text, { mode: 0o755 });
  await once(npmRegistry.listen(0, '127.0.0.1'), 'listening');
  const authorizer =
    'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer';
  const main = await startBroker(
    `--testing --admin-port 0 --schema-registry 0 --connect-port 0 --override ${authorizer} --override super.users=User:ANONYMOUS`,
  );
  const secure = await startBroker(
    '--user alice:secret --override delegation.token.secret.key=key',
  );
  secureServers = secure['bootstrapServers']!;
  clusterAdmin = (await startBroker('--testing --brokers 3'))['adminUrl']!;
  Object.assign(env, {
    PROD: (await startBroker('--testing'))['bootstrapServers'],
    ODRADEK_BOOTSTRAP_SERVERS: main['bootstrapServers'],
    ODRADEK_ADMIN: main['adminUrl'],
    SCHEMA_REGISTRY_URL: main['schemaRegistryUrl'],
    KAFKA_CONNECT_URL: main['connectUrl'],
    NPM_CONFIG_REGISTRY: `http://127.0.0.1:${(npmRegistry.address() as AddressInfo).port}`,
    NPM_CONFIG_NOPROXY: '127.0.0.1',
  });
  await shell('odradek schemas register payments-value invoice.avsc');
}, TIMEOUT_MS);

afterAll(async () => {
  await shell('odradek stop').catch(() => {});
  await killAll();
  npmRegistry.close();
}, TIMEOUT_MS);

// The examples share their brokers and depend on their order, so they are one test.
it('runs every example of --help', { timeout: 6 * TIMEOUT_MS }, async () => {
  enterShellEnvironment();
  for (const [command, examples] of Object.entries(EXAMPLES)) {
    if (command in BEFORE) await shell(BEFORE[command]!);
    for (const example of examples) {
      const line = example
        .replace('localhost:9092', env['ODRADEK_BOOTSTRAP_SERVERS']!)
        .replace('prod:9092', env['PROD']!)
        .replace('localhost:8081', new URL(env['SCHEMA_REGISTRY_URL']!).host)
        .replace(/^odradek testing brokers .*/, `$& --admin ${clusterAdmin}`)
        .replace('--user alice', `--user alice -b ${secureServers}`);
      if (command === 'host') {
        expect(await shell(`true | ${line}`)).toContain('hostUrl');
        continue;
      }
      if (
        /^odradek (?:start|console|schema-registry|rest|connect(?! check| apache-kafka)) /.test(
          line,
        )
      ) {
        await serve(line);
        continue;
      }
      // These tests need only Node. The suites `java-install` and `java-iceberg` run Maven and Java.
      if (command === 'connect apache-kafka' || (command === 'install' && line.includes(':'))) {
        const withoutJava = shell(`JAVA_HOME=missing ODRADEK_CACHE="$PWD/empty-cache" ${line}`);
        await expect(withoutJava).rejects.toThrow('Java plug-ins need Java');
        continue;
      }
      // The suite `image` runs Docker.
      if (command === 'compose') {
        const files =
          'echo "services: {kafka: {image: apache/kafka}}" | tee stack.yaml >compose.yaml';
        const noDaemon = 'DOCKER_HOST="unix://$PWD/no-daemon.sock"';
        const withoutDocker = shell(
          `mkdir -p project && cd project && ${files} && ${noDaemon} ${line}`,
        );
        await expect(withoutDocker).rejects.toThrow('use odradek start --compose');
        continue;
      }
      if (line.includes('$HMAC')) {
        const token = await shell(`odradek tokens create --json --user alice -b ${secureServers}`);
        env['HMAC'] = /"hmac":"([^"]+)"/.exec(token)![1];
      }
      const outcome = await runExample(line).then(() => 'succeeded', String);
      expect.soft(outcome, example).toContain(REFUSALS[command] ?? 'succeeded');
    }
  }
});

/**
 * Runs a command line of each mode in this process, until the launcher has the final configs of its nodes. No broker starts.
 * A child process is replaced by a call of `odradek start` with the options that the child would inherit.
 */
import { EventEmitter } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { inspect } from 'node:util';
import { CommanderError, type OptionValues } from 'commander';
import { vi } from 'vitest';
import { stringify } from 'yaml';
import { UserError } from '../../../src/base/user-error.ts';
import type { KafkaConfig } from '../../../src/broker/core/config/kafka-config.ts';
import { parseHostedArguments } from '../../../src/cli/host/hosted-arguments.ts';
import { newProgram } from '../../../src/cli/program.ts';
import * as run from '../../../src/cli/run/run.ts';
import { type RunOptions, startRunBroker } from '../../../src/cli/run/run-broker.ts';
import * as registry from '../../../src/cli/schemas/schema-registry.ts';
import * as freshData from '../../../src/cli/start/fresh-data.ts';
import { ComposeStack } from '../../../src/containers/compose/compose-stack.ts';
import * as testcontainers from '../../../src/containers/testcontainers/source.ts';
import * as parentExit from '../../../src/platform/process/parent-exit.ts';
import { LazyPinoLogger } from '../../../src/platform/process/pino-logger.ts';
import * as signals from '../../../src/platform/process/stop-signals.ts';
import * as ports from '../../../src/start/check-ports.ts';
import * as children from '../../../src/start/children/spawn-start.ts';
import * as control from '../../../src/start/detached/control-server.ts';
import * as detached from '../../../src/start/detached/spawn-detached.ts';
import { Launch } from '../../../src/start/launch.ts';
import { SHORT_WAITS_VARIABLE } from '../../../src/start/short-waits.ts';
import * as controlled from '../../../src/testing/control/controlled-broker.ts';
import { BrokerHost } from '../../../src/testing/host/broker-host.ts';

/** The words of each mode. Those of `host` are the arguments of a request. */
export const MODES = {
  plain: 'start',
  config: 'start --config server.properties',
  testing: 'start --testing',
  detach: 'start --detach',
  children: 'start --brokers 2',
  cluster: 'start --brokers 2 --testing',
  container: 'start --container KAFKA_LOG_DIRS=volume',
  print: 'start --container --print-config KAFKA_LOG_DIRS=volume',
  service: 'start --container SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS=kafka:9092',
  compose: 'start --compose one.yaml',
  compose2: 'start --compose two.yaml',
  run: 'run',
  runCompose: 'run --compose one.yaml',
  testcontainers: 'run --testcontainers',
  host: 'host',
} as const;
export type Mode = keyof typeof MODES;

export type Outcome = {
  /** The error with which the command was refused. */
  error: string | null;
  readonly warnings: string[];
  /** What the mode would run: the configs as `key=value`, and the other settings. */
  readonly facts: string[];
  /** The config of the first node. */
  config: KafkaConfig | null;
};

class Reached extends Error {}
class Spawned extends Error {
  readonly words: readonly string[];
  readonly options: OptionValues;

  constructor(words: readonly string[], options: OptionValues) {
    super();
    this.words = words;
    this.options = options;
  }
}

const { review } = Launch.prototype;
const { controlledBroker } = controlled;

/** Writes the files that the modes name to the working directory. */
export function writeModeFiles(): void {
  const broker = (id: number): object => ({
    image: 'confluentinc/cp-kafka:7.6.0',
    ports: ['9092'],
    environment: {
      KAFKA_BROKER_ID: id,
      KAFKA_ZOOKEEPER_CONNECT: 'zookeeper:2181',
      KAFKA_ADVERTISED_LISTENERS: `PLAINTEXT://kafka${id}:9092`,
    },
  });
  const one = {
    zookeeper: { image: 'zookeeper:3.8' },
    kafka1: broker(1),
    cache: { image: 'redis' },
    db: { image: 'postgres', profiles: ['db'] },
  };
  writeFileSync('one.yaml', stringify({ services: one }));
  writeFileSync('two.yaml', stringify({ services: { ...one, kafka2: broker(2) } }));
  writeFileSync('db.env', 'COMPOSE_PROFILES=db\n');
  writeFileSync('server.properties', 'num.partitions=2\n');
  mkdirSync('volume');
}

export async function tryMode(mode: Mode, args: readonly string[]): Promise<Outcome> {
  const outcome: Outcome = { error: null, warnings: [], facts: [], config: null };
  const [command = '', ...own] = MODES[mode].split(' ');
  intercept(outcome);
  try {
    if (command === 'host') await inHost(args);
    else await runWords([command, ...own, ...args, ...(command === 'run' ? ['--', 'true'] : [])]);
  } catch (error) {
    // A stack reports `Reached` as the failure of its service.
    const hasReached = error instanceof Reached || outcome.config !== null;
    if (!hasReached && !(error instanceof UserError || error instanceof CommanderError))
      throw error;
    if (!hasReached) outcome.error = (error as Error).message;
  } finally {
    vi.restoreAllMocks();
    // `run --short-waits` sets the variable for its command.
    delete process.env[SHORT_WAITS_VARIABLE];
  }
  return outcome;
}

async function inHost(args: readonly string[]): Promise<void> {
  const host = new BrokerHost();
  await host.create(await parseHostedArguments(args, {})).finally(() => host.close());
}

async function runWords(words: readonly string[]): Promise<void> {
  try {
    await newProgram(words[0]).parseAsync(words, { from: 'user' });
  } catch (error) {
    if (!(error instanceof Spawned)) throw error;
    const inherited = JSON.parse(JSON.stringify(error.options));
    vi.spyOn(children, 'takeInheritedOptions').mockReturnValue(inherited);
    await runWords(['start', ...error.words]);
  }
}

function interceptRun(note: (value: object) => void): void {
  // `odradek run` spawns its broker before it passes on its other settings.
  let hasRunSettings = false;
  let earlySpawn: Spawned | null = null;
  vi.spyOn(children, 'spawnStart').mockImplementation(({ args = [], options }) => {
    if (hasRunSettings || !args.includes('--with-stdin')) throw new Spawned(args, options);
    earlySpawn = new Spawned(args, options);
    return new EventEmitter() as never;
  });
  const runBroker = async (
    _: readonly string[],
    settings: RunOptions,
    faults?: object,
  ): Promise<void> => {
    note({ ...settings, options: null, spawned: null, faults });
    hasRunSettings = true;
    // A suite with containers uses the broker beside them only if `--port` or `--env` leads to it.
    if (settings.source !== undefined && settings.options['port'] === undefined) return;
    if (earlySpawn !== null) throw earlySpawn;
    await startRunBroker(settings, { isFirst: true, isQuiet: false });
  };
  vi.spyOn(run, 'runWithBroker').mockImplementation(runBroker);
  vi.spyOn(run, 'runCampaign').mockImplementation(runBroker);
}

function intercept(outcome: Outcome): void {
  const { warnings, facts } = outcome;
  const note = (value: object): void =>
    void facts.push(inspect(value, { depth: 4, breakLength: Infinity }));
  const into = (texts: string[]) => (text: string | Uint8Array) => texts.push(String(text)) > 0;
  vi.spyOn(process.stdout, 'write').mockImplementation(into(facts));
  vi.spyOn(process.stderr, 'write').mockImplementation(into(warnings));
  vi.spyOn(console, 'error').mockImplementation(into(warnings));
  vi.spyOn(LazyPinoLogger.prototype, 'warn').mockImplementation(into(warnings));
  vi.spyOn(LazyPinoLogger.prototype, 'info').mockReturnValue();
  vi.spyOn(signals, 'onStopSignal').mockReturnValue(() => {});
  vi.spyOn(ports, 'checkPorts').mockResolvedValue();
  vi.spyOn(control, 'detachedAnnouncer').mockReturnValue(() => {});
  vi.spyOn(freshData, 'deleteBeforeStart').mockImplementation(async ({ fresh, yes }) =>
    note({ fresh, yes }),
  );
  vi.spyOn(parentExit, 'onOwnerExit').mockImplementation(({ withParent, withStdin }) => {
    note({ withParent, withStdin });
    return true;
  });
  interceptRun(note);
  vi.spyOn(detached, 'spawnDetached').mockImplementation(({ settings, options }) => {
    note({ detached: true });
    throw new Spawned(['--detach', '--', ...settings], options);
  });
  vi.spyOn(registry, 'runSchemaRegistry').mockImplementation(async (args) => note(args));
  vi.spyOn(ComposeStack.prototype, 'checkPorts').mockImplementation(async function (
    this: ComposeStack,
  ) {
    facts.push(...this.services.map(({ name, role }) => `service ${name}: ${role}`));
  });
  vi.spyOn(testcontainers, 'testcontainersSource').mockImplementation(
    async ({ tools: _, ...options }) => {
      note(options);
      return () => Promise.reject(new Reached());
    },
  );
  vi.spyOn(controlled, 'controlledBroker').mockImplementation((context, settings) => {
    note({ hasSnapshot: settings.from !== undefined });
    return controlledBroker(context, settings);
  });
  vi.spyOn(Launch.prototype, 'review').mockImplementation(async function (this: Launch, configs) {
    await review.call(this, configs);
    const { topics, services = [], logLevel, record, recordMegabytes } = this.spec;
    outcome.config = configs[0]!;
    facts.push(...[...configs[0]!.staticProperties].map((it) => it.join('=')));
    note({ topics: topics?.names, logLevel, record, recordMegabytes, nodes: configs.length });
    note({
      hasControls: 'target' in this.nodes,
      hasSnapshot: Boolean((this.spec as { from?: object }).from),
    });
    for (const service of services)
      note({ ...service, environment: null, workerEnvironment: null });
    throw new Reached();
  });
}

/** `kafkastore.init.timeout.ms` in each way of starting a schema registry, whose broker refuses its first connections. */
import { afterEach, beforeAll, expect, it, onTestFinished } from 'vitest';
import { TOOL_SYNTAX } from '../../../src/cli/rpk/tool-syntax.ts';
import { findImage } from '../../../src/containers/image/images.ts';
import type { Container } from '../../../src/containers/stack/container.ts';
import { Stack } from '../../../src/containers/stack/stack.ts';
import { REGISTRY_CLIENT_ID } from '../../../src/protocol/client-kind.ts';
import type { Fault } from '../../../src/testing/faults/types.ts';
import { BrokerHost, type HostedLaunch } from '../../../src/testing/host/broker-host.ts';
import { buildProgram, killAll, Odradek } from '../../cli/program-process.ts';
import { waitUntil } from '../../support/progress.ts';

const SERVERS = 'SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS';
const TIMEOUT = 'SCHEMA_REGISTRY_KAFKASTORE_INIT_TIMEOUT_MS';
const REFUSALS = 4;

/** Starts a registry with these variables, and resolves to whether it serves. */
type Start = (variables: Record<string, string>) => Promise<boolean>;

/** A host whose broker closes the registry's connection at its first requests. */
class RefusingHost extends BrokerHost {
  fault: Fault | undefined;
  private readonly times: number;

  constructor(times: number = REFUSALS) {
    super();
    this.times = times;
    onTestFinished(() => this.close());
  }

  override async create(options: Parameters<BrokerHost['create']>[0]): Promise<HostedLaunch> {
    const hosted = await super.create(options);
    this.fault = hosted.target.faults.add({
      api: 'Metadata',
      clientId: REGISTRY_CLIENT_ID,
      connection: 'close',
      times: this.times,
    });
    return hosted;
  }
}

const besideBroker: Start = async (environment) => {
  const services = [{ kind: 'schemaRegistry', port: 0, environment }] as const;
  const { announcement } = await new RefusingHost().create({ logLevel: 'silent', services });
  return (await fetch(`${announcement.schemaRegistryUrl}/subjects`)).ok;
};

function asCommand(...args: string[]): Start {
  return async (variables) => {
    const { announcement } = await new RefusingHost().create({ logLevel: 'silent' });
    const own = {
      [SERVERS]: announcement.brokers[0]!.bootstrapServers,
      SCHEMA_REGISTRY_LISTENERS: 'http://127.0.0.1:0',
    };
    const program = new Odradek(args, { env: { ...process.env, ...own, ...variables } });
    const isServing = (): boolean => program.output.includes('schema registry on http');
    await waitUntil(() => isServing() || program.child.exitCode !== null, 'the registry');
    if (isServing()) expect(program.output).toContain('waiting for the brokers');
    return isServing();
  };
}

/** Resolves to the registry's container, when that of its broker serves. */
async function newStack(host: BrokerHost, variables: Record<string, string>): Promise<Container> {
  const stack = new Stack({
    tools: TOOL_SYNTAX,
    logLevel: 'silent',
    overrides: new Map(),
    testing: { host },
  });
  onTestFinished(() => stack.close());
  const add = (name: string, image: string, own: Record<string, string>): Container => {
    const place = { name, label: name, networks: new Map([['net', [name]]]), ports: new Map() };
    const description = { image: findImage(image)!, variables: new Map(Object.entries(own)) };
    return stack.add({ ...place, ...description }, { warn: () => {} });
  };
  const kafka = add('kafka', 'apache/kafka', {
    KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://kafka:9092',
  });
  await kafka.start();
  await kafka.untilServing();
  return add('registry', 'confluentinc/cp-schema-registry', {
    [SERVERS]: 'kafka:9092',
    ...variables,
  });
}

const inReplacedContainer: Start = async (variables) => {
  const registry = await newStack(new RefusingHost(), variables);
  return registry
    .start()
    .then(() => registry.untilServing())
    .catch(() => false);
};

beforeAll(buildProgram);
afterEach(killAll);

it.each([
  ['beside a broker', besideBroker],
  ['as a command', asCommand('schema-registry')],
  ["in Odradek's image", asCommand('start', '--container')],
  ['in a replaced container', inReplacedContainer],
])('a registry %s waits for its brokers as long as its setting says', async (_, start) => {
  expect(await start({ [TIMEOUT]: '0' })).toBe(false);
  expect(await start({ [TIMEOUT]: '120000' })).toBe(true);
});

it('a replaced container stops while its registry waits for the brokers', async () => {
  const host = new RefusingHost(1_000_000);
  const registry = await newStack(host, { [TIMEOUT]: '2000000000' });
  registry.start().catch(() => {});
  await host.fault!.hit({ count: REFUSALS, timeoutMs: 120_000 });
  expect(await registry.stop(0)).toBe(true);
});

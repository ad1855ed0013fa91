/** Launches the single broker of the test library, for one test or for all test files. */

import { Client } from '../../client/client.ts';
import { withRealNextTick } from '../../platform/real-time.ts';
import { findPlaintextListener } from '../../services/client-listener.ts';
import { reuseThreadsOfTests } from '../../services/worker/thread-reuse.ts';
import { type Launch, prepareLaunch } from '../../start/launch.ts';
import type { Broker, StartBrokerOptions } from '../../start/library/broker-options.ts';
import { openBroker, settingsOf } from '../../start/library/handles.ts';
import { brokerSpec } from '../../start/library/library-spec.ts';
import { CLIENT_ID } from '../client-id.ts';
import { type ControlledBroker, controlledBroker } from '../control/controlled-broker.ts';
import { failureText, type TestProcess } from '../control/test-process.ts';
import type { ControlSettings, TestTarget } from '../control/test-target.ts';
import { readSnapshot } from '../snapshots/snapshot.ts';
import type { Snapshot } from '../snapshots/snapshot-type.ts';
import { createTopicsInProcess } from '../topics/create-in-process.ts';
import { checkTopic, seed, type TopicContext } from '../topics/topic-helpers.ts';
import type { TestTopic } from '../topics/topic-types.ts';
import { localPlaintextClient } from './local-client.ts';
import { topicContext } from './test-helpers.ts';

type Topics = Readonly<Record<string, TestTopic>>;

export async function launchTestBroker(
  {
    topics = {},
    from: source,
    ...options
  }: StartBrokerOptions & { readonly topics?: Topics; readonly from?: Snapshot | string },
  settings: Omit<ControlSettings, 'from'>,
): Promise<{ broker: Broker; target: TestTarget; context: TopicContext }> {
  reuseThreadsOfTests();
  const from = typeof source === 'string' ? await readSnapshot(source) : source;
  let context: TopicContext | undefined;
  const seedTopics = async (): Promise<void> => {
    const { nodes, security } = launch;
    context = topicContext(nodes.target, security, newClient(launch));
    // If `config` has secured every listener, the helpers have no credentials.
    const canConnect =
      security.node !== undefined || findPlaintextListener(nodes.config) !== undefined;
    // Produce the initial records without idempotence: no response is lost in-process, and any error fails startup.
    await (canConnect ? seed(context, topics, false) : createEmpty(nodes.process, topics));
    if (options.unref === true) context.client.unref();
  };
  const spec = brokerSpec(withFreePorts(options, settings.serveApi !== undefined));
  const launch: Launch<ControlledBroker> = await prepareLaunch(
    { ...spec, topics: { names: Object.keys(topics), seed: seedTopics } },
    (it) => controlledBroker(it, { ...settings, from }),
  );
  const broker = await openBroker(launch);
  const { target } = launch.nodes;
  const stop = (): Promise<void> =>
    withRealNextTick(async () => {
      await context!.client.close('the broker has stopped');
      // `stop` rejects if the broker has already failed. That is expected when the test injected a disk fault.
      await broker.stop().catch((error: unknown) => {
        if (!target.faults.disk.hasFailed) throw error;
      });
    });
  return { broker: { ...broker, stop, [Symbol.asyncDispose]: stop }, target, context: context! };
}

/** Tests run in parallel, so they cannot share a fixed port. */
function withFreePorts(options: StartBrokerOptions, servesApi: boolean): StartBrokerOptions {
  const { port = 0, adminPort = 0, config, console } = options;
  return {
    ...options,
    ...(config?.['listeners'] === undefined && { port }),
    ...((servesApi || console === true) && { adminPort }),
  };
}

/** The client closes with the broker. If that has failed, pending calls of the helpers report the real cause. */
function newClient(launch: Launch<ControlledBroker>): Client {
  const { bootstrapServers, closed } = launch.nodes.process;
  const isSecured = launch.security.node !== undefined;
  const properties = isSecured
    ? new Map(Object.entries(settingsOf(launch, bootstrapServers).java))
    : undefined;
  const client =
    localPlaintextClient(launch.nodes.process) ??
    new Client({ bootstrapServers, properties, clientId: CLIENT_ID });
  void closed
    .then(() => 'the broker has stopped', failureText)
    .then((reason) => client.close(reason));
  return client;
}

/** Creates the topics without a client. Throws for initial records and schemas, which need one. */
async function createEmpty(process: TestProcess, topics: Topics): Promise<void> {
  for (const [name, topic] of Object.entries(topics)) {
    checkTopic(name, topic);
    if ((topic.records ?? []).length === 0 && !topic.keySchema && !topic.valueSchema) continue;
    throw new TypeError(
      `topic ${name}: records and schemas require a PLAINTEXT listener in config, or the options users and tls`,
    );
  }
  await createTopicsInProcess(process, topics);
}

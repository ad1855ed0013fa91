/** What runs in Connect's process: the worker, or the checks of `odradek connect check`. */

import type { BrokerLogger } from '../../base/logger.ts';
import { UserError } from '../../base/user-error.ts';
import { Client } from '../../client/client.ts';
import { withRetries } from '../../client/retries.ts';
import { openConnectApp } from '../../connect/http/connect-app.ts';
import type { HttpApp } from '../../http/lazy-server.ts';
import { traceActivities } from '../../platform/process/activity-trace.ts';
import { classNameOf } from '../core/config-records.ts';
import { JavaPlugins } from '../java/java-plugins.ts';
import { validateConnector } from '../worker/herder/validate.ts';
import { PluginCatalog } from '../worker/plugins/catalog.ts';
import { loadPluginFiles } from '../worker/plugins/plugin-files.ts';
import { removeStaleMembers } from '../worker/remove-stale-members.ts';
import {
  checkClientSettings,
  findIgnoredClientSettings,
} from '../worker/settings/client-settings.ts';
import { FileAccess } from '../worker/settings/file-access.ts';
import type { Properties, WorkerSettings } from '../worker/settings/worker-settings.ts';
import { checkWorkerConverters, openTaskRuntime } from '../worker/tasks/open-runtime.ts';
import type { TaskRuntime } from '../worker/tasks/task-runtime.ts';
import type { ConnectHost, ConnectSettings } from './connect-server.ts';

export async function openConnectService(
  { worker, initTimeoutMs, ownConnectors, ...options }: ConnectSettings,
  logger: BrokerLogger,
  host: ConnectHost,
): Promise<HttpApp> {
  const { connectors, traceMs, ...remembered } = await host.startState();
  if (traceMs > 0) traceActivities(traceMs);
  for (const warning of findIgnoredClientSettings(worker)) logger.warn(warning);
  const runtime = await openTaskRuntime(worker, logger, await loadPlugins(worker, logger));
  try {
    await allowFiles(ownConnectors, runtime);
    await reachCluster(worker, initTimeoutMs, logger);
    const app = await openConnectApp({
      ...options,
      settings: worker,
      runtime,
      logger,
      connectors,
      memory: { ...remembered, saveConfigEntries: host.saveConfigEntries, release: host.release },
    });
    // A source that cannot have the offsets file fails startup, like an invalid connector.
    if (worker.mode.kind === 'standalone' && (await hasSource(connectors, runtime.plugins))) {
      await runtime.openSourceOffsets().catch(async (error: unknown) => {
        await app.close();
        throw error;
      });
    }
    return {
      routing: (request, response) => app.routing(request, response),
      close: () => app.close().then(() => runtime.close()),
    };
  } catch (error) {
    await runtime.close();
    throw error;
  }
}

export type CheckSettings = {
  readonly worker: WorkerSettings;
  readonly connectors: readonly Properties[];
};
export type CheckResult = {
  readonly errors: readonly string[];
  readonly warnings: readonly string[];
};
/** `results` has an entry for each connector. */
export type CheckHost = { report(results: readonly CheckResult[]): Promise<void> };

/** Validates the worker's settings and the connectors, and reports the result to the host. It serves no requests. */
export async function openConnectCheck(
  { worker, connectors }: CheckSettings,
  _logger: BrokerLogger,
  host: CheckHost,
): Promise<HttpApp> {
  const logged: string[] = [];
  const note = (message: string): void => void logged.push(message.split('\n', 1)[0]!);
  const plugins = await loadPlugins(worker, { debug() {}, info() {}, warn: note, error: note });
  await checkWorkerConverters(worker, plugins);
  const context = {
    settings: worker,
    plugins,
    files: new FileAccess(worker),
  };
  await allowFiles(connectors, context);
  const check = (config: Properties): Promise<CheckResult> =>
    validateConnector(config, context).then(
      ({ errors, warnings }) => ({
        errors: errors.map(({ name, message }) => `${name}: ${message}`),
        warnings,
      }),
      (error: Error) => ({ errors: [error.message], warnings: [] }),
    );
  const results = await Promise.all(connectors.map(check));
  await plugins.close();
  // The command shows no log, so the first result carries what loading the Java plug-ins has logged.
  const [first] = results;
  if (first !== undefined) results[0] = { ...first, warnings: [...logged, ...first.warnings] };
  await host.report(results);
  return { routing: (_request, response) => response.destroy(), close: async () => {} };
}

async function allowFiles(
  connectors: readonly Properties[],
  { plugins, files }: Pick<TaskRuntime, 'plugins' | 'files'>,
): Promise<void> {
  for (const config of connectors) {
    // Validation reports an unknown class.
    const plugin = await plugins.find('connector', classNameOf(config)).catch(() => null);
    if (plugin !== null) files.allowFilesOf(plugin, config);
  }
}

async function hasSource(
  connectors: readonly Properties[],
  plugins: PluginCatalog,
): Promise<boolean> {
  for (const config of connectors) {
    if ((await plugins.findConnector(config).catch(() => null))?.kind === 'source') return true;
  }
  return false;
}

async function loadPlugins(worker: WorkerSettings, logger: BrokerLogger): Promise<PluginCatalog> {
  for (const kind of ['producer', 'consumer', 'admin'] as const) {
    const [problem] = checkClientSettings(kind, worker[kind]);
    if (problem !== undefined)
      throw new UserError(`the worker's ${kind}.${problem.key}: ${problem.message}`);
  }
  const java = { ...worker.java, bootstrapServers: worker.client.bootstrapServers };
  return new PluginCatalog(
    await loadPluginFiles(worker.pluginFiles),
    worker.files.hasNoFiles ? null : new JavaPlugins(java, logger, process.env),
  );
}

/** Fails startup if the cluster stays unavailable, and removes this worker's predecessor from the group. */
async function reachCluster(
  { client: options, mode }: WorkerSettings,
  timeoutMs: number,
  logger: BrokerLogger,
): Promise<void> {
  const client = new Client(options);
  try {
    await withRetries(client, () => client.fetchMetadata([]), timeoutMs);
    if (mode.kind === 'distributed')
      await removeStaleMembers(client, mode.groupId, options.clientId!, logger);
  } finally {
    await client.close();
  }
}

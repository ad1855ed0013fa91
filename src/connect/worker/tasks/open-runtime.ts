/** Assembles the `TaskRuntime` of a worker. */

import { messageOf } from '../../../base/error-message.ts';
import type { BrokerLogger } from '../../../base/logger.ts';
import { UserError } from '../../../base/user-error.ts';
import { connectorHostOf } from '../../data/hosted-plugin.ts';
import { DefaultOffsetStore } from '../offsets/default-offset-store.ts';
import { FileOffsetStore } from '../offsets/file-offset-store.ts';
import { OffsetAdmin } from '../offsets/offset-admin.ts';
import type { OffsetStore } from '../offsets/offset-store.ts';
import { SourceOffsets } from '../offsets/source-offsets.ts';
import { TopicOffsetStore } from '../offsets/topic-offset-store.ts';
import { PluginCatalog, requireVersion } from '../plugins/catalog.ts';
import { ClientSettings } from '../settings/client-settings.ts';
import { FileAccess } from '../settings/file-access.ts';
import { parseTaskSettings } from '../settings/task-settings.ts';
import type { WorkerSettings } from '../settings/worker-settings.ts';
import { IdlePace } from './idle-pace.ts';
import { PipelineBuilder } from './pipeline-builder.ts';
import { SinkRunner } from './sink-runner.ts';
import { transactionalId } from './source-delivery.ts';
import { SourceRunner } from './source-runner.ts';
import { TaskControl } from './task-control.ts';
import type { ConnectorSpec, TaskRuntime, TaskSpec } from './task-runtime.ts';

type Shared = {
  readonly worker: WorkerSettings;
  readonly plugins: PluginCatalog;
  readonly files: FileAccess;
  readonly store: OffsetStore;
  readonly pace: IdlePace;
};

/**
 * Opens the runtime. It does not connect to the cluster until a task or an offset request needs it.
 *
 * @throws {UserError} If a converter of the worker is invalid, or the standalone offsets file is unusable.
 */
export async function openTaskRuntime(
  worker: WorkerSettings,
  logger: BrokerLogger,
  plugins: PluginCatalog = new PluginCatalog(),
): Promise<TaskRuntime> {
  const files = new FileAccess(worker);
  await checkWorkerConverters(worker, plugins);
  const store = await openOffsetStore(worker, logger);
  const offsets = new OffsetAdmin(worker, plugins, store, logger);
  const shared = { worker, plugins, files, store, pace: new IdlePace() };
  const checked = async (connector: ConnectorSpec): Promise<ConnectorSpec> => {
    files.check(await plugins.findConnector(connector.config), connector.config);
    return connector;
  };
  return {
    plugins,
    files,
    startTask(spec, listener) {
      const control = new TaskControl(spec, listener, logger, worker.taskShutdownTimeoutMs);
      shared.pace.taskCount++;
      control.stopSignal.addEventListener('abort', () => void shared.pace.taskCount--);
      const stages = new PipelineBuilder(
        plugins,
        `${spec.connector.name}|task-${spec.task}`,
        (it) => control.log.warn(it),
      );
      void control.run(() => runTask(spec, control, stages, shared).finally(() => stages.close()));
      // A task that is abandoned may be waiting for one of its stages.
      void control.finished.then(() => stages.close());
      return control;
    },
    openSourceOffsets: () => store.refresh(),
    readOffsets: async (connector) => offsets.read(await checked(connector)),
    alterOffsets: async (connector, positions) =>
      offsets.alter(await checked(connector), positions),
    resetOffsets: async (connector) => offsets.reset(await checked(connector)),
    fenceProducers: async (connector, taskCount) =>
      offsets.withAdmin(await checked(connector), async ({ transactions }) => {
        const ids = Array.from({ length: taskCount }, (_, task) =>
          transactionalId(worker, connector.name, task),
        );
        await Promise.all(ids.map((id) => transactions.fence(id)));
      }),
    close: async () => void (await Promise.all([store.close(), plugins.close()])),
  };
}

async function openOffsetStore(
  { mode, client }: WorkerSettings,
  logger: BrokerLogger,
): Promise<OffsetStore> {
  if (mode.kind === 'distributed') return new TopicOffsetStore(client, mode.offsetTopic, logger);
  if (mode.isDefaultFile) return new DefaultOffsetStore(mode.offsetFile, client, logger);
  return FileOffsetStore.open(mode.offsetFile);
}

/** Throws a `UserError` if the worker's default converters cannot be created. */
export async function checkWorkerConverters(
  { converters }: WorkerSettings,
  plugins: PluginCatalog,
): Promise<void> {
  const stages = new PipelineBuilder(plugins, 'worker');
  for (const role of ['key', 'value', 'header'] as const) {
    await stages.openConverter(converters, role).catch((cause: unknown) => {
      throw new UserError(`the worker's ${role}.converter is invalid: ${messageOf(cause)}`, {
        cause,
      });
    });
  }
  await stages.close();
}

async function runTask(
  spec: TaskSpec,
  control: TaskControl,
  stages: PipelineBuilder,
  { worker, plugins, files, store, pace }: Shared,
): Promise<void> {
  const { config } = spec.connector;
  const plugin = await plugins.findConnector(config);
  requireVersion(plugin, config.get('connector.plugin.version'));
  // A task config that a Java worker wrote may omit settings that the built-in connector needs.
  const taskConfig = connectorHostOf(plugin)
    ? spec.taskConfig
    : new Map([...config, ...spec.taskConfig]);
  for (const it of [config, taskConfig]) files.check(plugin, it);
  const parts = {
    spec,
    control,
    worker,
    pace,
    pluginConfig: plugin.config.parse(Object.fromEntries(taskConfig)),
    pipeline: await stages.open(config, worker.converters, plugin),
    settings: parseTaskSettings(config, worker),
    clients: new ClientSettings(worker, config),
  };
  if (control.isStopping) return;
  if (plugin.kind === 'sink') return new SinkRunner({ plugin, ...parts }).run();
  const offsets = new SourceOffsets(spec.connector, worker, store, control.log);
  try {
    await new SourceRunner({ plugin, ...parts }, offsets).run();
  } finally {
    await offsets.close();
  }
}

/** What the runtime prepares for a task of either kind. */
import type { ClientSettings } from '../settings/client-settings.ts';
import type { TaskSettings } from '../settings/task-settings.ts';
import type { WorkerSettings } from '../settings/worker-settings.ts';
import type { IdlePace } from './idle-pace.ts';
import type { Pipeline } from './pipeline.ts';
import type { TaskControl } from './task-control.ts';
import type { TaskSpec } from './task-runtime.ts';

export type TaskDependencies<Plugin> = {
  readonly spec: TaskSpec;
  readonly control: TaskControl;
  readonly plugin: Plugin;
  /** The task's config, parsed with the plug-in's definition. */
  readonly pluginConfig: unknown;
  readonly pipeline: Pipeline;
  readonly pace: IdlePace;
  readonly worker: WorkerSettings;
  readonly settings: TaskSettings;
  readonly clients: ClientSettings;
};

/** What the herder gives a task that it starts: a logger, and a check of its generation. */
import { expect, it } from 'vitest';
import { ConfigState } from '../../../../src/connect/core/config-state.ts';
import { EffectRunner } from '../../../../src/connect/worker/herder/effect-runner.ts';
import { LoggerLevels } from '../../../../src/connect/worker/herder/logger-levels.ts';
import type { TaskSpec } from '../../../../src/connect/worker/tasks/task-runtime.ts';
import { CapturingLogger } from '../../../broker/log/store.ts';

it('a task learns of newer task configs that its worker has not read yet', async () => {
  const config = new ConfigState();
  const unread = [1];
  const readToEnd = async () => {
    for (const offset of unread.splice(0))
      config.replay({ type: 'commit', connector: 'a', taskCount: 0 }, offset);
  };
  config.replay({ type: 'connector', connector: 'a', config: new Map() }, 0);
  const specs: TaskSpec[] = [];
  const runtime = { startTask: (spec: TaskSpec) => specs.push(spec) };
  const ports = {
    core: { config },
    configStore: { readToEnd },
    runtime,
    loggers: new LoggerLevels(new CapturingLogger()),
  };
  new EffectRunner(ports as never, {} as never).run({
    type: 'start-task',
    id: 'a-0',
    connectorConfig: new Map(),
    taskConfig: new Map(),
    isPaused: false,
    tasksOffset: 1,
  });
  await specs[0]!.checkIsCurrent!();
  unread.push(2);
  await expect(specs[0]!.checkIsCurrent!()).rejects.toThrow('newer task configs');
});

it("the root logger's level applies to the loggers of running tasks", () => {
  const output = new CapturingLogger();
  const levels = new LoggerLevels(output);
  const logger = levels.logger('a.Task');
  logger.info('before');
  levels.set('ROOT', 'WARN');
  logger.info('after');
  expect(output.lines).toEqual(['info before']);
});

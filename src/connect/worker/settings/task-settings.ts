/** The connector settings that the worker itself applies when it runs a task. The herder has validated them. */
import { defineConfig, setting } from '../../data/config.ts';
import type { Properties, WorkerSettings } from './worker-settings.ts';

export type ErrorSettings = {
  /** `errors.tolerance=all`. */
  readonly isTolerant: boolean;
  readonly retryTimeoutMs: number;
  readonly retryDelayMaxMs: number;
  readonly logsErrors: boolean;
  readonly logsRecords: boolean;
};

export type DeadLetterSettings = {
  readonly topic: string;
  readonly replicationFactor: number | undefined;
  readonly hasContextHeaders: boolean;
};

export type TaskSettings = {
  readonly errors: ErrorSettings;
  readonly deadLetters: DeadLetterSettings | null;
  readonly topics: readonly string[];
  readonly topicsRegex: string;
  /** How often an exactly-once source commits, or null if it commits after each poll. */
  readonly transactionIntervalMs: number | null;
};

const definition = defineConfig({
  'errors.tolerance': setting.choice(['none', 'all'], { default: 'none' }),
  'errors.retry.timeout': setting.long({ default: 0 }),
  'errors.retry.delay.max.ms': setting.long({ default: 60_000 }),
  'errors.log.enable': setting.boolean({ default: false }),
  'errors.log.include.messages': setting.boolean({ default: false }),
  'errors.deadletterqueue.topic.name': setting.string({ default: '' }),
  'errors.deadletterqueue.topic.replication.factor': setting.short({ default: null }),
  'errors.deadletterqueue.context.headers.enable': setting.boolean({ default: false }),
  topics: setting.list({ default: [] }),
  'topics.regex': setting.string({ default: '' }),
  'transaction.boundary': setting.choice(['poll', 'interval', 'connector'], {
    default: 'poll',
    ignoreCase: true,
  }),
  'transaction.boundary.interval.ms': setting.long({ default: null }),
});

export function parseTaskSettings(
  connectorConfig: Properties,
  worker: WorkerSettings,
): TaskSettings {
  const config = definition.parse(Object.fromEntries(connectorConfig));
  const deadLetters = {
    topic: config['errors.deadletterqueue.topic.name'],
    replicationFactor: config['errors.deadletterqueue.topic.replication.factor'] ?? undefined,
    hasContextHeaders: config['errors.deadletterqueue.context.headers.enable'],
  };
  const intervalMs = config['transaction.boundary.interval.ms'] ?? worker.offsetFlushIntervalMs;
  return {
    errors: {
      isTolerant: config['errors.tolerance'] === 'all',
      retryTimeoutMs:
        config['errors.retry.timeout'] < 0 ? Infinity : config['errors.retry.timeout'],
      retryDelayMaxMs: config['errors.retry.delay.max.ms'],
      logsErrors: config['errors.log.enable'],
      logsRecords: config['errors.log.include.messages'],
    },
    deadLetters: deadLetters.topic === '' ? null : deadLetters,
    topics: config.topics.filter((topic) => topic !== ''),
    topicsRegex: config['topics.regex'],
    transactionIntervalMs: config['transaction.boundary'] === 'interval' ? intervalMs : null,
  };
}

/**
 * Dynamic config changes that a running broker rejects although each value is valid by itself. This mirrors
 * `validateReconfiguration` of Apache Kafka's `Reconfigurable` classes, including the error messages.
 */
import { lockOutError } from './connection-limits.ts';
import type { KafkaConfig } from './kafka-config.ts';
import { ListenerConfig } from './listener-config.ts';

/**
 * Returns the reason why a running broker cannot switch from its current config `now` to the config `next`, or null if
 * it can.
 */
export function reconfigurationError(now: KafkaConfig, next: KafkaConfig): string | null {
  return (
    dynamicLockOutError(now, next) ??
    reportersError(now, next) ??
    networkThreadsError(now, next) ??
    firstError(POOL_THREADS, (name) => threadCountError(name, now.int(name), next.int(name))) ??
    localRetentionError(now, next, 'ms', next.logRetentionMs) ??
    localRetentionError(now, next, 'bytes', next.long('log.retention.bytes')) ??
    copyLagError(now, next, 'ms', next.logRetentionMs) ??
    copyLagError(now, next, 'bytes', next.long('log.retention.bytes')) ??
    remoteLogError(now, next) ??
    cleanerThreadsError(now.int(CLEANER_THREADS), next.int(CLEANER_THREADS))
  );
}

function firstError(
  names: readonly string[],
  errorOf: (name: string) => string | null,
): string | null {
  for (const name of names) {
    const error = errorOf(name);
    if (error !== null) return error;
  }
  return null;
}

/**
 * Returns an error message if the change sets a connection limit that would lock out all clients, otherwise null
 * (ListenerConnectionQuota).
 */
function dynamicLockOutError(now: KafkaConfig, next: KafkaConfig): string | null {
  for (const values of [next.dynamicDefaults, next.dynamicForBroker]) {
    for (const [name, text] of values) {
      const error = now.textAsSet(name) === text ? null : lockOutError(name, text);
      if (error !== null) return error;
    }
  }
  return null;
}

/** Apache Kafka's only built-in metrics reporter. Odradek cannot load any other Java class. */
const JMX_REPORTER = 'org.apache.kafka.common.metrics.JmxReporter';

/**
 * Returns an error message if the change sets `metric.reporters` to a list with any class other than the JMX reporter,
 * otherwise null (DynamicMetricsReporters).
 */
function reportersError(now: KafkaConfig, next: KafkaConfig): string | null {
  const name = 'metric.reporters';
  if (now.text(name) === next.text(name)) return null;
  if (next.list(name).every((reporter) => reporter === JMX_REPORTER)) return null;
  const failed = `Validation of dynamic config update of Set(${name}) failed`;
  return `${failed} with class class kafka.server.DynamicMetricsReporters`;
}

/** Validates `num.network.threads` for each listener, since each has its own threads (DataPlaneAcceptor). */
function networkThreadsError(now: KafkaConfig, next: KafkaConfig): string | null {
  const name = 'num.network.threads';
  for (const listener of next.brokerListeners) {
    if (!now.listeners.some((it) => it.name === listener.name)) continue;
    const [before, after] = [now, next].map((config) =>
      new ListenerConfig(config, listener.name).number(name),
    );
    const error = threadCountError(name, before!, after!);
    if (error !== null) return error;
  }
  return null;
}

/** The thread pool sizes that DynamicThreadPool validates. */
const POOL_THREADS = [
  'background.threads',
  'num.io.threads',
  'num.recovery.threads.per.data.dir',
  'num.replica.fetchers',
];

/**
 * Returns an error message if a thread pool's new size `next` is below 1, less than half of its current size `now`, or
 * more than double that size. Otherwise returns null.
 */
function threadCountError(name: string, now: number, next: number): string | null {
  if (now === next) return null;
  const failed = `Dynamic thread count update validation failed for ${name}=${next}, value should`;
  if (next <= 0) return `${failed} be at least 1`;
  if (next < Math.floor(now / 2)) return `${failed} be at least half the current value ${now}`;
  if (next > now * 2) return `${failed} not be greater than double the current value ${now}`;
  return null;
}

const CLEANER_THREADS = 'log.cleaner.threads';

/** Validates a change of `log.cleaner.threads` (LogCleaner). */
function cleanerThreadsError(now: number, next: number): string | null {
  if (now === next) return null;
  if (next < 1) return 'Log cleaner threads should be at least 1';
  if (next < Math.floor(now / 2)) {
    return `Log cleaner threads cannot be reduced to less than half the current value ${now}`;
  }
  if (next > now * 2) {
    return `Log cleaner threads cannot be increased to more than double the current value ${now}`;
  }
  return null;
}

/**
 * Returns an error message if the change makes `log.local.retention.<unit>` exceed `retention`, the value of
 * `log.retention.<unit>`. Otherwise returns null (DynamicLogConfig).
 */
function localRetentionError(
  now: KafkaConfig,
  next: KafkaConfig,
  unit: 'ms' | 'bytes',
  retention: number,
): string | null {
  const name = `log.local.retention.${unit}`;
  const whole = `log.retention.${unit}`;
  const isChanged = [name, whole].some((it) => now.text(it) !== next.text(it));
  const local = next.long(name);
  if (!isChanged || retention === -1 || local === -2) return null;
  const start = `Invalid value ${next.text(name)} for configuration ${name}:`;
  if (local === -1)
    return `${start} Value must not be -1 as ${whole} value is set as ${retention}.`;
  if (local <= retention) return null;
  return `${start} Value must not be more than ${whole} property value: ${retention}`;
}

/**
 * Returns an error message if the change makes `log.remote.copy.lag.<unit>` exceed the local retention, which defaults
 * to `retention`. Otherwise returns null (DynamicLogConfig).
 */
function copyLagError(
  now: KafkaConfig,
  next: KafkaConfig,
  unit: 'ms' | 'bytes',
  retention: number,
): string | null {
  const name = `log.remote.copy.lag.${unit}`;
  const local = `log.local.retention.${unit}`;
  const isChanged = [name, local, `log.retention.${unit}`].some(
    (it) => now.text(it) !== next.text(it),
  );
  const effective = next.long(local) === -2 ? retention : next.long(local);
  if (!isChanged || effective < 0 || next.long(name) <= effective) return null;
  const start = `Invalid value ${next.text(name)} for configuration ${name}:`;
  return `${start} Value must not exceed ${local} (effective value: ${effective})`;
}

/** The thread pool sizes that DynamicRemoteLogConfig validates. */
const REMOTE_THREADS = [
  'remote.log.manager.copier.thread.pool.size',
  'remote.log.manager.expiration.thread.pool.size',
  'remote.log.manager.follower.thread.pool.size',
  'remote.log.reader.threads',
];
const REMOTE_BYTES = [
  'remote.log.index.file.cache.total.size.bytes',
  'remote.log.manager.copy.max.bytes.per.second',
  'remote.log.manager.fetch.max.bytes.per.second',
];

function remoteLogError(now: KafkaConfig, next: KafkaConfig): string | null {
  const bytesError = (name: string): string | null => {
    if (now.text(name) === next.text(name) || next.long(name) > 0) return null;
    const failed = `Dynamic remote log manager config update validation failed for ${name}`;
    return `${failed}=${next.text(name)}, value should be at least 1`;
  };
  return (
    firstError(REMOTE_BYTES, bytesError) ??
    firstError(REMOTE_THREADS, (name) => threadCountError(name, now.int(name), next.int(name)))
  );
}

/** Decides what happens to a record that cannot be processed: retry it, report it, skip it, or fail the task (KIP-298). */

import { inspect } from 'node:util';
import { backoffMs } from '../../../base/backoff.ts';
import { messageOf } from '../../../base/error-message.ts';
import type { FetchedRecord } from '../../../client/consumer/fetched-batch.ts';
import { KafkaError } from '../../../client/kafka-error.ts';
import { nowMs } from '../../../platform/real-time.ts';
import { ConnectError, RetriableError } from '../../data/errors.ts';
import { HostError } from '../../data/hosted-plugin.ts';
import type { ConnectRecord, SinkRecord, TopicPartitionOffset } from '../../data/record.ts';
import type { ErrorSettings } from '../settings/task-settings.ts';
import type { DeadLetterQueue } from './dead-letter-queue.ts';
import { errorClassName } from './error-trace.ts';
import type { Pipeline, Stage } from './pipeline.ts';
import type { TaskControl } from './task-control.ts';

/** The record that failed: a source's, or the place of a sink's, with its bytes if they are still known. */
export type FailedRecord =
  | { readonly source: Pick<ConnectRecord, 'topic'> }
  | { readonly origin: TopicPartitionOffset; readonly fetched: FetchedRecord | null };

/** The delay before the first retry, as in Java. It doubles up to `errors.retry.delay.max.ms`. */
const FIRST_DELAY_MS = 300;
const LOGGED_BYTES_MAX = 4096;

export class ErrorPolicy {
  private readonly settings: ErrorSettings;
  private readonly control: TaskControl;
  private readonly deadLetters: DeadLetterQueue | null;

  constructor(settings: ErrorSettings, control: TaskControl, deadLetters: DeadLetterQueue | null) {
    this.settings = settings;
    this.control = control;
    this.deadLetters = deadLetters;
  }

  /**
   * Handles an error of the pipeline. Returns the result of a successful retry, or null if the record is skipped.
   * Throws if the task must fail, or if it is stopped between retries.
   */
  async recover<Result>(
    firstError: unknown,
    pipeline: Pipeline,
    culprit: FailedRecord,
    retry: () => Result | Promise<Result>,
  ): Promise<Result | null> {
    const { retryTimeoutMs, retryDelayMaxMs } = this.settings;
    const deadlineMs = nowMs() + retryTimeoutMs;
    let error = firstError;
    for (let failures = 1; error instanceof RetriableError && nowMs() < deadlineMs; failures++) {
      const delayMs = backoffMs({ initialMs: FIRST_DELAY_MS, maxMs: retryDelayMaxMs }, failures);
      await this.control.sleep(Math.min(delayMs, deadlineMs - nowMs()));
      if (this.control.isStopping) throw error;
      try {
        return await retry();
      } catch (nextError) {
        error = nextError;
      }
    }
    if (error instanceof HostError) throw error;
    if (!this.settings.isTolerant) await this.fail(error, pipeline.stage, culprit);
    await this.skip(error, pipeline.stage, culprit);
    return null;
  }

  /**
   * Handles a record that a sink's target refuses. As in Java, which gives a task no `ErrantRecordReporter` otherwise,
   * skipping it needs a dead letter queue or `errors.log.enable` besides the tolerance.
   */
  reject(error: unknown, stage: Stage, culprit: FailedRecord): Promise<void> {
    const { isTolerant, logsErrors } = this.settings;
    if (!isTolerant) return this.fail(error, stage, culprit);
    if (this.deadLetters !== null || logsErrors) return this.skip(error, stage, culprit);
    const message =
      `${failureText(stage, culprit)}: ${messageOf(error)}. errors.tolerance=all skips a record that the target ` +
      'refuses only with errors.deadletterqueue.topic.name or errors.log.enable=true';
    return Promise.reject(new ConnectError(message, { cause: error }));
  }

  /** Logs and counts a skipped record, and writes it to the dead letter queue. */
  async skip(error: unknown, stage: Stage, culprit: FailedRecord): Promise<void> {
    await this.addDeadLetter(error, stage, culprit);
    this.noteSkipped(error, stage, culprit);
  }

  /** Logs and counts a skipped record. A plug-in's message may quote the record, so it needs `errors.log.enable`. */
  noteSkipped(error: unknown, stage: Stage, culprit: FailedRecord): void {
    const { control, settings, deadLetters } = this;
    control.metrics.skippedRecords++;
    const outcome =
      deadLetters === null ? 'skipped a record' : 'sent a record to the dead letter queue';
    const summary = `${outcome}: ${failureText(stage, culprit)}`;
    if (settings.logsErrors) this.logDetails(summary, error, culprit);
    else if (error instanceof KafkaError) control.log.warn(`${summary}: ${error.message}`);
    else
      control.log.warn(
        `${summary}: ${errorClassName(error)} (errors.log.enable=true logs the message)`,
      );
  }

  /** Counts the records that a sink has omitted, and logs them in one line. */
  noteOmitted(records: readonly SinkRecord[], reason: string): void {
    if (records.length === 0) return;
    this.control.metrics.skippedRecords += records.length;
    const places = records.map(
      ({ origin }) => `${origin.topic}-${origin.partition}@${origin.offset}`,
    );
    this.control.log.warn(`skipped ${records.length} record(s): ${reason}: ${places.join(' ')}`);
  }

  private async fail(error: unknown, stage: Stage, culprit: FailedRecord): Promise<never> {
    const summary = failureText(stage, culprit);
    if (this.settings.logsErrors) this.logDetails(summary, error, culprit);
    await this.addDeadLetter(error, stage, culprit);
    const context = new ConnectError(`${summary}: ${messageOf(error)}`, { cause: error });
    throw new ConnectError('Tolerance exceeded in error handler', { cause: context });
  }

  private async addDeadLetter(error: unknown, stage: Stage, culprit: FailedRecord): Promise<void> {
    if (this.deadLetters === null || !('fetched' in culprit)) return;
    if (culprit.fetched === null) {
      const message = `cannot write a dead letter${recordLocationText(culprit)}: a plug-in has replaced the record's origin`;
      throw new ConnectError(message, { cause: error });
    }
    await this.deadLetters.add(culprit.fetched, stage, error);
  }

  private logDetails(summary: string, error: unknown, culprit: FailedRecord): void {
    const contents = this.settings.logsRecords ? contentsOf(culprit) : undefined;
    this.control.log.error(`${summary}: ${messageOf(error)}`, contents);
  }
}

function failureText({ name, className }: Stage, culprit: FailedRecord): string {
  return `${name} (${className}) failed${recordLocationText(culprit)}`;
}

function recordLocationText(culprit: FailedRecord): string {
  if ('source' in culprit) return ` for a record of ${culprit.source.topic}`;
  const { topic, partition, offset } = culprit.origin;
  return ` for ${topic}-${partition} at offset ${offset}`;
}

function contentsOf(culprit: FailedRecord): object {
  if ('source' in culprit)
    return { record: inspect(culprit.source, { depth: 4, breakLength: Infinity }) };
  const { key = null, value = null } = culprit.fetched ?? {};
  return {
    key: key?.toString('utf8', 0, LOGGED_BYTES_MAX),
    value: value?.toString('utf8', 0, LOGGED_BYTES_MAX),
  };
}

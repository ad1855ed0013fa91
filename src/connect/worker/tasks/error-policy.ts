/** Decides what happens to a record that cannot be processed: retry it, report it, skip it, or fail the task (KIP-298). */
import { inspect } from 'node:util';
import { backoffMs } from '../../../base/backoff.ts';
import { messageOf } from '../../../base/error-message.ts';
import type { FetchedRecord } from '../../../client/consumer/fetched-batch.ts';
import { nowMs } from '../../../platform/real-time.ts';
import { ConnectError, RetriableError } from '../../data/errors.ts';
import type { ConnectRecord, TopicPartitionOffset } from '../../data/record.ts';
import type { ErrorSettings } from '../settings/task-settings.ts';
import type { DeadLetterQueue } from './dead-letter-queue.ts';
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
    await this.report(error, pipeline.stage, culprit);
    return null;
  }

  /** Logs the record and writes it to the dead letter queue. Throws unless `errors.tolerance` is `all`. */
  async report(error: unknown, stage: Stage, culprit: FailedRecord): Promise<void> {
    this.log(error, stage, culprit);
    if ('fetched' in culprit && culprit.fetched !== null)
      await this.deadLetters?.add(culprit.fetched, stage, error);
    if (this.settings.isTolerant) return;
    const context = new ConnectError(
      `${stageText(stage)} failed${recordLocationText(culprit)}: ${messageOf(error)}`,
      {
        cause: error,
      },
    );
    throw new ConnectError('Tolerance exceeded in error handler', { cause: context });
  }

  /** Logs a failed record if `errors.log.enable` is set. The record's contents may be sensitive, and are opt-in. */
  log(error: unknown, stage: Stage, culprit: FailedRecord): void {
    const { logsErrors, logsRecords } = this.settings;
    if (!logsErrors) return;
    const message = `${stageText(stage)} failed${recordLocationText(culprit)}: ${messageOf(error)}`;
    this.control.log.error(message, logsRecords ? contentsOf(culprit) : undefined);
  }
}

function stageText({ name, className }: Stage): string {
  return `${name} (${className})`;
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

/** Runs a Java sink task (SinkInstance.java). */
import { messageOf } from '../../base/error-message.ts';
import type { RawConfig } from '../data/config.ts';
import { RetriableError } from '../data/errors.ts';
import { HostError, type HostedSinkContext } from '../data/hosted-plugin.ts';
import type { SinkTask } from '../data/plugin.ts';
import type { SinkRecord, TopicPartition, TopicPartitionOffset } from '../data/record.ts';
import { type JavaThrowable, throwPermanent } from './java-error.ts';
import type { JavaInstance, NewInstance } from './java-instance.ts';

export async function startSinkTask(
  newInstance: NewInstance,
  config: RawConfig,
  context: HostedSinkContext,
): Promise<SinkTask> {
  let current: readonly SinkRecord[] = [];
  /** Rejects once any report has failed, so that no later offset is committed. */
  let reports: Promise<void> = Promise.resolve();
  const instance: JavaInstance = await newInstance(
    {
      role: 'sink',
      config,
      label: `${context.connector}|task-${context.taskId}`,
      handlers: {
        seek: (next: TopicPartitionOffset) => context.seek(next),
        pause: (partitions: TopicPartition[]) => context.setPaused(partitions, true),
        resume: (partitions: TopicPartition[]) => context.setPaused(partitions, false),
        timeout: context.delayRetry,
        requestCommit: context.requestCommit,
        report({ origin, error }: { origin: TopicPartitionOffset; error: JavaThrowable }) {
          const record = findReported(current, origin);
          const cause = instance.error(error);
          reports = reports.then(() =>
            record ? context.reject(record, cause) : context.rejectAt(origin, cause),
          );
          return reports;
        },
      },
    },
    context,
  );
  await instance.start({ hasReporter: context.reportsErrors }, context.signal);
  return {
    async put(records) {
      current = records;
      await instance.call('put', {}, (out) => {
        for (const record of records) out.sinkRecord(record);
      });
    },
    async flush(partitions) {
      const flushed = await instance.call('preCommit', { partitions }).catch((cause: unknown) => {
        // Kafka delivers the uncommitted records again after any exception of `preCommit`.
        throw cause instanceof HostError ? cause : new RetriableError(messageOf(cause), { cause });
      });
      await reports;
      return flushed.json();
    },
    assigned: async (partitions) =>
      void (await instance.call('open', { partitions }).catch(throwPermanent)),
    revoked: async (partitions) => void (await instance.call('revoke', { partitions })),
    close: () => instance.close(),
  };
}

/** A record that the sink has rebuilt has its transformed topic as its origin, which several records may share. */
function findReported(
  records: readonly SinkRecord[],
  { topic, partition, offset }: TopicPartitionOffset,
): SinkRecord | undefined {
  const isThere = (it: Pick<SinkRecord, 'topic' | 'partition'>): boolean =>
    it.topic === topic && it.partition === partition;
  const candidates = records.filter(({ origin }) => origin.offset === offset);
  const routed = candidates.filter(isThere);
  return (
    candidates.find(({ origin }) => isThere(origin)) ??
    (routed.length === 1 ? routed[0] : undefined)
  );
}

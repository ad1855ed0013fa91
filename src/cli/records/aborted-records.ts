/** Lets `odradek consume` label the aborted records that it prints without `--read-committed`. */
import type { Client } from '../../client/client.ts';
import { FetchedBatch, type FetchedRecord } from '../../client/consumer/fetched-batch.ts';
import { TransactionLabeller } from '../../client/consumer/transaction-labels.ts';
import { KafkaError } from '../../client/kafka-error.ts';
import { topicPartitionKey } from '../../client/partition-offsets.ts';
import { printNote } from '../output.ts';
import type { ConsumePlan } from './consume-loop.ts';

type Printer = Pick<ConsumePlan, 'prepare' | 'print'>;

/** Adds the labels to what `printer` receives, and prints one note for each kind of label. */
export function withTransactionLabels(observer: Client, printer: Printer): Printer {
  const noted = new Set<string>();
  const labeller = new TransactionLabeller(observer);
  return {
    async prepare(records) {
      await labeller.label(transactionalBatches(records)).catch((error: unknown) => {
        // The consumer has passed these records, so they must be printed even if their leader has just failed.
        if (!(error instanceof KafkaError)) throw error;
      });
      await printer.prepare?.(records);
    },
    print(record) {
      const label = record.batch?.transaction;
      if (label !== undefined && !noted.has(label)) {
        noted.add(label);
        printNote(
          `odradek: warning: offset ${record.offset} of ${topicPartitionKey(record)} belongs to an ${label} transaction: ` +
            '--read-committed omits such records, and --show transaction or --json labels them',
        );
      }
      return printer.print(record);
    },
  };
}

function transactionalBatches(records: readonly FetchedRecord[]): FetchedBatch[] {
  const batches: FetchedBatch[] = [];
  for (const { batch } of records) {
    if (batch !== batches.at(-1) && batch instanceof FetchedBatch) batches.push(batch);
  }
  return batches.filter((it) => it.isTransactional);
}

/** `odradek kafka-share-consumer-perf-test`: ShareConsumerPerformance of Apache Kafka. */
import type { Client } from '../../../client/client.ts';
import { ShareConsumer } from '../../../client/share/share-consumer.ts';
import { AcknowledgeType } from '../../../protocol/acknowledge-type.ts';
import { printLine } from '../../output.ts';
import { useClient } from '../../use-client.ts';
import { CONNECTION_OPTIONS, connectionOf, type KafkaTool } from '../kafka-tool.ts';
import { type ToolOptions, UsageError } from '../tool-options.ts';
import {
  BYTES_PER_MB,
  type Consumed,
  PERF_OPTIONS,
  type PerfLimits,
  readPerfLimits,
  warnIfIncomplete,
} from './perf-options.ts';

const HEADER =
  'start.time, end.time, data.consumed.in.MB, MB.sec, nMsg.sec, data.consumed.in.nMsg, fetch.time.ms';

type PerfPlan = PerfLimits & { readonly topic: string; readonly group: string };

export const shareConsumerPerfTool: KafkaTool = {
  about: 'This tool is used to verify the share consumer performance.',
  options: {
    ...CONNECTION_OPTIONS,
    ...PERF_OPTIONS,
    topic: ['topic', 'The topic to consume from.'],
    group: ['group', 'The share group (default: perf-share-consumer).'],
    threads: ['count', 'Number of share consumers (default: 1).'],
    'show-consumer-stats': 'Also print the statistics of each share consumer.',
    'fetch-size': ['bytes', 'Ignored. Accepted for compatibility.'],
    'command-property': ['key=value', 'Ignored. Accepted for compatibility.'],
  },
  actionsByOption: {
    'reporting-interval': ['show-detailed-stats'],
    ...{ 'fetch-size': [], 'socket-buffer-size': [], 'command-property': [], 'print-metrics': [] },
  },
  async run(options) {
    const plan = readPlan(options);
    const threads = options.findNumber('threads') ?? 1;
    if (threads < 1) throw new UsageError('There must be at least one thread.');
    if (!options.has('hide-header')) printLine(HEADER);
    const total: Consumed = { records: 0, bytes: 0 };
    const startMs = Date.now();
    let endMs = startMs;
    const work = async (client: Client, number: number): Promise<Consumed> => {
      const consumer = new ShareConsumer(client, plan.group, [plan.topic]);
      try {
        await consumer.join();
        return await consume(consumer, plan, total, number);
      } finally {
        // Take the end time before closing the consumer, so that the statistics exclude the time to leave the group.
        endMs = Math.max(endMs, Date.now());
        await consumer.close();
      }
    };
    const connection = connectionOf(options, options.find('user') ?? null);
    const each = await Promise.all(
      Array.from({ length: threads }, (_, i) =>
        useClient(connection, (client) => work(client, i + 1)),
      ),
    );
    if (options.has('show-consumer-stats')) {
      each.forEach((consumed, i) => {
        const who = `Share consumer ${i + 1} having client id odradek-cli consumption metrics- `;
        printLine(who + figures(plan, consumed, startMs, endMs));
      });
    }
    warnIfIncomplete(total, plan);
    printLine(figures(plan, total, startMs, endMs));
    return 0;
  },
};

function readPlan(options: ToolOptions): PerfPlan {
  options.require('topic');
  const group = options.find('group') ?? 'perf-share-consumer';
  return { ...readPerfLimits(options), topic: options.find('topic')!, group };
}

/**
 * Runs one consumer and returns its counts. All consumers share `total`, and stop when it reaches the requested count.
 */
async function consume(
  consumer: ShareConsumer,
  plan: PerfPlan,
  total: Consumed,
  number: number,
): Promise<Consumed> {
  const consumed: Consumed = { records: 0, bytes: 0 };
  let lastRecordAtMs = Date.now();
  let reported = { ...consumed, atMs: lastRecordAtMs };
  while (total.records < plan.recordsMax && Date.now() - lastRecordAtMs <= plan.idleMsMax) {
    const records = await consumer.poll(Infinity);
    for (const record of records) {
      const sizeBytes = (record.key?.length ?? 0) + (record.value?.length ?? 0);
      for (const one of [consumed, total]) {
        one.records++;
        one.bytes += sizeBytes;
      }
      consumer.acknowledge(record, AcknowledgeType.ACCEPT);
    }
    const nowMs = Date.now();
    if (records.length > 0) lastRecordAtMs = nowMs;
    if (plan.reportIntervalMs === null || nowMs - reported.atMs < plan.reportIntervalMs) continue;
    printLine(
      `${figures(plan, consumed, reported.atMs, nowMs, reported)} for share consumer ${number}`,
    );
    reported = { ...consumed, atMs: nowMs };
  }
  return consumed;
}

/**
 * Formats a statistics line. The record and byte counts are cumulative. The rates cover the interval from `startMs` to
 * `endMs`, and `before` holds the counts at `startMs`.
 */
function figures(
  { dateText }: PerfPlan,
  { records, bytes }: Consumed,
  startMs: number,
  endMs: number,
  before: Consumed = { records: 0, bytes: 0 },
): string {
  const elapsedSeconds = (endMs - startMs) / 1000;
  return [
    ...[dateText(startMs), dateText(endMs)],
    (bytes / BYTES_PER_MB).toFixed(4),
    ((bytes - before.bytes) / BYTES_PER_MB / elapsedSeconds).toFixed(4),
    ((records - before.records) / elapsedSeconds).toFixed(4),
    ...[records, endMs - startMs],
  ].join(', ');
}

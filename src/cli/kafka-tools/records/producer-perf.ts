/** `odradek kafka-producer-perf-test`: ProducerPerformance of Apache Kafka. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Client } from '../../../client/client.ts';
import { Producer } from '../../../client/producer/producer.ts';
import { sleep } from '../../../platform/timers.ts';
import { printLine } from '../../output.ts';
import { useClient } from '../../use-client.ts';
import { CONNECTION_OPTIONS, type KafkaTool } from '../kafka-tool.ts';
import {
  PERF_PROPERTIES,
  type ProducerPerfPlan,
  readProducerPerfPlan,
} from './producer-perf-plan.ts';
import { ProducerStats } from './producer-stats.ts';

/** The loop lets the producer send and read acknowledgements after this many bytes or records. */
const TURN_BYTES = 256 * 1024;
const TURN_RECORDS = 500;

export const producerPerfTool: KafkaTool = {
  about: 'This tool is used to verify the producer performance.',
  shortNames: {},
  options: {
    ...CONNECTION_OPTIONS,
    topic: ['topic', 'The topic to produce to.'],
    'num-records': ['count', 'How many records to produce.'],
    throughput: ['count', 'Produce about this many records per second, or -1 for no limit.'],
    'record-size': ['bytes', 'Produce random letters of this size.'],
    'payload-file': ['file', 'Produce payloads that are picked at random from this text file.'],
    'payload-delimiter': [
      'text',
      'The text between the payloads of --payload-file (default: a line break).',
    ],
    'payload-monotonic': 'Produce the numbers from 0 upwards.',
    'key-distribution': [
      'none|range|random',
      'Produce no keys (default), or cycle through or draw from the key range.',
    ],
    'record-key-range': [
      'count',
      'The keys are the numbers from 0 up to this one, which is excluded.',
    ],
    'random-seed': ['number', 'The seed of random keys and payloads (default: 0).'],
    'command-property': [
      'key=value...',
      `Properties of the producer: ${PERF_PROPERTIES.join(', ')}.`,
    ],
    'producer-props': ['key=value...', 'Deprecated alias of --command-property.'],
    'producer.config': ['file', 'Deprecated alias of --command-config.'],
    'transactional-id': ['id', 'Produce in transactions with this transactional id.'],
    'transaction-duration-ms': ['ms', 'Produce in transactions of this duration (default: 3000).'],
    'warmup-records': ['count', 'Also print statistics that leave out this many first records.'],
    'reporting-interval': ['ms', 'Interval of the progress lines (default: 5000).'],
    'print-metrics': 'Ignored: the client has no metrics.',
  },
  actionsByOption: { 'payload-delimiter': ['payload-file'], 'print-metrics': [] },
  async run(options) {
    const plan = readProducerPerfPlan(options);
    await useClient(plan.connection, (client) => new PerfTest(client, plan).run());
    return 0;
  },
};

class PerfTest {
  private readonly producer: Producer;
  private readonly plan: ProducerPerfPlan;
  private total: ProducerStats = new ProducerStats(0);
  private window: ProducerStats = this.total;
  /** The statistics of the records after the warm-up. */
  private steady: ProducerStats | null = null;
  private transactionStartMs: number | null = null;
  private failure: unknown = null;

  constructor(client: Client, plan: ProducerPerfPlan) {
    this.producer = new Producer(client, plan.producer);
    this.plan = plan;
  }

  async run(): Promise<void> {
    const { producer, plan } = this;
    await producer.loadTopic(plan.topic);
    if (plan.transactionMs !== null) await producer.initTransactions();
    if (plan.warmupCount > 0) {
      printLine(
        `Warmup first ${plan.warmupCount} records. Steady state results will print after the complete test summary.`,
      );
    }
    this.total = new ProducerStats(Date.now());
    this.window = new ProducerStats(Date.now());
    for (let index = 0; index < plan.recordCount && this.failure === null; ) {
      index = this.sendSome(index);
      const dueInMs = this.total.startMs + (1000 * index) / plan.recordsPerSecond - Date.now();
      await (dueInMs >= 1 && index < plan.recordCount ? sleep(dueInMs) : nextTurn());
      await producer.waitForBufferSpace();
      if (Date.now() - (this.transactionStartMs ?? Infinity) >= (plan.transactionMs ?? 0))
        await this.commit();
    }
    await producer.flush();
    // The acknowledgements are counted by callbacks that are still queued.
    await nextTurn();
    if (this.failure !== null) throw this.failure;
    if (this.transactionStartMs !== null) await this.commit();
    printLine(this.total.totalText(Date.now(), ''));
    if (this.steady !== null) printLine(this.steady.totalText(Date.now(), ' steady state'));
  }

  /** Sends the records from `first` on that are due, up to the limits of a turn. Returns the index of the next record. */
  private sendSome(first: number): number {
    const { plan, producer } = this;
    const timestampMs = Date.now();
    if (plan.transactionMs !== null && this.transactionStartMs === null) {
      producer.beginTransaction();
      this.transactionStartMs = timestampMs;
    }
    const due = plan.recordsPerSecond * ((timestampMs - this.total.startMs + 1) / 1000);
    const end = Math.min(plan.recordCount, first + TURN_RECORDS, Math.max(first + 1, due));
    let index = first;
    for (let bytes = 0; index < end && bytes < TURN_BYTES; index++) {
      if (index === plan.warmupCount && index > 0) {
        this.steady = new ProducerStats(timestampMs);
        printLine('In steady state.');
      }
      const { steady } = this;
      const value = plan.payloadOf(index);
      bytes += value.length;
      producer
        .send(plan.topic, {
          key: plan.keyOf(index),
          value,
          headers: [],
          timestampMs,
          partition: null,
        })
        .then(
          () => this.count(timestampMs, value.length, steady),
          (error: unknown) => {
            this.failure ??= error;
          },
        );
    }
    return index;
  }

  private count(sentAtMs: number, bytes: number, steady: ProducerStats | null): void {
    const nowMs = Date.now();
    this.total.add(nowMs - sentAtMs, bytes);
    this.window.add(nowMs - sentAtMs, bytes);
    steady?.add(nowMs - sentAtMs, bytes);
    if (nowMs - this.window.startMs < this.plan.reportIntervalMs) return;
    printLine(this.window.windowText(nowMs));
    this.window = new ProducerStats(nowMs);
  }

  private async commit(): Promise<void> {
    await this.producer.commitTransaction();
    this.transactionStartMs = null;
  }
}

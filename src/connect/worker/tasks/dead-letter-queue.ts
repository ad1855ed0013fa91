/** The dead letter queue of a sink task: it receives the original bytes of the records that could not be processed. */
import { messageOf } from '../../../base/error-message.ts';
import type { FetchedRecord } from '../../../client/consumer/fetched-batch.ts';
import { wallMs } from '../../../platform/real-time.ts';
import type { RecordHeader } from '../../../protocol/records/record-cursor.ts';
import type { ClientSettings } from '../settings/client-settings.ts';
import type { DeadLetterSettings } from '../settings/task-settings.ts';
import { errorClassName, javaErrorTrace } from './error-trace.ts';
import type { Stage } from './pipeline.ts';
import { RecordWriter } from './record-writer.ts';
import type { TaskControl } from './task-control.ts';
import type { TaskSpec } from './task-runtime.ts';

/** An error message may quote the record, and the dead letter must still fit in `max.message.bytes`. */
const HEADER_CHARS_MAX = 16 * 1024;

export class DeadLetterQueue {
  private readonly settings: DeadLetterSettings;
  private readonly spec: TaskSpec;
  private readonly writer: RecordWriter;

  constructor(
    settings: DeadLetterSettings,
    spec: TaskSpec,
    control: TaskControl,
    clients: ClientSettings,
  ) {
    this.settings = settings;
    this.spec = spec;
    this.writer = new RecordWriter(
      control,
      clients,
      `connector-dlq-producer-${spec.connector.name}-${spec.task}`,
    );
  }

  /** Creates the topic if it is missing. */
  open(): Promise<void> {
    const { topic: name, replicationFactor } = this.settings;
    return this.writer.open(name, { name, partitions: 1, replicationFactor, configs: new Map() });
  }

  async add(record: FetchedRecord, stage: Stage, error: unknown): Promise<void> {
    const { producer } = this.writer;
    const context = this.settings.hasContextHeaders
      ? this.contextHeaders(record, stage, error)
      : [];
    producer.append(this.settings.topic, {
      key: record.key,
      value: record.value,
      headers: [...record.headers, ...context],
      timestampMs: record.timestamp < 0 ? wallMs() : record.timestamp,
      partition: null,
    });
    if (producer.isFull) await this.writer.waitForBufferSpace();
  }

  /** Resolves when all dead letters are acknowledged. Their offsets must not be committed before that. */
  flush(): Promise<void> {
    return this.writer.flush();
  }

  private contextHeaders(
    { topic, partition, offset }: FetchedRecord,
    stage: Stage,
    error: unknown,
  ): RecordHeader[] {
    return Object.entries({
      topic,
      partition,
      offset,
      'connector.name': this.spec.connector.name,
      'task.id': this.spec.task,
      stage: stage.name,
      'class.name': stage.className,
      'exception.class.name': errorClassName(error),
      'exception.message': messageOf(error),
      'exception.stacktrace': javaErrorTrace(error),
    }).map(([name, value]) => ({
      key: `__connect.errors.${name}`,
      value: Buffer.from(String(value).slice(0, HEADER_CHARS_MAX)),
    }));
  }
}

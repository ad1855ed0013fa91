/** The producer of a task. It opens topics on first use, and keeps the first failure so that no later offset is stored. */
import type { Client } from '../../../client/client.ts';
import { isMissingTopic, type KafkaError } from '../../../client/kafka-error.ts';
import { Producer } from '../../../client/producer/producer.ts';
import type {
  ProducerOptions,
  ProducerRecord,
  SentRecord,
} from '../../../client/producer/producer-types.ts';
import { createMissingTopic } from '../../../client/topic-setup.ts';
import type { ClientSettings } from '../settings/client-settings.ts';
import type { StorageTopic } from '../settings/worker-settings.ts';
import { isRetriable, type TaskControl } from './task-control.ts';

type SendListener = {
  readonly onAcknowledged: (sent: SentRecord) => void;
  readonly onRejected: ((error: unknown) => void) | null;
};

export class RecordWriter {
  readonly producer: Producer;
  private readonly control: TaskControl;
  private readonly admin: Client;
  private readonly openTopics: Set<string> = new Set();
  private failure: { readonly error: unknown } | null = null;

  constructor(
    control: TaskControl,
    clients: ClientSettings,
    clientId: string,
    options: ProducerOptions = {},
  ) {
    const onTrouble = ({ message }: KafkaError): void =>
      control.log.warn(`producing failed, retrying: ${message}`);
    const client = control.newClient(clients.client('producer', clientId));
    this.producer = new Producer(client, { ...clients.producer(), onTrouble, ...options });
    this.control = control;
    this.admin = control.newClient(clients.client('admin', `${clientId}-admin`));
  }

  isOpen(topic: string): boolean {
    return this.openTopics.has(topic);
  }

  /**
   * Loads a topic's metadata. A missing topic is created with `creation`, or else by the broker. If the broker does not
   * create topics, this waits until the topic exists, as Java's worker does.
   */
  async open(topic: string, creation: StorageTopic | null): Promise<void> {
    const attempt = async (): Promise<void> => {
      if (creation !== null) await createMissingTopic(this.admin, creation);
      await this.producer.loadTopic(topic);
    };
    await this.control.retry(
      `opening topic ${topic}`,
      attempt,
      (error) => isRetriable(error) || isMissingTopic(error),
    );
    this.openTopics.add(topic);
  }

  /**
   * Sends a record and reports its outcome. Without `onRejected`, a rejection fails the task. So does an outage that
   * outlasts `delivery.timeout.ms`, because it says nothing about the record, and an error that `onAcknowledged` throws.
   */
  send(topic: string, record: ProducerRecord, { onAcknowledged, onRejected }: SendListener): void {
    const acknowledge = (sent: SentRecord): void => {
      try {
        onAcknowledged(sent);
      } catch (error) {
        this.fail(error);
      }
    };
    this.producer.sendBuffered(topic, record).then(acknowledge, (error: unknown) => {
      if (!onRejected || isRetriable(error) || this.control.isFinished) this.fail(error);
      else onRejected(error);
    });
  }

  /** Applies backpressure: resolves when the unacknowledged records fit in `buffer.memory`. */
  waitForBufferSpace(): Promise<void> {
    return this.watch(this.producer.waitForBufferSpace());
  }

  /** Resolves when all records so far are acknowledged. Throws if any record of this writer has ever failed. */
  flush(): Promise<void> {
    return this.watch(this.producer.flush());
  }

  /** The producer reports a failure only once, and then accepts records again. */
  private async watch(wait: Promise<void>): Promise<void> {
    try {
      await wait;
    } catch (error) {
      this.fail(error);
    }
    if (this.failure !== null) throw this.failure.error;
  }

  private fail(error: unknown): void {
    this.failure ??= { error };
    this.control.fail(error);
  }
}

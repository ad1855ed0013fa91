// What the own-client suite runs while nodes are killed. Every workload counts its `progress`, and fails on any error that
// is not retriable.
import { setTimeout as sleep } from 'node:timers/promises';
import { Admin } from '../../../../dist/client/admin/admin.js';
import { Client } from '../../../../dist/client/client.js';
import { fetchCommittedOffsets } from '../../../../dist/client/committed-offsets.js';
import { Consumer } from '../../../../dist/client/consumer/consumer.js';
import { cooperativeStickyAssignor } from '../../../../dist/client/group/sticky-assignor.js';
import { Producer } from '../../../../dist/client/producer/producer.js';
import { AbortableTransactionError } from '../../../../dist/client/producer/producer-types.js';
import { withRetries } from '../../../../dist/client/retries.js';
import { GroupHistory } from '../groups/group-history.js';

const PARTITIONS = [0, 1, 2];
const RETRY_MS = 180_000;
const SESSION_TIMEOUT_MS = 30_000;
const GROUP_OPTIONS = {
  eager: {},
  cooperative: { assignor: cooperativeStickyAssignor },
  'kip-848': { groupProtocol: 'consumer' },
};
const CONSUMER_OPTIONS = {
  offsetReset: 'earliest',
  isCommittedOnly: true,
  maxWaitMs: 200,
  heartbeatIntervalMs: 500,
  sessionTimeoutMs: SESSION_TIMEOUT_MS,
};

const partitionsOf = (topic) => PARTITIONS.map((partition) => ({ topic, partition }));
const nowUs = () => performance.now() * 1000;
const retrying = (client, attempt) => withRetries(client, attempt, RETRY_MS);

function falseIfRetriable(error) {
  if (error.retriable) return false;
  throw error;
}

/** The suite's view of the cluster. */
export class Cluster {
  constructor(bootstrapServers) {
    this.client = new Client({ bootstrapServers });
  }

  async createTopics(names) {
    const topics = names.map((name) => ({
      name,
      partitions: PARTITIONS.length,
      replicationFactor: 3,
    }));
    // The request fails until three brokers have registered.
    await new Admin(this.client).topics.create(topics).catch(falseIfRetriable);
    const topicsFound = await this.client.getTopics(names).catch(() => sleep(500, []));
    return topicsFound.length === names.length;
  }

  async isInSync() {
    await sleep(200);
    const metadata = await this.client.fetchMetadata(null).catch(falseIfRetriable);
    const isFull = ({ partitions }) => partitions.every(({ isrNodes }) => isrNodes.length === 3);
    return metadata && metadata.topics.length > 0 && metadata.topics.every(isFull);
  }

  async transactionVersion() {
    return (await this.client.connectionToAny()).featureLevel('transaction.version');
  }

  async hasCommitted(groupId, ends) {
    await sleep(200);
    const offsets = await fetchCommittedOffsets(this.client, groupId, partitionsOf('input')).catch(
      falseIfRetriable,
    );
    return (
      offsets && offsets.filter((it) => it.offset === ends[it.partition]).length === ends.length
    );
  }

  /** Returns the committed values of each partition, once no transaction is open there. */
  async readAll(topic) {
    const consumer = new Consumer(this.client, CONSUMER_OPTIONS);
    const partitions = partitionsOf(topic);
    const values = PARTITIONS.map(() => []);
    consumer.assign(partitions);
    const isAtEnd = (it) => consumer.position(it) === consumer.watermarks(it)?.highWatermark;
    while (!partitions.every(isAtEnd)) {
      for (const { partition, value } of await retrying(this.client, () =>
        consumer.pollRecords(),
      )) {
        values[partition].push(value.toString());
      }
    }
    await consumer.close();
    return values;
  }

  close() {
    return this.client.close();
  }
}

class Workload {
  progress = 0;
  isRunning = true;
  #clients = [];
  #loops = [];
  #failure = null;

  constructor(name, bootstrapServers) {
    this.name = name;
    this.bootstrapServers = bootstrapServers;
  }

  newClient() {
    this.#clients.push(new Client({ bootstrapServers: this.bootstrapServers }));
    return this.#clients.at(-1);
  }

  spawn(loop) {
    this.#loops.push(
      loop.catch((error) => {
        this.#failure ??= error;
      }),
    );
  }

  /** Throws if a loop has failed. */
  checked() {
    if (this.#failure !== null) throw new Error(`${this.name}: ${this.#failure.stack}`);
    return this;
  }

  async stop() {
    this.isRunning = false;
    await Promise.all(this.#loops);
    this.checked();
  }

  async abandon() {
    this.isRunning = false;
    await Promise.all(this.#clients.map((client) => client.close()));
  }
}

/** Writes small batches, so that several requests are in flight when a leader dies. */
export class Writer extends Workload {
  sent = PARTITIONS.map(() => []);

  constructor(bootstrapServers) {
    super('writer', bootstrapServers);
    this.spawn(this.#write(new Producer(this.newClient(), { batchBytes: 200, retryMs: RETRY_MS })));
  }

  async #write(producer) {
    while (this.isRunning) {
      for (let i = 0; i < 150; i++) {
        const partition = i % PARTITIONS.length;
        const value = `${partition}:${this.sent[partition].length}`;
        const record = { key: null, headers: [], timestampMs: Date.now(), partition };
        producer.append('input', { ...record, value: Buffer.from(value) });
        this.sent[partition].push(value);
      }
      await producer.flush();
      this.progress++;
      await sleep(100);
    }
  }
}

/** Two members that read at least once, and commit after each poll. */
export class Reader extends Workload {
  groupId = 'readers';
  history = new GroupHistory(PARTITIONS.length, SESSION_TIMEOUT_MS);

  constructor(bootstrapServers) {
    super('consumer group', bootstrapServers);
    for (const member of ['a', 'b']) this.spawn(this.#read(member, this.newClient()));
  }

  async #read(member, client) {
    const consumer = new Consumer(client, { ...CONSUMER_OPTIONS, groupId: this.groupId });
    consumer.subscribe(['input']);
    let isCommitted = true;
    while (this.isRunning) {
      for (const { partition, offset } of await retrying(client, () => consumer.pollRecords())) {
        this.history.deliver(member, partition, offset, nowUs());
        isCommitted = false;
      }
      if (isCommitted) continue;
      const positions = consumer.offsets().map((it) => ({ ...it, nextOffset: it.offset }));
      isCommitted = await consumer.tryCommit(positions).catch(falseIfRetriable);
      if (!isCommitted) continue;
      for (const it of positions) this.history.commit(member, it.partition, it.offset, nowUs());
      this.progress++;
    }
    await consumer.close();
  }
}

/** Copies the input to the topic that is named after its group. One member stays, and one keeps leaving and coming back. */
export class Copier extends Workload {
  abortCount = 0;

  constructor(bootstrapServers, protocol) {
    super(`exactly once with ${protocol} rebalancing`, bootstrapServers);
    this.groupId = protocol;
    this.spawn(this.#copy('steady', Infinity));
    this.spawn(this.#copy('restless', 15));
  }

  async #copy(name, pollsPerMembership) {
    const { groupId } = this;
    const [consuming, producing] = [this.newClient(), this.newClient()];
    const transactions = { transactionalId: `${groupId}-${name}`, transactionTimeoutMs: RETRY_MS };
    const producer = new Producer(producing, { ...transactions, retryMs: RETRY_MS });
    await producer.initTransactions();
    while (this.isRunning) {
      const consumer = new Consumer(consuming, {
        ...CONSUMER_OPTIONS,
        ...GROUP_OPTIONS[groupId],
        groupId,
      });
      consumer.subscribe(['input']);
      for (let polls = 0; polls < pollsPerMembership && this.isRunning; polls++) {
        const batches = await retrying(consuming, () => consumer.poll());
        if (batches.length === 0 || (await this.#transact(consumer, producer, batches))) continue;
        for (const { topic, partition, firstOffset } of batches.toReversed()) {
          consumer.seek({ topic, partition, nextOffset: firstOffset });
        }
      }
      await consumer.close();
    }
  }

  /** Returns whether the transaction was committed. Every seventh one is aborted on purpose. */
  async #transact(consumer, producer, batches) {
    producer.beginTransaction();
    try {
      for (const { key, value, headers, partition } of batches.flatMap((it) => it.records())) {
        producer.append(this.groupId, { key, value, headers, partition, timestampMs: Date.now() });
      }
      await producer.sendOffsets(consumer.offsets(), consumer.groupMetadata);
      if ((this.progress + this.abortCount) % 7 !== 6) {
        await producer.commitTransaction();
        this.progress++;
        return true;
      }
      await producer.flush();
    } catch (error) {
      if (!(error instanceof AbortableTransactionError)) throw error;
    }
    await producer.abortTransaction();
    this.abortCount++;
    return false;
  }
}

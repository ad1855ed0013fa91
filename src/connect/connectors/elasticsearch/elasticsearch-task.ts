/**
 * The task of the Elasticsearch sink. `put` resolves when the server has stored every record, so the task buffers
 * nothing. After a temporary failure the worker repeats the `put`, and the task sends only the unsettled records.
 */
import { ConnectError, DataError, RetriableError } from '../../data/errors.ts';
import type { SinkContext, SinkTask } from '../../data/plugin.ts';
import type { SinkRecord } from '../../data/record.ts';
import { isTemporaryStatus } from '../http-request.ts';
import { type BulkAction, BulkActions } from './bulk-actions.ts';
import { type BulkResult, ElasticsearchClient } from './elasticsearch-client.ts';
import { type ElasticsearchConfig, ignoresSchema, isDataStream } from './elasticsearch-settings.ts';
import { mappingOf } from './mapping.ts';
import { RetryLimits } from './retry-limits.ts';

const MALFORMED =
  /^(mapper_parsing|document_parsing|strict_dynamic_mapping|illegal_argument|action_request_validation)_exception$/;
const CONFLICT = 'version_conflict_engine_exception';
const SHARED_ID_HINT =
  'A data stream keeps only the first record of each key. To keep all records, set key.ignore=true';
const TOO_LARGE: BulkResult = {
  status: 413,
  error: {
    type: 'request_entity_too_large',
    reason: "the document exceeds the server's size limit",
  },
};
/** Bounds a request whatever `bulk.size.bytes` says. The default of `http.max_content_length` is 100 MB. */
const REQUEST_BYTES_MAX = 32 << 20;
const PREPARED_MAX = 10_000;

export class ElasticsearchTask implements SinkTask {
  readonly #config: ElasticsearchConfig;
  readonly #context: SinkContext;
  readonly #client: ElasticsearchClient;
  readonly #actions: BulkActions;
  readonly #limits: RetryLimits;
  readonly #preparedIndexes = new Set<string>();
  /** The records of the current `put` that are stored or reported. */
  readonly #settled = new Set<SinkRecord>();

  constructor(config: ElasticsearchConfig, context: SinkContext) {
    this.#config = config;
    this.#context = context;
    this.#client = new ElasticsearchClient(config, context.signal);
    this.#actions = new BulkActions(config);
    this.#limits = new RetryLimits(config);
  }

  async put(records: readonly SinkRecord[]): Promise<void> {
    await this.#limits.run(() => this.#write(records));
    this.#settled.clear();
  }

  async close(): Promise<void> {
    this.#client.close();
  }

  async #write(records: readonly SinkRecord[]): Promise<void> {
    const { 'batch.size': countMax, 'bulk.size.bytes': givenBytes } = this.#config;
    const bytesMax = Math.min(givenBytes < 0 ? Infinity : givenBytes, REQUEST_BYTES_MAX);
    let batch: BulkAction[] = [];
    let sizeBytes = 0;
    for (const record of records) {
      if (this.#settled.has(record)) continue;
      const action = this.#convert(record);
      if (action instanceof DataError) {
        await this.#skip(record, action);
        continue;
      }
      if (!this.#preparedIndexes.has(action.index)) await this.#prepareIndex(action);
      batch.push(action);
      sizeBytes += Buffer.byteLength(action.lines);
      if (batch.length < countMax && sizeBytes < bytesMax) continue;
      await this.#send(batch);
      [batch, sizeBytes] = [[], 0];
    }
    if (batch.length > 0) await this.#send(batch);
  }

  /** Returns the record's action, or the reason why the config omits the record. */
  #convert(record: SinkRecord): BulkAction | DataError {
    try {
      return this.#actions.of(record) ?? new DataError('Cannot write null valued record.');
    } catch (error) {
      if (!(error instanceof DataError)) throw error;
      if (this.#config['drop.invalid.message']) return error;
      throw new DataError(`Cannot convert ${describe(record)}: ${error.message}`, { cause: error });
    }
  }

  async #skip(record: SinkRecord, error: DataError): Promise<void> {
    await this.#context.skip(record, error);
    this.#settled.add(record);
  }

  /** The server creates a data stream from its template, and an index without a mapping on the first document. */
  async #prepareIndex({ index, record, operation }: BulkAction): Promise<void> {
    const config = this.#config;
    if (operation === 'delete') return;
    if (config['external.resource.usage'] !== 'DISABLED' && !(await this.#client.exists(index)))
      throw new ConnectError(
        `${index} does not exist, but topic.to.external.resource.mapping names it`,
      );
    if (!ignoresSchema(config, record.topic) && !isDataStream(config)) {
      await this.#client.prepareIndex(index, () => {
        if (record.value.schema !== null) return mappingOf(record.value.schema);
        throw new DataError(
          'Cannot infer mapping without schema. For schemaless records, set schema.ignore=true',
        );
      });
    }
    if (this.#preparedIndexes.size >= PREPARED_MAX) this.#preparedIndexes.clear();
    this.#preparedIndexes.add(index);
  }

  async #send(batch: readonly BulkAction[]): Promise<void> {
    const results = await this.#client.bulk(batch.map(({ lines }) => lines).join(''), batch.length);
    if (results !== null || batch.length === 1) return this.#settle(batch, results ?? [TOO_LARGE]);
    await this.#send(batch.slice(0, batch.length >> 1));
    await this.#send(batch.slice(batch.length >> 1));
  }

  /** Throws `RetriableError` if some actions must be sent again. */
  async #settle(batch: readonly BulkAction[], results: readonly BulkResult[]): Promise<void> {
    // The later actions on a document are repeated after a refused one, which would otherwise undo them.
    const unsettledDocuments = new Set<string>();
    const outdated: BulkAction[] = [];
    let retry: RetriableError | null = null;
    for (const [at, action] of batch.entries()) {
      const result = results[at]!;
      const { record, index, id, operation } = action;
      if (retry !== null && unsettledDocuments.has(`${index}/${id}`)) continue;
      const isConflict = result.error?.type === CONFLICT;
      // An update conflicts with a concurrent writer. Any other action conflicts with itself or with another record.
      if (isTemporaryStatus(result.status) || (isConflict && operation === 'update')) {
        retry ??= new RetriableError(failureText(action, result));
        if (id !== null && operation !== 'create') unsettledDocuments.add(`${index}/${id}`);
        continue;
      }
      if (isConflict && operation === 'create' && action.isIdFromKey)
        await this.#skip(
          record,
          new DataError(`${failureText(action, result)}. ${SHARED_ID_HINT}`),
        );
      else if (isConflict) outdated.push(action);
      else if (result.status >= 300 && !(result.status === 404 && operation === 'delete'))
        await this.#refuse(action, result);
      this.#settled.add(record);
      this.#limits.reset();
    }
    if (outdated[0] !== undefined) {
      this.#context.omit(
        outdated.map(({ record }) => record),
        conflictText(outdated[0]),
      );
    }
    if (retry !== null) throw retry;
  }

  #refuse(action: BulkAction, result: BulkResult): Promise<void> {
    const message = failureText(action, result);
    if (result !== TOO_LARGE && !MALFORMED.test(result.error?.type ?? ''))
      throw new ConnectError(message);
    if (this.#config['behavior.on.malformed.documents'] === 'FAIL')
      throw new DataError(
        `${message}. To skip such records, set behavior.on.malformed.documents=WARN`,
      );
    return this.#skip(action.record, new DataError(message));
  }
}

function failureText({ record, index }: BulkAction, { status, error }: BulkResult): string {
  const reason = error === undefined ? `status ${status}` : `${error.type}: ${error.reason}`;
  return `Cannot write ${describe(record)} to the index ${index}: ${reason}`;
}

/** These conflicts are not dead letters, because their usual cause is the harmless redelivery of a stored record. */
function conflictText({ operation }: BulkAction): string {
  return operation === 'create'
    ? 'version conflict: the data stream has documents with their offsets. Unless the records were delivered again, ' +
        'their topic was recreated'
    : 'version conflict: the index has the same or a higher version of the document. Unless the records were ' +
        'delivered again, their topic was recreated or their keys have moved to other partitions';
}

function describe({ origin }: SinkRecord): string {
  return `the record at offset ${origin.offset} of ${origin.topic}-${origin.partition}`;
}

/**
 * The task of the Elasticsearch sink. `put` resolves when the server has stored every record, so the task buffers
 * nothing. After a temporary failure the worker repeats all records in order, which document ids make harmless.
 */
import { ConnectError, DataError, RetriableError } from '../../data/errors.ts';
import type { SinkContext, SinkTask } from '../../data/plugin.ts';
import type { SinkRecord } from '../../data/record.ts';
import { isTemporaryStatus } from '../http-request.ts';
import { type BulkAction, BulkActions } from './bulk-actions.ts';
import { type BulkResult, ElasticsearchClient } from './elasticsearch-client.ts';
import { type ElasticsearchConfig, ignoresSchema, isDataStream } from './elasticsearch-settings.ts';
import { mappingOf } from './mapping.ts';

type Skipped = readonly [record: SinkRecord, error: Error];

const MALFORMED =
  /^(mapper_parsing|document_parsing|strict_dynamic_mapping|illegal_argument|action_request_validation)_exception$/;

export class ElasticsearchTask implements SinkTask {
  readonly #config: ElasticsearchConfig;
  readonly #context: SinkContext;
  readonly #client: ElasticsearchClient;
  readonly #actions: BulkActions;
  readonly #preparedIndexes = new Set<string>();

  constructor(config: ElasticsearchConfig, context: SinkContext) {
    this.#config = config;
    this.#context = context;
    this.#client = new ElasticsearchClient(config, context.signal);
    this.#actions = new BulkActions(config);
  }

  async put(records: readonly SinkRecord[]): Promise<void> {
    const { 'batch.size': countMax, 'bulk.size.bytes': sizeMax } = this.#config;
    const skipped: Skipped[] = [];
    let batch: BulkAction[] = [];
    let size = 0;
    for (const record of records) {
      const action = this.#convert(record, skipped);
      if (action === null) continue;
      if (this.#needsMapping(action)) await this.#prepareIndex(action);
      batch.push(action);
      size += action.lines.length;
      if (batch.length < countMax && (sizeMax < 0 || size < sizeMax)) continue;
      await this.#send(batch, skipped);
      [batch, size] = [[], 0];
    }
    if (batch.length > 0) await this.#send(batch, skipped);
    // Skipped records are reported last, so that a repeated `put` does not report them twice.
    for (const [record, error] of skipped) await this.#context.skip(record, error);
  }

  async close(): Promise<void> {}

  #convert(record: SinkRecord, skipped: Skipped[]): BulkAction | null {
    try {
      return this.#actions.of(record);
    } catch (error) {
      if (!(error instanceof DataError)) throw error;
      if (!this.#config['drop.invalid.message'])
        throw new DataError(`Cannot convert ${describe(record)}: ${error.message}`, {
          cause: error,
        });
      this.#context.log.warn(`dropped ${describe(record)}: ${error.message}`);
      skipped.push([record, error]);
      return null;
    }
  }

  /** The server creates a data stream from its template, and an index without a mapping on the first document. */
  #needsMapping({ index, record }: BulkAction): boolean {
    if (this.#preparedIndexes.has(index) || record.value.value === null) return false;
    return !ignoresSchema(this.#config, record.topic) && !isDataStream(this.#config);
  }

  async #prepareIndex({ index, record }: BulkAction): Promise<void> {
    await this.#client.prepareIndex(index, () => {
      if (record.value.schema !== null) return mappingOf(record.value.schema);
      throw new DataError(
        'Cannot infer mapping without schema. For schemaless records, set schema.ignore=true',
      );
    });
    this.#preparedIndexes.add(index);
  }

  async #send(batch: readonly BulkAction[], skipped: Skipped[]): Promise<void> {
    const results = await this.#client.bulk(batch.map(({ lines }) => lines).join(''), batch.length);
    for (const [at, result] of results.entries()) {
      if (result.error !== undefined) this.#handleFailure(batch[at]!, result, skipped);
    }
  }

  #handleFailure(
    { record, index, lines }: BulkAction,
    { status, error }: BulkResult,
    skipped: Skipped[],
  ): void {
    const message = `Cannot write ${describe(record)} to the index ${index}: ${error!.type}: ${error!.reason}`;
    const isConflict = error!.type === 'version_conflict_engine_exception';
    // An update conflicts with a concurrent writer. Any other action conflicts with itself or with a later record.
    if (isTemporaryStatus(status) || (isConflict && lines.startsWith('{"update"')))
      throw new RetriableError(message);
    if (isConflict || (status === 404 && record.value.value === null)) return;
    if (!MALFORMED.test(error!.type)) throw new ConnectError(message);
    const behavior = this.#config['behavior.on.malformed.documents'];
    if (behavior === 'FAIL')
      throw new DataError(
        `${message}. To skip such records, set behavior.on.malformed.documents=WARN`,
      );
    this.#context.log[behavior === 'WARN' ? 'warn' : 'debug'](message);
    skipped.push([record, new DataError(message)]);
  }
}

function describe({ origin }: SinkRecord): string {
  return `the record at offset ${origin.offset} of ${origin.topic}-${origin.partition}`;
}

/** Reports the errors in responses, and the successes that may show a client to have recovered from one. */
import { ApiKey } from '../../../protocol/api-keys.ts';
import { ErrorCode, isRetriable } from '../../../protocol/error-codes.ts';
import { hasTrait } from '../../../protocol/libraries/known-clients.ts';
import { type ClientEventListener, keyOf } from '../../core/hints/client-events.ts';
import { isHandledError, isIgnoredApi } from '../../core/hints/last-errors.ts';
import { securityProtocolText } from '../../core/why/formatting.ts';
import type { NodeView } from '../../node/node-view.ts';
import { errorsIn, type LocatedError, successfulTopics } from '../response-errors.ts';
import type { WatchedConnection } from './watched-connection.ts';

const TOPICS_MAX = 100;
const MESSAGE_CHARS_MAX = 200;
/** A broker does not know the errors of the other brokers, so in a cluster it repeats each API's success at this interval. */
const REPEAT_MS = 1000;
/** A client that retries without a backoff yields one event in this time. */
const SAME_ERROR_MS = 50;
const ZERO_ID =
  'it sent producer id 0 and epoch 0, which its transactional id does not have. A new producer must send -1 for both';

/** A consumer rejoins after these errors, but a producer has to abort its transaction. */
function forcesAbort(apiKey: number, { errorCode }: LocatedError): boolean {
  const isStale =
    errorCode === ErrorCode.UNKNOWN_MEMBER_ID || errorCode === ErrorCode.ILLEGAL_GENERATION;
  return isStale && apiKey === ApiKey.TxnOffsetCommit;
}

export class Outcomes {
  private readonly node: NodeView;
  private readonly emit: ClientEventListener;
  private errorCount: number = 0;

  constructor(node: NodeView, emit: ClientEventListener) {
    this.node = node;
    this.emit = emit;
  }

  onResponse(from: WatchedConnection, apiKey: number, response: object, hasErrors: boolean): void {
    if (!hasErrors && this.errorCount === 0 && this.node.image.brokers.size === 1) return;
    if (isIgnoredApi(apiKey)) return;
    const error = hasErrors
      ? errorsIn(apiKey, response).find(
          (it) => !isHandledError(it.errorCode) || forcesAbort(apiKey, it),
        )
      : undefined;
    if (error === undefined) this.onSuccess(from, apiKey, response);
    else this.onError(from, apiKey, error);
    from.hasHadMetadata ||= error === undefined && apiKey === ApiKey.Metadata;
  }

  private onError(from: WatchedConnection, apiKey: number, error: LocatedError): void {
    const key = keyOf(apiKey, error.errorCode, this.topicOf(error) ?? '');
    const { nowMs } = this.node;
    const isRepeated = from.lastError?.key === key && nowMs - from.lastError.atMs < SAME_ERROR_MS;
    // An error that ends a transaction is no retry, and the abort that follows needs it.
    if (isRepeated && (from.transactionalId === undefined || isRetriable(error.errorCode))) return;
    this.errorCount++;
    from.lastError = { key, atMs: nowMs };
    if (from.failingSince?.key !== key) from.failingSince = from.lastError;
    // A client that knows several brokers may retry on any of them.
    const hasOneBroker = this.node.image.brokers.size === 1 || !from.hasHadMetadata;
    this.emit({
      kind: 'error',
      ...from.sender,
      principal: from.principal,
      apiKey,
      errorCode: error.errorCode,
      topic: this.topicOf(error),
      partition: error.partition,
      group: from.group,
      message: error.message?.slice(0, MESSAGE_CHARS_MAX) ?? null,
      wallMs: this.node.wallMs,
      isOfConsumer: from.isOfConsumer,
      mayCreateTopics: apiKey === ApiKey.Metadata && from.mayCreateTopics,
      transactionalId: from.transactionalId,
      explanation: this.explain(from, apiKey, error),
      isRetriedHere:
        apiKey === ApiKey.Metadata && hasOneBroker && hasTrait(from.library, 'keepsConnection'),
    });
  }

  private onSuccess(from: WatchedConnection, apiKey: number, response: object): void {
    const { errorCount } = this;
    const { nowMs, image } = this.node;
    const last = from.successes[apiKey];
    const isDue = last !== undefined && image.brokers.size > 1 && nowMs - last.atMs >= REPEAT_MS;
    const isAboutOthers = apiKey === ApiKey.Metadata || apiKey === ApiKey.CreateTopics;
    if (last?.errorCount === errorCount && !isDue && !isAboutOthers) return;
    from.lastError = null;
    from.successes[apiKey] = { errorCount, atMs: nowMs };
    const topics = successfulTopics(apiKey, response, TOPICS_MAX).flatMap(
      (it) => this.topicOf(it) ?? [],
    );
    const { sender, principal, group, transactionalId } = from;
    this.emit({ kind: 'success', ...sender, principal, apiKey, topics, group, transactionalId });
  }

  private explain(
    from: WatchedConnection,
    apiKey: number,
    { errorCode }: LocatedError,
  ): string | undefined {
    const isFenced = errorCode === ErrorCode.PRODUCER_FENCED;
    if (apiKey === ApiKey.InitProducerId && isFenced && from.hasZeroProducerId) return ZERO_ID;
    if (apiKey !== ApiKey.SaslHandshake || errorCode !== ErrorCode.ILLEGAL_SASL_STATE)
      return undefined;
    const listener = this.node.config.listeners.find(({ name }) => name === from.listenerName);
    if (listener === undefined || listener.securityProtocol.startsWith('SASL_')) return undefined;
    return `listener ${listener.name} has no SASL${securityProtocolText(listener.securityProtocol)}`;
  }

  private topicOf({ topic, topicId }: Pick<LocatedError, 'topic' | 'topicId'>): string | null {
    return topic || (topicId && this.node.image.topicsById.get(topicId)?.name) || null;
  }
}

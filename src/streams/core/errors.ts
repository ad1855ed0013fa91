/** The errors of `odradek/streams`. */
import { messageOf } from '../../base/error-message.ts';

/**
 * The base class of all errors of `odradek/streams`. The `onError` option never skips one.
 *
 * @example
 * try {
 *   await running.closed;
 * } catch (error) {
 *   if (error instanceof StreamsError) console.error(error.message);
 * }
 */
export class StreamsError extends Error {
  override name = 'StreamsError';
}

/**
 * A topology or an option is invalid, or the topology does not fit the topics of the cluster.
 *
 * @example
 * expect(() => app.stream(clicks).groupByKey().count({ name: 'a b' })).toThrow(TopologyError);
 */
export class TopologyError extends StreamsError {
  override name = 'TopologyError';
}

/** The local files of a task are damaged. The instance deletes them, and restores the task from its changelogs. */
export class DamagedStateError extends StreamsError {}

/** Thrown in a step whose output or changelog record the broker would refuse. The step's `onError` handles it. */
export class RefusedRecordError extends Error {
  override name = 'RefusedRecordError';
}

/** The cause that `onLate` receives for a record whose window has closed. */
export class LateRecordError extends Error {
  override name = 'LateRecordError';
}

/**
 * A record could not be decoded, processed or produced, and `onError` is `'fail'`. The record's offset is not
 * committed. `cause` is the error that the codec or the callback threw, or the reason of the broker's refusal.
 *
 * @example
 * running.closed.catch((error) => {
 *   if (error instanceof RecordError) console.error(error.topic, error.partition, error.offset);
 * });
 */
export class RecordError extends StreamsError {
  override name = 'RecordError';
  /** What failed. `'produce'` means that the broker refuses a resulting record, and `'late'` that its window has closed. */
  readonly kind: 'decode' | 'process' | 'produce' | 'late';
  /** The name of the step that failed, as `describe()` prints it. */
  readonly step: string;
  /** The topic of the input record. It is empty if a punctuation failed. */
  readonly topic: string;
  readonly partition: number;
  /** The offset of the input record, or -1 if a punctuation failed. */
  readonly offset: number;

  constructor(
    action: 'decode' | 'process',
    step: string,
    { topic, partition, offset }: { topic: string; partition: number; offset: number },
    cause: unknown,
  ) {
    const subject =
      offset < 0
        ? 'a punctuation'
        : `the record at offset ${offset} of topic "${topic}", partition ${partition}`;
    super(`step ${step} cannot ${action} ${subject}: ${messageOf(cause)}`, { cause });
    if (cause instanceof RefusedRecordError) this.kind = 'produce';
    else this.kind = cause instanceof LateRecordError ? 'late' : action;
    this.step = step;
    this.topic = topic;
    this.partition = partition;
    this.offset = offset;
  }
}

/**
 * A codec has met data whose schema it has not loaded, such as state that a newer instance wrote. Codecs are synchronous,
 * so the runtime awaits `load` and repeats the work.
 */
export class CodecNotReadyError extends StreamsError {
  readonly load: () => PromiseLike<unknown>;

  constructor(message: string, load: () => PromiseLike<unknown>) {
    super(message);
    this.load = load;
  }
}

/** The public types of fault injection and of the request log. */
import type { ApiName } from '../../protocol/generated/api-keys.ts';
import type { ErrorCode } from '../../protocol/generated/error-codes.ts';
import type { WaitOptions } from '../wait.ts';
import type { ErrorLevel } from './error-level.ts';

/** The name of a Kafka error code, such as `NOT_LEADER_OR_FOLLOWER`. */
export type ErrorName = Exclude<keyof typeof ErrorCode, 'NONE'>;

/**
 * Describes a fault: which requests it selects, and what happens to them. A request must match every selector that is
 * set. One of `error`, `delayMs`, `connection`, `event`, `disk`, `tier` and `registry` is required. If several
 * faults match a request, the oldest applies. Events happen in addition.
 */
export type FaultOptions = {
  /** Selects requests of this Kafka API, such as `Produce`. */
  readonly api?: ApiName;
  /** Selects requests with this API version. */
  readonly version?: number;
  /** Selects requests sent to the broker with this node id. */
  readonly broker?: number;
  /** Selects requests that contain this topic. */
  readonly topic?: string;
  /** Selects requests that contain this partition. */
  readonly partition?: number;
  /** Selects requests that contain this group id. */
  readonly group?: string;
  /** Selects requests that contain this transactional id. */
  readonly transactionalId?: string;
  /** Selects requests with this client id. */
  readonly clientId?: string;
  /**
   * Selects a Fetch or ShareFetch only if its response contains records, of `topic` and `partition` if they are set.
   * Requires `api`. Default: false.
   */
  readonly hasRecords?: boolean;
  /** The first matching request to hit, counted from 1 since the fault was added. Default: 1. */
  readonly nth?: number;
  /**
   * The number of requests to hit, after which the fault ends. Default: 1 with `nth` or `event`. Any other fault stays
   * until it is removed.
   */
  readonly times?: number;
  /** The probability that a matching request is hit: above 0, at most 1. Default: 1. */
  readonly probability?: number;
  /** The random seed for `probability`. The same seed hits the same requests. Default: 1. */
  readonly seed?: number;

  /**
   * Makes this a disk fault, which takes no request selectors and requires a single in-memory broker. With `full`
   * (ENOSPC) and `failing` (EIO) the broker fails, as Apache Kafka does. With `slow`, each write, flush and read takes
   * `delayMs`.
   */
  readonly disk?: 'full' | 'failing' | 'slow';
  /**
   * Makes this a fault of the object store of tiered storage, which takes no request selectors. With `down` its
   * requests fail as in an outage, and with `denied` permanently. With `slow`, each takes `delayMs`.
   */
  readonly tier?: 'down' | 'denied' | 'slow';

  /**
   * Makes this a fault of the built-in schema registry, with `status`, `delayMs` or both. `register` selects
   * registrations, `read` the lookups of a schema by subject or id, and `any` every request. Its only other selector is
   * `subject`. The request is handled after the delay, unless its client has disconnected.
   */
  readonly registry?: 'any' | 'register' | 'read';
  /** Selects the registrations and lookups that name this subject. Requires `registry`. */
  readonly subject?: string;
  /** The HTTP status to return instead of handling the request, from 400 to 599. Requires `registry`. */
  readonly status?: number;

  /** The error code to return. Requires `api`, and cannot be combined with `connection`. */
  readonly error?: ErrorName;
  /** The part of the response that carries `error`. Default: where Apache Kafka reports that error. */
  readonly level?: ErrorLevel;
  /** Delays the response by this many ms. Default: 0. */
  readonly delayMs?: number;
  /**
   * Breaks the connection. `close` closes it instead of responding, `cut` closes it in the middle of the response, and
   * `silent` keeps it open but sends nothing more.
   */
  readonly connection?: 'close' | 'cut' | 'silent';
  /**
   * Makes a real event happen: at a request of `api`, or at once without `api`.
   *
   * `evict` removes a member from its group, as a session timeout does. `rebalance` starts a rebalance of the group.
   * `moveCoordinator` moves the coordinator of the group or transactional id to another broker; a single broker loads
   * its state from the log again.
   *
   * The event concerns the sender of the request. `group` or `transactionalId` is required if there is no request, or
   * if it names neither and is not a Fetch.
   */
  readonly event?: 'evict' | 'rebalance' | 'moveCoordinator';
  /**
   * With `before`, the request has no effect. With `after`, it takes effect, but the client does not learn that. An
   * `event` happens before the broker handles the request, or after it has responded.
   *
   * Default: `after` for `hasRecords`, for `connection: 'cut'`, for a plain delay, and for REQUEST_TIMED_OUT,
   * NOT_ENOUGH_REPLICAS_AFTER_APPEND and NETWORK_EXCEPTION. Otherwise `before`.
   */
  readonly when?: 'before' | 'after';
};

/** The options of `Fault.hit`. `count` is the number of hits to wait for. Default: 1. */
export type HitOptions = WaitOptions & { readonly count?: number };

/** A fault that has been added with `faults.add`. */
export type Fault = {
  /** The number of requests or disk operations that the fault has hit so far. */
  readonly hits: number;
  /**
   * Waits until the fault has been hit `count` times (default: 1).
   *
   * @throws {WaitError} On timeout. The message lists the requests that clients have sent, and the spared clients.
   * @throws {FaultError} If `count` exceeds the fault's `times`, or if its event has failed.
   */
  hit(options?: HitOptions): Promise<void>;
  /** Removes the fault. Responses that are already being delayed are still sent when their delay ends. */
  remove(): void;
};

/**
 * The fault injection API, `kafka.faults`. By default, faults do not hit the test helpers, the console or other
 * brokers. They hit the schema registry's Kafka client, and the bookkeeping of Connect workers, only if they name
 * its client id, topic, group or transactional id.
 */
export type Faults = {
  /**
   * Adds a fault, which applies immediately.
   *
   * @throws {FaultError} If the fault is invalid. For a misspelled name, the message suggests the nearest valid one.
   *   An event without `api` is invalid if its member, group or coordinator does not exist.
   * @example
   * ```ts
   * const fault = kafka.faults.add({ api: 'Produce', error: 'NOT_LEADER_OR_FOLLOWER', times: 1 });
   * await producer.send({ topic: 'orders', messages: [{ value: 'a' }] }); // succeeds after a retry
   * await fault.hit();
   * ```
   */
  add(fault: FaultOptions): Fault;
  /** Removes all faults. */
  clear(): void;
};

/** The filter of `kafka.requests`. A request must match every field that is set. */
export type RequestFilter = Pick<
  FaultOptions,
  'api' | 'version' | 'broker' | 'topic' | 'partition' | 'group' | 'transactionalId' | 'clientId'
>;

/** A request that a client has sent, as returned by `kafka.requests`. */
export type SentRequest = {
  /** The name of the Kafka API, such as `Produce`. */
  readonly api: ApiName;
  /** The API version. */
  readonly version: number;
  /** The client id in the request header, or null if it has none. */
  readonly clientId: string | null;
  /** The name and version of the client library (KIP-511). Empty if the client does not report them. */
  readonly software: string;
  /** The principal, as ACLs name it. It is `User:ANONYMOUS` if the client did not authenticate. */
  readonly principal: string;
  /** The node id of the broker that received the request. */
  readonly broker: number;
  /** When the request arrived, by the broker's clock, in ms since the epoch. */
  readonly timestamp: number;
  /** The topics and partitions in the request, without duplicates. */
  readonly topics: readonly { readonly topic: string; readonly partitions: readonly number[] }[];
  /** The group ids in the request, without duplicates. */
  readonly groups: readonly string[];
  /** The transactional id in the request, or null if it has none. */
  readonly transactionalId: string | null;
  /**
   * The errors in the response, without duplicates. Undefined until there is a response, and for forwarded requests.
   */
  readonly errors?: readonly ErrorName[];
  /** The `acks` setting of a Produce request, where -1 means all. Undefined for other APIs. */
  readonly acks?: number;
  /** The compression of the records in a Produce request. Undefined for other APIs. */
  readonly codec?: 'none' | 'gzip' | 'snappy' | 'lz4' | 'zstd';
  /** The number of records in a Produce request. Undefined for other APIs. */
  readonly recordCount?: number;
};

/** The options of `report`. */
export type ReportOptions = {
  /** Omits the possible causes that the error of the last failed wait has named. Default: false. */
  readonly newCausesOnly?: boolean | undefined;
};

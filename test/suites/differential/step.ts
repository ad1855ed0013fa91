/**
 * A sequence is a list of steps, and a step is plain data, so that a sequence can be shrunk, stored and replayed. Whatever
 * differs between brokers or between runs is a reference, which each broker's side resolves from its own responses:
 *
 *   ~               the sequence's own prefix of names
 *   $id:T, $old:T   the id of topic T, and that of its previous incarnation
 *   $A.epoch-1      a field of `Actor` (peers/actors.ts), as actor A has last learned it, with an optional difference
 *   $S.acquired:T:P:K   acknowledgements of kind K for the records that S has acquired in partition P of topic T;
 *                       with several kinds, such as 1,2, the records take turns
 *   $time+500       a time shortly after that of the sequence's records
 *   $logDir         the broker's log directory
 *
 * The first letter of an actor is its kind: P is a producer, M a member of a classic group, C of a consumer group, S of a
 * share group and X of a streams group. F holds a fetch session. Each actor has its own connections and client id.
 */
import type { Field } from '../../../src/protocol/generator/parse-schema.ts';
import { includes } from '../../../src/protocol/generator/versions.ts';
import { type ApiName, type Messages, schemaOf } from '../../simulator/messages.ts';
import type { Message } from '../../support/tcp-client.ts';

export type RecordSpec = {
  readonly key?: string | null;
  /** The size of the value. Null is a tombstone. */
  readonly size?: number | null;
  /** The milliseconds after the sequence's base time, or an unusual timestamp. */
  readonly time?: number | 'none' | 'zero' | 'future';
};

export type BatchSpec = {
  readonly records: readonly RecordSpec[];
  readonly codec?: number;
  readonly transactional?: boolean;
  /** The producer whose id, epoch and sequence number the batch has. */
  readonly actor?: string | undefined;
  /** The difference from the producer's epoch. */
  readonly epoch?: number;
  readonly sequence?: 'next' | 'repeat' | 'gap' | 'zero';
};

export type Partitions = readonly { topic: string; partitions: readonly number[] }[];

export type Subscription = {
  readonly v: number;
  readonly topics: readonly string[];
  readonly owned?: Partitions;
  readonly rackId?: string | null;
};

/** The contents of a field of bytes or records. */
export type Payload =
  | { readonly batch: BatchSpec }
  | { readonly subscription: Subscription }
  | { readonly assignment: Partitions; readonly userData?: string | undefined };

/** A string of this many characters. */
export type LongText = { readonly repeat: number };

/** A message whose fields are optional, and may be references. */
export type Symbolic<T> = T extends Uint8Array
  ? Payload | string
  : T extends readonly (infer Element)[]
    ? readonly Symbolic<Element>[] | string
    : T extends object
      ? { readonly [Key in keyof T]?: Symbolic<T[Key]> | null | undefined }
      : T | string | LongText;

export type SymbolicRequest<A extends ApiName> = Symbolic<Messages[A][0]>;

export type RequestStep = {
  readonly api: ApiName;
  readonly v: number;
  readonly actor?: string | undefined;
  /** In a cluster, the request goes to another node than the leader or coordinator. */
  readonly isMisrouted?: true | undefined;
  readonly request: Message;
};

/** Both brokers shut down and start again. */
export type RestartStep = { readonly api: 'Restart' };

export type Step = RequestStep | RestartStep;

/** Returns whether a step leaves the broker's state as it was. */
export function isRead(step: Step): boolean {
  const reads =
    /^(Describe|List|OffsetFetch|OffsetForLeaderEpoch|FindCoordinator|ApiVersions)|Describe$/;
  return step.api !== 'Restart' && (reads.test(step.api) || step.request['validateOnly'] === true);
}

/** Returns whether the response can depend on a later step. */
export function mayWait({ api }: Step): boolean {
  return api === 'JoinGroup' || api === 'SyncGroup';
}

/** Returns the request without the fields that its version lacks, and without a null where the version allows none. */
export function fitToVersion(api: ApiName, version: number, request: object): Message {
  return fitFields(schemaOf(`${api}Request`).fields, request as Message, version);
}

function fitFields(fields: readonly Field[], message: Message, version: number): Message {
  const fitted: Message = {};
  for (const field of fields) {
    const value = message[field.name];
    if (value === undefined || !includes(field.versions, version)) continue;
    const fit = (struct: unknown): Message =>
      fitFields(field.struct!.fields, struct as Message, version);
    if (value === null && !includes(field.nullableVersions, version))
      fitted[field.name] = field.isArray ? [] : '';
    else if (field.struct === null || value === null || typeof value === 'string')
      fitted[field.name] = value;
    else fitted[field.name] = Array.isArray(value) ? value.map(fit) : fit(value);
  }
  return fitted;
}

/** Returns every value at a path such as `topics.partitions.errorCode`. Lists on the way, and at its end, are flattened. */
export function valuesAt(message: unknown, path: string): unknown[] {
  let values = [message];
  for (const key of path.split('.'))
    values = values.flatMap((value) => (isMessage(value) && key in value ? value[key] : []));
  return values;
}

export function isMessage(value: unknown): value is Message {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

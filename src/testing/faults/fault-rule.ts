/**
 * The runtime state of one fault: which requests it matches, how many it has hit, and which response field carries its
 * error.
 */

import { Prng } from '../../base/prng.ts';
import { ApiKey, type ApiName } from '../../protocol/api-keys.ts';
import {
  clientKindOf,
  isBookkeeping,
  isClientRequest,
  ownClientIdOf,
} from '../../protocol/client-kind.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { FieldShape } from '../../protocol/message-shape.ts';
import { type ErrorLocation, requestArraysFor } from './error-location.ts';
import {
  appliesAfterHandling,
  errorLocationOf,
  resourceSelectorOf,
  shapesOf,
} from './fault-options.ts';
import { type Fields, isSelected, type ResourceSelector } from './resource-ids.ts';
import {
  type FetchedPartition,
  type RecordFilter,
  resourcesOf,
  type SeenRequest,
  topicNamesOf,
} from './seen-request.ts';
import type { FaultOptions } from './types.ts';

/** The response field that carries a fault's error in one API version, and the corresponding arrays of the request. */
export type VersionErrorLocation = {
  readonly place: ErrorLocation;
  readonly asked: readonly FieldShape[] | null;
};

/**
 * Matches the names of read-only APIs. Their responses may contain items that the request does not name, so a fault
 * edits the finished response instead of the request.
 */
const READS =
  /^(Describe|List|Get)|Describe$|^(Metadata|ApiVersions|FindCoordinator|OffsetFetch|OffsetForLeaderEpoch|ShareFetch)$/;

export function isRead({ api }: SeenRequest): boolean {
  return READS.test(api.name);
}

/** The id of the faults that no test has added, and that a test can neither list nor remove. */
export const UNLISTED_ID = 0;
const SPARED_CLIENTS_MAX = 20;

export class FaultRule {
  readonly id: number;
  readonly options: FaultOptions;
  readonly isAfter: boolean;
  readonly errorCode: number;
  readonly apiKey: ApiKey | undefined;
  /**
   * The number of requests that the fault has matched and counted towards `times`, including pending ones. `hitCount`
   * counts only the requests that the fault has already affected.
   */
  takenCount: number;
  hitCount: number;
  /**
   * Whether the test has removed the fault. After removal, a pending request that the broker has executed gets its
   * normal response.
   */
  isRemoved: boolean;
  /** Why the fault's event could not happen, or null. */
  failure: string | null = null;
  /** The number of requests that the fault may hit. */
  readonly times: number;
  /** Withholds records of the selected topic from a Fetch response. Only chaos sets this. */
  recordFilter: RecordFilter | null = null;
  /** The fields that the broker sees in place of the request's own. Only chaos sets this. */
  replacedFields: Fields | null = null;
  /** Shortens the delay, also of a response that is already waiting. Only chaos sets this. */
  delayMsMax: number = Infinity;
  /** Whether a client must also report Odradek's software name to be exempt. Chaos goes by the client id alone. */
  checksSoftware: boolean;
  /** Odradek's own clients whose requests the fault has skipped, for the error of `hit()`. */
  readonly sparedClientIds: Set<string> = new Set();
  /** The number of requests that have matched, which `nth` refers to. */
  private matchCount = 0;
  private readonly selector: ResourceSelector;
  private readonly prng: Prng;
  private readonly places: Map<string, VersionErrorLocation | null>;

  constructor(options: FaultOptions, id: number = UNLISTED_ID) {
    this.id = id;
    this.options = options;
    this.checksSoftware = id !== UNLISTED_ID;
    this.isAfter = appliesAfterHandling(options);
    this.errorCode = options.error === undefined ? 0 : ErrorCode[options.error];
    this.apiKey = options.api === undefined ? undefined : ApiKey[options.api as ApiName];
    this.takenCount = 0;
    this.hitCount = 0;
    this.isRemoved = false;
    const isOnce = options.nth !== undefined || options.event !== undefined;
    this.times = options.times ?? (isOnce ? 1 : Infinity);
    this.selector = resourceSelectorOf(options);
    this.prng = new Prng(options.seed ?? 1);
    this.places = new Map();
  }

  get isExhausted(): boolean {
    return this.takenCount >= this.times;
  }

  /**
   * Returns whether the fault applies to the request's broker, client id, API and version. Returns false for a disk, tier
   * or registry fault, and if this API version cannot carry the fault's error. `matchesRequest` also checks topics and groups.
   */
  matchesContext(seen: SeenRequest): boolean {
    if (!this.selectsContext(seen) || this.ignores(seen)) return false;
    return this.hasNamedResource || !this.spares(seen);
  }

  private selectsContext({ node, api, apiVersion, clientId }: SeenRequest): boolean {
    const apiKey = api.key;
    const { version, broker, clientId: wantedClientId, error, disk, tier, registry } = this.options;
    if (disk !== undefined || tier !== undefined || registry !== undefined) return false;
    if (this.apiKey !== undefined && apiKey !== this.apiKey) return false;
    if (version !== undefined && apiVersion !== version) return false;
    if (broker !== undefined && node.nodeId !== broker) return false;
    if (wantedClientId !== undefined && clientId !== wantedClientId) return false;
    return error === undefined || this.errorLocationAt(apiKey, apiVersion) !== null;
  }

  /** Returns whether the sender is a broker, a test helper or the console, and the fault names no client id. */
  private ignores(seen: SeenRequest): boolean {
    if (this.options.clientId !== undefined) return false;
    return !isClientRequest(
      this.checksSoftware ? ownClientIdOf(seen, seen.request) : seen.clientId,
    );
  }

  /**
   * Returns whether a client's requests match only through a topic, group or transactional id that the fault names. A
   * service that takes a test's fault would let the test pass without testing anything. Chaos and the restore of a
   * snapshot choose their requests themselves, so their unlisted faults spare no service.
   */
  private spares(seen: SeenRequest): boolean {
    if (this.id === UNLISTED_ID || this.options.clientId !== undefined) return false;
    return isBookkeeping(ownClientIdOf(seen, seen.request));
  }

  /** Adds the sender to `sparedClientIds` if the fault selects the request, but skips it as one of Odradek's own. */
  noteIfSpared(seen: SeenRequest): void {
    const spared = this.sparedClientIds;
    const ownId = ownClientIdOf(seen, seen.request);
    if (ownId === null || spared.has(ownId) || spared.size >= SPARED_CLIENTS_MAX) return;
    // The brokers' many clients would bury the names that a test's author looks for.
    if (clientKindOf(ownId) === 'broker') return;
    if (this.isExhausted || !this.selectsContext(seen)) return;
    const isSkipped = this.ignores(seen) || (this.spares(seen) && !this.names(seen));
    if (isSkipped && (!this.hasResourceSelector || this.selectsResourceOf(seen))) spared.add(ownId);
  }

  /** Returns whether a test's fault names the sender of a request, or a topic, group or transactional id in it. */
  names(seen: SeenRequest): boolean {
    if (this.id === UNLISTED_ID) return false;
    if (this.options.clientId !== undefined) return seen.clientId === this.options.clientId;
    // A service asks for authorized operations to check an HTTP caller's rights on a topic that is not its own.
    if (seen.request['includeTopicAuthorizedOperations'] === true) return false;
    return this.hasNamedResource && this.selectsResourceOf(seen);
  }

  private get hasNamedResource(): boolean {
    const { topic, group, transactionalId } = this.selector;
    return (topic ?? group ?? transactionalId) !== undefined;
  }

  private get hasResourceSelector(): boolean {
    return this.hasNamedResource || this.selector.partition !== undefined;
  }

  /** Returns whether the request is a Fetch that must list all its partitions, which an incremental fetch does not. */
  needsFullFetch({ api, apiVersion }: SeenRequest): boolean {
    if (api.key !== ApiKey.Fetch || this.options.hasRecords === true) return false;
    return (
      this.hasResourceSelector ||
      this.errorLocationAt(ApiKey.Fetch, apiVersion)?.place.level === 'partition'
    );
  }

  /** Returns whether the request matches all selectors. Always false for a fault with `hasRecords`. */
  matchesRequest(seen: SeenRequest): boolean {
    if (this.options.hasRecords === true || !this.matchesContext(seen)) return false;
    if (this.needsFullFetch(seen) && isIncremental(seen)) return false;
    if (this.spares(seen)) return this.names(seen);
    if (!this.hasResourceSelector) return true;
    const at = this.errorLocationAt(seen.api.key, seen.apiVersion);
    if (at !== null && isRead(seen) && listsNoItems(seen.request, at)) return true;
    return this.selectsResourceOf(seen);
  }

  private selectsResourceOf(seen: SeenRequest): boolean {
    const topicNames = topicNamesOf(seen);
    for (const subject of resourcesOf(seen)) {
      if (isSelected(this.selector, subject, topicNames)) return true;
    }
    return false;
  }

  /** Returns those of the partitions with records that a fault with `hasRecords` selects. */
  selectRecords(seen: SeenRequest, fetched: readonly FetchedPartition[]): FetchedPartition[] {
    if (this.options.hasRecords !== true || !this.matchesContext(seen)) return [];
    const group = seen.request['groupId'] as string;
    return fetched.filter((it) => isSelected(this.selector, { ...it, group }, topicNamesOf(seen)));
  }

  /** Counts a matching request. Returns whether the fault has reached its `nth` request. */
  countMatch(): boolean {
    return ++this.matchCount >= (this.options.nth ?? 1);
  }

  passesProbability(): boolean {
    const { probability = 1 } = this.options;
    return probability >= 1 || this.prng.chance(probability);
  }

  /**
   * Returns where this API version carries the fault's error. Returns null if it cannot, or if the fault has no error.
   */
  errorLocationAt(apiKey: number, version: number): VersionErrorLocation | null {
    if (this.errorCode === 0) return null;
    const key = `${apiKey}/${version}`;
    const known = this.places.get(key);
    if (known !== undefined) return known;
    const place = errorLocationOf(this.options, apiKey, version);
    const found =
      place === undefined
        ? null
        : { place, asked: requestArraysFor(shapesOf(apiKey).request, version, place.path) };
    this.places.set(key, found);
    return found;
  }
}

export function isIncremental({ request }: SeenRequest): boolean {
  return (request['sessionEpoch'] as number) > 0;
}

function listsNoItems(request: Fields, { asked }: VersionErrorLocation): boolean {
  const [first] = asked ?? [];
  if (first === undefined) return asked === null;
  const items = request[first.name] as readonly unknown[] | null;
  return items === null || items.length === 0;
}

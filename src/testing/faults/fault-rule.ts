/**
 * The runtime state of one fault: which requests it matches, how many it has hit, and which response field carries its
 * error.
 */

import { Prng } from '../../base/prng.ts';
import { isClientRequest } from '../../broker/connections/internal-clients.ts';
import type { RequestContext } from '../../broker/connections/request-context.ts';
import { ApiKey, type ApiName } from '../../protocol/api-keys.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { ApiShape, FieldShape } from '../../protocol/message-shape.ts';
import { type ErrorLocation, requestArraysFor } from './error-location.ts';
import { appliesAfterHandling, errorLocationOf, shapesOf } from './fault-options.ts';
import { type Fields, isSelected, resourceIdsIn, type TopicNames } from './resource-ids.ts';
import type { FaultOptions } from './types.ts';

/** The response field that carries a fault's error in one API version, and the corresponding arrays of the request. */
export type VersionErrorLocation = {
  readonly place: ErrorLocation;
  readonly asked: readonly FieldShape[] | null;
};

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
  private readonly prng: Prng;
  private readonly places: Map<string, VersionErrorLocation | null>;

  constructor(options: FaultOptions, id: number) {
    this.id = id;
    this.options = options;
    this.isAfter = appliesAfterHandling(options);
    this.errorCode = options.error === undefined ? 0 : ErrorCode[options.error];
    this.apiKey = options.api === undefined ? undefined : ApiKey[options.api as ApiName];
    this.takenCount = 0;
    this.hitCount = 0;
    this.isRemoved = false;
    this.prng = new Prng(options.seed ?? 1);
    this.places = new Map();
  }

  get isExhausted(): boolean {
    return this.takenCount >= (this.options.times ?? Infinity);
  }

  /**
   * Returns whether the fault applies to the request's broker, client id, API and version. Returns false for a disk or
   * tier fault, and if this API version cannot carry the fault's error. `matchesResources` checks topics and groups.
   */
  matchesContext(nodeId: number, { apiKey, apiVersion, clientId }: RequestContext): boolean {
    const { version, broker, clientId: wantedClientId, error, disk, tier } = this.options;
    if (disk !== undefined || tier !== undefined) return false;
    if (this.apiKey !== undefined && apiKey !== this.apiKey) return false;
    if (version !== undefined && apiVersion !== version) return false;
    if (broker !== undefined && nodeId !== broker) return false;
    if (wantedClientId === undefined ? !isClientRequest(clientId) : clientId !== wantedClientId) {
      return false;
    }
    return error === undefined || this.errorLocationAt(apiKey, apiVersion) !== null;
  }

  get hasResourceSelector(): boolean {
    const { topic, partition, group, transactionalId } = this.options;
    return [topic, partition, group, transactionalId].some((it) => it !== undefined);
  }

  matchesResources(
    shapes: ApiShape,
    request: Fields,
    version: number,
    topicNames: TopicNames,
  ): boolean {
    if (!this.hasResourceSelector) return true;
    for (const subject of resourceIdsIn(shapes.request, request, version)) {
      if (isSelected(this.options, subject, topicNames)) return true;
    }
    return false;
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

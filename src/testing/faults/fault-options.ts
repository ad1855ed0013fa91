/**
 * Validates the options of `faults.add` against what each API can express, so that no option is accepted and then
 * ignored.
 */
import { ApiKey, type ApiName, apis, findApi } from '../../protocol/api-keys.ts';
import { apiShapes } from '../../protocol/generated/api-shapes.ts';
import type { ApiShape } from '../../protocol/message-shape.ts';
import {
  type ErrorLocation,
  errorLocations,
  locationOf,
  requestArraysFor,
} from './error-location.ts';
import { checkFields, FAULT_FIELDS, FaultError } from './fault-fields.ts';
import { type ResourceSelector, rolesIn } from './resource-ids.ts';
import type { FaultOptions } from './types.ts';

const STORAGE_FAULT_FIELDS: readonly string[] = ['delayMs', 'times', 'probability', 'seed'];
const REGISTRY_ONLY_FIELDS: readonly string[] = ['subject', 'status'];

/** Errors that Kafka can return after the request has taken effect. */
const ERRORS_AFTER_HANDLING: readonly string[] = [
  'REQUEST_TIMED_OUT',
  'NOT_ENOUGH_REPLICAS_AFTER_APPEND',
  'NETWORK_EXCEPTION',
];

/** The fields of an event that happens at once. */
const IMMEDIATE_EVENT_FIELDS: Readonly<Record<NonNullable<FaultOptions['event']>, string[]>> = {
  evict: ['group', 'clientId'],
  rebalance: ['group'],
  moveCoordinator: ['group', 'transactionalId'],
};

export function appliesAfterHandling(fault: FaultOptions): boolean {
  const { when, error, connection, event, hasRecords } = fault;
  if (when !== undefined) return when === 'after';
  if (hasRecords === true) return true;
  if (event !== undefined) return false;
  if (error !== undefined) return ERRORS_AFTER_HANDLING.includes(error);
  return connection === undefined || connection === 'cut';
}

/** Validates a fault from JavaScript, JSON or a command line. Throws a `FaultError` if it is invalid. */
export function checkFault(options: unknown): FaultOptions {
  const fault = checkFields('a fault', options, FAULT_FIELDS) as FaultOptions;
  const { api, error, delayMs, connection, probability, level, when, times } = fault;
  if (times === 0) throw new FaultError('times must be at least 1');
  if (fault.nth === 0) throw new FaultError('nth must be at least 1');
  if (probability !== undefined && (probability === 0 || probability > 1)) {
    throw new FaultError('probability must be above 0 and at most 1');
  }
  if (fault.registry !== undefined) {
    checkRegistryFault(fault);
    return fault;
  }
  const ofRegistry = REGISTRY_ONLY_FIELDS.find((name) => name in fault);
  if (ofRegistry !== undefined)
    throw new FaultError(`${ofRegistry} requires registry: any, register or read`);
  if (fault.disk !== undefined || fault.tier !== undefined) {
    checkStorageFault(fault, fault.disk === undefined ? 'tier' : 'disk');
    return fault;
  }
  if (fault.hasRecords === true) checkHasRecords(fault);
  if (fault.event !== undefined) {
    checkEvent(fault, fault.event);
    return fault;
  }
  if (error === undefined && delayMs === undefined && connection === undefined) {
    throw new FaultError(
      'a fault requires one of error, delayMs, connection, event, disk, tier or registry',
    );
  }
  if (error !== undefined && connection !== undefined) {
    throw new FaultError(
      'error cannot be combined with connection: a broken connection delivers no response',
    );
  }
  if (error !== undefined && api === undefined) {
    throw new FaultError(
      `${error} requires api, because each API reports errors in a different field`,
    );
  }
  if (level !== undefined && error === undefined) throw new FaultError('level requires error');
  if (connection === 'cut' && when === 'before') {
    throw new FaultError(
      "connection 'cut' cannot be combined with when 'before': it cuts the response",
    );
  }
  if (connection === undefined && error === undefined && when === 'before') {
    throw new FaultError(
      "delayMs alone cannot be combined with when 'before': it delays only the response",
    );
  }
  if (api !== undefined) checkApi(fault, api);
  return fault;
}

function checkHasRecords({ api, when }: FaultOptions): void {
  if (api !== 'Fetch' && api !== 'ShareFetch') {
    throw new FaultError('hasRecords requires api Fetch or ShareFetch');
  }
  if (when === 'before') {
    throw new FaultError(
      "hasRecords cannot be combined with when 'before': it depends on the response",
    );
  }
}

function checkEvent(fault: FaultOptions, event: NonNullable<FaultOptions['event']>): void {
  const effect = ['error', 'level', 'delayMs', 'connection'].find((name) => name in fault);
  if (effect !== undefined) {
    throw new FaultError(`event cannot be combined with ${effect}: add two faults`);
  }
  const { api, group, transactionalId } = fault;
  const isMove = event === 'moveCoordinator';
  const targets = isMove ? 'group or transactionalId' : 'group';
  const hasTarget = group !== undefined || (isMove && transactionalId !== undefined);
  if (isMove && group !== undefined && transactionalId !== undefined) {
    throw new FaultError(`${event} takes either ${targets}, not both`);
  }
  if (api === undefined) {
    const fields = ['event', ...IMMEDIATE_EVENT_FIELDS[event]];
    const other = Object.keys(fault).find((name) => !fields.includes(name));
    if (other !== undefined) {
      throw new FaultError(`${event} with ${other} requires api: without api, it happens at once`);
    }
    if (!hasTarget) throw new FaultError(`${event} requires ${targets}`);
    return;
  }
  checkApi(fault, api);
  const named = selectorsOf(api);
  if (hasTarget || api === 'Fetch') return;
  if (api !== 'FindCoordinator' && (named.group || (isMove && named.transactionalId))) return;
  throw new FaultError(`${event} at a ${api} request requires ${targets}`);
}

/**
 * Returns the selectors that a request must match. If the requests of an event's API cannot contain its group or
 * transactional id, that id names only the target of the event.
 */
export function resourceSelectorOf(fault: FaultOptions): ResourceSelector {
  const { api, event, topic, partition, group, transactionalId } = fault;
  if (event === undefined || api === undefined) return fault;
  const named = selectorsOf(api);
  const isTarget = event === 'moveCoordinator' && !named.transactionalId;
  return {
    topic,
    partition,
    group: named.group ? group : undefined,
    transactionalId: isTarget ? undefined : transactionalId,
  };
}

function checkOnly(fault: FaultOptions, kind: string, others: readonly string[]): void {
  const fields = [kind, ...others];
  const other = Object.keys(fault).find((name) => !fields.includes(name));
  if (other !== undefined) {
    throw new FaultError(
      `a ${kind} fault does not support ${other}: valid fields are ${fields.join(', ')}`,
    );
  }
}

function checkRegistryFault(fault: FaultOptions): void {
  checkOnly(fault, 'registry', [...REGISTRY_ONLY_FIELDS, 'nth', ...STORAGE_FAULT_FIELDS]);
  const { status, delayMs, subject } = fault;
  if (status === undefined && delayMs === undefined)
    throw new FaultError('a registry fault requires status or delayMs');
  if (status !== undefined && (status < 400 || status > 599))
    throw new FaultError(`status must be from 400 to 599, not ${status}`);
  if (subject === '') throw new FaultError('subject must not be empty');
}

function checkStorageFault(fault: FaultOptions, kind: 'disk' | 'tier'): void {
  checkOnly(fault, kind, STORAGE_FAULT_FIELDS);
  if ((fault[kind] === 'slow') !== (fault.delayMs !== undefined)) {
    const others = kind === 'disk' ? 'a full or failing disk' : 'one that is down or denied';
    throw new FaultError(`delayMs is required for a slow ${kind}, and not allowed for ${others}`);
  }
}

export function shapesOf(apiKey: number): ApiShape {
  return apiShapes.get(apiKey)!();
}

/** Checks that the API's requests contain the fault's selectors, and that its responses can carry the error. */
function checkApi(fault: FaultOptions, api: ApiName): void {
  const info = apis.find(({ name }) => name === api)!;
  const { version, error, level } = fault;
  if (version !== undefined && (version < info.minVersion || version > info.maxVersion)) {
    throw new FaultError(`${api} supports versions ${info.minVersion} to ${info.maxVersion}`);
  }
  const shapes = shapesOf(info.key);
  checkSelectors(resourceSelectorOf(fault), api);
  if (error === undefined) return;
  const versions = version === undefined ? versionsOf(info.key) : [version];
  if (versions.some((it) => errorLocationOf(fault, info.key, it) !== undefined)) return;
  const levels = versions.flatMap((it) =>
    errorLocations(shapes.response, it).map((at) => at.level),
  );
  const known = [...new Set(levels)].join(', ');
  const wanted = level ?? (fault.partition === undefined ? 'any' : 'partition');
  const inVersion = version === undefined ? '' : ` version ${version}`;
  const there = known === '' ? 'they carry no error codes' : `valid levels are ${known}`;
  throw new FaultError(
    `responses of ${api}${inVersion} have no error field at ${wanted} level: ${there}`,
  );
}

function versionsOf(apiKey: number): number[] {
  const { minVersion, maxVersion } = findApi(apiKey)!;
  return Array.from({ length: maxVersion - minVersion + 1 }, (_, index) => minVersion + index);
}

/** Returns which selectors the requests of an API can match. */
function selectorsOf(api: ApiName): Record<keyof ResourceSelector, boolean> {
  const roles = rolesIn(shapesOf(ApiKey[api]).request);
  const isKey = roles.has('coordinatorKey');
  return {
    topic: roles.has('topic') || roles.has('topicId'),
    partition: roles.has('partition'),
    group: roles.has('group') || isKey,
    transactionalId: roles.has('transactionalId') || isKey,
  };
}

function checkSelectors(fault: ResourceSelector, api: ApiName): void {
  const names = selectorsOf(api);
  for (const [name, isNamed] of Object.entries(names)) {
    if (isNamed || fault[name as keyof ResourceSelector] === undefined) continue;
    const known = Object.entries(names).flatMap(([it, isThere]) => (isThere ? [it] : []));
    const others = known.length === 0 ? 'none' : known.join(', ');
    throw new FaultError(
      `${api} requests cannot be selected by ${name} (valid selectors: ${others})`,
    );
  }
}

/** Returns where responses of this version carry the fault's error, or undefined if they cannot. */
export function errorLocationOf(
  fault: FaultOptions,
  apiKey: number,
  version: number,
): ErrorLocation | undefined {
  const { request, response } = shapesOf(apiKey);
  const isAsked = ({ path }: ErrorLocation): boolean =>
    requestArraysFor(request, version, path) !== null;
  return locationOf(fault.error!, errorLocations(response, version), isAsked, fault, fault.level);
}

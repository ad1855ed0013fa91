/**
 * Logs denied operations, like Apache Kafka's `kafka.authorizer.logger`, which writes a line for every denial. Here a
 * repeated denial is not logged again until the ACLs change or a thousand other denials have been logged. Above the
 * rate limit, only the number of denials is logged. A client that keeps retrying or invents names therefore cannot fill
 * the disk.
 */

import { RecentItems } from '../../../base/collections/recent-items.ts';
import { LogRateLimit } from '../../../base/log-rate-limit.ts';
import type { BrokerLogger } from '../../../base/logger.ts';
import {
  type AclOperation,
  operationName,
  type ResourceType,
  resourceTypeName,
} from '../../../protocol/acl.ts';
import { type Recurrence, recur } from '../../connections/recurrence.ts';
import type { Requester } from '../../connections/request-context.ts';

const REMEMBERED_MAX = 1000;
const LINES_PER_MINUTE_MAX = 100;
/**
 * The maximum length of a resource name in a logged denial. It equals the limit for topic names; group ids can be
 * longer.
 */
const NAME_CHARS_MAX = 249;

export type Denial = {
  readonly requester: Requester;
  readonly operation: AclOperation;
  readonly type: ResourceType;
  readonly name: string;
};

/** A denial that occurred since the ACLs last changed. */
export type RecentDenial = Denial & {
  readonly clientId: string;
  readonly ruleOf: () => string;
  readonly recurrence: Recurrence;
};

export class DenialLog {
  private readonly logger: BrokerLogger;
  private readonly recent: RecentItems<RecentDenial>;
  private readonly loggedKeys: Set<string>;
  private readonly limit: LogRateLimit;

  constructor(logger: BrokerLogger) {
    this.logger = logger;
    this.recent = new RecentItems(REMEMBERED_MAX);
    this.loggedKeys = new Set();
    this.limit = new LogRateLimit(LINES_PER_MINUTE_MAX);
  }

  /** Clears the remembered denials after an ACL change, since later denials may have a different reason. */
  forget(): void {
    this.loggedKeys.clear();
    this.recent.clear();
  }

  values(): IterableIterator<RecentDenial> {
    return this.recent.values();
  }

  /**
   * Records and logs a denial. `ruleOf` describes the rule that caused the denial. It is called lazily: when the line
   * is logged, or by a reader of `values`.
   */
  note(denial: Denial, nowMs: number, ruleOf: () => string): void {
    const { requester, operation, type, name } = denial;
    const { principal, host } = requester;
    const what =
      `principal ${principal} is denied ${operationName(operation)} from host ${host} ` +
      `on a resource of type ${resourceTypeName(type)}`;
    const shown = name.length > NAME_CHARS_MAX ? `${name.slice(0, NAME_CHARS_MAX)}...` : name;
    const key = `${what} ${shown}`;
    const { clientId, connectionId } = requester;
    const recentKey = JSON.stringify([key, clientId]);
    this.recent.put(recentKey, {
      ...denial,
      name: shown,
      clientId,
      ruleOf,
      recurrence: recur(this.recent.find(recentKey)?.recurrence, connectionId, nowMs),
    });
    if (this.loggedKeys.has(key)) return;
    if (!this.limit.take(nowMs)) return;
    const suppressedCount = this.limit.takeSuppressedCount();
    if (suppressedCount > 0)
      this.logger.info(`${suppressedCount} further denials were not logged: rate limit exceeded`);
    if (this.loggedKeys.size === REMEMBERED_MAX) this.loggedKeys.clear();
    this.loggedKeys.add(key);
    // The resource name comes from the client, so it is logged as an escaped field to prevent log injection.
    this.logger.info(what, { name: shown, rule: ruleOf() });
  }
}

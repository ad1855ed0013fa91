/**
 * Tracks TLS and SASL failures with other nodes. It logs one line per cause and node, repeats it after a minute, and
 * backs off exponentially between attempts.
 */

import { type Backoff, backoffMs } from '../../base/backoff.ts';
import type { BrokerLogger } from '../../base/logger.ts';
import { hostAndPortText } from '../../protocol/config/endpoints.ts';
import type { PeerAddress } from './peer-connection.ts';

const BACKOFF: Backoff = { initialMs: 100, maxMs: 2000 };
const LOG_AGAIN_AFTER_MS = 60_000;

type PeerFailureState = { reason: string; loggedAtMs: number; count: number; endsAtMs: number };

export class PeerBackoff {
  private readonly logger: BrokerLogger;
  private readonly failureByNode: Map<string, PeerFailureState>;

  constructor(logger: BrokerLogger) {
    this.logger = logger;
    this.failureByNode = new Map();
  }

  /** Records a failure. Returns when the next attempt to connect to the node is allowed. */
  note({ host, port }: PeerAddress, listener: string, reason: string, nowMs: number): number {
    const node = hostAndPortText(host, port);
    const failure = this.failureByNode.get(node) ?? {
      reason: '',
      loggedAtMs: nowMs,
      count: 0,
      endsAtMs: -Infinity,
    };
    this.failureByNode.set(node, failure);
    if (failure.reason !== reason || nowMs - failure.loggedAtMs >= LOG_AGAIN_AFTER_MS) {
      this.logger.warn(`cannot connect to another node: ${reason}`, { node, listener });
      failure.reason = reason;
      failure.loggedAtMs = nowMs;
    }
    // Double the backoff only once per backoff period, because all connections to one node fail together.
    if (nowMs >= failure.endsAtMs) {
      failure.count++;
      failure.endsAtMs = nowMs + backoffMs(BACKOFF, failure.count);
    }
    return failure.endsAtMs;
  }

  /** Clears a node's failure after a connection to it has succeeded. */
  forget({ host, port }: PeerAddress): void {
    if (this.failureByNode.size === 0) return;
    const node = hostAndPortText(host, port);
    if (this.failureByNode.delete(node)) this.logger.info('connected to the other node', { node });
  }
}

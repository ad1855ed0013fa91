/**
 * The exports that the page has requested and the browser has not started to download yet.
 *
 * A browser writes a response straight to a file only if it navigates to its URL, and a navigation cannot carry the
 * page's token or session. The page therefore exchanges them for a random ticket, which is valid for one download.
 */
import { randomBytes } from 'node:crypto';
import { RecentItems } from '../../base/collections/recent-items.ts';
import { NotFoundError } from '../../http/query.ts';
import { nowMs } from '../../platform/real-time.ts';
import type { StreamedBody } from '../streamed-body.ts';

const TICKET_BYTES = 24;
const TICKET_LIFETIME_MS = 60_000;
const TICKETS_MAX = 50;

type Pending = { readonly body: StreamedBody; readonly expiresAtMs: number };

export class Downloads {
  private readonly pendingByTicket: RecentItems<Pending> = new RecentItems(TICKETS_MAX);

  /** Returns the ticket for a body that has not been started. */
  add(body: StreamedBody): string {
    const ticket = randomBytes(TICKET_BYTES).toString('base64url');
    this.pendingByTicket.put(ticket, { body, expiresAtMs: nowMs() + TICKET_LIFETIME_MS });
    return ticket;
  }

  /** @throws NotFoundError If the ticket is unknown, used or expired. */
  redeem(ticket: string): StreamedBody {
    const pending = this.pendingByTicket.find(ticket);
    this.pendingByTicket.delete(ticket);
    if (pending !== undefined && nowMs() < pending.expiresAtMs) return pending.body;
    throw new NotFoundError('this download link has been used or has expired: export again');
  }
}

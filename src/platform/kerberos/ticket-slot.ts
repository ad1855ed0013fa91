/**
 * Holds one ticket, and replaces it before it expires. The replacement is fetched in the background, so a KDC that is
 * down or slow delays nothing while the old ticket is valid.
 */
import type { KerberosConfig } from '../../protocol/sasl/sasl-work.ts';
import { clearTimeout, setTimeout, wallMs } from '../real-time.ts';
import { TIMER_MAX_MS } from '../timers.ts';
import type { Credential } from './protocol/credential.ts';

export type RefreshRules = Pick<
  KerberosConfig,
  'renewWindowFactor' | 'renewJitter' | 'reloginMsMin'
>;
/** Returns a new ticket. `held` is the current one, or null if there is none that is valid. */
export type FetchTicket = (held: Credential | null) => Promise<Credential>;

/** A ticket that ends sooner could expire on its way to the server. */
const REMAINING_MS_MIN = 1000;
const WINDOW_FACTOR_MAX = 0.95;

export function isUsable({ endMs }: Credential): boolean {
  return endMs - wallMs() > REMAINING_MS_MIN;
}

export class TicketSlot {
  private readonly rules: RefreshRules;
  private readonly fetch: FetchTicket;
  private ticket: Credential | null = null;
  private refreshAtMs = 0;
  private pending: Promise<Credential> | null = null;
  private timer: NodeJS.Timeout | undefined;

  constructor(rules: RefreshRules, fetch: FetchTicket) {
    this.rules = rules;
    this.fetch = fetch;
  }

  async get(): Promise<Credential> {
    const { held } = this;
    if (held === null) return this.refresh();
    if (wallMs() >= this.refreshAtMs) this.refreshInBackground();
    return held;
  }

  /** Starts replacing the ticket. A failure is reported only once the old ticket has expired. */
  refreshInBackground(): void {
    this.refresh().catch(() => {});
  }

  private get held(): Credential | null {
    return this.ticket !== null && isUsable(this.ticket) ? this.ticket : null;
  }

  private refresh(): Promise<Credential> {
    this.pending ??= this.fetch(this.held)
      .then((ticket) => {
        this.ticket = ticket;
        return ticket;
      })
      .finally(() => {
        this.pending = null;
        this.schedule();
      });
    return this.pending;
  }

  private schedule(): void {
    clearTimeout(this.timer);
    const { held } = this;
    if (held === null) return;
    const { startMs, endMs, renewUntilMs } = held;
    const { renewWindowFactor, renewJitter, reloginMsMin } = this.rules;
    const nowMs = wallMs();
    const factor = Math.min(WINDOW_FACTOR_MAX, renewWindowFactor + renewJitter * Math.random());
    const pauseMs = Math.min(Math.max(reloginMsMin, REMAINING_MS_MIN), (endMs - nowMs) / 2);
    this.refreshAtMs = Math.max(startMs + (endMs - startMs) * factor, nowMs + pauseMs);
    // Other tickets are replaced on demand, but a renewable one must be renewed before it expires, even if it is idle.
    if (renewUntilMs <= endMs) return;
    const delayMs = Math.min(this.refreshAtMs - nowMs, TIMER_MAX_MS);
    this.timer = setTimeout(() => this.refreshInBackground(), delayMs).unref();
  }
}

/**
 * The console's login sessions. The browser keeps a random session id, never the password. Sessions stay in the broker's
 * thread, so they survive a restart of the console's worker.
 */
import { randomBytes } from 'node:crypto';
import type { IncomingHttpHeaders } from 'node:http';
import { RecentItems } from '../base/collections/recent-items.ts';
import type { Login } from '../client/caller-authorization.ts';

/** The maximum number of sessions. Beyond it, the least recently used session is ended. */
export const SESSIONS_MAX = 50;
const SESSION_BYTES = 24;
const SESSION_HEADER = 'x-odradek-session';
/** The internal request header that carries a session's credentials from the broker's thread to the worker thread. */
const LOGIN_HEADER = 'x-odradek-login';

export class Sessions {
  private readonly loginById: RecentItems<Login> = new RecentItems(SESSIONS_MAX);

  open(login: Login): string {
    const id = randomBytes(SESSION_BYTES).toString('base64url');
    this.loginById.put(id, login);
    return id;
  }

  /**
   * Returns the credentials of the request's session, or null if the request has no session or the session has ended.
   */
  find(headers: IncomingHttpHeaders): Login | null {
    const id = String(headers[SESSION_HEADER]);
    const login = this.loginById.find(id);
    if (login === undefined) return null;
    this.loginById.put(id, login);
    return login;
  }

  close(headers: IncomingHttpHeaders): void {
    this.loginById.delete(String(headers[SESSION_HEADER]));
  }

  /**
   * Puts the session's credentials into the login header for the worker thread, replacing any value from the HTTP
   * client.
   */
  attachLogin(headers: IncomingHttpHeaders): void {
    headers[LOGIN_HEADER] = JSON.stringify(this.find(headers));
  }
}

export function attachedLogin(headers: IncomingHttpHeaders): Login | null {
  return JSON.parse(String(headers[LOGIN_HEADER])) as Login | null;
}

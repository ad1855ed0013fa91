/** Stores the login session id for as long as the browser tab is open. */

const KEY = 'odradek-session';
/** The window event that says whether a login is required. */
export const SESSION_EVENT = 'odradek-session';

export function findSession(): string | null {
  return sessionStorage.getItem(KEY);
}

export function setSession(session: string | null): void {
  if (session === null) sessionStorage.removeItem(KEY);
  else sessionStorage.setItem(KEY, session);
  dispatchSessionEvent(false);
}

export function dispatchSessionEvent(isNeeded: boolean): void {
  dispatchEvent(new CustomEvent(SESSION_EVENT, { detail: isNeeded }));
}

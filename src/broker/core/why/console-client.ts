import { DIAGNOSTICS_CLIENT_ID } from '../../../protocol/describe-diagnostics.ts';

/** The client id of the web console. */
export const CONSOLE_CLIENT_ID = 'odradek-console';
/** The client id of the test helpers. They fetch only when a test asks for records, so they are never stuck. */
export const TEST_HELPERS_CLIENT_ID = 'odradek-testing';

/**
 * Returns whether a client belongs to the console or to `odradek why`. These show their own errors, so they are not
 * among the clients that are explained.
 */
export function isObserver(clientId: string): boolean {
  return clientId === CONSOLE_CLIENT_ID || clientId === DIAGNOSTICS_CLIENT_ID;
}

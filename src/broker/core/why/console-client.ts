/**
 * The client id of the web console. The console shows its own errors on the page that caused them, so it is not among
 * the clients that are explained.
 */
export const CONSOLE_CLIENT_ID = 'odradek-console';

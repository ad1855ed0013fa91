/** Tells the clients that Odradek itself runs from those of an application. */

/** The client ids of inter-broker connections (`odradek-1-replica`), of the test helpers and of the console. */
const INTERNAL_CLIENT_ID = /^odradek-(?:\d+(?:-[\w-]+)?|testing|console|diagnostics)$/;

export function isClientRequest(clientId: string | null): boolean {
  return clientId === null || !INTERNAL_CLIENT_ID.test(clientId);
}

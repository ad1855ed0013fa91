/** A schema registry that stores its schemas in another cluster. */
import { CONSOLE_CLIENT_ID } from '../../protocol/client-kind.ts';
import { RegistryClient } from '../../schema/registry-client.ts';
import { Serde } from '../../schema/serde.ts';

/** The timeout of a request to the registry. It is short, because a page of records waits for the response. */
const TIMEOUT_MS = 5000;

/** Returns the serde of the registry at `url`. Throws a `UserError` if the URL is invalid. */
export function externalRegistry(url: string): Serde {
  const loginHint = 'put user:password@ before the host in its URL';
  const options = { url, loginHint, timeoutMs: TIMEOUT_MS, userAgent: CONSOLE_CLIENT_ID };
  return new Serde(new RegistryClient(options), { warn: null });
}

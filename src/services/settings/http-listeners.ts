/** Parses the `listeners` of Confluent's HTTP servers: `http://0.0.0.0:8081,http://0.0.0.0:8085`. */
import { UserError } from '../../base/user-error.ts';
import type { HostAndPort } from '../../protocol/config/endpoints.ts';

const LISTENER = /^(?:(https?):\/\/)?(?:\[([\da-f:.]+)\]|([^/:[\]\s]*)):(\d+)\/?$/i;

/** Parses the listeners of a service in a broker's container. `origin` names the setting in errors. */
export function parseHttpListeners(origin: string, text: string): HostAndPort[] {
  const entries = text.split(',').map((entry) => entry.trim());
  return entries.filter(Boolean).map((entry) => {
    const { host, port, isEncrypted } = parseHttpListener(origin, entry);
    // Reject an https listener: serving plain HTTP on it instead would expose passwords to the network.
    if (isEncrypted) {
      throw new UserError(
        `${origin}: ${entry}: a service in the broker's container supports only http`,
      );
    }
    return { host, port };
  });
}

/** Parses an HTTP listener such as `http://host:port`. A listener without a host listens on all interfaces. */
export function parseHttpListener(
  origin: string,
  entry: string,
): HostAndPort & { readonly isEncrypted: boolean } {
  const [, scheme, ipv6, host, port] = LISTENER.exec(entry) ?? [];
  if (port === undefined || Number(port) > 65_535) {
    throw new UserError(`${origin}: invalid listener ${entry}: expected http://host:port`);
  }
  const isEncrypted = scheme?.toLowerCase() === 'https';
  return { host: ipv6 ?? (host || '0.0.0.0'), port: Number(port), isEncrypted };
}

/** Validates dynamic changes to the limits on connection count and connection creation rate. */
import { listenerConfigBaseName } from '../../../protocol/config/config-definitions.ts';

const CONNECTION_LIMITS = ['max.connections', 'max.connection.creation.rate'];

/**
 * Returns an error if the value would block all connections, including the one needed to revert it; otherwise null.
 * Like SocketServer's `ListenerConnectionQuota.validateReconfiguration`, but for every listener.
 */
export function lockOutError(name: string, text: string): string | null {
  const baseName = listenerConfigBaseName(name) ?? name;
  if (!CONNECTION_LIMITS.includes(baseName) || Number(text) > 0) return null;
  return `Invalid ${baseName} ${Number(text)}`;
}

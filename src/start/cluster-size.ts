/** The size of a local cluster. */

export const BROKERS_MAX = 100;

/**
 * Returns how many nodes of a local cluster are also controllers, at most 5. The number is odd, because an even number
 * of voters needs a larger majority without tolerating more failures.
 */
export function controllerCountOf(brokers: number): number {
  return Math.min(5, brokers % 2 === 1 ? brokers : brokers - 1);
}

/** Returns why `ports` cannot be the client ports of `brokers` brokers, or null if it can. Port 0 is any free port. */
export function findPortsError(ports: readonly number[], brokers: number): string | null {
  if (ports.length !== brokers) {
    return `must have one port for each broker: expected ${brokers}, got ${ports.length}`;
  }
  const invalid = ports.findIndex((port) => !Number.isInteger(port) || port < 0 || port > 65_535);
  if (invalid >= 0) {
    return `must have whole numbers from 0 to 65535, got ${JSON.stringify(ports[invalid])}`;
  }
  const repeated = ports.find((port, at) => port !== 0 && ports.indexOf(port) !== at);
  return repeated === undefined ? null : `has ${repeated} twice`;
}

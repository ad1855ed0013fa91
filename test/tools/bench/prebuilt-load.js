// The produce load of drivers/prebuilt, which sends prebuilt requests so that the broker is the bottleneck.
import { measureLoad, withTopic } from './throughput.js';

export const PARTITIONS = 8;
export const DRIVER = { driver: 'prebuilt', P: PARTITIONS };
/** `share` scales the data of a round, so that a round of every case takes about a second. */
export const USUAL = { connections: 8, records: 500, codec: 'none', share: 1 };

/** Returns the driver's options for a load that has these differences from `USUAL`. */
export function produceFlags(change, megabytes) {
  const { connections, records, codec, share } = { ...USUAL, ...change };
  return { ...DRIVER, c: connections, r: records, z: codec, m: Math.ceil(megabytes * share) };
}

/** Produces to a new topic, removes it, and returns the figures of `measureLoad`. */
export function produceOnce(broker, flags) {
  return withTopic(broker, PARTITIONS, (topic) => measureLoad(broker, 'produce', topic, flags));
}

/** Sends each broker requests with one record, which warm a JVM up the most. */
export async function warmUp(brokers, megabytes) {
  const flags = produceFlags({ records: 1 }, megabytes);
  for (const broker of brokers.values()) await produceOnce(broker, flags);
}

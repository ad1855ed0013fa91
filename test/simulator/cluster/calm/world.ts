/** The world of a calm seed: a world without faults, in which everything that can expire does so within the seed. */
import type { Prng } from '../../../../src/base/prng.ts';
import { Choices } from '../../choices.ts';
import {
  drawOutline,
  drawProperties,
  drawTopic,
  drawTopics,
  LONG_RETENTION_MS,
  type World,
} from '../world.ts';

/** The expiry of producer ids and of transactional ids. */
export const ID_EXPIRATION_MS = 6000;
/** The shortest that `offsets.retention.minutes` allows. */
export const OFFSETS_RETENTION_MS = 60_000;
/** As in Apache Kafka, a broker recognizes a retry only until the producer id expires. */
const DELIVERY_TIMEOUT_MS = 5000;
/**
 * As in Apache Kafka, a node re-authenticates after 85% of its SASL session, and a broker checks the session when it reads a
 * request. The other 15% must cover the wait behind earlier requests, which exceeds a second with the slowest fsyncs.
 */
const SESSION_MS = 20_000;
const SESSION_KEY = 'connections.max.reauth.ms';

/** The topic that gets more partitions and other cleanup policies. */
export const CHANGING_TOPIC = 'changing';

const EXPIRY = {
  'producer.id.expiration.ms': String(ID_EXPIRATION_MS),
  'producer.id.expiration.check.interval.ms': '500',
  'transactional.id.expiration.ms': String(ID_EXPIRATION_MS),
  'transaction.remove.expired.transaction.cleanup.interval.ms': '1000',
  'offsets.retention.minutes': String(OFFSETS_RETENTION_MS / 60_000),
  'offsets.retention.check.interval.ms': '1000',
};

export function drawCalmWorld(prng: Prng): World {
  const choices = new Choices(prng);
  const drawn = drawOutline(prng);
  // A calm seed lasts longer than one with faults, so it has less work.
  const work = new Set(choices.some([...drawn.work], 0.7));
  if (prng.chance(0.5)) work.add('compaction');
  if (prng.chance(0.25)) work.add('transactions');
  // An unclean election loses records by design, and the calm mode has idle periods of its own.
  for (const it of ['uncleanElections', 'lulls', 'voterChanges'] as const) work.delete(it);
  // Most clusters accept writes while a broker is away.
  const minIsr = drawn.replicationFactor === 2 && prng.chance(0.5) ? 1 : drawn.minIsr;
  const outline = { ...drawn, work, minIsr, faults: [], deliveryTimeoutMs: DELIVERY_TIMEOUT_MS };
  const policy = choices.pick([
    { retentionMs: LONG_RETENTION_MS },
    { retentionMs: 4000 },
    { isCompacted: true },
  ]);
  const optional = [
    { ...drawTopic(prng, outline, { name: 'untimed', ...policy }), lacksTimestamps: true },
    drawTopic(prng, outline, {
      name: CHANGING_TOPIC,
      isCompacted: true,
      removesTombstones: prng.chance(0.5),
    }),
  ];
  const properties: Record<string, string> = {
    ...drawProperties(prng, outline),
    ...EXPIRY,
    // The searches for damage must find none.
    ...(prng.chance(0.3) ? { 'odradek.scrub.interval.ms': '5000' } : {}),
    ...(prng.chance(0.3) ? { 'odradek.read.trust.ms': '0' } : {}),
  };
  if (Number(properties[SESSION_KEY]) > 0) properties[SESSION_KEY] = String(SESSION_MS);
  const topics = [...drawTopics(prng, outline), ...choices.some(optional, 0.35)];
  return { ...outline, topics, properties };
}

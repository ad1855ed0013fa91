/**
 * Detects a dead broker process before its session expires. Apache Kafka has no such mechanism, so it is off
 * in strict mode unless its timeout is set.
 *
 * The operating system closes the connections of a process that dies. A closed connection alone proves nothing, but a
 * live broker, also one of Apache Kafka, reconnects at once and fetches the metadata log at least twice a second. A broker
 * that has lost its connection is therefore fenced if it then sends neither a heartbeat nor a fetch for
 * `odradek.broker.disconnect.timeout.ms`. Fencing a live broker by mistake loses no data, and its next heartbeat undoes it.
 *
 * Only the session timeout applies to a broker that was once fenced early and turned out to be alive.
 */
import type { ControllerContext } from '../controller-context.ts';

const TIMEOUT_CONFIG = 'odradek.broker.disconnect.timeout.ms';
/** The part of the timeout in which a fetch is no sign of life, because it may have been sent before the disconnect. */
const IN_TRANSIT_FRACTION = 1 / 3;

export function decideBrokerDisconnected(context: ControllerContext, brokerId: number): void {
  const { image, soft, config, nowMs } = context;
  const { byBroker, fencedEpochs } = soft.disconnects;
  const broker = image.brokers.get(brokerId);
  if (broker === undefined || broker.fenced || byBroker.has(brokerId)) return;
  if (fencedEpochs.get(brokerId) === broker.brokerEpoch) return;
  if (!config.differsIn('earlyFencing') && !config.isSet(TIMEOUT_CONFIG)) return;
  const timeoutMs = config.int(TIMEOUT_CONFIG);
  byBroker.set(brokerId, {
    countsFromMs: nowMs + IN_TRANSIT_FRACTION * timeoutMs,
    endMs: nowMs + timeoutMs,
  });
}

/**
 * Ends the disconnects whose timeout has passed, up to the first whose broker must be fenced. Returns that broker and
 * ends its session, or returns null.
 */
export function takeDeadBroker(
  context: ControllerContext,
): { readonly brokerId: number; readonly brokerEpoch: number } | null {
  const { image, soft, nowMs, lastFetchAtMs } = context;
  const { byBroker, fencedEpochs } = soft.disconnects;
  if (soft.disconnects.nextExpiryAtMs() > nowMs) return null;
  const unfenced = [...image.brokers.values()].filter(({ fenced }) => !fenced);
  const silent = unfenced.filter(
    ({ brokerId }) => lastFetchAtMs(brokerId) < (byBroker.get(brokerId)?.countsFromMs ?? -Infinity),
  );
  // If most brokers have gone silent together, the controller's network is the likelier cause, and they still serve clients.
  if (2 * silent.length > unfenced.length) byBroker.clear();
  for (const [brokerId, { endMs }] of byBroker) {
    if (endMs > nowMs) break;
    byBroker.delete(brokerId);
    const broker = silent.find((it) => it.brokerId === brokerId);
    if (broker === undefined) continue;
    fencedEpochs.set(brokerId, broker.brokerEpoch);
    soft.heartbeats.endSession(brokerId);
    return broker;
  }
  return null;
}

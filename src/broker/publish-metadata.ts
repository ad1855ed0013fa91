/**
 * Applies committed metadata changes to each part of this node: first the image, then partitions, then coordinators.
 * The controller's responses are released last, so that what they report is already true on this node.
 */

import { ConfigError } from '../protocol/config/config-value.ts';
import { ConfigResourceType } from '../protocol/config/resource-type.ts';
import { type MetadataDelta, newMetadataDelta } from './core/metadata/delta.ts';
import {
  type ConfigResourceView,
  configResourceKey,
  configsOf,
  type MetadataImageView,
  metadataVersionOf,
} from './core/metadata/image.ts';
import { readSubscriptions } from './core/telemetry/subscriptions.ts';
import { reachableBrokers } from './node/metadata-view.ts';
import { cleanerOptionsOf } from './open-node.ts';
import type { Parts } from './parts.ts';

/** Applies newly committed snapshots and batches, and opens new partitions. Returns whether anything has changed. */
export function applyCommitted(broker: Parts): boolean {
  const { metadata, quorum } = broker;
  const snapshot = quorum.takeSnapshot();
  const batches = quorum.takeCommitted();
  if (snapshot === null && batches.length === 0) {
    const hasOpened = broker.replicas.isOpening && openPartitions(broker);
    releaseControllerResponses(broker);
    followLeadership(broker);
    return hasOpened;
  }
  if (snapshot !== null) publishDelta(broker, metadata.applySnapshot(snapshot));
  if (batches.length > 0) publishDelta(broker, metadata.apply(batches));
  // Mark the ACLs as loaded only after committed batches arrive, because a snapshot alone may be stale.
  if (batches.length > 0) broker.access.onLoaded();
  releaseControllerResponses(broker);
  followLeadership(broker);
  broker.lifecycle?.onImage();
  return true;
}

/** Opens the next slice of new partitions, and reports them to the other parts. Returns whether there were any. */
function openPartitions(broker: Parts): boolean {
  const { image, nowMs, wallMs } = broker;
  const delta = newMetadataDelta();
  delta.changedPartitions = broker.replicas.openQueued(image);
  if (delta.changedPartitions.length === 0) return false;
  broker.logEnds.applyDelta(delta);
  for (const it of broker.coordinators) it.onMetadataDelta(image, delta, nowMs, wallMs);
  return true;
}

/**
 * Releases the controller's responses whose records this node has applied. While it is still creating or deleting
 * partitions, only those to heartbeats and ISR changes are released.
 */
function releaseControllerResponses({ controller, image, logs, replicas }: Parts): void {
  const isBusy = logs.isChangingDirectories || replicas.isOpening;
  if (isBusy) controller.onPartlyApplied(image.metadataOffset);
  else controller.onApplied(image.metadataOffset);
}

/**
 * Activates this node's controller once the node leads the quorum and has applied all records of earlier epochs, and
 * deactivates it when that leadership ends.
 */
function followLeadership({ controller, quorum, metadata, channel }: Parts): void {
  const { epochStartOffset, leaderEpoch } = quorum.leadership;
  const leads = epochStartOffset >= 0;
  const wasActive = controller.activeEpoch >= 0;
  if (wasActive && (!leads || controller.activeEpoch !== leaderEpoch)) controller.deactivate();
  const isCaughtUp = metadata.image.metadataOffset + 1 >= epochStartOffset;
  if (!leads || controller.isActive || !isCaughtUp) return;
  quorum.metadataVersion = metadataVersionOf(metadata.image);
  controller.activate(metadata.cloneImage(), leaderEpoch);
  channel.onActivated();
}

/** Passes a metadata change to the parts of this node. A null `delta` means that nothing relevant has changed. */
function publishDelta(broker: Parts, delta: MetadataDelta | null): void {
  const { image, nowMs, wallMs } = broker;
  if (delta !== null) broker.access.onMetadataDelta(image, delta);
  if (delta?.clientQuotasChanged === true) {
    broker.quotas.update();
    broker.admission.update();
  }
  if (broker.lifecycle === null) {
    // A controller-only node has dynamic configs too (KIP-919).
    if (changesConfig(delta, ConfigResourceType.BROKER)) updateDynamicConfig(broker, image);
    return;
  }
  if (delta?.changedBrokers.length !== 0) {
    broker.peers.leaveMovedBrokers(
      reachableBrokers(image, broker.config.interBrokerListenerName, true),
    );
  }
  if (!broker.isReady) {
    const registration = image.brokers.get(broker.nodeId);
    const isOurs = registration?.brokerEpoch === broker.lifecycle.brokerEpoch;
    if (!isOurs) return;
    if (registration.fenced) {
      // Apply dynamic configs while still fenced: the heartbeat that unfences the broker reports `cordoned.log.dirs`.
      if (hasBrokerConfig(broker, image)) updateDynamicConfig(broker, image);
      return;
    }
    updateDynamicConfig(broker, image);
    broker.replicas.loadAll(image);
    broker.logEnds.loadAll();
    broker.ineffectiveConfigs.warnAboutResources(image, [...image.configs.values()]);
    if (broker.tier === null && broker.config.boolean('remote.log.storage.system.enable')) {
      const reason = 'remote.log.storage.manager.class.name is not set, so logs stay in log.dirs';
      broker.ineffectiveConfigs.warnOnce('remote.log.storage.system.enable', reason);
    }
    updateSubscriptions(broker, image);
    broker.isReady = true;
    const nothing = newMetadataDelta();
    for (const it of broker.coordinators) it.onMetadataDelta(image, nothing, nowMs, wallMs);
  } else if (delta !== null) {
    if (changesConfig(delta, ConfigResourceType.BROKER)) updateDynamicConfig(broker, image);
    if (changesConfig(delta, ConfigResourceType.CLIENT_METRICS)) updateSubscriptions(broker, image);
    broker.ineffectiveConfigs.warnAboutResources(image, affectedResources(image, delta));
    const opened = broker.replicas.applyDelta(image, delta);
    broker.logEnds.applyDelta({
      ...delta,
      changedPartitions: [...delta.changedPartitions, ...opened],
    });
    for (const it of broker.coordinators) it.onMetadataDelta(image, delta, nowMs, wallMs);
  }
}

/** Returns the resources whose configs have changed, or all of them if a feature level has. */
function affectedResources(
  image: MetadataImageView,
  { changedConfigs, featuresChanged }: MetadataDelta,
): ConfigResourceView[] {
  if (featuresChanged) return [...image.configs.values()];
  return changedConfigs.flatMap(({ resourceType, resourceName }) => {
    return image.configs.get(configResourceKey(resourceType, resourceName)) ?? [];
  });
}

function changesConfig(delta: MetadataDelta | null, resourceTypeWanted: number): boolean {
  return (
    delta?.changedConfigs.some(({ resourceType }) => resourceType === resourceTypeWanted) === true
  );
}

function updateSubscriptions(broker: Parts, image: MetadataImageView): void {
  const subscriptions = readSubscriptions(image);
  broker.clientInstances.subscribe(subscriptions);
  if (subscriptions.length > 0 && !broker.config.boolean('odradek.client.metrics')) {
    broker.ineffectiveConfigs.warnOnce(
      'client metrics subscriptions',
      'the broker collects client metrics only if odradek.client.metrics=true',
    );
  }
}

function hasBrokerConfig({ nodeId }: Parts, image: MetadataImageView): boolean {
  const { BROKER } = ConfigResourceType;
  return configsOf(image, BROKER, '').size + configsOf(image, BROKER, String(nodeId)).size > 0;
}

function updateDynamicConfig(broker: Parts, image: MetadataImageView): void {
  const forAll = configsOf(image, ConfigResourceType.BROKER, '');
  const forThis = configsOf(image, ConfigResourceType.BROKER, String(broker.nodeId));
  broker.hasSetConfigs = true;
  try {
    broker.config = broker.config.withUsableDynamic(forAll, forThis, ({ message }) => {
      broker.metadata.applyErrorCount++;
      broker.logger.warn(`ignoring a dynamic broker config: ${message}`);
    });
    broker.authenticator.update();
    if (forThis.has('sasl.jaas.config')) {
      broker.ineffectiveConfigs.warnOnce(
        'sasl.jaas.config',
        'it needs the prefix listener.name.NAME.MECHANISM.',
      );
    }
    broker.admission.update();
    broker.quotas.updateReplication();
    broker.replicas.onBrokerConfig(image);
    broker.logs.updateCleaner(cleanerOptionsOf(broker.config));
    broker.logs.cordon(broker.config.list('cordoned.log.dirs'));
    const rateConfig = 'replica.alter.log.dirs.io.max.bytes.per.second';
    broker.logs.moves.bytesPerSecondMax = broker.config.long(rateConfig);
    broker.logs.updateProducerExpiration(broker.config.int('producer.id.expiration.ms'));
  } catch (error) {
    // Configs that are valid one by one may be invalid in combination on this broker. The old ones stay in effect.
    if (!(error instanceof ConfigError)) throw error;
    broker.metadata.applyErrorCount++;
    broker.logger.warn(`ignoring dynamic broker configs: ${error.message}`);
  }
}

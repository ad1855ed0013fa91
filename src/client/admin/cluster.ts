/** Describes the brokers of a cluster, their log directories and API versions, and manages feature levels (KIP-584). */

import type { ApiVersionsResponse } from '../../protocol/generated/api-versions.ts';
import {
  type DescribeLogDirsResponse,
  describeLogDirs,
} from '../../protocol/generated/describe-log-dirs.ts';
import type { MetadataResponseBroker } from '../../protocol/generated/metadata.ts';
import { unregisterBroker } from '../../protocol/generated/unregister-broker.ts';
import {
  type UpdateFeaturesResponse,
  updateFeatures,
} from '../../protocol/generated/update-features.ts';
import { apiVersions } from '../apis.ts';
import type { Client } from '../client.ts';
import { checkResponse } from '../kafka-error.ts';
import { apiVersionsRequest } from '../request-builders.ts';
import type { TopicPartitions } from './group-description.ts';
import { OPERATION_TIMEOUT_MS } from './requests.ts';

/** The wire codes of Kafka's FeatureUpdate.UpgradeType. */
const UPGRADE_TYPES = { upgrade: 1, 'safe-downgrade': 2, 'unsafe-downgrade': 3 } as const;

export type LogDir = DescribeLogDirsResponse['results'][number];

export type RegisteredBroker = MetadataResponseBroker & { readonly isFenced: boolean };

export type Feature = {
  readonly name: string;
  readonly minVersion: number;
  readonly maxVersion: number;
  /** The finalized level; 0 if the feature is disabled. */
  readonly level: number;
};

export type FeatureUpdateOptions = {
  readonly type: keyof typeof UPGRADE_TYPES;
  readonly validateOnly: boolean;
};

export class ClusterAdmin {
  private readonly client: Client;

  constructor(client: Client) {
    this.client = client;
  }

  /** Returns the unfenced brokers. */
  async brokers(): Promise<MetadataResponseBroker[]> {
    return (await this.client.fetchMetadata([])).brokers;
  }

  /** Returns all brokers, sorted by id. Brokers before Kafka 4.0 omit the fenced ones. */
  async registeredBrokers(): Promise<RegisteredBroker[]> {
    const { errorCode, errorMessage, brokers } = await this.client.describeCluster(false, true);
    checkResponse('the cluster', errorCode, errorMessage);
    const found = brokers.map(({ brokerId, ...broker }) => ({ nodeId: brokerId, ...broker }));
    return found.sort((a, b) => a.nodeId - b.nodeId);
  }

  /** Returns the ids of the brokers, or of the controllers if the client is connected to controllers (KIP-919). */
  nodeIds(): Promise<number[]> {
    return this.client.fetchNodeIds();
  }

  async clusterId(): Promise<string> {
    const { errorCode, errorMessage, clusterId } = await this.client.describeCluster();
    checkResponse('the cluster', errorCode, errorMessage);
    return clusterId;
  }

  /** Removes the registration of a broker that has left the cluster. */
  async unregisterBroker(brokerId: number): Promise<void> {
    const { errorCode, errorMessage } = await this.client.request(unregisterBroker, { brokerId });
    checkResponse(`unregistering broker ${brokerId}`, errorCode, errorMessage);
  }

  /** Returns a result for each log directory of a broker, with all its partitions or only those in `topics`. */
  async logDirs(brokerId: number, topics?: readonly TopicPartitions[]): Promise<LogDir[]> {
    const { results } = await this.client.requestFrom(brokerId, describeLogDirs, {
      topics: topics?.map((it) => ({ topic: it.topic, partitions: [...it.partitions] })) ?? null,
    });
    return results;
  }

  /** Returns the version range of each API that a broker serves, sorted by API key. */
  async apiVersions(brokerId: number): Promise<ApiVersionsResponse['apiKeys']> {
    const { apiKeys } = await this.client.requestFrom(brokerId, apiVersions, apiVersionsRequest());
    return apiKeys.sort((a, b) => a.apiKey - b.apiKey);
  }

  /** Returns the supported features, sorted by name, and the epoch of their finalized levels. */
  async features(): Promise<{ readonly epoch: number; readonly features: Feature[] }> {
    const response = await this.client.request(apiVersions, apiVersionsRequest());
    checkResponse('the features', response.errorCode, null);
    const features = response.supportedFeatures.map(({ name, minVersion, maxVersion }) => {
      const finalized = response.finalizedFeatures.find((it) => it.name === name);
      return { name, minVersion, maxVersion, level: finalized?.maxVersionLevel ?? 0 };
    });
    features.sort((a, b) => (a.name < b.name ? -1 : 1));
    return { epoch: response.finalizedFeaturesEpoch, features };
  }

  /**
   * Sets the finalized levels of features. The response has one error code for the whole update; before version 2 of
   * the API, `results` has one for each feature.
   */
  updateFeatures(
    levels: ReadonlyMap<string, number>,
    { type, validateOnly }: FeatureUpdateOptions,
  ): Promise<UpdateFeaturesResponse> {
    return this.client.request(updateFeatures, {
      timeoutMs: OPERATION_TIMEOUT_MS,
      featureUpdates: Array.from(levels, ([feature, maxVersionLevel]) => ({
        feature,
        maxVersionLevel,
        allowDowngrade: type !== 'upgrade',
        upgradeType: UPGRADE_TYPES[type],
      })),
      validateOnly,
    });
  }
}

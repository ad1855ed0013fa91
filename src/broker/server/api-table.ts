/** The APIs that a node serves, by key. ApiVersions advertises the contents of this table. */
import { assert } from '../../base/assert.ts';
import { ApiKey, apis as knownApis } from '../../protocol/api-keys.ts';
import type { KafkaRelease } from '../../protocol/kafka-release.ts';
import { onlyOn, type ServedApi } from '../handlers/served-api.ts';

export type AdvertisedApi = { apiKey: number; minVersion: number; maxVersion: number };

/**
 * The lowest Produce version that ApiVersions advertises, even if versions 0 to 2 are rejected. librdkafka assumes
 * that a broker without Produce version 0 supports no compression (KAFKA-18659).
 */
const PRODUCE_ADVERTISED_MIN_VERSION = 0;

/**
 * The highest InitProducerId version that ApiVersions advertises. Version 6 is supported, but hidden while two-phase
 * commit (KIP-939) is not enabled.
 */
const INIT_PRODUCER_ID_ADVERTISED_MAX = 5;

export class ApiTable<Ports> {
  /** The APIs of broker listeners, indexed by API key. */
  private readonly ofBroker: readonly (ServedApi<Ports> | undefined)[];
  private readonly ofController: readonly (ServedApi<Ports> | undefined)[];
  private readonly advertisedByBroker: readonly AdvertisedApi[];
  private readonly advertisedByController: readonly AdvertisedApi[];

  constructor(apis: readonly ServedApi<Ports>[]) {
    this.ofBroker = byKey(apis.filter(({ listeners }) => listeners.includes('broker')));
    this.ofController = byKey(apis.filter(({ listeners }) => listeners.includes('controller')));
    this.advertisedByBroker = advertise(this.ofBroker);
    this.advertisedByController = advertise(this.ofController);
  }

  /**
   * Returns a table whose broker listeners serve the versions of `release`. Controller listeners keep their versions, and
   * gain the older ones that brokers forward.
   */
  forRelease({ versionsByApi }: KafkaRelease): ApiTable<Ports> {
    const minVersionOf = ({ key, minVersion }: ServedApi<Ports>): number =>
      Math.min(minVersion, versionsByApi.get(key)?.[0] ?? minVersion);
    const ofBroker = this.ofBroker.flatMap((api) => {
      if (api === undefined) return [];
      const minVersion = minVersionOf(api);
      const maxVersion = Math.min(api.maxVersion, versionsByApi.get(api.key)?.[1] ?? -1);
      return maxVersion < minVersion ? [] : onlyOn('broker', { ...api, minVersion, maxVersion });
    });
    const ofController = this.ofController.flatMap((api) => {
      if (api === undefined) return [];
      const minVersion = api.isForwardable ? minVersionOf(api) : api.minVersion;
      return onlyOn('controller', { ...api, minVersion });
    });
    return new ApiTable([...ofBroker, ...ofController]);
  }

  /** Returns the API, or undefined if this kind of listener does not serve it. */
  find(apiKey: number, isController: boolean): ServedApi<Ports> | undefined {
    return isController ? this.ofController[apiKey] : this.ofBroker[apiKey];
  }

  /** Like `find`, but also returns undefined for an unsupported version. */
  findAt(apiKey: number, apiVersion: number, isController: boolean): ServedApi<Ports> | undefined {
    const api = this.find(apiKey, isController);
    if (api === undefined || apiVersion < api.minVersion || apiVersion > api.maxVersion) return;
    return api;
  }

  /** Returns a served API regardless of the listener, for callers that need only its request and response codecs. */
  get(apiKey: number): ServedApi<Ports> {
    const api = this.ofBroker[apiKey] ?? this.ofController[apiKey];
    assert(api !== undefined, 'this node does not serve the API');
    return api;
  }

  /** Returns the version ranges that ApiVersions advertises, sorted by API key. */
  advertised(isController: boolean): readonly AdvertisedApi[] {
    return isController ? this.advertisedByController : this.advertisedByBroker;
  }
}

function byKey<Ports>(apis: readonly ServedApi<Ports>[]): (ServedApi<Ports> | undefined)[] {
  const table: (ServedApi<Ports> | undefined)[] = new Array(knownApis.length).fill(undefined);
  for (const api of apis) {
    assert(table[api.key] === undefined, `${api.name} is registered twice for one listener type`);
    table[api.key] = api;
  }
  return table;
}

function advertise<Ports>(apis: readonly (ServedApi<Ports> | undefined)[]): AdvertisedApi[] {
  return apis
    .filter((api) => api !== undefined)
    .map(({ key, minVersion, maxVersion }) => ({
      apiKey: key,
      minVersion: key === ApiKey.Produce ? PRODUCE_ADVERTISED_MIN_VERSION : minVersion,
      maxVersion:
        key === ApiKey.InitProducerId
          ? Math.min(maxVersion, INIT_PRODUCER_ID_ADVERTISED_MAX)
          : maxVersion,
    }));
}

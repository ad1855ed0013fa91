/** The definition of a store in a topology. Each task opens its own instance. */
import type { InternalCodec } from '../codec.ts';
import { KeyValueStore, type TableStore } from './key-value-store.ts';
import { SessionStore } from './session-store.ts';
import type { Store, StoreHost } from './store.ts';
import { VersionedStore } from './versioned-store.ts';
import { WindowStore } from './window-store.ts';

export type TopicConfig = Readonly<Record<string, string>>;

/** What an application has chosen for one store. */
export type StoreSettings = {
  readonly cache?: boolean | undefined;
  readonly storage?: 'memory' | 'disk' | undefined;
  /** Further configs of the changelog topic, or false for a store without one. */
  readonly changelog?: TopicConfig | false | undefined;
};

export type StoreIdentity = {
  readonly settings?: StoreSettings | undefined;
  readonly name: string;
  /** The codec of the record key. In a window or session store, it does not encode the window's bounds. */
  readonly keyCodec: InternalCodec;
  readonly valueCodec: InternalCodec;
};

export type StorePlan<Instance extends Store = Store> = StoreIdentity & {
  readonly kind: 'keyValue' | 'versioned' | 'window' | 'session' | 'buffer';
  readonly changelogConfig: TopicConfig;
  /** Whether the record cache may defer the store's updates. */
  isCached: boolean;
  open(host: StoreHost): Instance;
};

/** Java's `windowstore.changelog.additional.retention.ms`, which allows for clock drift. */
const CHANGELOG_MARGIN_MS = 24 * 60 * 60 * 1000;

const COMPACTED: TopicConfig = {
  'cleanup.policy': 'compact',
  'message.timestamp.type': 'CreateTime',
};

function expiring(policy: string, retentionMs: number): TopicConfig {
  const retention = String(retentionMs + CHANGELOG_MARGIN_MS);
  return { ...COMPACTED, 'cleanup.policy': policy, 'retention.ms': retention };
}

export function keyValuePlan(identity: StoreIdentity): StorePlan<KeyValueStore> {
  const open = (host: StoreHost): KeyValueStore => new KeyValueStore(host);
  return { ...identity, kind: 'keyValue', changelogConfig: COMPACTED, isCached: true, open };
}

/** Returns the plan for a table's store. The store is versioned if `historyMs`, the history retention, is given. */
export function tablePlan(identity: StoreIdentity, historyMs?: number): StorePlan<TableStore> {
  if (historyMs === undefined) return keyValuePlan(identity);
  const lag = String(historyMs + CHANGELOG_MARGIN_MS);
  return {
    ...identity,
    kind: 'versioned',
    changelogConfig: { ...COMPACTED, 'min.compaction.lag.ms': lag },
    isCached: false,
    open: (host) => new VersionedStore(host, historyMs),
  };
}

export function windowPlan(
  identity: StoreIdentity,
  endOf: (start: number) => number,
  retentionMs: number,
  hasDuplicates = false,
): StorePlan<WindowStore> {
  return {
    ...identity,
    kind: 'window',
    // A join's changelog keys are unique because of their sequence number, so compaction would remove nothing.
    changelogConfig: expiring(hasDuplicates ? 'delete' : 'compact,delete', retentionMs),
    isCached: !hasDuplicates,
    open: (host) => new WindowStore(host, endOf, retentionMs),
  };
}

export function sessionPlan(identity: StoreIdentity, retentionMs: number): StorePlan<SessionStore> {
  return {
    ...identity,
    kind: 'session',
    changelogConfig: expiring('compact,delete', retentionMs),
    isCached: true,
    open: (host) => new SessionStore(host, retentionMs),
  };
}

export function bufferPlan<Instance extends Store>(
  identity: StoreIdentity,
  open: (host: StoreHost) => Instance,
): StorePlan<Instance> {
  return { ...identity, kind: 'buffer', changelogConfig: COMPACTED, isCached: false, open };
}

/**
 * Reads the configs of Aiven's plug-in (`rsm.config.*`), so that a properties file for Apache Kafka works as it is. A
 * setting without which data would be unreadable or unprotected fails startup. One that only tunes the plug-in is
 * reported as having no effect.
 */

import { findBrokerDefinition } from '../../../protocol/config/config-definitions.ts';
import { ConfigError, defaultConfigValue } from '../../../protocol/config/config-value.ts';
import type { KafkaConfig } from '../config/kafka-config.ts';
import {
  AIVEN_CLASSES,
  metadataTopicSettings,
  pluginInteger,
  STORAGE_MANAGER_KEY,
} from '../config/tiered-storage-config.ts';
import type { KeyScheme } from './object-layout.ts';

export type S3Settings = {
  readonly kind: 's3';
  readonly bucket: string;
  readonly region: string;
  readonly endpoint: string | null;
  readonly isPathStyle: boolean;
  readonly storageClass: string | null;
  readonly partBytes: number;
  /** Whether every upload has a checksum for the store to verify. */
  readonly sendsDigest: boolean;
  /** The simple class name of the credentials provider. */
  readonly provider: string;
  readonly keys: {
    readonly accessKeyId: string;
    readonly secretAccessKey: string;
    readonly sessionToken?: string;
  } | null;
};

export type TierSettings = {
  readonly store: S3Settings | { readonly kind: 'directory'; readonly root: string };
  readonly keyScheme: KeyScheme;
  /** The chunk size in new manifests. Apache Kafka reads a segment in chunks of this size. */
  readonly chunkBytes: number;
  /** The memory for records that were read from the store. */
  readonly cacheBytes: number;
  /** The keys that are set but have no effect. */
  readonly ignoredKeys: readonly string[];
};

const MEBIBYTE = 1024 * 1024;
const PROVIDERS =
  /^(Default|EnvironmentVariable|Profile|WebIdentityTokenFile|Container|InstanceProfile)CredentialsProvider$/;

/** Throws a `ConfigError` that names the invalid or unsupported setting. */
export function readTierSettings(config: KafkaConfig): TierSettings {
  requireClass(config, STORAGE_MANAGER_KEY, AIVEN_CLASSES.manager);
  const metadataKey = 'remote.log.metadata.manager.class.name';
  requireClass(config, metadataKey, defaultConfigValue(findBrokerDefinition(metadataKey)!).text!);
  metadataTopicSettings(config);
  const plugin = new PluginConfig(config);
  if (plugin.boolean('encryption.enabled'))
    plugin.reject('encryption.enabled', 'false: encryption is not supported');
  if ((plugin.text('segment.format') ?? 'kafka').toLowerCase() !== 'kafka')
    plugin.reject('segment.format', 'kafka');
  return {
    store: readStore(plugin),
    keyScheme: {
      prefix: plugin.text('key.prefix') ?? '',
      usesStoredPrefix: /\bOBJECT_PREFIX\b/.test(
        plugin.text('custom.metadata.fields.include') ?? '',
      ),
    },
    chunkBytes: plugin.integer('chunk.size', 1) ?? 4 * MEBIBYTE,
    cacheBytes: readCacheBytes(plugin),
    ignoredKeys: plugin.unreadKeys(),
  };
}

function requireClass(config: KafkaConfig, key: string, supported: string): void {
  const name = config.string(key);
  if (name === supported) return;
  throw new ConfigError(
    key,
    name,
    `${key}: ${name} is not supported, only ${supported}`,
    supported,
  );
}

/** The size of a cache on disk says nothing about the memory that the broker may use. */
function readCacheBytes(plugin: PluginConfig): number {
  const isOnDisk = plugin.peek('fetch.chunk.cache.class')?.endsWith('DiskChunkCache') === true;
  const bytes = isOnDisk ? null : plugin.integer('fetch.chunk.cache.size', -1);
  return bytes === null || bytes === -1 ? 64 * MEBIBYTE : Math.max(bytes, 16 * MEBIBYTE);
}

function readStore(plugin: PluginConfig): TierSettings['store'] {
  const { directory, s3 } = AIVEN_CLASSES;
  const backend = plugin.required('storage.backend.class');
  if (backend === directory) return { kind: 'directory', root: plugin.required('storage.root') };
  if (backend !== s3) plugin.reject('storage.backend.class', `${s3} or ${directory}`);
  const endpoint = plugin.text('storage.s3.endpoint.url');
  if (endpoint !== null && !(/^https?:\/\//.test(endpoint) && URL.canParse(endpoint))) {
    plugin.reject('storage.s3.endpoint.url', 'a URL of the form http://host:port');
  }
  const providerKey = 'storage.aws.credentials.provider.class';
  const provider = plugin.text(providerKey)?.split('.').at(-1) ?? 'DefaultCredentialsProvider';
  if (!PROVIDERS.test(provider))
    plugin.reject(providerKey, 'a standard credentials provider of the AWS SDK');
  if (plugin.text('storage.aws.credentials.file') !== null) {
    plugin.reject(
      'storage.aws.credentials.file',
      'no value: set the keys, or use an AWS profile or role',
    );
  }
  if (plugin.boolean('storage.aws.certificate.check.enabled') === false) {
    plugin.reject(
      'storage.aws.certificate.check.enabled',
      'true: to trust a private CA, set NODE_EXTRA_CA_CERTS',
    );
  }
  return {
    kind: 's3',
    bucket: plugin.required('storage.s3.bucket.name'),
    region: plugin.required('storage.s3.region'),
    endpoint,
    isPathStyle: plugin.boolean('storage.s3.path.style.access.enabled') ?? endpoint !== null,
    storageClass: plugin.text('storage.s3.storage.class'),
    partBytes:
      plugin.integer('storage.s3.multipart.upload.part.size', 5 * MEBIBYTE) ?? 8 * MEBIBYTE,
    sendsDigest: plugin.boolean('storage.aws.checksum.check.enabled') ?? false,
    provider,
    keys: readKeys(plugin),
  };
}

function readKeys(plugin: PluginConfig): S3Settings['keys'] {
  const [idKey, secretKey] = ['storage.aws.access.key.id', 'storage.aws.secret.access.key'];
  if (plugin.text(idKey) === null && plugin.text(secretKey) === null) return null;
  const sessionToken = plugin.text('storage.aws.session.token');
  return {
    accessKeyId: plugin.required(idKey),
    secretAccessKey: plugin.required(secretKey),
    ...(sessionToken !== null && { sessionToken }),
  };
}

/** The configs under the plug-in's prefix, by their names without it. */
class PluginConfig {
  private readonly config: KafkaConfig;
  private readonly prefix: string;
  private readonly readNames: Set<string> = new Set();

  constructor(config: KafkaConfig) {
    this.config = config;
    this.prefix = config.string('remote.log.storage.manager.impl.prefix');
  }

  peek(name: string): string | null {
    return this.config.staticProperties.get(this.prefix + name)?.trim() || null;
  }

  text(name: string): string | null {
    this.readNames.add(name);
    return this.peek(name);
  }

  required(name: string): string {
    const text = this.text(name);
    if (text !== null) return text;
    const key = this.prefix + name;
    throw new ConfigError(key, null, `${key} is required for tiered storage`, 'a non-empty string');
  }

  boolean(name: string): boolean | null {
    const text = this.text(name)?.toLowerCase() ?? null;
    if (text !== null && text !== 'true' && text !== 'false') this.reject(name, 'true or false');
    return text === null ? null : text === 'true';
  }

  integer(name: string, min: number): number | null {
    this.readNames.add(name);
    return pluginInteger(this.config, this.prefix + name, min);
  }

  reject(name: string, valid: string): never {
    const [key, text] = [this.prefix + name, this.peek(name)];
    throw new ConfigError(
      key,
      text,
      `unsupported value "${text}" for ${key}: expected ${valid}`,
      valid,
    );
  }

  /** A switch that is off has no effect in the plug-in either, so it is left out. */
  unreadKeys(): string[] {
    return [...this.config.staticProperties.keys()].filter((key) => {
      const name = key.slice(this.prefix.length);
      return (
        key.startsWith(this.prefix) && !this.readNames.has(name) && this.peek(name) !== 'false'
      );
    });
  }
}

/** Expands `odradek.tier` (`--tier`) to the properties with which Apache Kafka would use the same remote tier. */
import { resolve } from 'node:path';
import { AIVEN_CLASSES, STORAGE_MANAGER_KEY } from '../broker/core/config/tiered-storage-config.ts';
import { ConfigError } from '../protocol/config/config-value.ts';

const TIER_CONFIG = 'odradek.tier';

type Environment = Readonly<Record<string, string | undefined>>;

/** Adds the properties that the user has not set. Throws a `ConfigError` for an invalid location. */
export function applyTier(
  given: Map<string, string>,
  option: string | undefined,
  environment: Environment,
): void {
  const location = option ?? given.get(TIER_CONFIG);
  if (location === undefined) return;
  given.set(TIER_CONFIG, location);
  const add = (key: string, value: string | undefined): void => {
    if (value && !given.has(key)) given.set(key, value);
  };
  add('remote.log.storage.system.enable', 'true');
  add(STORAGE_MANAGER_KEY, AIVEN_CLASSES.manager);
  // The smallest limit that does not force the active segment to roll.
  add('log.local.retention.bytes', '1');
  // With the default, uploaded segments would stay on a small disk for five more minutes.
  add('log.retention.check.interval.ms', '10000');
  for (const [name, value] of Object.entries(storeProperties(location.trim(), environment))) {
    add(`rsm.config.${name}`, value);
  }
}

function storeProperties(location: string, environment: Environment): Environment {
  const [, bucket, path = ''] = /^s3:\/\/([\w.-]+)(?:\/(.*?))?\/*$/.exec(location) ?? [];
  if (bucket !== undefined) {
    return {
      'storage.backend.class': AIVEN_CLASSES.s3,
      'storage.s3.bucket.name': bucket,
      'key.prefix': path && `${path}/`,
      'storage.s3.region':
        environment['AWS_REGION'] || environment['AWS_DEFAULT_REGION'] || 'us-east-1',
      'storage.s3.endpoint.url':
        environment['AWS_ENDPOINT_URL_S3'] || environment['AWS_ENDPOINT_URL'],
    };
  }
  if (location !== '' && !/^\w{2,}:\//.test(location)) {
    return { 'storage.backend.class': AIVEN_CLASSES.directory, 'storage.root': resolve(location) };
  }
  const valid = 's3://bucket/prefix or a directory';
  throw new ConfigError(
    TIER_CONFIG,
    location,
    `invalid remote tier "${location}": expected ${valid}`,
    valid,
  );
}

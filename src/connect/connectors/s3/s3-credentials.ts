/**
 * The credentials of the S3 sink. Keys in the config or the environment need no library. Profiles and roles are resolved
 * by `@aws-sdk/credential-providers`, so that they are found as AWS's own tools find them.
 */
import type * as Sdk from '@aws-sdk/credential-providers';
import { messageOf } from '../../../base/error-message.ts';
import { loadOptionalPackage } from '../../../platform/optional-package.ts';
import { wallMs } from '../../../platform/real-time.ts';
import { ConnectConfigError, ConnectError, RetriableError } from '../../data/errors.ts';
import { isTemporaryStatus } from '../http-request.ts';
import { ROLE_PREFIX, type S3Config } from './s3-settings.ts';

export type S3Credentials = {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
  readonly expiration?: Date;
};

export type CredentialSource = () => Promise<S3Credentials>;

type SdkOptions = { readonly clientConfig: object; readonly ignoreCache: boolean };

/** Temporary credentials are renewed this long before they expire, as in the AWS SDKs. */
const RENEWAL_MS = 300_000;
const STS_TIMEOUT_MS = 30_000;
const NETWORK_ERROR = /^E(CONN|HOST|NET|AI_|PIPE|TIMEDOUT|NOTFOUND)/;

/** Contacts nothing until the result is called. Throws `ConnectConfigError` or `MissingPackageError`. */
export function credentialSourceOf(config: S3Config): CredentialSource {
  const provider = config['s3.credentials.provider.class'].split('.').at(-1)!;
  const keys = configuredKeysOf(config);
  const clientConfig = {
    region: config[`${ROLE_PREFIX}region`] || config['s3.region'],
    requestHandler: { connectionTimeout: STS_TIMEOUT_MS, socketTimeout: STS_TIMEOUT_MS },
  };
  // Without the library's cache of profile files, a renewal or a restarted task sees their changes.
  const options = { clientConfig, ignoreCache: true };
  if (provider.startsWith('AwsAssumeRole')) return renewing(roleOf(config, keys, options));
  if (keys !== null) return async () => keys;
  const variables = environmentKeys();
  if (variables !== null && /^(Default|Environment)/.test(provider)) return async () => variables;
  if (provider.startsWith('Environment')) {
    throw new ConnectConfigError(
      'The S3 sink has no credentials: set the environment variables AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY',
      's3.credentials.provider.class',
    );
  }
  const sdk = loadSdk();
  if (provider.startsWith('Profile')) return renewing(sdk.fromIni(options));
  if (provider.startsWith('WebIdentity')) return renewing(sdk.fromTokenFile(options));
  if (provider.startsWith('Container')) return renewing(sdk.fromHttp({}));
  if (provider.startsWith('InstanceProfile')) return renewing(sdk.fromInstanceMetadata());
  return renewing(sdk.fromNodeProviderChain(options));
}

function loadSdk(): typeof Sdk {
  return loadOptionalPackage(
    '@aws-sdk/credential-providers',
    'the S3 sink has no access keys in its config or environment, and for profiles and roles it',
  );
}

function configuredKeysOf(config: S3Config): S3Credentials | null {
  const { 'aws.access.key.id': accessKeyId, 'aws.secret.access.key': secretAccessKey } = config;
  if (accessKeyId && secretAccessKey) return { accessKeyId, secretAccessKey };
  if (!accessKeyId && !secretAccessKey) return null;
  throw new ConnectConfigError(
    'Set both aws.access.key.id and aws.secret.access.key, or neither',
    'aws.access.key.id',
  );
}

function environmentKeys(): S3Credentials | null {
  const { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey } = process.env;
  if (!accessKeyId || !secretAccessKey) return null;
  const sessionToken = process.env['AWS_SESSION_TOKEN'];
  return { accessKeyId, secretAccessKey, ...(sessionToken && { sessionToken }) };
}

function roleOf(
  config: S3Config,
  keys: S3Credentials | null,
  options: SdkOptions,
): CredentialSource {
  const arn = config[`${ROLE_PREFIX}role.arn`];
  const externalId = config[`${ROLE_PREFIX}role.external.id`];
  if (arn === '')
    throw new ConnectConfigError('Set the ARN of the role to assume', `${ROLE_PREFIX}role.arn`);
  const sdk = loadSdk();
  const given = keys ?? environmentKeys();
  return sdk.fromTemporaryCredentials({
    masterCredentials: given ?? sdk.fromNodeProviderChain(options),
    params: {
      RoleArn: arn,
      RoleSessionName: config[`${ROLE_PREFIX}role.session.name`],
      ...(externalId && { ExternalId: externalId }),
    },
    clientConfig: options.clientConfig,
  });
}

/** Caches credentials until shortly before they expire. A source that has worked once is expected to work again. */
function renewing(source: CredentialSource): CredentialSource {
  let current: S3Credentials | null = null;
  const remainingMs = (): number => (current?.expiration?.getTime() ?? Infinity) - wallMs();
  return async () => {
    if (current !== null && remainingMs() > RENEWAL_MS) return current;
    try {
      current = await source();
      return current;
    } catch (cause) {
      if (current !== null && remainingMs() > 0) return current;
      const message = `The S3 sink has no credentials: ${messageOf(cause)}`;
      if (current !== null || isOutage(cause)) throw new RetriableError(message, { cause });
      throw new ConnectError(
        `${message}. Set aws.access.key.id and aws.secret.access.key, or give the worker an AWS profile or role`,
        { cause },
      );
    }
  };
}

function isOutage(error: unknown): boolean {
  const {
    name,
    code = '',
    $metadata,
  } = error as NodeJS.ErrnoException & { $metadata?: { httpStatusCode?: number } };
  return (
    /^(Timeout|Throttling)/.test(name) ||
    NETWORK_ERROR.test(code) ||
    isTemporaryStatus($metadata?.httpStatusCode ?? 0)
  );
}

/**
 * The credentials of an S3 client. Keys in the config or the environment need no library. Profiles and roles are
 * resolved by `@aws-sdk/credential-providers`, so that they are found as AWS's own tools find them.
 */
import type * as Sdk from '@aws-sdk/credential-providers';
import { messageOf } from '../base/error-message.ts';
import { isTemporaryStatus, type NewError } from '../http/storage-request.ts';
import { loadOptionalPackage } from '../platform/optional-package.ts';
import { wallMs } from '../platform/real-time.ts';

export type S3Credentials = {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
  readonly expiration?: Date;
};

export type CredentialSource = () => Promise<S3Credentials>;

export type CredentialOptions = {
  /** The simple name of a credentials provider class of the AWS SDK for Java, such as `ProfileCredentialsProvider`. */
  readonly provider: string;
  /** The keys in the config. They take precedence over the provider. */
  readonly keys: S3Credentials | null;
  /** The role to assume with the other credentials. */
  readonly role: {
    readonly arn: string;
    readonly sessionName: string;
    readonly externalId: string | null;
  } | null;
  /** The region of STS. */
  readonly region: string;
  /** The subject of error messages, such as `the S3 sink`. */
  readonly neededBy: string;
  /** What to do if no credentials are found. */
  readonly advice: string;
  readonly newError: NewError;
};

/** Temporary credentials are renewed this long before they expire, as in the AWS SDKs. */
const RENEWAL_MS = 300_000;
const STS_TIMEOUT_MS = 30_000;
const NETWORK_ERROR = /^E(CONN|HOST|NET|AI_|PIPE|TIMEDOUT|NOTFOUND)/;

/**
 * Contacts nothing until the result is called. Returns null if the provider reads only the environment, and that has no
 * keys. Throws `MissingPackageError`.
 */
export function findCredentialSource(options: CredentialOptions): CredentialSource | null {
  const { provider, keys, role, region, neededBy } = options;
  const variables = environmentKeys();
  if (role === null) {
    if (keys !== null) return async () => keys;
    if (variables !== null && /^(Default|Environment)/.test(provider)) return async () => variables;
    if (provider.startsWith('Environment')) return null;
  }
  const sdk = loadOptionalPackage<typeof Sdk>(
    '@aws-sdk/credential-providers',
    `${neededBy} has no access keys in its config or environment, and for profiles and roles it`,
  );
  const clientConfig = {
    region,
    requestHandler: { connectionTimeout: STS_TIMEOUT_MS, socketTimeout: STS_TIMEOUT_MS },
  };
  // Without the library's cache of profile files, a renewal or a restarted task sees their changes.
  const sdkOptions = { clientConfig, ignoreCache: true };
  const sourceOf = (): CredentialSource => {
    if (role !== null) {
      return sdk.fromTemporaryCredentials({
        masterCredentials: keys ?? variables ?? sdk.fromNodeProviderChain(sdkOptions),
        params: {
          RoleArn: role.arn,
          RoleSessionName: role.sessionName,
          ...(role.externalId && { ExternalId: role.externalId }),
        },
        clientConfig,
      });
    }
    if (provider.startsWith('Profile')) return sdk.fromIni(sdkOptions);
    if (provider.startsWith('WebIdentity')) return sdk.fromTokenFile(sdkOptions);
    if (provider.startsWith('Container')) return sdk.fromHttp({});
    if (provider.startsWith('InstanceProfile')) return sdk.fromInstanceMetadata();
    return sdk.fromNodeProviderChain(sdkOptions);
  };
  return renewing(sourceOf(), options);
}

function environmentKeys(): S3Credentials | null {
  const { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey } = process.env;
  if (!accessKeyId || !secretAccessKey) return null;
  const sessionToken = process.env['AWS_SESSION_TOKEN'];
  return { accessKeyId, secretAccessKey, ...(sessionToken && { sessionToken }) };
}

/** Caches credentials until shortly before they expire. A source that has worked once is expected to work again. */
function renewing(
  source: CredentialSource,
  { neededBy, advice, newError }: CredentialOptions,
): CredentialSource {
  let current: S3Credentials | null = null;
  const remainingMs = (): number => (current?.expiration?.getTime() ?? Infinity) - wallMs();
  return async () => {
    if (current !== null && remainingMs() > RENEWAL_MS) return current;
    try {
      current = await source();
      return current;
    } catch (cause) {
      if (current !== null && remainingMs() > 0) return current;
      const message = `${neededBy[0]!.toUpperCase()}${neededBy.slice(1)} has no credentials: ${messageOf(cause)}`;
      if (current !== null || isOutage(cause)) throw newError(message, true, { cause });
      throw newError(`${message}. ${advice}`, false, { cause });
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

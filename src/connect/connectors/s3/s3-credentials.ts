/** The credential settings of the S3 sink. */
import {
  type CredentialOptions,
  type CredentialSource,
  findCredentialSource,
  type S3Credentials,
} from '../../../s3/s3-credentials.ts';
import { ConnectConfigError } from '../../data/errors.ts';
import { newConnectError } from '../http-request.ts';
import { ROLE_PREFIX, type S3Config } from './s3-settings.ts';

/** Contacts nothing until the result is called. Throws `ConnectConfigError` or `MissingPackageError`. */
export function credentialSourceOf(config: S3Config): CredentialSource {
  const provider = config['s3.credentials.provider.class'].split('.').at(-1)!;
  const source = findCredentialSource({
    provider,
    keys: configuredKeysOf(config),
    role: provider.startsWith('AwsAssumeRole') ? roleOf(config) : null,
    region: config[`${ROLE_PREFIX}region`] || config['s3.region'],
    neededBy: 'the S3 sink',
    advice:
      'Set aws.access.key.id and aws.secret.access.key, or give the worker an AWS profile or role',
    newError: newConnectError,
  });
  if (source !== null) return source;
  throw new ConnectConfigError(
    'The S3 sink has no credentials: set the environment variables AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY',
    's3.credentials.provider.class',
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

function roleOf(config: S3Config): CredentialOptions['role'] {
  const arn = config[`${ROLE_PREFIX}role.arn`];
  if (arn === '')
    throw new ConnectConfigError('Set the ARN of the role to assume', `${ROLE_PREFIX}role.arn`);
  return {
    arn,
    sessionName: config[`${ROLE_PREFIX}role.session.name`],
    externalId: config[`${ROLE_PREFIX}role.external.id`],
  };
}

/** The settings of Confluent's S3 sink, as of its release 12.1. */
import {
  atLeast,
  between,
  type ConfigDefinition,
  defineConfig,
  setting,
  tuning,
  unsupported,
} from '../../data/config.ts';
import { checkHttpUrl } from '../http-request.ts';
import {
  RETRIES_WITHOUT_LIMIT,
  STORAGE_SETTINGS,
  STORAGE_TUNING,
  type StorageConfig,
} from '../storage/storage-settings.ts';

export type S3Config = StorageConfig & {
  readonly 's3.bucket.name': string;
  readonly 's3.region': string;
  readonly 'store.url': string | null;
  readonly 's3.path.style.access.enabled': boolean;
  readonly 'aws.access.key.id': string;
  readonly 'aws.secret.access.key': string | null;
  readonly 's3.credentials.provider.class': string;
  readonly 's3.credentials.provider.sts.role.arn': string;
  readonly 's3.credentials.provider.sts.role.session.name': string;
  readonly 's3.credentials.provider.sts.role.external.id': string | null;
  readonly 's3.credentials.provider.sts.region': string;
  readonly 'format.class': string;
  readonly 'schema.compatibility': 'NONE' | 'BACKWARD' | 'FORWARD' | 'FULL';
  readonly 'rotate.file.on.partition.change': boolean;
  readonly 'partitioner.max.open.files': number;
  readonly 'behavior.on.null.values': 'fail' | 'ignore';
  readonly 'report.null.values.to.dlq': boolean;
  readonly 's3.compression.type': 'none' | 'gzip';
  readonly 's3.compression.level': number;
  readonly 'json.decimal.format': 'BASE64' | 'NUMERIC';
  readonly 'format.bytearray.extension': string;
  readonly 's3.part.size': number;
  readonly 's3.send.digest': boolean;
  readonly 's3.ssea.name': string;
  readonly 's3.sse.kms.key.id': string;
  readonly 's3.acl.canned': string | null;
};

export const ROLE_PREFIX = 's3.credentials.provider.sts.';
const FORMATS = [
  'json.JsonFormat',
  'avro.AvroFormat',
  'parquet.ParquetFormat',
  'bytearray.ByteArrayFormat',
];
const STORAGE_CLASS = 'io.confluent.connect.s3.storage.S3Storage';
/** The classes of the AWS SDK for Java 1 and 2, and Confluent's for a role. */
const PROVIDERS = [
  ...[
    'DefaultAWSCredentialsProviderChain',
    'EnvironmentVariableCredentialsProvider',
    'profile.ProfileCredentialsProvider',
    'WebIdentityTokenCredentialsProvider',
    'ContainerCredentialsProvider',
    'InstanceProfileCredentialsProvider',
  ].map((name) => `com.amazonaws.auth.${name}`),
  ...[
    'Default',
    'EnvironmentVariable',
    'Profile',
    'WebIdentityTokenFile',
    'Container',
    'InstanceProfile',
  ].map((name) => `software.amazon.awssdk.auth.credentials.${name}CredentialsProvider`),
  'io.confluent.connect.s3.auth.AwsAssumeRoleCredentialsProvider',
];
const ACLS = [
  'private',
  'public-read',
  'public-read-write',
  'authenticated-read',
  'bucket-owner-read',
  'bucket-owner-full-control',
];
const OFF = setting.boolean({ default: false });
const NO_PROXY = 'It applies only with s3.proxy.url, which is refused.';
const NO_TAGS = 'It applies only with s3.object.tagging, which is refused.';
const BUFFERS = 'Buffers grow as needed, within a budget for the process.';

export const S3_CONFIG: ConfigDefinition<S3Config> = defineConfig(
  {
    's3.bucket.name': setting.string({
      importance: 'HIGH',
      check: (name) =>
        /^[A-Za-z0-9][\w.-]*$/.test(name) ? undefined : 'Expected the name of a bucket',
      doc: 'The bucket.',
    }),
    's3.region': setting.string({
      default: 'us-west-2',
      check: checkRegion,
      doc: 'The region of the bucket.',
    }),
    'store.url': setting.string({
      default: null,
      importance: 'HIGH',
      check: (url) => (url === '' ? undefined : checkHttpUrl(url)),
      doc: 'The endpoint of an S3-compatible server. Default: AWS.',
    }),
    's3.path.style.access.enabled': setting.boolean({
      default: true,
      doc: 'Whether the bucket is in the path or in the host name.',
    }),
    'aws.access.key.id': setting.string({
      default: '',
      doc: 'The access key. Default: AWS_ACCESS_KEY_ID.',
    }),
    'aws.secret.access.key': setting.password({
      default: null,
      doc: 'The secret key. Default: AWS_SECRET_ACCESS_KEY.',
    }),
    's3.credentials.provider.class': setting.choice(PROVIDERS, {
      default: PROVIDERS[0]!,
      doc: 'Where credentials are found if the config has no keys, or the provider that assumes a role.',
    }),
    's3.credentials.provider.sts.role.arn': setting.string({
      default: '',
      doc: 'The role that AwsAssumeRoleCredentialsProvider assumes.',
    }),
    's3.credentials.provider.sts.role.session.name': setting.string({
      default: 'odradek',
      doc: "The name of the role's session.",
    }),
    's3.credentials.provider.sts.role.external.id': setting.password({
      default: null,
      doc: 'The external id that the role requires.',
    }),
    's3.credentials.provider.sts.region': setting.string({
      default: '',
      check: (name) => (name === '' ? undefined : checkRegion(name)),
      doc: 'The region of STS. Default: s3.region.',
    }),
    'storage.class': setting.choice([STORAGE_CLASS], {
      default: STORAGE_CLASS,
      doc: 'The only storage class.',
    }),
    'format.class': setting.choice(
      FORMATS.map((name) => `io.confluent.connect.s3.format.${name}`),
      {
        importance: 'HIGH',
        doc: 'The format of the files.',
      },
    ),
    ...STORAGE_SETTINGS,
    'schema.compatibility': setting.choice(['NONE', 'BACKWARD', 'FORWARD', 'FULL'], {
      default: 'NONE',
      ignoreCase: true,
      doc: 'Which changes of the schema start a new file.',
    }),
    'rotate.file.on.partition.change': setting.boolean({
      default: true,
      doc: 'With rotate.interval.ms, whether a record for another directory commits the open files.',
    }),
    'behavior.on.null.values': setting.choice(['fail', 'ignore'], {
      default: 'fail',
      ignoreCase: true,
      doc: 'What a tombstone does.',
    }),
    'report.null.values.to.dlq': setting.boolean({
      default: true,
      doc: 'Whether an ignored tombstone goes to the dead letter queue.',
    }),
    's3.compression.type': setting.choice(['none', 'gzip'], {
      default: 'none',
      doc: 'The compression of JSON and byte array files.',
    }),
    's3.compression.level': setting.int({
      default: -1,
      check: between(-1, 9),
      doc: 'The level of gzip.',
    }),
    'json.decimal.format': setting.choice(['BASE64', 'NUMERIC'], {
      default: 'BASE64',
      ignoreCase: true,
      doc: 'How JSON files show decimals.',
    }),
    'format.bytearray.extension': setting.string({
      default: '.bin',
      check: (text) => (text.includes('/') ? 'The extension must not contain a slash' : undefined),
      doc: 'The extension of byte array files.',
    }),
    'format.bytearray.separator': setting.string({
      default: null,
      doc: 'The text after each record of a byte array file. Default: a line feed.',
    }),
    's3.part.size': setting.int({
      default: 25 << 20,
      check: between(5 << 20, 2 ** 31 - 1),
      doc: 'The size of the parts of a multipart upload.',
    }),
    's3.ssea.name': setting.choice(['', 'AES256', 'aws:kms'], {
      default: '',
      doc: 'The server-side encryption.',
    }),
    's3.sse.kms.key.id': setting.string({ default: '', doc: 'The key for aws:kms encryption.' }),
    's3.acl.canned': setting.choice(ACLS, { default: null, doc: 'The canned ACL of new objects.' }),
    's3.send.digest': setting.boolean({
      default: false,
      doc: 'Whether uploads have a Content-MD5 header, which a bucket with Object Lock requires.',
    }),
    's3.sse.customer.key': unsupported(setting.password({ default: null }), 'Use s3.ssea.name.'),
    's3.proxy.url': unsupported(
      setting.string({ default: '' }),
      'The worker must reach S3 directly.',
    ),
    's3.object.tagging': unsupported(OFF, 'Objects are written without tags.'),
    's3.wan.mode': unsupported(
      OFF,
      'Set store.url=https://s3-accelerate.amazonaws.com and s3.path.style.access.enabled=false.',
    ),
    'store.kafka.keys': unsupported(OFF, 'Only values are written.'),
    'store.kafka.headers': unsupported(OFF, 'Only values are written.'),
    'enable.conditional.writes': unsupported(
      OFF,
      'A file that is written again replaces its object.',
    ),
    's3.schema.partition.affix.type': unsupported(
      setting.string({ default: 'NONE' }),
      'Use a topic for each schema.',
    ),
    'partitioner.max.open.files': setting.int({
      default: -1,
      check: atLeast(-1),
      doc: 'A record for a new directory commits the files of its Kafka partition if this many are open.',
    }),
    's3.part.retries': tuning(setting.int({ default: 3 }), RETRIES_WITHOUT_LIMIT),
    's3.retry.backoff.ms': tuning(setting.long({ default: 200 }), RETRIES_WITHOUT_LIMIT),
    's3.http.send.expect.continue': tuning(
      setting.boolean({ default: true }),
      'It only saves sending the body of a request that fails.',
    ),
    's3.elastic.buffer.enable': tuning(OFF, BUFFERS),
  },
  {
    tuning: {
      ...STORAGE_TUNING,
      'shutdown.timeout.ms':
        "It limits the HDFS sink's wait for Hive, and Confluent's S3 sink ignores it too.",
      's3.elastic.buffer.init.capacity': BUFFERS,
      'max.write.duration.ms':
        'It keeps a Java task within max.poll.interval.ms, which this consumer does not have.',
      'max.files.scan.limit': 'It applies only with enable.conditional.writes, which is refused.',
      'tombstone.encoded.partition':
        'It applies only with behavior.on.null.values=write, which is refused.',
      'keys.format.class': 'It applies only with store.kafka.keys, which is refused.',
      'headers.format.class': 'It applies only with store.kafka.headers, which is refused.',
      's3.object.tagging.key.value.pairs': NO_TAGS,
      's3.object.behavior.on.tagging.error': NO_TAGS,
      's3.proxy.user': NO_PROXY,
      's3.proxy.password': NO_PROXY,
    },
    foreign: ['max.retries', 'reporter.*'],
    unsupported: {
      's3.credentials.provider.sts.aws.*':
        'Give the keys that assume the role as aws.access.key.id and aws.secret.access.key.',
    },
  },
);

function checkRegion(name: string): string | undefined {
  return /^[\w-]+$/.test(name) ? undefined : 'Expected the name of a region';
}

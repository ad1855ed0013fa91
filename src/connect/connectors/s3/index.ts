/** Confluent's S3 sink. It takes credentials from its config or the environment, and never from a metadata service. */
import {
  between,
  type ConfigOf,
  defineConfig,
  setting,
  tuning,
  unsupported,
} from '../../data/config.ts';
import { ConnectConfigError, DataError, RetriableError } from '../../data/errors.ts';
import type { Plugin, SinkPlugin } from '../../data/plugin.ts';
import { checkHttpUrl } from '../http-request.ts';
import { avroFileFormat } from '../storage/avro-file.ts';
import { bytesFormat, type FileFormat, jsonLinesFormat } from '../storage/file-format.ts';
import { parquetFormat } from '../storage/parquet-file.ts';
import type { RotationRules } from '../storage/partition-writer.ts';
import { partitionerOf } from '../storage/partitioner.ts';
import { STORAGE_SETTINGS } from '../storage/storage-settings.ts';
import { fileNameOf, problemsOf, StorageTask, scheduleOf } from '../storage/storage-task.ts';
import { S3Client, type S3Credentials, type S3Options } from './s3-client.ts';
import { S3Store } from './s3-store.ts';

const FORMATS = [
  'json.JsonFormat',
  'avro.AvroFormat',
  'parquet.ParquetFormat',
  'bytearray.ByteArrayFormat',
];
const STORAGE_CLASS = 'io.confluent.connect.s3.storage.S3Storage';
/** The providers that read the environment. Those that ask a metadata or token service are rejected. */
const PROVIDERS = [
  'com.amazonaws.auth.DefaultAWSCredentialsProviderChain',
  'com.amazonaws.auth.EnvironmentVariableCredentialsProvider',
  'software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider',
  'software.amazon.awssdk.auth.credentials.EnvironmentVariableCredentialsProvider',
];
const ACLS = [
  'private',
  'public-read',
  'public-read-write',
  'authenticated-read',
  'bucket-owner-read',
  'bucket-owner-full-control',
];
/** S3 limits a key to 1024 bytes. The rest is left for the file name. */
const DIRECTORY_BYTES_MAX = 700;
const OFF = unsupported(setting.boolean({ default: false }));

const config = defineConfig({
  's3.bucket.name': setting.string({
    importance: 'HIGH',
    check: (name) =>
      /^[A-Za-z0-9][\w.-]*$/.test(name) ? undefined : 'Expected the name of a bucket',
    doc: 'The bucket.',
  }),
  's3.region': setting.string({
    default: 'us-west-2',
    check: (name) => (/^[\w-]+$/.test(name) ? undefined : 'Expected the name of a region'),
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
    doc: 'Each of these reads the environment.',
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
  's3.sse.customer.key': unsupported(setting.password({ default: null })),
  's3.proxy.url': unsupported(setting.string({ default: '' })),
  's3.object.tagging': OFF,
  's3.wan.mode': OFF,
  'store.kafka.keys': OFF,
  'store.kafka.headers': OFF,
  'enable.conditional.writes': OFF,
  's3.schema.partition.affix.type': unsupported(setting.string({ default: 'NONE' })),
  'partitioner.max.open.files': unsupported(setting.int({ default: -1 })),
  's3.part.retries': tuning(setting.int({ default: 3 })),
  's3.retry.backoff.ms': tuning(setting.long({ default: 200 })),
  's3.http.send.expect.continue': tuning(setting.boolean({ default: true })),
  's3.elastic.buffer.enable': tuning(setting.boolean({ default: false })),
});
type Config = ConfigOf<typeof config>;

function formatOf(settings: Config): FileFormat {
  const name = settings['format.class'].split('.').at(-1);
  const level =
    settings['s3.compression.type'] === 'gzip' ? settings['s3.compression.level'] : null;
  if (name === 'JsonFormat') return jsonLinesFormat(settings['json.decimal.format'], level);
  if (name === 'ByteArrayFormat') {
    // The unparsed value is used, because parsing trims a separator such as a tab.
    return bytesFormat(
      settings['format.bytearray.extension'],
      settings.originals['format.bytearray.separator'] ?? '\n',
      level,
    );
  }
  if (level === null)
    return name === 'AvroFormat' ? avroFileFormat(settings) : parquetFormat(settings);
  throw new ConnectConfigError(
    `s3.compression.type does not apply to ${name}: use avro.codec or parquet.codec`,
    's3.compression.type',
  );
}

function rulesOf(settings: Config): RotationRules {
  const partitioner = partitionerOf(settings);
  const hasInterval = settings['rotate.interval.ms'] > 0 && partitioner.timestampOf !== null;
  if (/(^|\/)\.\.?(\/|$)/.test(settings['topics.dir']))
    throw new ConnectConfigError('topics.dir must not contain . or ..', 'topics.dir');
  return {
    format: formatOf(settings),
    partitioner,
    compatibility: settings['schema.compatibility'],
    flushSize: settings['flush.size'],
    intervalMs: hasInterval ? settings['rotate.interval.ms'] : Infinity,
    rotatesWhenIdle: false,
    rotatesOnNewDirectory: hasInterval && settings['rotate.file.on.partition.change'],
    nextScheduled: scheduleOf(settings),
    checkDirectory(directory) {
      if (Buffer.byteLength(settings['topics.dir'] + directory) <= DIRECTORY_BYTES_MAX) return;
      throw new DataError(
        `The directory of the record is longer than ${DIRECTORY_BYTES_MAX} bytes`,
      );
    },
  };
}

function credentialsOf(settings: Config): S3Credentials {
  const [accessKeyId, secretAccessKey] = [
    settings['aws.access.key.id'],
    settings['aws.secret.access.key'],
  ];
  if (accessKeyId && secretAccessKey) return { accessKeyId, secretAccessKey };
  const {
    AWS_ACCESS_KEY_ID: id,
    AWS_SECRET_ACCESS_KEY: secret,
    AWS_SESSION_TOKEN: sessionToken,
  } = process.env;
  if (id && secret && !accessKeyId && !secretAccessKey) {
    return { accessKeyId: id, secretAccessKey: secret, ...(sessionToken && { sessionToken }) };
  }
  throw new ConnectConfigError(
    'The S3 sink has no credentials: set both aws.access.key.id and aws.secret.access.key, or the environment ' +
      'variables AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. Profiles and instance roles are not used.',
    'aws.access.key.id',
  );
}

function clientOptionsOf(settings: Config): S3Options {
  const {
    's3.bucket.name': bucket,
    's3.region': region,
    's3.ssea.name': encryption,
    's3.sse.kms.key.id': keyId,
    's3.acl.canned': acl,
  } = settings;
  const { protocol, host, pathname } = new URL(
    settings['store.url'] || `https://s3.${region}.amazonaws.com`,
  );
  const path = pathname.replace(/\/+$/, '');
  const bucketUrl = settings['s3.path.style.access.enabled']
    ? `${protocol}//${host}${path}/${bucket}`
    : `${protocol}//${bucket}.${host}${path}`;
  if (!URL.canParse(bucketUrl))
    throw new ConnectConfigError(
      'A store.url with an IP address needs path-style access',
      'store.url',
    );
  const objectHeaders = {
    ...(encryption !== '' && { 'x-amz-server-side-encryption': encryption }),
    ...(encryption === 'aws:kms' &&
      keyId !== '' && { 'x-amz-server-side-encryption-aws-kms-key-id': keyId }),
    ...(acl !== null && { 'x-amz-acl': acl }),
  };
  return { bucketUrl, region, objectHeaders, credentials: credentialsOf(settings) };
}

const s3Sink: SinkPlugin<Config> = {
  kind: 'sink',
  className: 'io.confluent.connect.s3.S3SinkConnector',
  taskClassName: 'io.confluent.connect.s3.S3SinkTask',
  version: '10.6.0',
  config,
  validate: async (settings) => [
    ...problemsOf(() => rulesOf(settings)),
    ...problemsOf(() => new S3Client(clientOptionsOf(settings))),
  ],
  async create(settings, context) {
    const rules = rulesOf(settings);
    if (settings['rotate.interval.ms'] > 0 && rules.intervalMs === Infinity) {
      context.log.warn(
        'rotate.interval.ms has no effect without a time-based partitioner: use rotate.schedule.interval.ms',
      );
    }
    const client = new S3Client(clientOptionsOf(settings), context.signal);
    await client.checkBucket().catch((error) => {
      // The task starts during an outage too, and waits at its first upload.
      if (!(error instanceof RetriableError)) throw error;
      context.log.warn(error.message);
    });
    const prefix = settings['topics.dir'] === '' ? '' : `${settings['topics.dir']}/`;
    return new StorageTask(
      {
        rules,
        partBytes: settings['s3.part.size'],
        ignoresTombstones: settings['behavior.on.null.values'] === 'ignore',
        openPartition: async (partition) =>
          new S3Store(
            client,
            (file) =>
              `${prefix}${file.directory}/${fileNameOf(settings, partition, file.firstOffset)}${rules.format.extension}`,
          ),
      },
      context,
    );
  },
};

const plugins: readonly Plugin[] = [s3Sink];
export default plugins;

/** Confluent's S3 sink. */

import { bucketUrlOf, S3Client, type S3Options } from '../../../s3/s3-client.ts';
import { ConnectConfigError, DataError, RetriableError } from '../../data/errors.ts';
import type { Plugin, SinkPlugin } from '../../data/plugin.ts';
import { newConnectError } from '../http-request.ts';
import { avroFileFormat } from '../storage/avro-file.ts';
import { bytesFormat, type FileFormat, jsonLinesFormat } from '../storage/file-format.ts';
import { parquetFormat } from '../storage/parquet-file.ts';
import type { RotationRules } from '../storage/partition-writer.ts';
import { partitionerOf } from '../storage/partitioner.ts';
import { fileNameOf, problemsOf, StorageTask, scheduleOf } from '../storage/storage-task.ts';
import { credentialSourceOf } from './s3-credentials.ts';
import { S3_CONFIG, type S3Config } from './s3-settings.ts';
import { S3Store } from './s3-store.ts';

/** S3 limits a key to 1024 bytes. The rest is left for the file name. */
const DIRECTORY_BYTES_MAX = 700;

function formatOf(settings: S3Config): FileFormat {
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

function rulesOf(settings: S3Config): RotationRules {
  const partitioner = partitionerOf(settings);
  const hasInterval = settings['rotate.interval.ms'] > 0 && partitioner.timestampOf !== null;
  const openFilesMax = settings['partitioner.max.open.files'];
  if (/(^|\/)\.\.?(\/|$)/.test(settings['topics.dir']))
    throw new ConnectConfigError('topics.dir must not contain . or ..', 'topics.dir');
  return {
    format: formatOf(settings),
    partitioner,
    compatibility: settings['schema.compatibility'],
    flushSize: settings['flush.size'],
    intervalMs: hasInterval ? settings['rotate.interval.ms'] : Infinity,
    rotatesWhenIdle: false,
    openFilesMax:
      hasInterval && settings['rotate.file.on.partition.change']
        ? 1
        : openFilesMax > 0
          ? openFilesMax
          : Infinity,
    nextScheduled: scheduleOf(settings),
    checkDirectory(directory) {
      if (Buffer.byteLength(settings['topics.dir'] + directory) <= DIRECTORY_BYTES_MAX) return;
      throw new DataError(
        `The directory of the record is longer than ${DIRECTORY_BYTES_MAX} bytes`,
      );
    },
  };
}

function clientOptionsOf(settings: S3Config): S3Options {
  const {
    's3.bucket.name': bucket,
    's3.region': region,
    's3.ssea.name': encryption,
    's3.sse.kms.key.id': keyId,
    's3.acl.canned': acl,
  } = settings;
  const isPathStyle = settings['s3.path.style.access.enabled'];
  const endpoint = settings['store.url'];
  if (bucketUrlOf(bucket, region, endpoint, isPathStyle) === null)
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
  const sendsDigest = settings['s3.send.digest'];
  return {
    bucketUrlIn: (it) => bucketUrlOf(bucket, it, endpoint, isPathStyle)!,
    region,
    objectHeaders,
    sendsDigest,
    credentials: credentialSourceOf(settings),
    neededBy: 'the S3 sink connector',
    newError: newConnectError,
  };
}

const s3Sink: SinkPlugin<S3Config> = {
  kind: 'sink',
  className: 'io.confluent.connect.s3.S3SinkConnector',
  taskClassName: 'io.confluent.connect.s3.S3SinkTask',
  version: '10.6.0',
  config: S3_CONFIG,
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
    if (settings['s3.sse.kms.key.id'] !== '' && settings['s3.ssea.name'] !== 'aws:kms')
      context.log.warn('s3.sse.kms.key.id has no effect without s3.ssea.name=aws:kms');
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
        onTombstone:
          settings['behavior.on.null.values'] === 'fail'
            ? 'reject'
            : settings['report.null.values.to.dlq']
              ? 'skip'
              : 'omit',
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

/** The settings that Confluent's S3 and HDFS sinks share. */
import {
  atLeast,
  between,
  type ParsedConfig,
  type Setting,
  setting,
  tuning,
  unsupported,
} from '../../data/config.ts';

const PARTITIONERS = ['Default', 'Field', 'TimeBased', 'Daily', 'Hourly'].flatMap((name) => {
  return ['storage', 'hdfs'].map(
    (folder) => `io.confluent.connect.${folder}.partitioner.${name}Partitioner`,
  );
});

type StorageValues = {
  'flush.size': number;
  'rotate.interval.ms': number;
  'rotate.schedule.interval.ms': number;
  'topics.dir': string;
  'directory.delim': string;
  'file.delim': string;
  'filename.offset.zero.pad.width': number;
  'partitioner.class': string;
  'partition.field.name': readonly string[];
  'partition.duration.ms': number;
  'path.format': string;
  locale: string;
  timezone: string;
  'timestamp.extractor': 'Wallclock' | 'Record' | 'RecordField';
  'timestamp.field': string;
  'avro.codec': 'null' | 'deflate' | 'snappy';
  'parquet.codec': 'none' | 'uncompressed' | 'snappy' | 'gzip';
  'connect.meta.data': boolean;
  'enhanced.avro.schema.support': boolean;
  'allow.optional.map.keys': boolean;
  'retry.backoff.ms': number;
  'schemas.cache.config': number;
};
type StorageSettings = { readonly [Name in keyof StorageValues]: Setting<StorageValues[Name]> };
export type StorageConfig = ParsedConfig<StorageSettings>;

export const RETRIES_WITHOUT_LIMIT =
  "The task retries without a limit, as Confluent's does after these attempts.";
const CACHE = 'It is the size of a cache.';

/** The settings without effect that both sinks have, and those of their earlier releases. */
export const STORAGE_TUNING: Readonly<Record<string, string>> = {
  'schema.cache.size': CACHE,
  'schema.generator.class':
    "It applies only to Hive tables, and Confluent's connector has ignored it since release 4.0.",
  'confluent.license': 'Odradek needs no license.',
  'confluent.topic*': 'Odradek needs no license topic.',
};

export const STORAGE_SETTINGS: StorageSettings = {
  'flush.size': setting.int({
    importance: 'HIGH',
    check: atLeast(1),
    doc: 'The number of records of a Kafka partition after which its open files are committed.',
  }),
  'rotate.interval.ms': setting.long({
    default: -1,
    importance: 'HIGH',
    doc: "Commits the open files when a record's timestamp is this much later than the first record's.",
  }),
  'rotate.schedule.interval.ms': setting.long({
    default: -1,
    doc: 'Commits the open files at this interval of wall-clock time, counted from midnight in the timezone.',
  }),
  'topics.dir': setting.string({
    default: 'topics',
    importance: 'HIGH',
    doc: 'The top-level directory.',
  }),
  'directory.delim': unsupported(
    setting.string({ default: '/' }),
    'Directories are separated by a slash.',
  ),
  'file.delim': setting.string({
    default: '+',
    check: (text) => (text.includes('/') ? 'The delimiter must not contain a slash' : undefined),
    doc: 'The separator of topic, partition and offset in a file name.',
  }),
  'filename.offset.zero.pad.width': setting.int({
    default: 10,
    check: between(0, 100),
    doc: 'The minimum number of digits of an offset in a file name.',
  }),
  'partitioner.class': setting.choice(PARTITIONERS, {
    default: PARTITIONERS[0]!,
    importance: 'HIGH',
    doc: 'Chooses the directory of each record.',
  }),
  'partition.field.name': setting.list({
    default: [],
    doc: 'The fields by which FieldPartitioner partitions.',
  }),
  'partition.duration.ms': setting.long({
    default: -1,
    doc: 'The time that a directory of TimeBasedPartitioner covers.',
  }),
  'path.format': setting.string({
    default: '',
    doc: 'The Joda-Time pattern of the directories of TimeBasedPartitioner.',
  }),
  locale: setting.string({ default: '', doc: 'The locale of path.format.' }),
  timezone: setting.string({
    default: '',
    doc: 'The time zone of path.format and rotate.schedule.interval.ms.',
  }),
  'timestamp.extractor': setting.choice(['Wallclock', 'Record', 'RecordField'], {
    default: 'Wallclock',
    doc: 'The source of the timestamp for the time-based partitioners.',
  }),
  'timestamp.field': setting.string({
    default: 'timestamp',
    doc: 'The field that RecordField reads. Dots separate nested fields.',
  }),
  'avro.codec': setting.choice(['null', 'deflate', 'snappy'], {
    default: 'null',
    doc: 'The compression of Avro files.',
  }),
  'parquet.codec': setting.choice(['none', 'uncompressed', 'snappy', 'gzip'], {
    default: 'snappy',
    ignoreCase: true,
    doc: 'The compression of Parquet files.',
  }),
  'connect.meta.data': setting.boolean({
    default: true,
    doc: 'Whether Avro schemas have connect.* properties.',
  }),
  'enhanced.avro.schema.support': setting.boolean({
    default: true,
    doc: 'Whether Avro files keep enums.',
  }),
  'allow.optional.map.keys': unsupported(
    setting.boolean({ default: false }),
    'Give the map required keys.',
  ),
  'retry.backoff.ms': tuning(
    setting.long({ default: 5000 }),
    'The task retries without a limit, after 0.1 to 5 seconds.',
  ),
  'schemas.cache.config': tuning(setting.int({ default: 1000 }), CACHE),
};

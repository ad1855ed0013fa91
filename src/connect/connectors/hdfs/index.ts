/** Confluent's HDFS sinks, over WebHDFS. */
import { userInfo } from 'node:os';
import { posix } from 'node:path';
import { kerberosFilePath } from '../../../protocol/sasl/login-modules.ts';
import {
  atLeast,
  type ConfigOf,
  defineConfig,
  setting,
  tuning,
  unsupported,
} from '../../data/config.ts';
import { ConnectConfigError, ConnectError, DataError } from '../../data/errors.ts';
import type { Plugin, SinkPlugin } from '../../data/plugin.ts';
import type { TopicPartition } from '../../data/record.ts';
import { checkHttpUrl } from '../http-request.ts';
import { avroFileFormat } from '../storage/avro-file.ts';
import { type FileFormat, jsonLinesFormat } from '../storage/file-format.ts';
import { parquetFormat } from '../storage/parquet-file.ts';
import type { RotationRules } from '../storage/partition-writer.ts';
import { partitionerOf } from '../storage/partitioner.ts';
import { STORAGE_SETTINGS, STORAGE_TUNING } from '../storage/storage-settings.ts';
import { fileNameOf, problemsOf, StorageTask, scheduleOf } from '../storage/storage-task.ts';
import { type HdfsLayout, HdfsStore } from './hdfs-store.ts';
import { type HdfsLogin, WebHdfsClient } from './webhdfs-client.ts';

const PACKAGES = ['io.confluent.connect.hdfs', 'io.confluent.connect.hdfs3'];
const FORMATS = PACKAGES.flatMap((name) =>
  ['avro.AvroFormat', 'json.JsonFormat', 'parquet.ParquetFormat'].map((it) => `${name}.${it}`),
);
const STORAGE_CLASSES = PACKAGES.map((name) => `${name}.storage.HdfsStorage`);
const PART_BYTES = 16 << 20;
/** The default of the NameNode's `dfs.namenode.fs-limits.max-component-length`. */
const SEGMENT_BYTES_MAX = 255;
const TOPIC = `\${topic}`;
const OFF = setting.boolean({ default: false });

function httpUrlOf(url: string): string {
  return url.replace(/^webhdfs:/, 'http:').replace(/^swebhdfs:/, 'https:');
}

function checkUrl(url: string): string | undefined {
  if (url === '' || checkHttpUrl(httpUrlOf(url)) === undefined) return undefined;
  return (
    "Odradek uses WebHDFS, not Hadoop's RPC protocol. Give the NameNode's HTTP address, such as webhdfs://namenode:9870, " +
    "or install the Java connector, and name its class in the worker's odradek.java.prefer"
  );
}

const config = defineConfig(
  {
    'store.url': setting.string({
      default: null,
      importance: 'HIGH',
      check: checkUrl,
      doc: 'The NameNode, as webhdfs://host:9870.',
    }),
    'hdfs.url': setting.string({
      default: null,
      doc: 'The older name of store.url, which overrides it.',
    }),
    'format.class': setting.choice(FORMATS, {
      default: FORMATS[0]!,
      importance: 'HIGH',
      doc: 'The format of the files.',
    }),
    ...STORAGE_SETTINGS,
    'logs.dir': setting.string({
      default: 'logs',
      importance: 'HIGH',
      doc: 'The directory of the commit manifests.',
    }),
    'storage.class': setting.choice(STORAGE_CLASSES, {
      default: STORAGE_CLASSES[0]!,
      doc: 'The only storage class.',
    }),
    'schema.compatibility': unsupported(
      setting.choice(['NONE', 'BACKWARD', 'FORWARD', 'FULL'], {
        default: 'NONE',
        ignoreCase: true,
      }),
      'With NONE, a new schema starts a new file.',
    ),
    'hive.integration': unsupported(
      OFF,
      'Create an external table over the directory of the topic.',
    ),
    'hdfs.authentication.kerberos': setting.boolean({
      default: false,
      doc: 'Whether HDFS requires Kerberos.',
    }),
    'connect.hdfs.principal': setting.string({
      default: '',
      doc: "The sink's Kerberos principal. _HOST stands for the worker's host.",
    }),
    'connect.hdfs.keytab': setting.string({
      default: '',
      doc: "The keytab with the principal's keys.",
    }),
    'kerberos.ticket.renew.period.ms': setting.long({
      default: 3_600_000,
      check: atLeast(1),
      doc: 'How often the sink gets a new delegation token.',
    }),
    'topic.capture.groups.regex': unsupported(
      setting.string({ default: null }),
      'Use a connector for each directory.',
    ),
    'hadoop.conf.dir': tuning(
      setting.string({ default: '' }),
      'With WebHDFS, the NameNode applies its own configuration.',
    ),
    'hadoop.home': tuning(
      setting.string({ default: '' }),
      "The sink does not use Hadoop's libraries.",
    ),
    'shutdown.timeout.ms': tuning(
      setting.long({ default: 3000 }),
      'It limits the wait for Hive, whose integration is refused.',
    ),
  },
  {
    tuning: {
      ...STORAGE_TUNING,
      'hive.*': 'It applies only with hive.integration, which is refused.',
      'hdfs.namenode.principal': "WebHDFS uses the principal HTTP/HOST of the NameNode's host.",
    },
  },
);
type Config = ConfigOf<typeof config>;

function urlOf(settings: Config): URL {
  const key = settings['store.url'] ? 'store.url' : 'hdfs.url';
  const url = settings[key] ?? '';
  const problem =
    url === '' ? 'Set store.url to the NameNode, as webhdfs://host:9870' : checkUrl(url);
  if (problem !== undefined) throw new ConnectConfigError(problem, key);
  return new URL(httpUrlOf(url));
}

/** Returns the principal and its keytab, or null for simple authentication. */
function kerberosOf(settings: Config): readonly [principal: string, keytab: string] | null {
  if (!settings['hdfs.authentication.kerberos']) return null;
  for (const key of ['connect.hdfs.principal', 'connect.hdfs.keytab'] as const) {
    if (settings[key] === '')
      throw new ConnectConfigError(`hdfs.authentication.kerberos=true requires ${key}`, key);
  }
  return [settings['connect.hdfs.principal'], settings['connect.hdfs.keytab']];
}

async function loginOf(settings: Config): Promise<HdfsLogin> {
  const kerberos = kerberosOf(settings);
  if (kerberos === null) return { user: process.env['HADOOP_USER_NAME'] || userInfo().username };
  const { newNegotiator } = await import('./spnego.ts');
  const host = urlOf(settings).hostname.replace(/^\[|\]$/g, '');
  return {
    negotiator: newNegotiator(...kerberos, host),
    tokenMs: settings['kerberos.ticket.renew.period.ms'],
  };
}

function formatOf(settings: Config): FileFormat {
  const name = settings['format.class'].split('.').at(-1);
  if (name === 'JsonFormat') return jsonLinesFormat('BASE64', null);
  return name === 'AvroFormat'
    ? avroFileFormat(settings)
    : { ...parquetFormat(settings), extension: '.parquet' };
}

function rulesOf(settings: Config): RotationRules {
  const partitioner = partitionerOf(settings);
  return {
    format: formatOf(settings),
    partitioner,
    compatibility: 'NONE',
    flushSize: settings['flush.size'],
    intervalMs: settings['rotate.interval.ms'] > 0 ? settings['rotate.interval.ms'] : Infinity,
    rotatesWhenIdle:
      partitioner.timestampOf === null || settings['timestamp.extractor'] === 'Wallclock',
    openFilesMax: Infinity,
    nextScheduled: scheduleOf(settings),
    checkDirectory(directory) {
      const isValid = (name: string): boolean =>
        !/[:\0]|^\.snapshot$/.test(name) && Buffer.byteLength(name) <= SEGMENT_BYTES_MAX;
      if (!directory.split('/').every(isValid))
        throw new DataError(`${JSON.stringify(directory)} is not a valid directory in HDFS`);
    },
  };
}

function layoutOf(
  settings: Config,
  extension: string,
  { topic, partition }: TopicPartition,
): HdfsLayout {
  const root = decodeURIComponent(urlOf(settings).pathname);
  const [topics, logs] = [settings['topics.dir'], settings['logs.dir']].map((it) =>
    posix.join(root, it.replaceAll(TOPIC, topic)),
  );
  const delimiter = settings['file.delim'];
  const prefix = fileNameOf(settings, { topic, partition }) + delimiter;
  return {
    logDirectory: posix.join(logs!, topic, String(partition)),
    temporaryDirectory: posix.join(topics!, '+tmp', topic, String(partition)),
    topicDirectory: posix.join(topics!, topic),
    pathOf: (file) =>
      posix.join(
        topics!,
        file.directory,
        fileNameOf(settings, { topic, partition }, file.firstOffset, file.lastOffset) + extension,
      ),
    lastOffsetOf(name) {
      const digits = name.startsWith(prefix)
        ? /^\d+\D+(\d+)\.[\w.]+$/.exec(name.slice(prefix.length))?.[1]
        : undefined;
      return digits === undefined ? null : Number(digits);
    },
  };
}

function hdfsSink(className: string): SinkPlugin<Config> {
  return {
    kind: 'sink',
    className,
    taskClassName: className.replace(/Connector$/, 'Task'),
    version: '10.2.0',
    config,
    validate: async (settings) => [
      ...problemsOf(() => urlOf(settings)),
      ...problemsOf(() => rulesOf(settings)),
      ...problemsOf(() => kerberosOf(settings)),
    ],
    files: ({ 'hdfs.authentication.kerberos': isOn, 'connect.hdfs.keytab': keytab }) =>
      isOn && keytab
        ? [{ key: 'connect.hdfs.keytab', path: kerberosFilePath(keytab), isSecret: true }]
        : [],
    async alterOffsets(_settings, positions) {
      if (positions.every(({ offset }) => offset === null)) return;
      throw new ConnectError(
        'The HDFS sink resumes after its committed files, so its offsets cannot be altered',
      );
    },
    async create(settings, context) {
      const rules = rulesOf(settings);
      const client = new WebHdfsClient(
        urlOf(settings).origin,
        await loginOf(settings),
        context.signal,
      );
      const openPartition = (partition: TopicPartition): Promise<HdfsStore> => {
        return HdfsStore.open(client, layoutOf(settings, rules.format.extension, partition));
      };
      return new StorageTask(
        { rules, partBytes: PART_BYTES, onTombstone: 'skip', openPartition },
        context,
      );
    },
  };
}

const plugins: readonly Plugin[] = [
  hdfsSink('io.confluent.connect.hdfs.HdfsSinkConnector'),
  hdfsSink('io.confluent.connect.hdfs3.Hdfs3SinkConnector'),
];
export default plugins;

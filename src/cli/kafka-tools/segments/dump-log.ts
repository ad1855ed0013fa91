/** `odradek kafka-dump-log`: prints segments, indexes and snapshots in the format of Kafka's DumpLogSegments. */
import { extname } from 'node:path';
import { UserError } from '../../../base/user-error.ts';
import {
  INDEX_SUFFIX,
  LOG_SUFFIX,
  SNAPSHOT_SUFFIX,
  TIME_INDEX_SUFFIX,
  TXN_INDEX_SUFFIX,
} from '../../../broker/log/file-names.ts';
import { forRunner, printLine, printNote, writeOut } from '../../output.ts';
import type { KafkaTool } from '../kafka-tool.ts';
import type { ToolOptions } from '../tool-options.ts';
import { abortedLines, offsetIndexLines, producerLines, timeIndexLines } from './index-lines.ts';
import { type Decode, type SegmentFormat, segmentLines } from './segment-lines.ts';

const OUTPUT_CHUNK_CHARS = 64 * 1024;
const DECODER_PACKAGE = /^(?:org\.apache\.kafka\.tools\.api|kafka\.serializer)\./;
const DECODERS: ReadonlyMap<string, Decode> = new Map<string, Decode>([
  ['StringDecoder', (bytes) => bytes.toString()],
  ['IntegerDecoder', (bytes) => String(bytes.readInt32BE())],
  ['LongDecoder', (bytes) => String(bytes.readBigInt64BE())],
]);
/** Kafka's decoders of internal topics, each with the equivalent decoder of `odradek dump-log`. */
const OWN_DECODERS: { readonly [option: string]: string } = {
  'offsets-decoder': 'offsets',
  'transaction-log-decoder': 'transactions',
  'cluster-metadata-decoder': 'metadata',
  'share-group-state-decoder': 'shares',
};

export const dumpLogTool: KafkaTool = {
  about: 'Print log segments, their indexes, and producer snapshots.',
  options: {
    files: ['list', 'REQUIRED: The paths to dump, separated by commas.'],
    'deep-iteration': 'Print a line for each record.',
    'print-data-log': 'Also print keys and values. Implies --deep-iteration.',
    'skip-record-metadata': 'Omit the offset, timestamp and sizes of each record.',
    'key-decoder-class': ['[class]', "Kafka's StringDecoder, IntegerDecoder or LongDecoder."],
    'value-decoder-class': ['[class]', 'As --key-decoder-class. Both imply --print-data-log.'],
    'max-bytes': ['size', 'Read only this many bytes of each segment.'],
    'max-message-size': ['size', 'Has no effect.'],
    'verify-index-only': 'Compare an index with its segment without printing it.',
    'index-sanity-check': "Check only an index's size and last entry.",
    ...Object.fromEntries(
      Object.keys(OWN_DECODERS).map((it) => [it, 'Not supported: use odradek dump-log --records.']),
    ),
  },
  actionsByOption: { 'max-message-size': [] },
  async run(options) {
    options.require('files');
    const format = formatOf(options);
    const findings: string[] = [];
    for (const path of options.find('files')!.split(',').filter(Boolean)) {
      printLine(`Dumping ${path}`);
      await printAll(path, linesOf(path, options, format, findings));
    }
    for (const line of findings) printNote(line);
    return 0;
  },
};

function formatOf(options: ToolOptions): SegmentFormat {
  for (const [name, own] of Object.entries(OWN_DECODERS)) {
    if (!options.has(name)) continue;
    throw new UserError(
      `--${name} is not supported: use odradek dump-log --records --decoder ${own} FILE`,
    );
  }
  const hasData = ['print-data-log', 'key-decoder-class', 'value-decoder-class'].some((it) =>
    options.has(it),
  );
  const decoderOf = (option: string): Decode => {
    const name = options.find(option) ?? 'StringDecoder';
    const decode = DECODERS.get(name.replace(DECODER_PACKAGE, ''));
    if (decode !== undefined) return decode;
    const known = [...DECODERS.keys()].join(', ');
    throw new UserError(`--${option} ${name} is not supported: the decoders are Kafka's ${known}`);
  };
  const bytesMax = options.findNumber('max-bytes') ?? Infinity;
  if (bytesMax < 0) throw new UserError(`--max-bytes must be at least 0, got ${bytesMax}`);
  return {
    hasRecords: hasData || options.has('deep-iteration'),
    hasMetadata: !options.has('skip-record-metadata'),
    decoders: hasData
      ? { key: decoderOf('key-decoder-class'), value: decoderOf('value-decoder-class') }
      : null,
    bytesMax,
  };
}

/** The lines in `findings` go to standard error after the last file. */
function* linesOf(
  path: string,
  options: ToolOptions,
  format: SegmentFormat,
  findings: string[],
): Generator<string> {
  const check = {
    isSanityOnly: options.has('index-sanity-check'),
    isQuiet: options.has('verify-index-only'),
  };
  switch (extname(path)) {
    case LOG_SUFFIX:
    case '.checkpoint':
      return yield* segmentLines(path, format, findings);
    case INDEX_SUFFIX:
      return yield* offsetIndexLines(path, check, findings);
    case TIME_INDEX_SUFFIX:
      return yield* timeIndexLines(path, check, findings);
    case TXN_INDEX_SUFFIX:
      return yield* abortedLines(path);
    case SNAPSHOT_SUFFIX:
      return yield* producerLines(path, findings);
    default:
      printNote(`Ignoring unknown file ${path}`);
  }
}

/** Prints the lines before an error too, because they show where a segment is damaged. */
async function printAll(path: string, lines: Iterable<string>): Promise<void> {
  let text = '';
  const flush = async (): Promise<void> => {
    await writeOut(Buffer.from(forRunner(text)));
    text = '';
  };
  try {
    for (const line of lines) {
      text += `${line}\n`;
      if (text.length >= OUTPUT_CHUNK_CHARS) await flush();
    }
  } catch (error) {
    throw new UserError(`cannot dump ${path}: ${(error as Error).message}`);
  } finally {
    await flush();
  }
}

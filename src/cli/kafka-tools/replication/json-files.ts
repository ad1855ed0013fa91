/** Reads and writes the JSON files of kafka-reassign-partitions and kafka-leader-election. */
import { isObject } from '../../../base/json/is-object.ts';
import { UserError } from '../../../base/user-error.ts';
import {
  compareTopicPartitions,
  type TopicPartition,
  topicPartitionKey,
} from '../../../client/partition-offsets.ts';
import {
  type Assignment,
  type Replica,
  type ReplicaLog,
  replicaKey,
} from '../../../client/reassignment/cluster-state.ts';
import { DATA_FILE_BYTES_MAX, readUserText } from '../../../platform/files/user-file.ts';

/** In `log_dirs`, it lets the broker choose the log directory. */
const ANY_LOG_DIR = 'any';

type JsonObject = { readonly [name: string]: unknown };

export type LogDirMove = Replica & { readonly logDir: string };

export type ReassignmentFile = {
  readonly assignments: readonly Assignment[];
  readonly logDirMoves: readonly LogDirMove[];
};

export function readReassignmentFile(path: string): ReassignmentFile {
  const logDirMoves: LogDirMove[] = [];
  const assignments = entriesOf(readVersioned(path), 'partitions').map((entry) => {
    const partition = partitionOf(entry);
    const replicas = field(entry, 'replicas', 'a list of broker ids', isListOf(isInteger));
    const logDirs =
      entry['log_dirs'] === undefined
        ? replicas.map(() => ANY_LOG_DIR)
        : field(entry, 'log_dirs', 'a list of paths', isListOf(isString));
    if (logDirs.length !== replicas.length) {
      throw new UserError(
        `Size of replicas list [${replicas.join(', ')}] is different from size of log dirs list ` +
          `[${logDirs.join(', ')}] for partition ${topicPartitionKey(partition)}`,
      );
    }
    logDirs.forEach((logDir, at) => {
      if (logDir !== ANY_LOG_DIR)
        logDirMoves.push({ ...partition, brokerId: replicas[at]!, logDir });
    });
    return { ...partition, replicas };
  });
  return { assignments, logDirMoves };
}

/** Formats assignments as a reassignment file. `logs` supplies the log directories that are known. */
export function reassignmentJson(
  assignments: readonly Assignment[],
  logs: ReadonlyMap<string, ReplicaLog> = new Map(),
): string {
  const partitions = [...assignments]
    .sort(compareTopicPartitions)
    .map(({ topic, partition, replicas }) => {
      const logDirOf = (brokerId: number): string =>
        logs.get(replicaKey({ topic, partition, brokerId }))?.logDir ?? ANY_LOG_DIR;
      return { topic, partition, replicas, log_dirs: replicas.map(logDirOf) };
    });
  return JSON.stringify({ version: 1, partitions });
}

export function readTopicsFile(path: string): string[] {
  return entriesOf(readVersioned(path), 'topics').map((entry) =>
    field(entry, 'topic', 'a string', isString),
  );
}

export function readElectionFile(path: string): TopicPartition[] {
  const json = readObject(path, 'Replica election data is empty');
  if (json['partitions'] === undefined) {
    throw new UserError('Replica election data is missing "partitions" field');
  }
  const partitions = entriesOf(json, 'partitions').map(partitionOf);
  const repeated = duplicatesOf(partitions.map(topicPartitionKey));
  if (repeated.length === 0) return partitions;
  throw new UserError(
    `Replica election data contains duplicate partitions: [${repeated.join(', ')}]`,
  );
}

/** Returns the items that occur more than once. */
export function duplicatesOf<Item>(items: readonly Item[]): Item[] {
  const seen = new Set<Item>();
  const repeated = new Set<Item>();
  for (const item of items) (seen.has(item) ? repeated : seen).add(item);
  return [...repeated];
}

function readVersioned(path: string): JsonObject {
  const json = readObject(path, 'The input string is not a valid JSON');
  const { version = 1 } = json;
  if (version !== 1)
    throw new UserError(`Not supported version field value ${JSON.stringify(version)}`);
  return json;
}

/** `problem` is the message of Kafka's tool for a file that is not JSON. The parser's reason is added on a second line. */
function readObject(path: string, problem: string): JsonObject {
  const text = readUserText(path, { bytesMax: DATA_FILE_BYTES_MAX });
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch (error) {
    throw new UserError(`${problem}\n${path}: ${(error as Error).message}`);
  }
  if (isObject(json)) return json;
  throw new UserError(`${problem}\n${path} must contain a JSON object`);
}

function entriesOf(json: JsonObject, name: string): JsonObject[] {
  return json[name] === undefined ? [] : field(json, name, 'a list of objects', isListOf(isObject));
}

function partitionOf(entry: JsonObject): TopicPartition {
  return {
    topic: field(entry, 'topic', 'a string', isString),
    partition: field(entry, 'partition', 'a whole number', isInteger),
  };
}

function field<Value>(
  json: JsonObject,
  name: string,
  expected: string,
  isValid: (value: unknown) => value is Value,
): Value {
  const value = json[name];
  if (isValid(value)) return value;
  throw new UserError(`"${name}" must be ${expected} in ${JSON.stringify(json).slice(0, 200)}`);
}

function isString(value: unknown): value is string {
  return typeof value === 'string';
}

function isInteger(value: unknown): value is number {
  return typeof value === 'number' && value === (value | 0);
}

function isListOf<Item>(
  isItem: (value: unknown) => value is Item,
): (value: unknown) => value is Item[] {
  return (value) => Array.isArray(value) && value.every(isItem);
}

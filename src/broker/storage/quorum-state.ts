/**
 * Reads and writes the `quorum-state` file. It is replaced atomically and fsynced before the node acts in a new epoch.
 * `core/raft/election-state.ts` defines its content. The last key, `crc32c`, covers the text before it. Apache Kafka
 * ignores the key, and writes the file without it.
 */
import { storedText } from '../../base/text/decode-text.ts';
import {
  decodeElectionState,
  type ElectionState,
  encodeElectionState,
} from '../core/raft/election-state.ts';
import { textChecksum } from '../log/checkpoints.ts';
import type { Disk } from '../log/disk.ts';
import { StorageError } from './storage-format.ts';

export const QUORUM_STATE_FILE = 'quorum-state';

/** Throws a `StorageError` if the file is of a later release. */
export function readQuorumState(
  disk: Disk,
  directory: string,
): ElectionState | 'missing' | 'damaged' {
  const path = `${directory}/${QUORUM_STATE_FILE}`;
  const text = storedText(disk.readFile(path));
  // Kafka treats an empty file as missing, because a crash of older versions could leave one.
  if (text === '') return 'missing';
  const [, covered, checksum] = /^(.*),"crc32c":"(.*)"}\s*$/s.exec(text) ?? [];
  if (covered !== undefined && checksum !== textChecksum(covered)) return 'damaged';
  if (Number(/"data_version":(\d+)/.exec(text)?.[1]) > 1)
    throw new StorageError(`${path} is not a quorum-state file of version 0 or 1`);
  return decodeElectionState(text) ?? 'damaged';
}

export function writeQuorumState(
  disk: Disk,
  directory: string,
  state: ElectionState,
  kraftVersion: number,
  voterIds: readonly number[],
): void {
  write(disk, directory, encodeElectionState(state, kraftVersion, voterIds));
}

/** Changes keys of a valid file. */
export function amendQuorumState(
  disk: Disk,
  directory: string,
  changes: Pick<ElectionState, 'joinState' | 'lost'>,
): void {
  const state = JSON.parse(
    storedText(disk.readFile(`${directory}/${QUORUM_STATE_FILE}`)),
  ) as object;
  write(disk, directory, JSON.stringify({ ...state, ...changes, crc32c: undefined }));
}

function write(disk: Disk, directory: string, json: string): void {
  const covered = json.slice(0, -1);
  const text = `${covered},"crc32c":"${textChecksum(covered)}"}`;
  disk.writeFileAtomic(`${directory}/${QUORUM_STATE_FILE}`, Buffer.from(text), true);
}

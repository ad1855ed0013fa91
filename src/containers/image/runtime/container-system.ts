/** The container's real file system and shell, as the translation of its settings uses them. */

import { accessSync, constants, existsSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { decodeUtf8OrLatin1 } from '../../../base/text/decode-text.ts';
import { listUserDirectory, readUserText } from '../../../platform/files/user-file.ts';
import { runProcessSync } from '../../../platform/process/child-process.ts';
import { type ContainerFiles, parseMounts } from '../container-files.ts';

const MOUNT_INFO = '/proc/self/mountinfo';
const COMMAND_TIMEOUT_MS = 10_000;

export function containerFiles(forcedLogDir: string | undefined): ContainerFiles {
  return {
    mounts: existsSync(MOUNT_INFO) ? parseMounts(readFileSync(MOUNT_INFO, 'utf8')) : [],
    forcedLogDir,
    isWritable,
    list: listUserDirectory,
    readText: (path) => readUserText(path, { decode: decodeUtf8OrLatin1 }),
  };
}

function isWritable(directory: string): boolean {
  if (!existsSync(directory)) return isWritable(dirname(directory));
  try {
    accessSync(directory, constants.R_OK | constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

/** Returns what a shell command prints. Its errors go to the container's log. */
export function commandOutput(command: string): string {
  return runProcessSync('bash', ['-c', command], {
    stdio: ['ignore', 'pipe', 'inherit'],
    timeout: COMMAND_TIMEOUT_MS,
  }).stdout;
}

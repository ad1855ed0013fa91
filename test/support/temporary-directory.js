// The temporary directories of tests and suites. The functions are documented in temporary-directory.d.ts.
import { mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const created = [];
process.once('exit', removeTemporaryDirectories);

export function temporaryDirectory(name) {
  // The prefix is short, because the path of a Unix socket has at most 104 bytes on macOS.
  const prefix = name === undefined ? 'o-' : `o-${name}-`;
  const directory = realpathSync.native(mkdtempSync(join(tmpdir(), prefix)));
  created.push(directory);
  return directory;
}

export function removeTemporaryDirectories() {
  // Windows may keep a file locked for a moment after its process has exited.
  for (const path of created.splice(0))
    rmSync(path, { recursive: true, force: true, maxRetries: 5 });
}

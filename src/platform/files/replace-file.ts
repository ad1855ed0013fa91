import { lstatSync, renameSync, unlinkSync, writeFileSync } from 'node:fs';

/**
 * Replaces a file atomically, through `PATH.tmp`. A symbolic link at either name is replaced, and its target stays as it
 * is. The content is flushed first if `flush` is set, so that a power failure leaves the old or the new content.
 */
export function replaceFile(
  path: string,
  content: Uint8Array | string,
  { flush = false }: { readonly flush?: boolean } = {},
): void {
  const temporary = `${path}.tmp`;
  if (lstatSync(temporary, { throwIfNoEntry: false }) !== undefined) unlinkSync(temporary);
  // An exclusive creation follows no link, on any platform.
  writeFileSync(temporary, content, { flag: 'wx', flush });
  renameSync(temporary, path);
}

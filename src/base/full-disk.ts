/** Linux's and macOS's numbers of EDQUOT, for which older versions of Node have no name. */
const QUOTA_ERRNOS: readonly unknown[] = [-122, -69];

/** Returns whether a write has failed because the file system or the user's quota is full. */
export function isFullDiskError(error: unknown): boolean {
  const { code, errno } = error as { code?: unknown; errno?: unknown };
  return code === 'ENOSPC' || code === 'EDQUOT' || QUOTA_ERRNOS.includes(errno);
}

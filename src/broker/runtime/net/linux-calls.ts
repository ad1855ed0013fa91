/**
 * The system calls for zero-copy transfer, which Node does not offer. This is the only module that uses koffi.
 *
 * It loads koffi's prebuilt package for the platform directly. The `koffi` package adds only a loader, C++ sources and an
 * install script, which some package managers refuse to run without approval.
 */
import { closeSync, openSync } from 'node:fs';
import { loadPackage } from '../../../base/load-package.ts';

export type LinuxCalls = {
  /** Calls sendfile(2). Returns the number of bytes sent, or the negated `errno`. */
  sendfile(socket: number, file: number, positionBytes: number, sizeBytes: number): number;
  /** Returns whether all the bytes are in the page cache, or null if the kernel refuses cachestat(2) (Linux 6.5). */
  isCached(file: number, positionBytes: number, sizeBytes: number): boolean | null;
  /**
   * Reads the bytes into the page cache in the thread pool, and resolves when they have arrived or the read has failed. It
   * changes no file and no file position, so it is harmless if the descriptor is closed and reused meanwhile.
   */
  load(file: number, positionBytes: number, sizeBytes: number): Promise<void>;
};

type NativeFunction = {
  (...args: unknown[]): number;
  /** Calls the function in the thread pool. The last argument is a callback. */
  async(...args: unknown[]): void;
};

type Koffi = {
  load(library: null): { func(prototype: string): NativeFunction };
  errno(): number;
};

/** The C libraries have no wrapper for cachestat. Its number is the same on x64 and arm64. */
const SYS_CACHESTAT = 451;
const PROT_READ = 1;
const MAP_PRIVATE = 2;

/** Bun and Deno imitate Node's sockets, but buffer their data elsewhere. */
export const HAS_LINUX_CALLS: boolean =
  process.platform === 'linux' &&
  (process.arch === 'x64' || process.arch === 'arm64') &&
  !('bun' in process.versions || 'deno' in process.versions);

/** Throws if the optional package is not installed or cannot be loaded. */
export function loadLinuxCalls(): LinuxCalls {
  const koffi = loadPackage(`@koromix/koffi-linux-${process.arch}`) as Koffi;
  const libc = koffi.load(null);
  const sendfile = libc.func('long sendfile(int socket, int file, void *position, size_t size)');
  const syscall = libc.func(
    'long syscall(long number, long file, void *in, void *out, long flags)',
  );
  const mmap = libc.func(
    'long mmap(long address, size_t size, int protection, int flags, int file, long position)',
  );
  const mincore = libc.func('int mincore(long address, size_t size, void *pages)');
  const munmap = libc.func('int munmap(long address, size_t size)');
  const pageBytes = libc.func('int getpagesize()')();
  /** `struct cachestat_range`. Its first field also serves as the position for sendfile. */
  const range = new BigUint64Array(2);
  /** `struct cachestat`, whose first field is the number of cached pages. */
  const counts = new BigUint64Array(5);
  /** Asks a mapping, which is never read. It costs more than cachestat. */
  const isResident = (file: number, firstPage: number, pageCount: number): boolean => {
    const sizeBytes = pageCount * pageBytes;
    const address = mmap(0, sizeBytes, PROT_READ, MAP_PRIVATE, file, firstPage * pageBytes);
    if (address === -1) return false;
    const pages = Buffer.allocUnsafe(pageCount);
    const isKnown = mincore(address, sizeBytes, pages) === 0;
    munmap(address, sizeBytes);
    return isKnown && pages.every((it) => (it & 1) === 1);
  };
  return {
    sendfile(socket, file, positionBytes, sizeBytes) {
      range[0] = BigInt(positionBytes);
      const sentBytes = sendfile(socket, file, range, sizeBytes);
      return sentBytes < 0 ? -koffi.errno() : sentBytes;
    },
    isCached(file, positionBytes, sizeBytes) {
      range[0] = BigInt(positionBytes);
      range[1] = BigInt(sizeBytes);
      if (syscall(SYS_CACHESTAT, file, range, counts, 0) !== 0) return null;
      const firstPage = Math.floor(positionBytes / pageBytes);
      const pageCount = Math.ceil((positionBytes + sizeBytes) / pageBytes) - firstPage;
      // On overlayfs, cachestat finds no page, because they belong to the underlying file. A mapping is of that file.
      return counts[0] === 0n
        ? isResident(file, firstPage, pageCount)
        : Number(counts[0]) >= pageCount;
    },
    // A transfer to /dev/null copies nothing, and unlike posix_fadvise it waits for the disk.
    async load(file, positionBytes, sizeBytes) {
      const position = BigUint64Array.of(BigInt(positionBytes));
      let sink = -1;
      try {
        sink = openSync('/dev/null', 'r+');
        await new Promise((resolve) => sendfile.async(sink, file, position, sizeBytes, resolve));
      } catch {
        // The fetch reads the bytes itself.
      }
      if (sink >= 0) closeSync(sink);
    },
  };
}

/**
 * Turns operating system errors during startup into a `ConfigError` that names the config, its value and the reason.
 * The original error becomes the `cause`.
 */
import { isAbsolute, relative, sep, toNamespacedPath } from 'node:path';
import { ConfigError } from '../protocol/config/config-value.ts';

const LISTEN_REASONS: { readonly [code: string]: string } = {
  EADDRINUSE: 'the port is in use: is another broker running?',
  EADDRNOTAVAIL: 'this machine has no such address',
  ENOTFOUND: 'the host name cannot be resolved',
  EAI_AGAIN: 'the DNS lookup failed temporarily',
  EACCES:
    process.platform === 'win32'
      ? 'Windows has reserved that port, or another program holds it exclusively'
      : 'this user has no permission to bind that port',
};

const DIRECTORY_REASONS: { readonly [code: string]: (path: string) => string } = {
  EACCES: notWritable,
  EPERM: notWritable,
  EBUSY: (path) => `another process has locked ${path}`,
  EINVAL: (path) => `the file system does not allow the name ${path}`,
  EROFS: () => 'its file system is read-only',
  ENOSPC: () => 'no space is left on the device',
  EDQUOT: () => "this user's disk quota is exceeded",
  EEXIST: (path) => `${path} exists and is not a directory`,
  ENOTDIR: (path) => `a parent of ${path} is not a directory`,
  ENOENT: (path) => `${path} cannot be created`,
};

/**
 * Returns the message for a missing write permission. It includes the user id, because a user who mounts a directory
 * into a container rarely knows it.
 */
function notWritable(path: string): string {
  const id = process.getuid?.();
  return `this user${id === undefined ? '' : ` (${id})`} has no permission to write to ${path}`;
}

/** Returns a `ConfigError` for a listener or admin server that could not bind its address. */
export function listenError(key: string, value: string, error: unknown): unknown {
  const { code, message } = error as NodeJS.ErrnoException;
  if (code === undefined) return error;
  const why = LISTEN_REASONS[code] ?? message;
  const text = `${key}: cannot listen on ${value}: ${why}`;
  return because(
    error,
    new ConfigError(key, value, text, 'an address of this machine; port 0 selects a free port'),
  );
}

/**
 * Returns a `ConfigError` for a system error that concerns one of these directories. Any other error is returned
 * unchanged.
 */
export function directoryError(
  key: string,
  directories: readonly string[],
  error: unknown,
): unknown {
  const { code, syscall, path, message } = error as NodeJS.ErrnoException;
  if (code === undefined || syscall === undefined) return error;
  const directory =
    path === undefined ? directories.join(',') : directories.find((it) => areNested(it, path));
  if (directory === undefined) return error;
  const why = DIRECTORY_REASONS[code]?.(path ?? directory) ?? message;
  const text = `${key}: ${directory} cannot be used: ${why}`;
  return because(error, new ConfigError(key, directory, text, 'writable directories'));
}

/** Whether startup failed because the port of a client or controller listener is in use. */
export function isListenerPortInUse(error: unknown): boolean {
  return error instanceof ConfigError && error.key === 'listeners' && isAddressInUse(error);
}

/** Whether the error means that a port is in use, for any listener including the admin server's. */
export function isAddressInUse({ cause }: ConfigError): boolean {
  return (cause as NodeJS.ErrnoException | undefined)?.code === 'EADDRINUSE';
}

function because(cause: unknown, error: ConfigError): ConfigError {
  error.cause = cause;
  return error;
}

/** Whether one path contains the other. The error may name a parent directory that could not be created. */
function areNested(a: string, b: string): boolean {
  // On Windows, errors may carry the prefix for long paths, and `relative` ignores case.
  const path = relative(toNamespacedPath(a), toNamespacedPath(b));
  const steps = path.split(sep);
  return !isAbsolute(path) && (steps[0] !== '..' || steps.every((step) => step === '..'));
}

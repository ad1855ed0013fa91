/**
 * The modules that a snapshot may contain. Check a module for state before you add it: `node:crypto` buffers random
 * numbers, and `node:http` reads the proxy variables when it is loaded. Node cannot serialize `node:tls` at all.
 */
export const SAFE_BUILTINS: ReadonlySet<string> = new Set([
  ...['child_process', 'diagnostics_channel', 'events', 'fs', 'fs/promises', 'module', 'os'],
  ...['path', 'path/posix', 'perf_hooks', 'process', 'url', 'util'],
]);

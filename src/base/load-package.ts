/**
 * Loads a package, or one of its files, synchronously on first use. Compression codecs are loaded this way: most
 * brokers use few of them, a native addon costs milliseconds and megabytes at startup, and a missing one must fail only
 * the batch that needs it.
 */
import { createRequire } from 'node:module';

const load: NodeJS.Require = createRequire(import.meta.url);

/** Loads a package. Throws if it, or its binary for this platform, is not installed. */
export function loadPackage(specifier: string): unknown {
  return load(specifier);
}

/** Evaluates a package's CommonJS file that requires nothing. Unlike `loadPackage`, it shares no state with other callers. */
export function loadPrivateCopy(path: string): unknown {
  const vm = load('node:vm') as {
    compileFunction(code: string, names: string[], options: object): (exports: object) => void;
  };
  const code = new TextDecoder().decode(readPackageFile(path));
  const exports = {};
  vm.compileFunction(code, ['exports'], { filename: path })(exports);
  return exports;
}

/** Returns the path of a package's main file, to locate files that the package does not export. */
export function resolvePackage(specifier: string): string {
  return load.resolve(specifier);
}

/**
 * Reads a file of an installed package, such as a WebAssembly module. Do not use this function for the broker's data
 * files.
 */
export function readPackageFile(path: string): Uint8Array {
  const fs = load('node:fs') as { readFileSync(path: string): Uint8Array };
  return fs.readFileSync(path);
}

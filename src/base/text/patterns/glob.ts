import { loadPackage } from '../../load-package.ts';

type Picomatch = { isMatch(name: string, pattern: string, options: object): boolean };

let picomatch: Picomatch | undefined;

/** Matches a name with a pattern of the shell. `*` also matches a slash and a leading dot. */
export function matchesGlob(pattern: string, name: string): boolean {
  const wildcard = pattern.search(/[*?{]/);
  if (wildcard < 0) return pattern === name;
  // Most names differ in the prefix, and need neither the library nor a compiled pattern.
  if (!name.startsWith(pattern.slice(0, wildcard))) return false;
  picomatch ??= loadPackage('picomatch') as Picomatch;
  return picomatch.isMatch(name, pattern, {
    bash: true,
    dot: true,
    nonegate: true,
    windows: false,
  });
}

// The module hooks that typescript.js registers. Node 20 cannot strip types.
import { readFileSync } from 'node:fs';
import { transformSync } from 'rolldown/utils';
import { isBuildCurrent } from '../../config/build/build-state.js';

const SOURCES = new URL('../../src/', import.meta.url).href;
const COMPILED = new URL('../../dist/', import.meta.url).href;
const usesBuild = isBuildCurrent();

/** Loads the compiler's output instead of a source file, if the build is current. */
export async function resolve(specifier, context, nextResolve) {
  const resolved = await nextResolve(specifier, context);
  if (!usesBuild || !resolved.url.startsWith(SOURCES) || !resolved.url.endsWith('.ts'))
    return resolved;
  return nextResolve(`${COMPILED}${resolved.url.slice(SOURCES.length, -'ts'.length)}js`, context);
}

export function load(url, context, nextLoad) {
  if (!url.endsWith('.ts')) return nextLoad(url, context);
  const { code } = transformSync(url, readFileSync(new URL(url), 'utf8'));
  return { format: 'module', source: code, shortCircuit: true };
}

// The module hooks that typescript.js registers. Node 20 cannot strip types.
import { readFileSync } from 'node:fs';
import { transformSync } from 'rolldown/utils';

export function load(url, context, nextLoad) {
  if (!url.endsWith('.ts')) return nextLoad(url, context);
  const { code } = transformSync(url, readFileSync(new URL(url), 'utf8'));
  return { format: 'module', source: code, shortCircuit: true };
}

import type { Node } from './node.js';

export function startTarget(
  kind: 'odradek' | 'kafka',
  dataDir: string,
  options?: { readonly configs?: object },
): Promise<Node>;

import type { Node } from './node.js';

/** The part of cluster.js that a test in TypeScript needs. */
export class Cluster {
  static combined(
    kind: 'odradek' | 'kafka',
    directory: string,
    size: number,
    configsOf: (id: number) => object | Promise<object>,
  ): Promise<Cluster>;
  readonly nodes: ReadonlyMap<number, Node>;
  readonly bootstrap: string;
  formatAll(...args: string[]): Promise<void>;
  serveAll(): Promise<void>;
  killAll(): Promise<void>;
  logTails(): string;
}

import type { Java } from '../kafka/java.js';
import type { Node } from './node.js';

/** The part of cluster.js that a test in TypeScript needs. */
export class Cluster {
  constructor(
    directory: string,
    settings: { isStatic: boolean; configs: object; environment: NodeJS.ProcessEnv; java: Java },
  );
  static combined(
    kind: 'odradek' | 'kafka',
    directory: string,
    size: number,
    configsOf: (id: number) => object | Promise<object>,
  ): Promise<Cluster>;
  readonly nodes: ReadonlyMap<number, Node>;
  readonly bootstrap: string;
  addNode(id: number, kind: 'odradek' | 'kafka', roles: string): Promise<Node>;
  formatAll(...args: string[]): Promise<void>;
  serveAll(): Promise<void>;
  killAll(): Promise<void>;
  logTails(): string;
}

export const REALM: string;

/** MIT's KDC on loopback. These are the members that TypeScript tests use; kdc.js documents them. */
export class Kdc {
  static start(directory: string): Promise<Kdc>;
  readonly directory: string;
  readonly environment: Record<string, string>;
  start(): Promise<void>;
  stop(): Promise<void>;
  addPrincipal(name: string, keytab: string, ...options: string[]): Promise<void>;
}

import type { Client } from '../client/client.ts';
import type { Feedback } from '../platform/feedback.ts';
import type { SchemaCopier } from './schema-copier.ts';
import type { SchemaIdGuard } from './schema-id-guard.ts';

/** The clusters and the options of a command, for all its topics. */
export type MirrorJob = {
  readonly source: Client;
  readonly target: Client;
  readonly schemas: SchemaCopier | null;
  /** Null if the target has no registry, or the user keeps the ids. */
  readonly idGuard: SchemaIdGuard | null;
  readonly allowsExpiry: boolean;
  /** The options with which another command reaches the target. */
  readonly targetOptions: string;
  readonly sinceMs: number;
  /** How long to wait for open transactions. */
  readonly waitMs: number;
  readonly repartitions: boolean;
  readonly feedback: Feedback;
};

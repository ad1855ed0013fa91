/** The interface between the HTTP API and a registry node. Tests substitute their own implementation. */

import type { RegistryView } from '../../schema/core/registry/registry-state.ts';
import type { CommandResults, RegistryCommand } from '../core/decide.ts';
import type { ParsedSchemaCache } from '../core/parsed-schemas.ts';

export type RegistryPort = {
  readonly view: RegistryView;
  readonly schemas: ParsedSchemaCache;
  /** The id of the Kafka cluster. */
  readonly clusterId: string;
  /** The group id of the registries that serve the cluster together. */
  readonly groupId: string;
  /** Resolves when everything that other registries have written so far has been applied. */
  catchUp(): Promise<void>;
  /** Returns the leader's URL, or null if this registry is the leader. Throws if no leader is known. */
  findLeader(): Promise<string | null>;
  /** Reads the current `max.message.bytes` of the schemas topic. */
  readRecordBytesMax(): Promise<number>;
  submit<Command extends RegistryCommand>(
    command: Command,
  ): Promise<CommandResults[Command['kind']]>;
};

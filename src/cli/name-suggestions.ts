/** Suggests the intended name if a command fails for a misspelled topic, group or topic config. */

import { likelyName } from '../base/text/nearest-word.ts';
import { UserError } from '../base/user-error.ts';
import { Admin } from '../client/admin/admin.ts';
import type { Client } from '../client/client.ts';
import { MissingTopicError } from '../client/kafka-error.ts';
import { waitAtMost } from '../platform/timers.ts';
import { configDefinitions } from '../protocol/config/config-definitions.ts';
import { printableText } from './output.ts';

export type NameKind = 'topic' | 'group' | 'topic config';

/** The error is already known, so a slow broker must not delay it for long. */
const LISTING_TIMEOUT_MS = 3000;
const TYPOS_MAX = 3;
/** Brokers name an unknown config only in the text of their error. */
const UNKNOWN_CONFIG = /Unknown topic config name: (\S+) \(INVALID_CONFIG\)$/;

export class MissingGroupError extends UserError {
  readonly groupId: string;

  constructor(groupId: string) {
    super(`group ${groupId} does not exist`);
    this.groupId = groupId;
  }
}

/** Appends a suggestion to the message of an error that is about an unknown name. */
export async function addNameSuggestion(client: Client, error: unknown): Promise<void> {
  if (!(error instanceof UserError)) return;
  const unknown = findUnknownName(error);
  if (unknown !== null) error.message += await suggestName(client, ...unknown);
}

function findUnknownName(error: UserError): readonly [NameKind, string] | null {
  if (error instanceof MissingTopicError) return ['topic', error.topic];
  if (error instanceof MissingGroupError) return ['group', error.groupId];
  const config = UNKNOWN_CONFIG.exec(error.message)?.[1];
  return config === undefined ? null : ['topic config', config];
}

/** Returns a sentence to append to a message, or nothing if no name is similar or the names cannot be listed. */
export async function suggestName(client: Client, kind: NameKind, name: string): Promise<string> {
  const names = await listNames(client, kind, LISTING_TIMEOUT_MS);
  const nearest = likelyName(name, names, TYPOS_MAX);
  return nearest === null ? '' : `. Did you mean ${printableText(nearest)}?`;
}

/** Returns no names if the cluster refuses to list them, or takes longer than `timeoutMs`. */
export async function listNames(
  client: Client,
  kind: NameKind,
  timeoutMs: number,
): Promise<string[]> {
  if (kind === 'topic config') return [...configDefinitions('topic').keys()];
  const { topics, groups } = new Admin(client);
  let names: string[] = [];
  const list = async (): Promise<void> => {
    names =
      kind === 'topic' ? await topics.names() : (await groups.list()).map(({ groupId }) => groupId);
  };
  await waitAtMost(list(), timeoutMs).catch(() => {});
  return names;
}

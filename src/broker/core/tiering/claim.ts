/** The claim: the object in the remote tier that says which of a cluster's copies may change the tier. */

import { isObject } from '../../../base/json/is-object.ts';
import { orElse } from '../../../base/or-else.ts';
import { storedText } from '../../../base/text/decode-text.ts';
import type { Uuid } from '../../../base/uuid.ts';
import type { KeyScheme } from './object-layout.ts';
import type { ClaimEvent } from './segment-event.ts';

/** The partition of the metadata topic that has the claim's tokens. */
export const CLAIM_PARTITION = 0;

export type Claim = ClaimEvent & {
  /** The offset of the token's record. */
  readonly offset: number;
  /** Whether the writer still waits for a running owner to object. */
  readonly isBid: boolean;
  /** The tokens that the latest bids have replaced, newest first. */
  readonly supersedes: readonly Uuid[];
  /** How often the owner reads the claim. */
  readonly pollMs: number;
};

export type StoredClaim = Claim | 'missing' | 'damaged';

/** The key has the metadata topic's id, which is random. Unrelated clusters in one bucket can have the same cluster id. */
export function claimKeyOf({ prefix }: KeyScheme, metadataTopicId: Uuid): string {
  return `${prefix}odradek-claim-${metadataTopicId}.json`;
}

export function formatClaim(claim: Claim): Buffer {
  return Buffer.from(`${JSON.stringify(claim)}\n`);
}

export function parseClaim(bytes: Buffer): StoredClaim {
  if (bytes.length === 0) return 'missing';
  const value: unknown = orElse(() => JSON.parse(storedText(bytes)), null);
  return isClaim(value) ? value : 'damaged';
}

function isClaim(value: unknown): value is Claim {
  if (!isObject(value)) return false;
  const { token, generation, offset, isBid, supersedes, pollMs } = value;
  return (
    typeof isBid === 'boolean' &&
    Array.isArray(supersedes) &&
    [token, ...supersedes].every((it) => typeof it === 'string') &&
    [generation, offset, pollMs].every((it) => Number.isSafeInteger(it) && Number(it) >= 0) &&
    Number(generation) < 2 ** 31 - 1
  );
}

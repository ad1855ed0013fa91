/** Notes the clients that have looked up the end of a topic, as a consumer with `auto.offset.reset=latest` does. */
import { ApiKey } from '../../protocol/api-keys.ts';
import type { ListOffsetsRequest } from '../../protocol/generated/list-offsets.ts';
import { LATEST_TIMESTAMP } from '../../protocol/list-offsets-timestamps.ts';
import type { SeenRequest } from '../faults/seen-request.ts';

/** Bounds the memory for clients that look up offsets and never fetch. */
const STARTS_MAX = 10_000;

export class LatestStarts {
  private readonly keys: Set<string> = new Set();

  observe(seen: SeenRequest): void {
    if (seen.api.key !== ApiKey.ListOffsets) return;
    for (const { name, partitions } of (seen.request as ListOffsetsRequest).topics) {
      const key = keyOf(seen, name);
      if (partitions.some(({ timestamp }) => timestamp === LATEST_TIMESTAMP)) this.keys.add(key);
      else this.keys.delete(key);
      if (this.keys.size > STARTS_MAX) this.keys.delete(this.keys.values().next().value!);
    }
  }

  /** Returns whether the client's last lookup in the topic asked for its end, and forgets that lookup. */
  take(seen: SeenRequest, topic: string): boolean {
    return this.keys.delete(keyOf(seen, topic));
  }
}

function keyOf({ clientId }: SeenRequest, topic: string): string {
  return `${topic} ${clientId}`;
}

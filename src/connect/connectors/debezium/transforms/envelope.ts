import { Struct } from '../../../data/data.ts';
import type { ConnectRecord } from '../../../data/record.ts';

/** Returns the value of a change event, or null for any other record, such as a heartbeat. */
export function envelopeOf({ value: { value } }: ConnectRecord): Struct | null {
  return value instanceof Struct && value.schema.name?.endsWith('.Envelope') ? value : null;
}

import type { InputRecord } from '../core/message.ts';
import type { SourceTopic } from '../core/plan/graph.ts';

export function needsPreparation({ keyCodec, valueCodec }: SourceTopic): boolean {
  return keyCodec.prepare !== undefined || valueCodec.prepare !== undefined;
}

/** Loads what the codecs of a topic need to decode these records synchronously, such as their schemas. */
export async function prepareCodecs(
  { keyCodec, valueCodec }: SourceTopic,
  records: Iterable<Pick<InputRecord, 'key' | 'value'>>,
): Promise<void> {
  for (const { key, value } of records) {
    for (const loading of [key && keyCodec.prepare?.(key), value && valueCodec.prepare?.(value)]) {
      if (loading) await loading;
    }
  }
}

/** Loads the schemas that codecs need at run time. Codecs are synchronous, so they cannot load them when they decode. */
import { schemaHeader } from '../../schema/core/schema-id.ts';
import { CodecNotReadyError } from '../core/errors.ts';
import type { InputRecord } from '../core/message.ts';
import type { SourceTopic } from '../core/plan/graph.ts';
import type { StorePlan } from '../core/stores/store-plan.ts';

export type PreparedTopic = Pick<SourceTopic, 'topic' | 'keyCodec' | 'valueCodec'>;

export function needsPreparation({ keyCodec, valueCodec }: PreparedTopic): boolean {
  return keyCodec.prepare !== undefined || valueCodec.prepare !== undefined;
}

/** Loads what the codecs of a topic need to decode these records synchronously. */
export async function prepareCodecs(
  { keyCodec, valueCodec }: PreparedTopic,
  records: Iterable<Pick<InputRecord, 'key' | 'value' | 'headers'>>,
): Promise<void> {
  for (const { key, value, headers } of records) {
    const loadingKey = key && keyCodec.prepare?.(key, schemaHeader(headers, 'key'));
    if (loadingKey) await loadingKey;
    const loadingValue = value && valueCodec.prepare?.(value, schemaHeader(headers, 'value'));
    if (loadingValue) await loadingValue;
  }
}

/**
 * Returns the changelogs whose schemas can be loaded during a restore, which saves the rollback that a
 * `CodecNotReadyError` costs. The records of a buffer have a layout of their own.
 */
export function preparedChangelogs(topicByStore: ReadonlyMap<StorePlan, string>): PreparedTopic[] {
  return [...topicByStore]
    .filter(([{ kind }]) => kind !== 'buffer')
    .map(([{ keyCodec, valueCodec }, topic]) => ({ topic, keyCodec, valueCodec }));
}

/** Calls `decode` until its codecs have all the schemas that it needs. */
export async function withSchemas<Result>(decode: () => Result): Promise<Result> {
  for (;;) {
    try {
      return decode();
    } catch (error) {
      if (!(error instanceof CodecNotReadyError)) throw error;
      await error.load();
    }
  }
}

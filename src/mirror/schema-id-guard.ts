/**
 * Refuses to copy a schema id that means another schema in the target's registry, now or once the id is assigned.
 *
 * A binary number or a hash can begin like an id. Bytes that may be such data are refused only if the source's registry
 * has the id for their topic, or if the target's schema would decode them.
 */
import { isDeepStrictEqual } from 'node:util';
import { UserError } from '../base/user-error.ts';
import type { FetchedRecord } from '../client/consumer/fetched-batch.ts';
import { topicPartitionKey } from '../client/partition-offsets.ts';
import type { RegisteredSchema } from '../schema/core/registered-schema.ts';
import { framedPart, type RecordPart } from '../schema/core/schema-id.ts';
import { topicSubject } from '../schema/core/subject-strategy.ts';
import { decodes, type SchemaCatalog } from './schema-catalog.ts';

/** The source's catalog is empty if its registry is unknown. */
type Catalogs = readonly [source: SchemaCatalog, target: SchemaCatalog];
type CatalogLoaders = Record<'source' | 'target', () => Promise<SchemaCatalog>>;

/** What the keys or the values of one topic have shown so far. */
type Evidence = {
  /** Whether some have no schema id, and whether one of those has the size of a number. */
  hasPlain: boolean;
  hasNumbers: boolean;
  /** The ids that mean the same schema in both registries. */
  readonly sharedIds: Set<number>;
};

/** Registries count from 1 or from 100,001, so larger ids are other data. */
const ID_MAX = 2 ** 24;
/** The sizes of an int64 or a double, and of a UUID or an int64 with the start of its window. */
const NUMBER_SIZES: readonly number[] = [8, 16];

export class SchemaIdGuard {
  private readonly loaders: CatalogLoaders;
  private readonly rewritesIds: boolean;
  private readonly byTopic: Map<string, Record<RecordPart, Evidence>> = new Map();
  private source: SchemaCatalog | null = null;
  private catalogs: Catalogs | null = null;

  /**
   * @param loaders The target's is called only if the topic may have schemas.
   * @param rewritesIds Whether the guard checks only the bytes that `--from-registry` has left unchanged.
   */
  constructor(loaders: CatalogLoaders, rewritesIds: boolean) {
    this.loaders = loaders;
    this.rewritesIds = rewritesIds;
  }

  /** Learns from a key or value. Returns its id, unless it has none or that is known to be harmless. */
  observe(record: FetchedRecord, part: RecordPart): number | null {
    const bytes = record[part];
    if (bytes === null) return null;
    const evidence = this.evidenceOf(record.topic)[part];
    // A GUID is a hash of its schema, so it never means another one.
    const id = bytes[0] === 0 ? framedPart(record, part)?.schemaId : undefined;
    const mayBeNumber = NUMBER_SIZES.includes(bytes.length);
    if (typeof id === 'number' && id > 0 && id < ID_MAX) {
      const isUnknown = mayBeNumber && this.catalogs?.some((it) => it.has(id)) === false;
      return isUnknown || evidence.sharedIds.has(id) ? null : id;
    }
    evidence.hasPlain = true;
    evidence.hasNumbers ||= mayBeNumber;
    return null;
  }

  /** Returns undefined if the part is harmless at sight. Otherwise the promise rejects if it must not be copied. */
  check(record: FetchedRecord, part: RecordPart): Promise<void> | undefined {
    const id = this.observe(record, part);
    return id === null ? undefined : this.judge(record, part, id);
  }

  /** Returns whether the source's registry has an id for the topic that does not mean the same schema in the target's. */
  async expectsConflict(topic: string): Promise<boolean> {
    this.source ??= await this.loaders.source();
    for (const subject of [topicSubject(topic, 'key'), topicSubject(topic, 'value')]) {
      for (const id of this.source.idsOf(subject)) {
        const [source, target] = await this.loadCatalogs();
        if (!areEqual(await source.find(id, subject), await target.find(id, subject))) return true;
      }
    }
    return false;
  }

  private async loadCatalogs(): Promise<Catalogs> {
    this.source ??= await this.loaders.source();
    this.catalogs ??= [this.source, await this.loaders.target()];
    return this.catalogs;
  }

  private async judge(record: FetchedRecord, part: RecordPart, id: number): Promise<void> {
    const [source, target] = await this.loadCatalogs();
    const subject = topicSubject(record.topic, part);
    const [original, own] = [await source.find(id, subject), await target.find(id, subject)];
    const evidence = this.evidenceOf(record.topic)[part];
    if (areEqual(original, own)) {
      evidence.sharedIds.add(id);
      return;
    }
    if (source.useOf(id, subject) === undefined) {
      const { payload } = framedPart(record, part)!;
      const mayBeNumber = NUMBER_SIZES.includes(record[part]!.length);
      const isNumber =
        evidence.hasNumbers ||
        (original === null && !source.isEmpty) ||
        (part === 'key' && target.useOf(id, subject) === undefined);
      if (mayBeNumber && isNumber) return;
      if (original !== null && !decodes(original, payload)) return;
      const isDoubtful = mayBeNumber || evidence.hasPlain || this.rewritesIds;
      if (isDoubtful && !decodes(own, payload)) return;
    }
    const meaning =
      own === null
        ? 'which your registry can assign to another schema'
        : `which ${original === null ? 'may be' : 'is'} another schema in your registry`;
    const remedy = this.rewritesIds
      ? `The source's ${subject} lacks that id, so the ${part} may be a number: add --keep-schema-ids to leave it unchanged`
      : "Add --from-registry with the source's registry to copy the schemas, or --keep-schema-ids to leave the bytes unchanged";
    throw new UserError(
      `offset ${record.offset} of ${topicPartitionKey(record)} has schema id ${id} in its ${part}, ${meaning}. ${remedy}`,
    );
  }

  private evidenceOf(topic: string): Record<RecordPart, Evidence> {
    let evidence = this.byTopic.get(topic);
    if (evidence === undefined) {
      const none = (): Evidence => ({ hasPlain: false, hasNumbers: false, sharedIds: new Set() });
      evidence = { key: none(), value: none() };
      this.byTopic.set(topic, evidence);
    }
    return evidence;
  }
}

function areEqual(a: RegisteredSchema | null, b: RegisteredSchema | null): boolean {
  if (a === null || b === null) return false;
  return (
    a.type === b.type &&
    a.stored.schema === b.stored.schema &&
    isDeepStrictEqual(a.references, b.references)
  );
}

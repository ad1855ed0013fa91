/**
 * The schemas of a registry in another process, which may store them in another cluster. They are read through its
 * REST API into the registry's own state, so that lists, diffs and checks work as they do on `_schemas`.
 */

import { inBatches } from '../../base/collections/batches.ts';
import { NotFoundError } from '../../http/query.ts';
import { nowMs } from '../../platform/real-time.ts';
import { readRecord } from '../../schema/core/registry/registry-record.ts';
import {
  newRegistryState,
  type RegistryState,
  type RegistryView,
  replay,
} from '../../schema/core/registry/registry-state.ts';
import { ALL_CONTEXTS } from '../../schema/core/subject-name.ts';
import { callForJson, pathSegment, type ServiceCall } from '../http-services.ts';

type RestSchema = { readonly subject: string; readonly version: number; readonly ts?: number };
type Loaded = {
  readonly state: RegistryState;
  readonly atMs: number;
  /** The subjects whose compatibility level has been read. */
  readonly configured: Set<string>;
};

/** Selects the subjects whose compatibility level is needed. Each costs a request. */
export type SubjectsOf = (view: RegistryView) => readonly string[];

const CACHE_MS = 10_000;
/** The largest page that Confluent's registry returns by default. */
const PAGE_SCHEMAS = 1000;
const CONCURRENT_REQUESTS = 8;

export class RemoteSchemas {
  private loaded: Loaded | null = null;

  async read(call: ServiceCall, subjectsOf: SubjectsOf): Promise<RegistryView> {
    const isFresh = this.loaded !== null && nowMs() - this.loaded.atMs < CACHE_MS;
    const loaded = isFresh ? this.loaded! : await load(call);
    this.loaded = loaded;
    const { state, configured } = loaded;
    const subjects = subjectsOf(state).filter((it) => !configured.has(it));
    for (const batch of inBatches(subjects, CONCURRENT_REQUESTS)) {
      await Promise.all(batch.map((it) => loadConfig(call, state, it)));
    }
    for (const subject of subjects) configured.add(subject);
    return state;
  }

  /** Discards the cache, after this user has changed a schema. */
  forget(): void {
    this.loaded = null;
  }
}

async function load(call: ServiceCall): Promise<Loaded> {
  const state = newRegistryState();
  await loadVersions(call, state, ALL_CONTEXTS);
  // A registry without schema contexts takes that prefix literally.
  if (state.versionsBySubject.size === 0) await loadVersions(call, state, '');
  await loadConfig(call, state, null);
  return { state, atMs: nowMs(), configured: new Set() };
}

async function loadVersions(
  call: ServiceCall,
  state: RegistryState,
  subjectPrefix: string,
): Promise<void> {
  for (let offset = 0; ; offset += PAGE_SCHEMAS) {
    const query = new URLSearchParams({
      subjectPrefix,
      offset: `${offset}`,
      limit: `${PAGE_SCHEMAS}`,
    });
    const page = await callForJson<RestSchema[]>(call, 'GET', `/schemas?${query}`);
    const added = page.filter((it) => !state.versionsBySubject.get(it.subject)?.has(it.version));
    for (const it of added) {
      const key = JSON.stringify({ keytype: 'SCHEMA', subject: it.subject, version: it.version });
      const record = readRecord(key, JSON.stringify(it), 0);
      if (record?.kind !== 'schema' || record.value === null) continue;
      replay(state, { ...record, value: { ...record.value, timestampMs: it.ts ?? null } });
    }
    // A registry that ignores `offset` returns the same page again.
    if (page.length < PAGE_SCHEMAS || added.length === 0) return;
  }
}

async function loadConfig(
  call: ServiceCall,
  state: RegistryState,
  subject: string | null,
): Promise<void> {
  try {
    const config = await call(
      'GET',
      subject === null ? '/config' : `/config/${pathSegment(subject)}`,
    );
    replay(state, readRecord(JSON.stringify({ keytype: 'CONFIG', subject }), config, 0)!);
  } catch (error) {
    // The subject has no level of its own.
    if (!(error instanceof NotFoundError)) throw error;
  }
}

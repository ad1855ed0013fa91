/**
 * The registry's in-memory state, built from the `_schemas` records (InMemoryCache and KafkaStoreMessageHandler of
 * Confluent Schema Registry). It is hard state: every node that reads the topic builds identical state.
 */

import { contextOf, contextPrefix, parseSubject, resolveSubjectName } from '../subject-name.ts';
import type { Mode, RegistryConfig, SchemaVersion } from './entities.ts';
import type { RegistryRecord } from './registry-record.ts';

/** The control character makes the name invalid in a request. */
const ID_MAX_SUBJECT = '\u007fodradek-max-id';

export type RegistryState = {
  /**
   * The config that applies where no stored config does. It comes from the registry's settings, not from `_schemas`.
   */
  readonly defaultConfig: RegistryConfig;
  readonly versionsBySubject: Map<string, Map<number, SchemaVersion>>;
  readonly idsByContext: Map<string, ContextIds>;
  /** All contexts except the default context, which always exists. */
  readonly contexts: Set<string>;
  /** Configs by subject or context (`:.staging:`). The null key holds the global config. */
  readonly configBySubject: Map<string | null, RegistryConfig>;
  readonly modeBySubject: Map<string | null, Mode>;
  /**
   * For each schema version, the undeleted versions that reference it. The outer and inner maps are both keyed by the
   * string that `subjectVersionKey(subject, version)` returns.
   */
  readonly referrersByVersion: Map<string, Map<string, SchemaVersion>>;
};

export type ContextIds = {
  /** The highest id ever assigned in the context. Ids are never reused. */
  idMax: number;
  /** Ids by GUID. An entry can outlive its versions, so check `versionsById` too. */
  readonly idByGuid: Map<string, number>;
  /** The versions that have each id, in insertion order. */
  readonly versionsById: Map<number, Map<string, SchemaVersion>>;
};

export type RegistryView = {
  readonly defaultConfig: RegistryConfig;
  readonly versionsBySubject: ReadonlyMap<string, ReadonlyMap<number, SchemaVersion>>;
  readonly idsByContext: ReadonlyMap<string, ContextIdsView>;
  readonly contexts: ReadonlySet<string>;
  readonly configBySubject: ReadonlyMap<string | null, RegistryConfig>;
  readonly modeBySubject: ReadonlyMap<string | null, Mode>;
  readonly referrersByVersion: ReadonlyMap<string, ReadonlyMap<string, SchemaVersion>>;
};

export type ContextIdsView = {
  readonly idMax: number;
  readonly idByGuid: ReadonlyMap<string, number>;
  readonly versionsById: ReadonlyMap<number, ReadonlyMap<string, SchemaVersion>>;
};

export function newRegistryState(defaults: RegistryConfig = {}): RegistryState {
  return {
    defaultConfig: { compatibilityLevel: 'BACKWARD', ...defaults },
    versionsBySubject: new Map(),
    idsByContext: new Map(),
    contexts: new Set(),
    configBySubject: new Map(),
    modeBySubject: new Map(),
    referrersByVersion: new Map(),
  };
}

/**
 * Returns the map key of a schema version: the version number, a space and the subject. The key is unambiguous because
 * the number contains no space.
 */
export function subjectVersionKey(subject: string, version: number): string {
  return `${version} ${subject}`;
}

/**
 * Applies a `_schemas` record to the state and returns true. No other code modifies the state. If the record reuses the
 * id of a different schema, it is ignored and the result is false. A former leader that does not yet know that it was
 * replaced can write such a record.
 */
export function replay(state: RegistryState, record: RegistryRecord): boolean {
  switch (record.kind) {
    case 'schema': {
      const { subject, version, value } = record;
      if (value !== null && hasOtherSchema(state, value)) return false;
      removeVersion(state, subject, version);
      if (value !== null) addVersion(state, value);
      return true;
    }
    case 'config':
      if (!replayIdMax(state, record))
        setOrDelete(state.configBySubject, record.subject, record.value);
      return true;
    case 'mode':
      setOrDelete(state.modeBySubject, record.subject, record.value);
      return true;
    case 'context':
      if (record.isDeleted) state.contexts.delete(record.context);
      else state.contexts.add(record.context);
      return true;
    case 'deleteSubject':
      for (const version of [...(state.versionsBySubject.get(record.subject)?.values() ?? [])]) {
        if (version.version > record.version || version.isDeleted) continue;
        removeVersion(state, version.subject, version.version);
        addVersion(state, { ...version, isDeleted: true });
      }
      return true;
    case 'clearSubject':
      clearSubject(state, record.subject);
      return true;
  }
}

/**
 * Returns the record that keeps a context's highest id when compaction removes its schema. A reused id would decode old
 * records with another schema. Confluent's format has no such record, so it is the config of a reserved subject.
 */
export function idMaxRecord(context: string, idMax: number): RegistryRecord {
  const subject = contextPrefix(context) + ID_MAX_SUBJECT;
  return { kind: 'config', subject, value: { compatibilityGroup: String(idMax) } };
}

/** Returns false for an ordinary config. */
function replayIdMax(state: RegistryState, record: RegistryRecord & { kind: 'config' }): boolean {
  const { context, subject } = parseSubject(record.subject ?? '');
  if (subject !== ID_MAX_SUBJECT) return false;
  const ids = entryOf(state.idsByContext, context, newContextIds);
  ids.idMax = Math.max(ids.idMax, Number(record.value?.compatibilityGroup) | 0);
  return true;
}

/** Returns whether `name` selects `subject`: it is the subject itself, its bare context, or null for all subjects. */
export function selectsSubject(name: string | null, subject: string): boolean {
  if (name === null || name === subject) return true;
  const { context, subject: plain } = parseSubject(name);
  return plain === '' && context === contextOf(subject);
}

function clearSubject(state: RegistryState, name: string | null): void {
  for (const [subject, versions] of [...state.versionsBySubject]) {
    if (!selectsSubject(name, subject)) continue;
    for (const { version, isDeleted } of [...versions.values()]) {
      if (isDeleted) removeVersion(state, subject, version);
    }
  }
}

function hasOtherSchema(state: RegistryState, { subject, id, schema }: SchemaVersion): boolean {
  const versions = state.idsByContext.get(contextOf(subject))?.versionsById.get(id);
  const [known] = versions?.values() ?? [];
  return known !== undefined && known.schema !== schema;
}

function addVersion(state: RegistryState, version: SchemaVersion): void {
  const { subject, id, guid } = version;
  const place = subjectVersionKey(subject, version.version);
  entryOf(state.versionsBySubject, subject, () => new Map()).set(version.version, version);
  const ids = entryOf(state.idsByContext, contextOf(subject), newContextIds);
  ids.idMax = Math.max(ids.idMax, id);
  ids.idByGuid.set(guid, id);
  entryOf(ids.versionsById, id, () => new Map()).set(place, version);
  if (version.isDeleted) return;
  for (const referred of referencedVersionKeys(version)) {
    entryOf(state.referrersByVersion, referred, () => new Map()).set(place, version);
  }
}

function removeVersion(state: RegistryState, subject: string, number: number): void {
  const versions = state.versionsBySubject.get(subject);
  const version = versions?.get(number);
  if (versions === undefined || version === undefined) return;
  const place = subjectVersionKey(subject, number);
  versions.delete(number);
  if (versions.size === 0) state.versionsBySubject.delete(subject);
  const ids = state.idsByContext.get(contextOf(subject))!;
  removeFrom(ids.versionsById, version.id, place);
  if (!ids.versionsById.has(version.id)) ids.idByGuid.delete(version.guid);
  for (const referred of referencedVersionKeys(version)) {
    removeFrom(state.referrersByVersion, referred, place);
  }
}

function referencedVersionKeys({ subject, references }: SchemaVersion): string[] {
  return references.map((it) =>
    subjectVersionKey(resolveSubjectName(subject, it.subject), it.version),
  );
}

function newContextIds(): ContextIds {
  return { idMax: 0, idByGuid: new Map(), versionsById: new Map() };
}

function entryOf<Key, Value>(map: Map<Key, Value>, key: Key, make: () => Value): Value {
  const known = map.get(key);
  if (known !== undefined) return known;
  const made = make();
  map.set(key, made);
  return made;
}

function removeFrom<Key>(map: Map<Key, Map<string, SchemaVersion>>, key: Key, place: string): void {
  const entries = map.get(key);
  entries?.delete(place);
  if (entries?.size === 0) map.delete(key);
}

function setOrDelete<Key, Value>(map: Map<Key, Value>, key: Key, value: Value | null): void {
  if (value === null) map.delete(key);
  else map.set(key, value);
}

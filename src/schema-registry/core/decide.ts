/**
 * The write path of the registry's leader: `decide` validates a command and returns the `_schemas` records that
 * implement it. The caller applies those records to the registry state, in order, before it passes the next command.
 */
import { unreachable } from '../../base/assert.ts';
import type {
  Mode,
  RegistryConfig,
  SchemaVersion,
  TagRequest,
} from '../../schema/core/registry/entities.ts';
import {
  contextNotEmpty,
  notPermitted,
  referenceExists,
  subjectNotFound,
  subjectNotSoftDeleted,
  subjectSoftDeleted,
  versionNotFound,
  versionNotSoftDeleted,
  versionSoftDeleted,
} from '../../schema/core/registry/registry-error.ts';
import type { RegistryRecord } from '../../schema/core/registry/registry-record.ts';
import {
  idMaxRecord,
  type RegistryView,
  selectsSubject,
} from '../../schema/core/registry/registry-state.ts';
import { contextOf, contextPrefix } from '../../schema/core/subject-name.ts';
import {
  findVersion,
  hasSubject,
  referrersOf,
  type VersionSelector,
  versionsOf,
} from './lookup.ts';
import type { ParsedSchemaCache } from './parsed-schemas.ts';
import { decideRegister, type Registration, recordOf } from './register.ts';
import { modeInScope, ownConfig, ownMode } from './settings.ts';
import { draftOfTagRequest } from './tags.ts';

/** A write operation on the registry. A null `subject` addresses the global setting. */
export type RegistryCommand =
  | ({ readonly kind: 'register' } & Registration)
  | {
      readonly kind: 'tag';
      readonly subject: string;
      readonly version: VersionSelector;
      readonly request: TagRequest;
    }
  | {
      readonly kind: 'deleteVersion';
      readonly subject: string;
      readonly version: VersionSelector;
      readonly isPermanent: boolean;
    }
  | { readonly kind: 'deleteSubject'; readonly subject: string; readonly isPermanent: boolean }
  | { readonly kind: 'deleteContext'; readonly context: string }
  | {
      readonly kind: 'setConfig';
      readonly subject: string | null;
      /** The settings to change. Omitted settings keep their values. */
      readonly config: RegistryConfig;
    }
  | { readonly kind: 'deleteConfig'; readonly subject: string | null }
  | {
      readonly kind: 'setMode';
      readonly subject: string | null;
      readonly mode: Mode;
      /** Allows switching to IMPORT mode although schemas exist. */
      readonly isForced: boolean;
    }
  | {
      readonly kind: 'deleteMode';
      readonly subject: string | null;
      /** Also deletes the modes of the subjects in the context that `subject` names. */
      readonly isRecursive: boolean;
    };

/** The result type of each command. Deletions return what was deleted. */
export type CommandResults = {
  readonly register: SchemaVersion;
  readonly tag: SchemaVersion;
  readonly deleteVersion: number;
  readonly deleteSubject: readonly number[];
  readonly deleteContext: null;
  readonly setConfig: RegistryConfig;
  readonly deleteConfig: RegistryConfig;
  readonly setMode: Mode;
  readonly deleteMode: Mode;
};

export type CommandResult = CommandResults[RegistryCommand['kind']];

export type Decision = {
  readonly records: readonly RegistryRecord[];
  readonly reply: CommandResult;
};

/**
 * Returns the records and the result of a command.
 * @throws RegistryError if the command is rejected. Nothing is written in that case.
 */
export function decide(
  view: RegistryView,
  schemas: ParsedSchemaCache,
  command: RegistryCommand,
): Decision {
  switch (command.kind) {
    case 'register':
      return decideRegister(view, schemas, command);
    case 'tag': {
      const { subject, version, request } = command;
      const draft = draftOfTagRequest(view, subject, version, request);
      return decideRegister(view, schemas, { subject, draft, isNormalized: false });
    }
    case 'deleteVersion':
      return deleteVersion(view, command.subject, command.version, command.isPermanent);
    case 'deleteSubject':
      return command.isPermanent
        ? removeSubject(view, command.subject)
        : deleteSubject(view, command.subject);
    case 'deleteContext':
      return deleteContext(view, command.context);
    case 'setConfig': {
      const { subject, config } = command;
      checkWritable(view, subject);
      const value = { ...view.configBySubject.get(subject), ...config };
      return { records: [{ kind: 'config', subject, value }], reply: config };
    }
    case 'deleteConfig': {
      const { subject } = command;
      checkWritable(view, subject);
      const old = ownConfig(view, subject);
      if (old === null) throw subjectNotFound(subject!);
      return { records: [{ kind: 'config', subject, value: null }], reply: old };
    }
    case 'setMode':
      return setMode(view, command.subject, command.mode, command.isForced);
    case 'deleteMode':
      return deleteMode(view, command.subject, command.isRecursive);
    default:
      return unreachable(command);
  }
}

function checkWritable(view: RegistryView, subject: string | null): void {
  const mode = modeInScope(view, subject);
  if (mode !== 'READONLY' && mode !== 'READONLY_OVERRIDE') return;
  throw notPermitted(`Subject ${subject} is in read-only mode`);
}

function deleteVersion(
  view: RegistryView,
  subject: string,
  wanted: VersionSelector,
  isPermanent: boolean,
): Decision {
  const version = findVersion(view, subject, wanted, true);
  if (version === null) {
    if (!hasSubject(view, subject, true)) throw subjectNotFound(subject);
    throw versionNotFound(wanted === 'latest' ? -1 : wanted);
  }
  if (version.isDeleted && !isPermanent) throw versionSoftDeleted(subject, String(wanted));
  checkWritable(view, subject);
  checkNotReferenced(view, version);
  const { version: reply } = version;
  if (!isPermanent) return { records: [recordOf({ ...version, isDeleted: true })], reply };
  if (!version.isDeleted) throw versionNotSoftDeleted(subject, reply);
  const isLast = view.versionsBySubject.get(subject)!.size === 1;
  const records = [
    ...removalsOf(view, [version]),
    ...(isLast ? settingTombstones(view, subject) : []),
  ];
  return { records, reply };
}

/** Soft-deletes a subject. Its ids, config and mode remain until it is permanently deleted. */
function deleteSubject(view: RegistryView, subject: string): Decision {
  const versions = versionsOf(view, subject);
  const last = versions.at(-1);
  if (last === undefined) {
    throw hasSubject(view, subject, true) ? subjectSoftDeleted(subject) : subjectNotFound(subject);
  }
  checkWritable(view, subject);
  for (const version of versions) checkNotReferenced(view, version);
  return {
    records: [{ kind: 'deleteSubject', subject, version: last.version }],
    reply: versions.map(({ version }) => version),
  };
}

function removeSubject(view: RegistryView, subject: string): Decision {
  const versions = versionsOf(view, subject, 'included');
  if (versions.length === 0) throw subjectNotFound(subject);
  checkWritable(view, subject);
  for (const version of versions) {
    checkNotReferenced(view, version);
    if (!version.isDeleted) throw subjectNotSoftDeleted(subject);
  }
  return {
    records: [...removalsOf(view, versions), ...settingTombstones(view, subject)],
    reply: versions.map(({ version }) => version),
  };
}

function checkNotReferenced(view: RegistryView, { subject, version }: SchemaVersion): void {
  if (referrersOf(view, subject, version).length > 0) throw referenceExists(subject, version);
}

/** Returns the records that permanently delete versions of one subject. */
function removalsOf(view: RegistryView, versions: readonly SchemaVersion[]): RegistryRecord[] {
  const context = contextOf(versions[0]!.subject);
  const { idMax } = view.idsByContext.get(context)!;
  const kept = versions.some(({ id }) => id === idMax) ? [idMaxRecord(context, idMax)] : [];
  return [...kept, ...versions.map(tombstoneOf)];
}

function tombstoneOf({ subject, version }: SchemaVersion): RegistryRecord {
  return { kind: 'schema', subject, version, value: null };
}

function settingTombstones(view: RegistryView, subject: string): RegistryRecord[] {
  const records: RegistryRecord[] = [];
  if (view.modeBySubject.has(subject)) records.push({ kind: 'mode', subject, value: null });
  if (view.configBySubject.has(subject)) records.push({ kind: 'config', subject, value: null });
  return records;
}

function deleteContext(view: RegistryView, context: string): Decision {
  const subject = contextPrefix(context);
  if (!view.contexts.has(context)) throw subjectNotFound(subject);
  if (hasSubject(view, subject, true)) throw contextNotEmpty(context);
  const records = settingTombstones(view, subject);
  return { records: [...records, { kind: 'context', context, isDeleted: true }], reply: null };
}

function deleteMode(view: RegistryView, subject: string | null, isRecursive: boolean): Decision {
  const old = ownMode(view, subject);
  if (old === null) throw subjectNotFound(subject!);
  const below = [...view.modeBySubject.keys()].filter((name) => {
    return isRecursive && name !== null && name !== subject && selectsSubject(subject ?? '', name);
  });
  const records = [subject, ...below].map((name): RegistryRecord => {
    return { kind: 'mode', subject: name, value: null };
  });
  return { records, reply: old };
}

/** Sets a mode. Switching to IMPORT clears soft-deleted versions, which could conflict with the imported ids. */
function setMode(
  view: RegistryView,
  subject: string | null,
  mode: Mode,
  isForced: boolean,
): Decision {
  const records: RegistryRecord[] = [];
  if (mode === 'IMPORT' && modeInScope(view, subject) !== 'IMPORT' && !isForced) {
    for (const [name, versions] of view.versionsBySubject) {
      if (!selectsSubject(subject, name)) continue;
      for (const version of versions.values()) {
        if (!version.isDeleted) {
          throw notPermitted('Cannot import since found existing subjects');
        }
        checkNotReferenced(view, version);
        records.push(tombstoneOf(version));
      }
    }
    records.push({ kind: 'clearSubject', subject });
  }
  records.push({ kind: 'mode', subject, value: mode });
  return { records, reply: mode };
}

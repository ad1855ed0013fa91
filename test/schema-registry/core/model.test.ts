/** Random commands against a model of the registry, which is a plain list of versions. */
import { deepStrictEqual } from 'node:assert';
import { expect, it } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import { RegistryError } from '../../../src/schema/core/registry/registry-error.ts';
import { findById, listSubjects, versionsOf } from '../../../src/schema-registry/core/lookup.ts';
import { IS_SEED_GIVEN, runSeeds, seedsOf } from '../../support/seeds.ts';
import { TestRegistry } from './test-registry.ts';

const SUBJECTS = [':.eu:a', 'a', 'b'];
/** In Avro, each of these types can read the data of those before it. */
const TYPES = ['"int"', '"long"', '"float"', '"double"'];
const LEVELS = [
  'NONE',
  'NONE',
  'BACKWARD',
  'BACKWARD_TRANSITIVE',
  'FORWARD',
  'FORWARD_TRANSITIVE',
  'FULL',
] as const;
/** The error codes of Confluent's API. */
const ERRORS = {
  40401: 'no subject',
  40402: 'no version',
  40404: 'subject is deleted',
  40405: 'subject is not deleted',
  40406: 'version is deleted',
  40407: 'version is not deleted',
  409: 'incompatible',
  42205: 'read-only',
} as const;

type Refusal = (typeof ERRORS)[keyof typeof ERRORS];
type Row = { subject: string; version: number; id: number; schema: string; isDeleted: boolean };

const contextOf = (subject: string): string => subject.slice(0, -1);
const toRow = ({ subject, version, id, schema, isDeleted }: Row): Row => ({
  subject,
  version,
  id,
  schema,
  isDeleted,
});

class Model {
  rows: Row[] = [];
  readonly levels = new Map<string, string>();
  readonly modes = new Map<string, string>();
  readonly lastIds = new Map<string, number>();

  all = (subject: string) => this.rows.filter((it) => it.subject === subject);
  live = (subject: string) => this.all(subject).filter((it) => !it.isDeleted);
  isReadOnly = (subject: string) => this.modes.get(subject) === 'READONLY';

  register(subject: string, schema: string): Row | Refusal {
    if (this.isReadOnly(subject)) return 'read-only';
    const same = this.live(subject).find((it) => it.schema === schema);
    if (same !== undefined) return same;
    const level = this.levels.get(subject) ?? 'BACKWARD';
    for (const old of this.live(subject).slice(level.endsWith('TRANSITIVE') ? 0 : -1)) {
      const isWider = TYPES.indexOf(schema) > TYPES.indexOf(old.schema);
      if (level !== 'NONE' && !level.startsWith(isWider ? 'BACKWARD' : 'FORWARD'))
        return 'incompatible';
    }
    const context = contextOf(subject);
    const twin = this.rows.find((it) => contextOf(it.subject) === context && it.schema === schema);
    const id = twin?.id ?? (this.lastIds.get(context) ?? 0) + 1;
    if (twin === undefined) this.lastIds.set(context, id);
    const version = (this.all(subject).at(-1)?.version ?? 0) + 1;
    const row = { subject, version, id, schema, isDeleted: false };
    this.rows = [...this.rows.filter((it) => it.subject !== subject || it.id !== id), row];
    return row;
  }

  deleteVersion(subject: string, version: number, isPermanent: boolean): number | Refusal {
    const row = this.all(subject).find((it) => it.version === version);
    if (row === undefined) return this.all(subject).length === 0 ? 'no subject' : 'no version';
    if (row.isDeleted && !isPermanent) return 'version is deleted';
    if (this.isReadOnly(subject)) return 'read-only';
    if (isPermanent && !row.isDeleted) return 'version is not deleted';
    return this.delete(subject, [row], isPermanent)[0]!;
  }

  deleteSubject(subject: string, isPermanent: boolean): number[] | Refusal {
    const [all, live] = [this.all(subject), this.live(subject)];
    if (all.length === 0) return 'no subject';
    if (!isPermanent && live.length === 0) return 'subject is deleted';
    if (this.isReadOnly(subject)) return 'read-only';
    if (isPermanent && live.length > 0) return 'subject is not deleted';
    return this.delete(subject, isPermanent ? all : live, isPermanent);
  }

  private delete(subject: string, rows: Row[], isPermanent: boolean): number[] {
    for (const row of rows) row.isDeleted = true;
    if (isPermanent) this.rows = this.rows.filter((it) => !rows.includes(it));
    if (this.all(subject).length === 0) this.levels.delete(subject);
    return rows.map(({ version }) => version);
  }
}

/** Applies a random command to the model. Returns its result, and the function that submits it to the registry. */
function draw(prng: Prng, model: Model, registry: TestRegistry): [unknown, () => unknown] {
  const pick = <Item>(items: readonly Item[]): Item => items[prng.below(items.length)]!;
  const [subject, schema, isPermanent] = [pick(SUBJECTS), pick(TYPES), prng.chance(0.5)];
  const kind = prng.chance(0.4)
    ? 'register'
    : pick(['deleteVersion', 'deleteSubject', 'setConfig', 'setMode'] as const);
  switch (kind) {
    case 'register':
      return [model.register(subject, schema), () => toRow(registry.register(subject, schema))];
    case 'deleteVersion': {
      const version = pick([1, ...model.all(subject).map((it) => it.version)]);
      return [
        model.deleteVersion(subject, version, isPermanent),
        () => registry.submit({ kind, subject, version, isPermanent }),
      ];
    }
    case 'deleteSubject':
      return [
        model.deleteSubject(subject, isPermanent),
        () => registry.submit({ kind, subject, isPermanent }),
      ];
    case 'setConfig': {
      const config = { compatibilityLevel: pick(LEVELS) };
      if (!model.isReadOnly(subject)) model.levels.set(subject, config.compatibilityLevel);
      return [
        model.isReadOnly(subject) ? 'read-only' : config,
        () => registry.submit({ kind, subject, config }),
      ];
    }
    case 'setMode': {
      const mode = prng.chance(0.15) ? 'READONLY' : 'READWRITE';
      model.modes.set(subject, mode);
      return [mode, () => registry.submit({ kind, subject, mode, isForced: false })];
    }
  }
}

function resultOf(submit: () => unknown): unknown {
  try {
    return submit();
  } catch (error) {
    if (!(error instanceof RegistryError)) throw error;
    return ERRORS[error.errorCode as keyof typeof ERRORS] ?? error.errorCode;
  }
}

it('the registry has the ids, versions and errors of its model, also after compaction', () => {
  const results = new Set<unknown>();
  runSeeds(seedsOf(6, 300), (seed) => {
    const [prng, model, registry] = [new Prng(seed), new Model(), new TestRegistry()];
    const { state } = registry;
    for (let step = 0; step < 200; step++) {
      const [expected, submit] = draw(prng, model, registry);
      deepStrictEqual(resultOf(submit), expected);
      results.add(expected);
      for (const subject of SUBJECTS)
        deepStrictEqual(versionsOf(state, subject, 'included').map(toRow), model.all(subject));
      for (const { id, subject, schema } of model.rows)
        deepStrictEqual(findById(state, id, subject)?.schema, schema);
      deepStrictEqual(
        listSubjects(state, ':*:', 'none').sort(),
        SUBJECTS.filter((it) => model.live(it).length > 0),
      );
      if (step % 20 === 19) registry.checkLog();
    }
  });
  if (!IS_SEED_GIVEN) expect(Object.values(ERRORS).filter((it) => !results.has(it))).toEqual([]);
});

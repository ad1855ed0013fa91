/** Versions, ids, deletions, references, contexts, config and mode, as Confluent Schema Registry decides them. */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import {
  findById,
  idsOfGuid,
  listSubjects,
  subjectVersionsOfId,
  versionsOf,
} from '../../../src/schema-registry/core/lookup.ts';
import { lookUpSchema } from '../../../src/schema-registry/core/register.ts';
import { captureError, draft, record, TestRegistry } from './test-registry.ts';

const ID = { name: 'id', type: 'long' };
const NOTE = { name: 'note', type: 'string', default: '' };
const REQUIRED = { name: 'name', type: 'string' };

let registry: TestRegistry;

beforeEach(() => {
  registry = new TestRegistry();
});

afterEach(() => registry.checkLog());

const numbers = (subject: string, deletion: 'none' | 'included' | 'only' = 'none'): number[] =>
  versionsOf(registry.state, subject, deletion).map(({ version }) => version);

describe('registering', () => {
  it('numbers versions per subject, and gives the same schema the same id', () => {
    const order = record('Order', ID);
    expect(registry.register('a', order)).toMatchObject({ version: 1, id: 1 });
    expect(registry.register('b', order)).toMatchObject({ version: 1, id: 1 });
    expect(registry.register('a', record('Order', ID, NOTE))).toMatchObject({ version: 2, id: 2 });
    const { length } = registry.log;
    expect(registry.register('a', order)).toMatchObject({ version: 1, id: 1 });
    expect(registry.log).toHaveLength(length);
  });

  it('rejects a schema that is not backward compatible', () => {
    registry.register('a', record('Order', ID));
    const next = record('Order', ID, REQUIRED);
    const why = captureError(() => registry.register('a', next));
    expect(why).toMatch(/^409 Schema being registered is incompatible with an earlier schema for/);
    expect(why).toContain("{oldSchemaVersion: 1}, {oldSchema: '");
    expect(why).toMatch(/\{validateFields: 'false', compatibility: 'BACKWARD'\}\]$/);
    registry.submit({ kind: 'setConfig', subject: 'a', config: { compatibilityLevel: 'NONE' } });
    expect(registry.register('a', next)).toMatchObject({ version: 2 });
  });

  it('rejects an invalid schema', () => {
    expect(captureError(() => registry.register('a', ''))).toBe('42201 Empty schema');
    expect(captureError(() => registry.register('a', '{'))).toMatch(
      /^42201 Invalid schema of type AVRO, details: ./,
    );
    expect(captureError(() => registry.register('a', '"int"', { schemaType: 'XML' }))).toBe(
      '42201 Invalid schema type XML',
    );
  });

  it('assigns a new id for different metadata, which the next version inherits', () => {
    const metadata = { properties: { owner: 'shop' } };
    expect(registry.register('a', '"int"')).toMatchObject({ id: 1 });
    expect(registry.register('a', '"int"', { metadata })).toMatchObject({ id: 2, version: 2 });
    expect(registry.register('a', '"int"')).toMatchObject({ id: 2, version: 2 });
    expect(registry.register('a', '"long"')).toMatchObject({ id: 3, version: 3, metadata });
  });

  it('merges the default and override metadata of the config', () => {
    const config = {
      defaultMetadata: { properties: { owner: 'nobody', team: 'x' } },
      overrideMetadata: { properties: { region: 'eu' } },
    };
    registry.submit({ kind: 'setConfig', subject: null, config });
    const metadata = { properties: { owner: 'shop', region: 'us' } };
    expect(registry.register('a', '"int"', { metadata }).metadata).toEqual({
      properties: { owner: 'shop', region: 'eu', team: 'x' },
    });
  });
});

describe('deleting', () => {
  beforeEach(() => {
    registry.register('a', record('Order', ID));
    registry.register('a', record('Order', ID, NOTE));
  });

  it('soft-deletes a subject first, and keeps its ids and config', () => {
    const config = { compatibilityLevel: 'FULL' } as const;
    registry.submit({ kind: 'setConfig', subject: 'a', config });
    const remove = (isPermanent: boolean) =>
      registry.submit({ kind: 'deleteSubject', subject: 'a', isPermanent });
    expect(captureError(() => remove(true))).toBe(
      "40405 Subject 'a' was not deleted first before being permanently deleted",
    );
    expect(remove(false)).toEqual([1, 2]);
    expect(numbers('a')).toEqual([]);
    expect(listSubjects(registry.state, '', 'only')).toEqual(['a']);
    expect(findById(registry.state, 2, null)).toMatchObject({ version: 2 });
    expect(captureError(() => remove(false))).toBe(
      "40404 Subject 'a' was soft deleted.Set permanent=true to delete permanently",
    );
    expect(registry.state.configBySubject.has('a')).toBe(true);
    expect(remove(true)).toEqual([1, 2]);
    expect(registry.state.configBySubject.has('a')).toBe(false);
    expect(findById(registry.state, 2, null)).toBeNull();
    expect(captureError(() => remove(true))).toBe("40401 Subject 'a' not found.");
    expect(registry.register('a', '"int"')).toMatchObject({ id: 3, version: 1 });
  });

  it('deletes one version, and does not reuse its number', () => {
    const remove = (version: number | 'latest', isPermanent = false) =>
      registry.submit({ kind: 'deleteVersion', subject: 'a', version, isPermanent });
    expect(captureError(() => remove(2, true))).toBe(
      "40407 Subject 'a' Version 2 was not deleted first before being permanently deleted",
    );
    expect(remove('latest')).toBe(2);
    expect(captureError(() => remove(2))).toBe(
      "40406 Subject 'a' Version 2 was soft deleted.Set permanent=true to delete permanently",
    );
    expect(captureError(() => remove(9))).toBe('40402 Version 9 not found.');
    expect([numbers('a'), numbers('a', 'only')]).toEqual([[1], [2]]);
    // The same schema gets a new version, which replaces the deleted one.
    expect(registry.register('a', record('Order', ID, NOTE))).toMatchObject({ id: 2, version: 3 });
    expect(numbers('a', 'included')).toEqual([1, 3]);
  });
});

describe('references', () => {
  const basket = record('Basket', { name: 'item', type: 'Item' });
  const references = [{ name: 'Item', subject: 'item', version: 1 }];

  it('resolves references, and protects the referenced schema from deletion', () => {
    expect(captureError(() => registry.register('basket', basket, { references }))).toBe(
      '42201 Invalid schema of type AVRO, details: No schema reference found for subject "item" and version 1',
    );
    registry.register('item', record('Item', ID));
    registry.register('basket', basket, { references });
    const removeItem = () =>
      registry.submit({ kind: 'deleteSubject', subject: 'item', isPermanent: false });
    expect(captureError(removeItem)).toBe(
      '42206 One or more references exist to the schema {magic=1,keytype=SCHEMA,subject=item,version=1}.',
    );
    registry.submit({ kind: 'deleteSubject', subject: 'basket', isPermanent: false });
    expect(removeItem()).toEqual([1]);
  });

  it('stores a reference to the latest version with its version number', () => {
    registry.register('item', record('Item', ID));
    const latest = [{ name: 'Item', subject: 'item', version: -1 }];
    expect(registry.register('basket', basket, { references: latest }).references).toEqual(
      references,
    );
  });
});

describe('contexts', () => {
  it('contexts have separate schema ids, and share the GUID of the same schema', () => {
    registry.register('a', '"int"');
    registry.register('a', '"long"');
    const { guid, id } = registry.register(':.staging:a', '"long"');
    expect(id).toBe(1);
    expect(idsOfGuid(registry.state, guid)).toEqual([
      { context: '.', id: 2 },
      { context: '.staging', id: 1 },
    ]);
    expect(findById(registry.state, 1, null)?.schema).toBe('"int"');
    expect(findById(registry.state, 1, ':.staging:')?.schema).toBe('"long"');
    expect(listSubjects(registry.state, ':*:a', 'none')).toEqual([':.staging:a', 'a']);
  });

  it('an empty context can be deleted', () => {
    registry.register(':.staging:a', '"int"');
    const remove = () => registry.submit({ kind: 'deleteContext', context: '.staging' });
    expect(captureError(remove)).toMatch(/^42211 /);
    for (const isPermanent of [false, true]) {
      registry.submit({ kind: 'deleteSubject', subject: ':.staging:a', isPermanent });
    }
    remove();
    expect(registry.state.contexts.size).toBe(0);
  });
});

describe('modes', () => {
  const setMode = (mode: 'READONLY' | 'IMPORT' | 'READWRITE', isForced = false) =>
    registry.submit({ kind: 'setMode', subject: 'a', mode, isForced });

  it('READONLY mode rejects registrations under a subject', () => {
    registry.register('a', '"int"');
    setMode('READONLY');
    expect(captureError(() => registry.register('a', '"long"'))).toBe(
      '42205 Subject a is in read-only mode',
    );
    expect(registry.register('b', '"long"')).toMatchObject({ id: 2 });
  });

  it('IMPORT mode registers schemas with their original ids', () => {
    expect(captureError(() => registry.register('a', '"int"', { id: 40 }))).toBe(
      '42205 Subject a is not in import mode',
    );
    setMode('IMPORT');
    expect(registry.register('a', '"int"', { id: 40, version: 3 })).toMatchObject({ version: 3 });
    expect(captureError(() => registry.register('a', '"long"', { id: 40 }))).toBe(
      '42205 Overwrite new schema with id 40 is not permitted.',
    );
    setMode('READWRITE');
    expect(registry.register('a', '"long"')).toMatchObject({ version: 4, id: 41 });
    expect(captureError(() => setMode('IMPORT'))).toBe(
      '42205 Cannot import since found existing subjects',
    );
    expect(setMode('IMPORT', true)).toBe('IMPORT');
  });
});

it('skips a record that reuses the id of another schema', () => {
  registry.register('a', '"int"');
  const [[, value] = ['', '']] = registry.log;
  const other = JSON.parse(value!);
  const foreign = { ...registry.state.versionsBySubject.get('a')!.get(1)!, ...other };
  registry.write({
    kind: 'schema',
    subject: 'b',
    version: 1,
    value: { ...foreign, subject: 'b', schema: '"long"' },
  });
  expect(listSubjects(registry.state, '', 'none')).toEqual(['a']);
  registry.log.pop();
});

it('finds a schema that differs only in whitespace', () => {
  registry.register('a', record('Order', ID));
  const spaced = JSON.stringify(record('Order', ID), null, 2);
  const registration = { subject: 'a', draft: draft(spaced), isNormalized: false };
  expect(lookUpSchema(registry.state, registry.schemas, registration, false)?.version).toBe(1);
  const unknown = { ...registration, draft: draft('"bytes"') };
  expect(lookUpSchema(registry.state, registry.schemas, unknown, false)).toBeNull();
});

it('lists the subjects that use an id', () => {
  registry.register('a', '"int"');
  registry.register('b', '"int"');
  registry.submit({ kind: 'deleteSubject', subject: 'a', isPermanent: false });
  const subjects = (includesDeleted: boolean) =>
    subjectVersionsOfId(registry.state, 1, null, includesDeleted)?.map(({ subject }) => subject);
  expect([subjects(false), subjects(true)]).toEqual([['b'], ['b', 'a']]);
  expect(subjectVersionsOfId(registry.state, 9, null, true)).toBeNull();
});

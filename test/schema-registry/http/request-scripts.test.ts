/** Sequences of requests against the registry's HTTP API and its core, with an in-memory `_schemas`. */
import { afterAll, beforeEach, expect, it } from 'vitest';
import {
  readRecord,
  recordKey,
  recordValue,
} from '../../../src/schema/core/registry/registry-record.ts';
import { newRegistryState, replay } from '../../../src/schema/core/registry/registry-state.ts';
import { decide } from '../../../src/schema-registry/core/decide.ts';
import { ParsedSchemaCache } from '../../../src/schema-registry/core/parsed-schemas.ts';
import { newRegistryApp } from '../../../src/schema-registry/http/registry-app.ts';
import type { RegistryPort } from '../../../src/schema-registry/http/registry-port.ts';
import { silentLogger } from '../registry-client.ts';

// Confluent's error codes.
const BAD_REQUEST = 400;
const INCOMPATIBLE_SCHEMA = 409;
const SUBJECT_NOT_FOUND = 40401;
const VERSION_NOT_FOUND = 40402;
const SCHEMA_NOT_FOUND = 40403;
const INVALID_VERSION = 42202;
const INVALID_MODE = 42204;
const NOT_PERMITTED = 42205;
const REFERENCE_EXISTS = 42206;
const INVALID_SUBJECT = 42208;
const INVALID_RULE_SET = 42210;
const CONTEXT_NOT_EMPTY = 42211;

function newRegistry(): RegistryPort {
  const [view, schemas] = [newRegistryState(), new ParsedSchemaCache()];
  return {
    view,
    schemas,
    clusterId: '',
    groupId: '',
    catchUp: async () => {},
    findLeader: async () => null,
    readRecordBytesMax: async () => Infinity,
    async submit(command) {
      const { records, reply } = decide(view, schemas, command);
      for (const it of records)
        expect(replay(view, readRecord(recordKey(it), recordValue(it), 1)!)).toBe(true);
      return reply as never;
    },
  };
}

const registry = newRegistry();
const app = newRegistryApp(registry, { host: '127.0.0.1', logger: silentLogger });
beforeEach(() => void Object.assign(registry, newRegistry()));
afterAll(() => app.close());

/** Returns the body, or the `error_code` of a failure. */
async function call(route: string, payload?: object) {
  const [method, url] = route.split(' ') as ['GET', string];
  const response = await app.inject({ method, url, ...(payload && { payload }) });
  return response.statusCode === 200 ? response.json() : response.json().error_code;
}

/** An object is expected to be a part of the response. */
type Step = [route: string, expected: unknown, body?: object];

const INT = { schema: '"int"' };
const LONG = { schema: '"long"' };
const TEXT = { schema: '"string"' };
const NAMED = { schema: '{"type":"fixed","name":"F","size":1}' };
const REFERRING = { schema: '["F"]', references: [{ name: 'F', subject: 'a' }] };
const add = (subject: string, body: object, expected: unknown = {}): Step => [
  `POST /subjects/${subject}/versions`,
  expected,
  body,
];
const mode = (path: string, mode: string, expected: unknown = { mode }): Step => [
  `PUT /mode${path}`,
  expected,
  { mode },
];
const config = (path: string, body: object): Step => [`PUT /config${path}`, {}, body];
const withProperties = (body: object, properties: object) => ({
  ...body,
  metadata: { properties },
});

const SCRIPTS: Record<string, Step[]> = {
  'a soft-deleted version is found only on request': [
    add('a', INT),
    add('a', LONG),
    add('b', INT),
    ['DELETE /subjects/a/versions/2', 2],
    ['GET /subjects/a/versions/2?deleted=false', VERSION_NOT_FOUND],
    ['GET /subjects/a/versions/2?deleted=true', { id: 2, deleted: true }],
    ['GET /subjects/a/versions/-1', { version: 1 }],
    ['POST /subjects/a', SCHEMA_NOT_FOUND, LONG],
    ['POST /subjects/a?deleted=true', { version: 2 }, LONG],
    ['DELETE /subjects/a', [1]],
    ['GET /subjects/a/versions/1', SUBJECT_NOT_FOUND],
    ['POST /subjects/a', SUBJECT_NOT_FOUND, INT],
    ['GET /subjects?deletedOnly=true', ['a']],
    ['GET /schemas/ids/1/subjects', ['b']],
    ['GET /schemas/ids/1/subjects?deleted=true', expect.arrayContaining(['a', 'b'])],
  ],
  'lists are filtered and paged': [
    ...['c', 'ab', 'aa'].map((it) => add(it, INT)),
    ['GET /subjects?subjectPrefix=a', ['aa', 'ab']],
    ['GET /subjects?offset=1&limit=1', ['ab']],
    ['GET /subjects?offset=-1&limit=0', ['aa', 'ab', 'c']],
    ['GET /subjects?limit=2147483648', BAD_REQUEST],
    ['GET /subjects?offset=1.5', BAD_REQUEST],
  ],
  'READONLY_OVERRIDE refuses changes even to a writable subject': [
    add('a', INT),
    mode('/a', 'READWRITE'),
    mode('', 'READONLY'),
    add('a', LONG),
    mode('', 'READONLY_OVERRIDE'),
    add('a', { schema: '"double"' }, NOT_PERMITTED),
    ['DELETE /subjects/a', NOT_PERMITTED],
    ['DELETE /subjects/a/versions/1', NOT_PERMITTED],
    ['PUT /config/a', NOT_PERMITTED, { compatibility: 'NONE' }],
    ['DELETE /config', NOT_PERMITTED],
    add('a', INT, { id: 1 }),
  ],
  'IMPORT removes only the soft-deleted versions of its own scope': [
    add('a', INT),
    add('b', LONG),
    add('c', TEXT),
    ['DELETE /subjects/a', [1]],
    ['DELETE /subjects/b', [1]],
    mode('', 'IMPORT', NOT_PERMITTED),
    mode('/a', 'IMPORT'),
    mode('/c?force=true', 'IMPORT'),
    ['GET /subjects?deleted=true', ['b', 'c']],
  ],
  'an import keeps its id and version, and overwrites no other schema': [
    add('a', { ...INT, id: 0 }, NOT_PERMITTED),
    mode('', 'IMPORT'),
    add('a', INT, NOT_PERMITTED),
    add('a', { ...INT, id: 7, version: 3 }, { id: 7, version: 3 }),
    add('a', { ...INT, id: 7, version: 5 }, { id: 7, version: 5 }),
    add('a', { ...INT, id: 0 }, { id: 0, version: 6 }),
    add('b', { ...TEXT, id: 7 }, NOT_PERMITTED),
    ['GET /schemas/ids/7/versions', [{ subject: 'a', version: 5 }]],
    ['GET /schemas/ids/7?subject=a', { version: 5 }],
    mode('', 'READWRITE'),
    add('b', TEXT, { id: 8 }),
  ],
  'a subject is found in another context, and only an empty context can be deleted': [
    add(':.x:a', NAMED),
    add(':.x:b', REFERRING),
    ['GET /subjects/a/versions/1', { subject: ':.x:a' }],
    ['GET /subjects/:.y:a/versions/1', SUBJECT_NOT_FOUND],
    ['GET /subjects/a/versions/1/referencedby', [2]],
    ['GET /subjects/b/versions/1', { references: [{ subject: 'a', version: 1 }] }],
    [
      'GET /subjects/b/versions/1?referenceFormat=qualified',
      { references: [{ subject: ':.x:a' }] },
    ],
    ['DELETE /subjects/:.x:a', REFERENCE_EXISTS],
    ...['b', 'a', 'b?permanent=true'].map((it): Step => [`DELETE /subjects/:.x:${it}`, [1]]),
    ['DELETE /contexts/.x', CONTEXT_NOT_EMPTY],
    ['DELETE /subjects/:.x:a?permanent=true', [1]],
    ['DELETE /contexts/.x', null],
    ['DELETE /contexts/.x', SUBJECT_NOT_FOUND],
  ],
  'metadata selects a version, and the group that it must be compatible with': [
    config('', { compatibilityGroup: 'major' }),
    add('a', withProperties(INT, { major: 1, team: 'x' })),
    add('a', withProperties(TEXT, { major: 1 }), INCOMPATIBLE_SCHEMA),
    add('a', withProperties(TEXT, { major: 2, team: 'x' })),
    ['GET /subjects/a/metadata?key=team&value=x', { version: 2 }],
    ['GET /subjects/a/metadata?key=team&value=x&key=major&value=1', { version: 1 }],
    ['GET /subjects/a/metadata?key=team&value=y', SCHEMA_NOT_FOUND],
  ],
  'normalize in the config makes two spellings one schema': [
    config('/a', { normalize: true }),
    add('a', { schema: '{"type":"int","b":1,"a":2}' }, { id: 1 }),
    add('a', { schema: '{"type":"int","a":2,"b":1}' }, { id: 1 }),
    ['POST /subjects/a', { id: 1 }, { schema: '{"type":"int","b":1,"a":2}' }],
  ],
  'what does not exist has its own error code': [
    ['GET /schemas/ids/1/versions', SCHEMA_NOT_FOUND],
    ['GET /schemas/guids/0', SCHEMA_NOT_FOUND],
    ['GET /schemas/guids/0/ids', SCHEMA_NOT_FOUND],
    ['GET /subjects/a/versions/2147483648', INVALID_VERSION],
    ['DELETE /config/a', SUBJECT_NOT_FOUND],
    ['DELETE /mode/a', SUBJECT_NOT_FOUND],
    ['PUT /config/%00', INVALID_SUBJECT, {}],
    mode('', 'OTHER', INVALID_MODE),
    mode('/%00', 'READONLY', INVALID_SUBJECT),
  ],
};

it.each(Object.entries(SCRIPTS))('%s', async (_name, steps) => {
  for (const [index, [route, expected, body]] of steps.entries())
    expect({ response: await call(route, body) }, `step ${index}: ${route}`).toMatchObject({
      response: expected,
    });
});

it("a new version merges its metadata and rules with the config's", async () => {
  const rule = {
    name: 'mask',
    kind: 'TRANSFORM',
    mode: 'WRITE',
    type: 'CEL',
    tags: ['PII'],
    params: { a: 'b' },
    disabled: false,
  };
  const register = (body: object) => call('POST /subjects/a/versions', body);
  await register(INT);
  await call('PUT /config', {
    defaultMetadata: {
      tags: { f: ['PII'] },
      properties: { a: 'default', b: 'default' },
      sensitive: ['b'],
    },
    overrideMetadata: { properties: { c: 'override' } },
    defaultRuleSet: { domainRules: [rule], enableAt: 'CLIENT' },
  });
  expect(await register(INT)).toMatchObject({ version: 2 });
  const own = { ...rule, name: 'own' };
  await register({
    ...INT,
    metadata: { properties: { a: 'own', c: 'own' }, sensitive: ['a'] },
    ruleSet: { domainRules: [own] },
  });
  const { metadata, ruleSet } = await call('GET /subjects/a/versions/3');
  expect(metadata).toEqual({
    tags: { f: ['PII'] },
    properties: { a: 'own', b: 'default', c: 'override' },
    sensitive: ['a', 'b'],
  });
  expect(ruleSet).toEqual({ domainRules: [rule, own], enableAt: 'CLIENT' });
  expect(await call('GET /schemas?ruleType=OTHER')).toEqual([]);
});

const rules = (...changes: object[]) => ({
  ruleSet: { domainRules: changes.map((it) => ({ name: 'r', type: 'CEL', ...it })) },
});

it.each<[object, number]>([
  ...['', '1a', 'a b', 'a'.repeat(65)].map((name): [object, number] => [
    rules({ name }),
    INVALID_RULE_SET,
  ]),
  [rules({ type: '' }), INVALID_RULE_SET],
  [rules({ mode: 'UPGRADE' }), INVALID_RULE_SET],
  [rules({}, {}), INVALID_RULE_SET],
  [rules({ kind: 'OTHER' }), BAD_REQUEST],
  [rules({ disabled: 'yes' }), BAD_REQUEST],
  [rules({ tags: [1] }), BAD_REQUEST],
  [rules({ tags: 'a' }), BAD_REQUEST],
  [withProperties({}, { a: [] }), BAD_REQUEST],
  [{ version: 1.5 }, BAD_REQUEST],
  [{ references: {} }, BAD_REQUEST],
  [{ references: [{ name: 'F' }] }, BAD_REQUEST],
  [{ schemaTagsToAdd: [{ schemaEntity: { entityPath: 'a' } }] }, BAD_REQUEST],
])('a registration with %j fails with %i', async (fields, code) => {
  expect(await call('POST /subjects/a/versions', { ...INT, ...fields })).toBe(code);
});

it('a registry that is behind catches up before it reports a missing schema', async () => {
  registry.catchUp = () => call('POST /subjects/a/versions', INT);
  expect(await call('GET /schemas/ids/1')).toMatchObject(INT);
});

it('the metrics count no deleted subject or version', async () => {
  for (const subject of 'ab')
    for (const body of [INT, LONG]) await call(`POST /subjects/${subject}/versions`, body);
  await call('DELETE /subjects/b');
  expect((await app.inject('/metrics')).body).toMatch(
    /registry_subjects\S* 1\n.*registry_versions\S* 2\n/s,
  );
});

it("an internal error's message stays out of the response", async () => {
  registry.findLeader = () => Promise.reject(new Error('secret'));
  const response = await app.inject({ method: 'DELETE', url: '/config' });
  expect(response.json()).toEqual({ error_code: 500, message: 'Internal Server Error' });
});

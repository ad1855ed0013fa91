// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the strings are Compose files.
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { type ProjectChoice, readProject } from '../../../src/containers/compose/file/project.ts';
import { planServices } from '../../../src/containers/compose/roles.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { composeFields, ourFields } from './compared-fields.ts';

const fixture = fileURLToPath(new URL('../../fixtures/compose/project', import.meta.url));
/** The output of `FROM_SHELL=shell docker compose config --format json` (Compose 5.5.1), with relative paths. */
const expected = composeFields(readFileSync(join(fixture, '../config.json'), 'utf8'), fixture);
const temporary = temporaryDirectory();

function read(directory: string, choice: Partial<ProjectChoice> = {}) {
  return readProject({
    directory,
    files: [],
    profiles: [],
    environment: { FROM_SHELL: 'shell' },
    ...choice,
  });
}

it.each(['.', 'base'])(
  'a project reads as in docker compose config, from the folder %s',
  (folder) => {
    expect(ourFields(read(join(fixture, folder)))).toEqual(expected);
  },
);

it.each(['utf8', 'utf16le'] as const)(
  'Compose files in %s with a BOM and CRLF read like clean ones',
  (encoding) => {
    const copy = join(temporary, encoding);
    cpSync(fixture, copy, { recursive: true });
    for (const path of ['compose.yaml', '.env', 'service.env'].map((it) => join(copy, it)))
      writeFileSync(path, `\ufeff${readFileSync(path, 'utf8').replaceAll('\n', '\r\n')}`, encoding);
    expect(ourFields(read(copy))).toEqual(expected);
  },
);

it.each(['compose.yaml', '.env', 'service.env'])('refuses a %s that is not UTF-8', (name) => {
  const copy = join(temporary, `ansi-${name}`);
  cpSync(fixture, copy, { recursive: true });
  writeFileSync(join(copy, name), `\n# K\xf6ln\n${readFileSync(join(copy, name))}`, 'latin1');
  expect(() => {
    for (const service of read(copy).services.values()) for (const it of service.errors) throw it;
  }).toThrow(`${name} cannot be read: line 2 is not valid UTF-8`);
});

it.each([{ files: ['compose.yaml'] }, { environment: { COMPOSE_FILE: 'compose.yaml' } }])(
  'a Compose file that is named by %j gets no override file',
  (choice) => expect(read(fixture, choice).files).toEqual([join(fixture, 'compose.yaml')]),
);

it.each([
  ['image: "open', 'Missing closing'],
  ['image: ${TAG:?set the tag}', 'the required variable TAG has no value: set the tag'],
  ['image: ${TAG', 'a variable has no closing brace'],
  ['image: *none', 'image refers to an unknown anchor'],
  ['ports: ["70000:1"]', 'ports has the invalid entry "70000:1"'],
  ['environment: { A: [1] }', 'A must be a string'],
  ['environment: &self { <<: *self }', '<< merges a mapping into itself'],
  ['env_file: none.env', '.*none.env does not exist'],
  ["command: sh -c 'open", 'command has an unclosed quote'],
  ['extends: kafka', 'extends forms a cycle'],
  ['extends: other', 'extends names the unknown service other'],
])('the error for `%s` names the file and the line', (field, message) => {
  writeFileSync(join(temporary, 'compose.yaml'), `services:\n  kafka:\n    ${field}`);
  expect(() => {
    throw read(temporary).services[0]!.errors[0];
  }).toThrow(new RegExp(`compose.yaml:3: ${message}`));
});

/** Writes a new directory with these files, and returns its path. */
function directoryWith(files: { readonly [name: string]: string }): string {
  const directory = temporaryDirectory('project');
  for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text);
  return directory;
}

it('a GitHub workflow is not said to have no services', () => {
  const job = 'services:\n      kafka: { image: apache/kafka, env: { A: "${{ secrets.A }}" } }';
  const directory = directoryWith({ 'ci.yml': `on: push\njobs:\n  test:\n    ${job}` });
  expect(() => read(directory, { files: ['ci.yml'] })).toThrow(
    /ci.yml is a GitHub workflow, not a Compose file/,
  );
});

it.each([{ envFiles: ['a.env', 'b.env'] }, { environment: { COMPOSE_ENV_FILES: 'a.env,b.env' } }])(
  'the files of %j replace .env, and the last one takes precedence',
  (choice) => {
    const directory = directoryWith({
      'compose.yaml': 'services: { app: { image: "${A}-${B}-${C:-none}" } }',
      ...{ '.env': 'C=c', 'a.env': 'A=a\nB=a', 'b.env': 'B=b' },
    });
    expect(read(directory, choice).services[0]!.image).toBe('a-b-none');
  },
);

it('--project-directory is where the search begins, and names the project', () => {
  expect(read(temporary, { projectDirectory: fixture }).files).toEqual(read(fixture).files);
  const directory = directoryWith({ 'a.yaml': 'services: { app: { image: a } }' });
  const choice = { files: ['a.yaml'], projectDirectory: join(temporary, 'Shop') };
  expect(read(directory, choice).name).toBe('shop');
});

it('an error names a no-break space after a key', () => {
  const directory = directoryWith({ 'compose.yaml': 'services:\n  kafka:\u00a0\n    image: a\n' });
  expect(() => read(directory)).toThrow('compose.yaml:2: the line has a no-break space (U+00A0)');
});

it('the error for a file without a broker names the file beside it that has one', () => {
  const directory = directoryWith({
    'compose.yaml': 'services: { app: { image: a } }\nnetworks: { default: { name: shared } }',
    'broken.yaml': '[',
    'queue.yml': 'services: { queue: { image: apache/kafka } }',
  });
  expect(() => planServices(read(directory), [])).toThrow(/has one: use --compose .*queue\.yml/);
  expect(read(directory).sharedNetworks).toEqual(['shared']);
});

it('refuses a remote include, and reads /dev/null as an empty file of variables', () => {
  const directory = directoryWith({
    'compose.yaml': 'services: { app: { image: "${A:-none}" } }',
    'remote.yaml': 'include: ["oci://registry.example/queue:1"]',
    '.env': 'A=a',
  });
  expect(() => read(directory, { files: ['remote.yaml'] })).toThrow(
    'names the remote file oci://registry.example/queue:1: save it',
  );
  if (process.platform !== 'win32')
    expect(read(directory, { envFiles: ['/dev/null'] }).services[0]!.image).toBe('none');
});

/**
 * The rules of the architecture as a test: which folder may import which, what deterministic code may not use, where
 * requests are built, how large folders, files and functions may grow, and that generated files are current.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join, posix, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { ApiKey } from '../src/protocol/api-keys.ts';
import { generateAll } from '../src/protocol/generator/generate.ts';
import { isDeterministic, LAYERS, layerOf, mayImport } from './layers.ts';

const root = fileURLToPath(new URL('..', import.meta.url));

const ambient =
  /\b(Date\.now|new Date\(\)|Math\.random|performance\.|setTimeout|setInterval|setImmediate|queueMicrotask|process\.(?:env|argv|exit|on|hrtime|nextTick|memoryUsage|cwd|pid|platform|std|version)|randomUUID|localeCompare|async |await |new Promise)/;

/** The layers that never run in a test's process. The others must keep real timers when a test installs fake ones. */
const OUTSIDE_TESTS = ['cli', 'console/page', 'protocol/generator', 'sql', 'streams'];
/** The globals that a test can fake. */
const global =
  /(?<![.\w])(?:(?:set|clear)(?:Timeout|Interval|Immediate)(?=\()|queueMicrotask|Date\.now|performance\.now|process\.(?:nextTick|hrtime))/g;

/** Pure built-ins and codec packages that a deterministic folder may wrap, by file. */
const bareImportsAllowed: Record<string, readonly string[]> = {
  'base/hash.ts': ['node:crypto'],
  'base/ip-address.ts': ['node:net'],
  'base/load-package.ts': ['node:module'],
  'base/zlib.ts': ['node:zlib'],
  'broker/core/telemetry/protobuf.ts': ['@bufbuild/protobuf/wire'],
  'schema/core/protobuf/protobuf-runtime.ts': [
    '@bufbuild/protobuf',
    '@bufbuild/protobuf/reflect',
    '@bufbuild/protobuf/wkt',
    '@bufbuild/protobuf/txtpb',
  ],
};

/** The names of the client-side descriptors in src/protocol/generated: `createTopics` for CreateTopics. */
const API_DESCRIPTORS = Object.keys(ApiKey).map((name) => name[0]!.toLowerCase() + name.slice(1));

const LINE_COLUMNS_MAX = 130;
const FOLDER_FILES_MAX = 25;
const FILE_LINES_MAX = 600;
const FUNCTION_LINES_MAX = 70;

function sourcesBelow(folder: string, endings: readonly string[] = ['.ts', '.tsx']): string[] {
  return readdirSync(join(root, folder), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && endings.some((ending) => entry.name.endsWith(ending)))
    .map((entry) => relative(join(root, folder), join(entry.parentPath, entry.name)))
    .map((path) => path.replaceAll('\\', '/'))
    .sort();
}

function isBareImportAllowed(path: string, name: string): boolean {
  return Object.entries(bareImportsAllowed).some(
    ([where, names]) => (path === where || path.startsWith(`${where}/`)) && names.includes(name),
  );
}

/** Empties string literals, so that config names such as `process.roles` are not mistaken for code. */
function withoutStrings(source: string): string {
  return source.replace(/'(?:[^'\\\n]|\\.)*'|"(?:[^"\\\n]|\\.)*"/g, "''");
}

function withoutComments(source: string): string {
  return source
    .replace(/\/\*[\s\S]*?\*\//g, (c) => c.replace(/[^\n]/g, ''))
    .replace(/\/\/.*$/gm, '');
}

type Source = { readonly path: string; readonly text: string };

function read(folder: string, path: string): Source {
  return { path, text: readFileSync(join(root, folder, path), 'utf8') };
}

const sources = sourcesBelow('src').map((path) => read('src', path));
const deterministic = sources.filter(({ path }) => isDeterministic(layerOf(path)));
const written = sources.filter(({ path }) => !path.includes('generated/'));
/**
 * The files that the size limits apply to. The client suites install packages under test/, so node_modules is excluded.
 */
const sized = ['src', 'test', 'config'].flatMap((folder) =>
  sourcesBelow(folder, ['.ts', '.tsx', '.js', '.java', '.go', '.rs', '.c', '.sh'])
    .filter((path) => !/generated\/|node_modules\//.test(path))
    .map((path) => read('', `${folder}/${path}`)),
);

/** The files of src/ that each file of src/ imports, including type imports. */
const importsByPath: ReadonlyMap<string, readonly string[]> = new Map(
  sources.map(({ path, text }) => {
    const matches = withoutComments(text).matchAll(/\bfrom '(\.[^']+)'|\bimport\('(\.[^']+)'\)/g);
    const targets = [...matches].map((match) => (match[1] ?? match[2])!);
    return [path, targets.map((name) => posix.join(posix.dirname(path), name))];
  }),
);

describe('tidy', () => {
  it('imports go only to lower layers', () => {
    const wrong = [...importsByPath].flatMap(([path, targets]) =>
      targets
        .filter((target) => !mayImport(path, target))
        .map(
          (target) =>
            `${path} may not import ${target}: return data to the caller (test/layers.ts)`,
        ),
    );
    expect(wrong).toEqual([]);
  });

  it('deterministic layers import no package and no Node module that reaches the outside world', () => {
    const wrong = deterministic.flatMap(({ path, text }) =>
      [
        ...withoutComments(text).matchAll(
          /^(?:import|export|\}).*?\bfrom '([^.'][^']*)'|\bimport\('([^.'][^']*)'\)/gm,
        ),
      ]
        .map((match) => (match[1] ?? match[2])!)
        .filter((name) => !isBareImportAllowed(path, name))
        .map((name) => `${path} may not import ${name}: I/O belongs in a layer above`),
    );
    expect(wrong).toEqual([]);
  });

  it('one module starts child processes', () => {
    const users = sources.filter(({ text }) => /'(?:node:child_process|cross-spawn)'/.test(text));
    expect(users.map(({ path }) => path)).toEqual(['platform/process/child-process.ts']);
  });

  it('each layer may import only layers that are listed before it', () => {
    const names = Object.keys(LAYERS);
    const upward = names.flatMap((name, at) =>
      LAYERS[name]!.filter((other) => !names.slice(0, at).includes(other)).map(
        (other) => `${name}: ${other}`,
      ),
    );
    expect(upward).toEqual([]);
  });

  it('every folder of src is in a layer, and every core is a layer of its own', () => {
    const paths = sources.map(({ path }) => path);
    expect(paths.filter((path) => layerOf(path) === '' && path.includes('/'))).toEqual([]);
    expect(
      paths.filter((path) => path.includes('/core/') && !layerOf(path).endsWith('/core')),
    ).toEqual([]);
    expect([...new Set(paths.map(layerOf))].sort()).toEqual(Object.keys(LAYERS).sort());
  });

  it('the client, the schemas and Streams reach no broker code', () => {
    const reached = new Set(
      [...importsByPath.keys()].filter((path) =>
        /^(client|http|platform|schema|streams)\//.test(path),
      ),
    );
    for (const path of reached)
      for (const target of importsByPath.get(path) ?? []) reached.add(target);
    expect([...reached].filter((path) => path.startsWith('broker/'))).toEqual([]);
  });

  it('each kind of client request is built in one file of src/client', () => {
    const buildersByApi = new Map<string, string[]>();
    for (const source of sources) {
      if (deterministic.includes(source) || layerOf(source.path) === 'protocol/generator') continue;
      for (const api of requestsBuiltBy(source)) {
        buildersByApi.set(api, [...(buildersByApi.get(api) ?? []), source.path]);
      }
    }
    expect(buildersByApi.get('createTopics')).toEqual(['client/admin/topics.ts']);
    const wrong = [...buildersByApi]
      .filter(([, paths]) => paths.length > 1 || !paths[0]!.startsWith('client/'))
      .map(
        ([api, paths]) =>
          `${api} is built in ${paths.join(', ')}: call Admin, or share a function ${api}Request`,
      );
    expect(wrong).toEqual([]);
  });

  it('folders stay small enough to read at a glance', () => {
    const counts = new Map<string, number>();
    for (const path of sourcesBelow('src')) {
      if (!path.includes('generated/'))
        counts.set(dirname(path), (counts.get(dirname(path)) ?? 0) + 1);
    }
    const wrong = [...counts]
      .filter(([, count]) => count > FOLDER_FILES_MAX)
      .map(
        ([folder, count]) =>
          `src/${folder}: ${count} files, group them into sub-folders by subject`,
      );
    expect(wrong).toEqual([]);
  });

  it('files form no import cycle', () => {
    expect(findCycle(importsByPath)).toBeNull();
  });

  it('deterministic folders use no ambient time, randomness or async', () => {
    const wrong: string[] = [];
    for (const { path, text } of deterministic) {
      withoutStrings(withoutComments(text))
        .split('\n')
        .forEach((line, index) => {
          if (ambient.test(line)) {
            wrong.push(
              `${path}:${index + 1}: ${line.trim()} (time comes in as nowMs and wallMs, randomness as a Prng; ` +
                'work that waits is a ticket, not a promise)',
            );
          }
        });
    }
    expect(wrong).toEqual([]);
  });

  it('a broker in a test runs on real time', () => {
    const wrong: string[] = [];
    for (const { path, text } of written) {
      if (OUTSIDE_TESTS.includes(layerOf(path)) || path === 'platform/real-time.ts') continue;
      const code = withoutStrings(withoutComments(text));
      const taken = /import \{([^}]*)\} from '[^']*real-time\.ts'/.exec(text)?.[1] ?? '';
      for (const [name] of code.matchAll(global)) {
        if (taken.includes(name)) continue;
        wrong.push(`${path}: ${name} may be a test's fake one; platform/real-time.ts has the real`);
      }
    }
    expect(wrong).toEqual([]);
  });

  it('files, lines and functions stay small', () => {
    const wrong: string[] = [];
    for (const { path, text } of sized) {
      const lines = text.split('\n');
      if (lines.length > FILE_LINES_MAX)
        wrong.push(`${path}: ${lines.length} lines, split it by decision`);
      lines.forEach((line, index) => {
        // The column limit applies to src/ only, because tests quote long texts verbatim.
        if (line.length > LINE_COLUMNS_MAX && path.startsWith('src/'))
          wrong.push(`${path}:${index + 1}: ${line.length} columns`);
        const end = findFunctionEnd(lines, index);
        if (end === undefined || isFlatSwitch(lines.slice(index, end))) return;
        const length = end - index + 1;
        if (length > FUNCTION_LINES_MAX)
          wrong.push(`${path}:${index + 1}: a function of ${length} lines`);
      });
    }
    expect(wrong).toEqual([]);
  });

  it('no unfinished-work markers or skipped tests remain', () => {
    const marks = written.filter(({ text }) => /\b(TODO|FIXME|XXX|HACK)\b/.test(text));
    expect(marks.map(({ path }) => path)).toEqual([]);
    const skipped = sourcesBelow('test')
      .filter((path) => path.endsWith('.test.ts') && path !== 'tidy.test.ts')
      .filter((path) =>
        /\b(it|test|describe)\.(skip|only|todo)\b/.test(
          readFileSync(join(root, 'test', path), 'utf8'),
        ),
      );
    expect(skipped).toEqual([]);
  });

  it('a test file that needs its own process says so in its name', () => {
    const unmarked = sized
      .filter(({ path }) => /\.test\.[jt]s$/.test(path) && !path.includes('.mocking.'))
      .flatMap(({ path, text }) => {
        if (/\bvi\.(mock|doMock|resetModules)\(/.test(text))
          return [`${path} mocks modules: rename it to *.mocking.test.ts`];
        if (/\b(memoryUsage|writeHeapSnapshot)\(/.test(text) && !path.includes('.memory.'))
          return [`${path} measures memory: rename it to *.memory.test.ts`];
        return [];
      });
    expect(unmarked).toEqual([]);
  });

  it('no test installs packages while others use them', () => {
    // The suites in test/suites/install and test/suites/clients may install packages, because they run alone.
    const installing = sourcesBelow('test')
      .filter((path) => !/^suites\/(install|clients)\//.test(path))
      // This test's npm has a registry, a cache and a project of its own.
      .filter((path) => path !== 'cli/install/npm-setups.ts')
      // This test sets up a clone of its own, with a script in place of npm.
      .filter((path) => path !== 'cli/build/build.test.ts')
      .filter((path) => {
        // A test may write a file of that name into a project of its own.
        const text = readFileSync(join(root, 'test', path), 'utf8').replace(
          /writeFileSync\(.*/g,
          '',
        );
        return /['"](?:npm|config\/build\/set-up\.js)['"]/.test(text);
      });
    expect(installing).toEqual([]);
  });

  it('generated files are up to date', () => {
    const stale: string[] = [];
    for (const [path, content] of generateAll()) {
      if (readFileSync(join(root, path), 'utf8') !== content)
        stale.push(`${path}: run npm run generate`);
    }
    expect(stale).toEqual([]);
  });
});

/**
 * Returns the APIs whose requests a file builds. Sending a request takes the API's descriptor, such as `createTopics`, so
 * a file that imports one counts as its builder, unless it uses a shared builder, such as `leaveGroupRequest`, or only
 * limits the descriptor's versions.
 */
function requestsBuiltBy({ text }: Source): string[] {
  const imports = text.matchAll(
    /^import \{([^}]*)\} from '[^']*\/(?:generated\/[a-z-]+|apis)\.ts'/gm,
  );
  const imported = [...imports].flatMap(([, names]) => names!.split(',').map((it) => it.trim()));
  const exported = [...text.matchAll(/export function (\w+)Request\(/g)].map(([, api]) => api);
  return API_DESCRIPTORS.filter((api) => {
    if (exported.includes(api)) return true;
    if (!imported.includes(api)) return false;
    const isDelegated = text.includes(`${api}Request(`) || text.includes(`{ ...${api}, maxVersion`);
    return !isDelegated;
  });
}

/** Returns a cycle of the graph, as a path that ends where it starts, or null. */
function findCycle(imports: ReadonlyMap<string, readonly string[]>): string[] | null {
  const done = new Set<string>();
  const path: string[] = [];
  const visit = (file: string): string[] | null => {
    const at = path.indexOf(file);
    if (at >= 0) return [...path.slice(at), file];
    if (done.has(file)) return null;
    path.push(file);
    for (const next of imports.get(file) ?? []) {
      const cycle = visit(next);
      if (cycle !== null) return cycle;
    }
    path.pop();
    done.add(file);
    return null;
  };
  for (const file of imports.keys()) {
    const cycle = visit(file);
    if (cycle !== null) return cycle;
  }
  return null;
}

/**
 * Returns the index of the line that closes the function or test that starts at line `start`, or undefined if none
 * starts there. Indentation is enough to find it in formatted code of every brace language used here.
 */
function findFunctionEnd(lines: readonly string[], start: number): number | undefined {
  const head = lines[start]!;
  if (/^\s*(?:if|for|while|switch|return|describe|else|try)\b/.test(head)) return;
  const indent = /^\s*/.exec(head)![0];
  const isBelow = (line: string): boolean => line === '' || /^\s/.test(line.slice(indent.length));
  let at = start;
  if (/\($/.test(head)) {
    // The parameter list spans several lines.
    do at++;
    while (at < lines.length && isBelow(lines[at]!));
    if (!/^\s*\).*\{$/.test(lines[at] ?? '')) return;
  } else if (!/\(.*(?<! =) \{$/.test(head)) {
    return;
  }
  do at++;
  while (at < lines.length && isBelow(lines[at]!));
  return at;
}

/**
 * Returns whether the lines are an exhaustive `switch` with one call per case, which may exceed the function length
 * limit.
 */
function isFlatSwitch(lines: readonly string[]): boolean {
  const cases = lines.filter((line) => /^\s*(case .*|default):/.test(line)).length;
  return cases * 4 >= lines.length;
}

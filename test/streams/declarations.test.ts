/** A library that exports parts of a topology compiles with `declaration`, which must be able to name their types. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { buildProgram } from '../cli/program-process.ts';
import { root } from '../manual/pages.ts';

/** A spread makes the compiler print the signature of every method, including the types of its options. */
const LIBRARY = `
import * as api from 'odradek/streams';

const clicks = api.topic('clicks', { key: api.text, value: api.int64 });
const app = api.streams('app');
const stream = app.stream(clicks);
const table = app.table(clicks);
const grouped = stream.groupByKey();
const closing = grouped.windowedBy(api.tumbling('1m'), { emit: 'close' });
const running = await app.start({ bootstrapServers: 'broker:9092' });

export const application = { ...app };
export const streamSteps = { ...stream };
export const tableSteps = { ...table };
export const branches = { ...stream.split() };
export const aggregations = { ...grouped };
export const tableAggregations = { ...table.groupBy((value, key) => [key, value]) };
export const cogroups = { ...grouped.cogroup((sum: number, value) => sum + value) };
export const windows = { ...closing };
export const finalResults = { ...closing.count({ name: 'counts' }) };
export const sessions = { ...grouped.windowedBy(api.session('1m')) };
export const driver = { ...app.test() };
export const reader = { ...app.test().store(table) };
export const instance = { ...running };
export const status = { ...running.status() };
export const queries = { ...running.query(table) };
export const registry = { ...api.schemaRegistry({ url: 'mock://test' }) };
export const context = (it: api.ProcessorContext<string, number>) => ({ ...it });
`;

const compilerOptions = {
  target: 'es2023',
  lib: ['es2023', 'esnext.disposable'],
  module: 'nodenext',
  types: ['node'],
  typeRoots: [join(root, 'node_modules', '@types')],
  strict: true,
  declaration: true,
  emitDeclarationOnly: true,
  skipLibCheck: true,
};

it('the inferred types of the Streams API can be named through its entry point (TS2742)', () => {
  buildProgram();
  // The project is outside the package, so only the package's `exports` lead to its types.
  const directory = mkdtempSync(join(tmpdir(), 'streams-declarations-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  mkdirSync(join(directory, 'node_modules'));
  symlinkSync(root, join(directory, 'node_modules', 'odradek'), 'junction');
  writeFileSync(join(directory, 'library.mts'), LIBRARY);
  const config = { compilerOptions, files: ['library.mts'] };
  writeFileSync(join(directory, 'tsconfig.json'), JSON.stringify(config));

  const compiler = join(root, 'node_modules', 'typescript', 'bin', 'tsc');
  const options = { cwd: directory, encoding: 'utf8' } as const;
  const { status, stdout } = spawnSync(process.execPath, [compiler, '-p', '.'], options);
  expect({ status, stdout }).toEqual({ status: 0, stdout: '' });
  const declarations = readFileSync(join(directory, 'library.d.mts'), 'utf8');
  expect(declarations).toContain('api.StreamJoinOptions');
  expect(declarations).not.toMatch(/import\("(?!odradek\/streams")/);
});

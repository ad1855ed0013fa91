/** Type-checks the code samples of the README and of the pages on testing and Connect against the built package. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { buildProgram } from '../cli/program-process.ts';
import { codeBlocksOf, pages, root } from './pages.ts';

const CHECKED_PAGES = /^(?:README|docs\/(?:testing\/|connect\/|reference\/(?:check|entry-points)))/;

/** The names that a sample may use without declaring them. */
const GLOBALS = `
declare const kafka: import('odradek/testing').TestBroker;
declare const startBroker: typeof import('odradek').startBroker;
declare const startTestBroker: typeof import('odradek/testing').startTestBroker;
declare const Kafka: typeof import('kafkajs').Kafka;
declare const expect: typeof import('vitest').expect;
declare function startBilling(bootstrapServers: string, schemaRegistryUrl?: string | null): unknown;
`;

const compilerOptions = {
  target: 'es2023',
  lib: ['es2023', 'esnext.disposable'],
  module: 'nodenext',
  moduleDetection: 'force',
  types: ['node'],
  strict: true,
  noEmit: true,
  skipLibCheck: true,
};

it('the TypeScript samples compile', () => {
  buildProgram();
  // Inside the package, `odradek` resolves to the package itself. Git ignores dist/.
  const directory = mkdtempSync(join(root, 'dist', 'samples-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const files = ['globals.d.ts'];
  for (const page of pages.filter((it) => CHECKED_PAGES.test(it))) {
    mkdirSync(join(directory, page), { recursive: true });
    for (const { code, line } of codeBlocksOf(page).filter((it) => it.language === 'ts')) {
      files.push(`${page}/${line}.mts`);
      // The padding makes the compiler report the line numbers of the page.
      writeFileSync(join(directory, files.at(-1)!), '\n'.repeat(line - 1) + code);
    }
  }
  expect(files.length).toBeGreaterThan(10);
  writeFileSync(join(directory, 'globals.d.ts'), GLOBALS);
  writeFileSync(join(directory, 'tsconfig.json'), JSON.stringify({ compilerOptions, files }));
  const compiler = join(root, 'node_modules', 'typescript', 'bin', 'tsc');
  const options = { cwd: directory, encoding: 'utf8' } as const;
  const { status, stdout } = spawnSync(process.execPath, [compiler, '-p', '.'], options);
  expect(stdout).toBe('');
  expect(status).toBe(0);
});

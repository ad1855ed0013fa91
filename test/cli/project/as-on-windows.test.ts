/** Imitates what only the shells and editors of Windows do. */
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { newProgram } from '../../../src/cli/program.ts';
import { ofNearestDirectory } from '../../../src/start/project/project-directories.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const { platform, argv } = process;
const pretend = (value: string) => Object.defineProperty(process, 'platform', { value });

beforeEach(() => void pretend('win32'));
afterEach(() => {
  pretend(platform);
  process.argv = argv;
  vi.restoreAllMocks();
});

it('a broker is found from a path whose letters differ in case, as in VS Code', () => {
  const directory = temporaryDirectory();
  vi.spyOn(process, 'cwd').mockReturnValue(directory);
  const brokers = [{ directory: directory.toUpperCase() }, { directory: `${directory}-other` }];
  expect(ofNearestDirectory(brokers)).toEqual([brokers[0]]);
  pretend('linux');
  expect(ofNearestDirectory(brokers)).toEqual([]);
});

async function errorOf(line: string): Promise<string> {
  process.argv = ['node', 'odradek', ...line.split(' ')];
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  await expect(newProgram('run').parseAsync(process.argv)).rejects.toThrow();
  return write.mock.calls.map(([text]) => text).join('');
}

it.each([
  'run --compose pytest',
  'run --schema-registry pytest',
  'run --compose npm test',
  'run --schema-registry npm test -- --watch',
])('odradek %s says that PowerShell drops --', async (line) => {
  expect(await errorOf(line)).toContain("write '--' before the command");
});

it('an error in a command line that has its -- does not mention PowerShell', async () => {
  expect(await errorOf('run --unknown -- pytest')).toMatch(
    /^error: unknown option[^(]*\(use --help/,
  );
});

/** Tests what an installation of jars replaces. The test plays Maven. */
import childProcess from 'node:child_process';
import { EventEmitter } from 'node:events';
import * as fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { installJars } from '../../../src/platform/java/jar-directory.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';

let plugins: string;
let path: string;

beforeEach(() => {
  plugins = temporaryDirectory();
  path = join(plugins, 'sink');
  fs.writeFileSync(join(plugins, 'other.jar'), '');
});

afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

/** `download` runs in Maven's place, and returns its exit code. */
function install(version: string, download = (): number => 0): Promise<void> {
  vi.spyOn(childProcess, 'spawn').mockImplementation(((_: string, __: string[], { cwd = '' }) => {
    fs.mkdirSync(join(cwd, 'jars'));
    fs.writeFileSync(join(cwd, 'jars', `sink-${version}.jar`), version);
    const maven = new EventEmitter();
    setImmediate(() => maven.emit('close', download(), null));
    return Object.assign(maven, { stdout: new PassThrough(), stderr: new PassThrough() });
  }) as never);
  syncBuiltinESMExports();
  const dependencies = [{ coordinates: `acme:sink:${version}`, exclusions: [] }];
  return installJars({ title: 'sink', path, dependencies }, {}, {});
}

function expectFiles(...names: string[]): void {
  expect(fs.readdirSync(plugins).sort()).toEqual(['other.jar', 'sink']);
  expect(fs.readdirSync(path).sort()).toEqual(['odradek-install.json', ...names].sort());
}

it('another version replaces the installed one, unless its download fails', async () => {
  await install('1');
  await install('1', () => 1);
  await expect(install('2', () => 1)).rejects.toThrow('cannot install sink');
  expectFiles('sink-1.jar');
  fs.writeFileSync(join(path, '.DS_Store'), '');
  await install('2');
  expectFiles('sink-2.jar');
  expect(fs.readFileSync(join(path, 'sink-2.jar'), 'utf8')).toBe('2');
});

it.each(['before', 'during'])("a user's jar that was added %s the download stays", async (when) => {
  await install('1');
  const addJar = (): number => {
    fs.writeFileSync(join(path, 'driver.jar'), '');
    return 0;
  };
  if (when === 'before') addJar();
  await expect(install('2', addJar)).rejects.toThrow('driver.jar, which Odradek did not install');
  expectFiles('sink-1.jar', 'driver.jar');
});

it("a user's file with the name of the directory stays", async () => {
  fs.writeFileSync(path, 'notes');
  await expect(install('1')).rejects.toThrow('cannot install sink');
  expect(fs.readFileSync(path, 'utf8')).toBe('notes');
});

/** What Windows needs of child processes. The tests also pass elsewhere, but only there can most of them fail. */
import childProcess from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import {
  outputOf,
  runProcessSync,
  startProcess,
} from '../../../src/platform/process/child-process.ts';
import { runInForeground } from '../../../src/platform/process/foreground-command.ts';
import { OutputFile } from '../../../src/testing/run/output-file.ts';
import { accepts } from '../../support/accepts.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';

afterEach(() => void vi.restoreAllMocks());

it("only the user's own command may open a window", async () => {
  const spies = (['spawn', 'spawnSync', 'execFile'] as const).map((it) =>
    vi.spyOn(childProcess, it),
  );
  const args = ['-p', '1 + 1'];
  expect(await outputOf(process.execPath, args)).toBe('2\n');
  expect(runProcessSync(process.execPath, args)).toEqual({ status: 0, stdout: '2\n' });
  await new Promise((end) => startProcess(process.execPath, args, {}).once('exit', end));
  expect(await runInForeground([process.execPath, ...args], process.env, { output: 'none' })).toBe(
    0,
  );
  const hidden = spies.map(({ mock }) =>
    mock.calls.map((call) => (call[2] as { windowsHide: boolean }).windowsHide),
  );
  expect(hidden).toEqual([[true, false], [true], [true]]);
});

it('a hidden run has full write access to its output, as Git Bash requires', async () => {
  // With only the right to append, Windows ignores the position of a write.
  const program = `const fs = require('node:fs');
    const mustSeek = process.platform === 'win32' && fs.fstatSync(1).isFile();
    if (mustSeek) fs.writeSync(1, 'old');
    fs.writeSync(1, 'written', mustSeek ? 0 : null);`;
  const file = new OutputFile();
  const settings = { output: 'none', outputFd: file.fd } as const;
  const status = await runInForeground([process.execPath, '-e', program], process.env, settings);
  expect([status, file.close()]).toEqual([0, ['written']]);
});

it("exit code 1 of a command that cmd.exe has built in is the command's own", async () => {
  const command = [process.platform === 'win32' ? 'type' : 'cat', 'no-such-file'];
  expect(await runInForeground(command, process.env, { output: 'none' })).toBe(1);
});

it('a time limit ends the tests behind a script', async () => {
  const directory = temporaryDirectory();
  const started = join(directory, 'started.json');
  writeFileSync(
    join(directory, 'hang.cjs'),
    `const server = require('node:net').createServer((socket) => socket.on('error', () => {}));
    server.listen(0, '127.0.0.1', () => {
      const [fs, path] = [require('node:fs'), ${JSON.stringify(started)}];
      fs.writeFileSync(path + '.tmp', JSON.stringify([process.pid, server.address().port]));
      fs.renameSync(path + '.tmp', path);
    });`,
  );
  const line = `"${process.execPath}" "${join(directory, 'hang.cjs')}"`;
  writeFileSync(join(directory, 'my-tests'), `#!/bin/sh\n${line}\nexit $?\n`, { mode: 0o755 });
  writeFileSync(join(directory, 'my-tests.cmd'), `@${line}\r\n`);
  const others = Object.entries(process.env).filter(([name]) => name.toUpperCase() !== 'PATH');
  const env = { ...Object.fromEntries(others), PATH: directory + delimiter + process.env['PATH'] };
  // A slow machine needs a longer limit to start the tests at all.
  for (let limitMs = 500; !existsSync(started); limitMs *= 2)
    expect(await runInForeground(['my-tests'], env, { output: 'none', limitMs })).not.toBe(0);
  const [pid, port] = JSON.parse(readFileSync(started, 'utf8'));
  const isAlive = () => accepts(`127.0.0.1:${port}`);
  onTestFinished(async () => void ((await isAlive()) && process.kill(pid)));
  await expect.poll(isAlive).toBe(false);
});

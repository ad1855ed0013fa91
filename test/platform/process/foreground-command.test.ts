/** Tests how a user's command shares the terminal. The test plays the child process. */
import childProcess from 'node:child_process';
import { EventEmitter } from 'node:events';
import { syncBuiltinESMExports } from 'node:module';
import tty from 'node:tty';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { runInForeground } from '../../../src/platform/process/foreground-command.ts';

afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

/** Runs a command while this process gets `signals`. `terminal` is the descriptor that is a terminal. */
async function run(output: 'inherit' | 'stderr', terminal = -1, signals: NodeJS.Signals[] = []) {
  const received: string[] = [];
  const child = Object.assign(new EventEmitter(), { kill: (it: string) => received.push(it) });
  const spawn = vi.spyOn(childProcess, 'spawn').mockReturnValue(child as never);
  vi.spyOn(tty, 'isatty').mockImplementation((fd) => fd === terminal);
  syncBuiltinESMExports();
  const running = runInForeground([process.execPath], {}, { output });
  for (const signal of signals) process.listeners(signal).at(-1)!(signal);
  child.emit('exit', 0, null);
  expect(await running).toBe(0);
  return { options: spawn.mock.calls[0]![2], received };
}

it.each([
  ['inherit', 'inherit'],
  ['stderr', [0, 2, 2]],
] as const)('a command with the output %s keeps its terminal or console', async (output, stdio) => {
  for (const terminal of [-1, 0]) {
    const { options } = await run(output, terminal);
    expect(options).toMatchObject({ stdio, detached: false, windowsHide: false });
  }
});

describe('a signal to odradek', () => {
  it.each<[number, NodeJS.Signals[], NodeJS.Signals[]]>([
    [0, ['SIGINT'], []],
    [1, ['SIGQUIT'], []],
    [2, ['SIGINT', 'SIGINT'], ['SIGINT']],
    [0, ['SIGTERM', 'SIGHUP', 'SIGINT'], ['SIGTERM', 'SIGHUP']],
    [-1, ['SIGINT', 'SIGQUIT'], ['SIGINT', 'SIGQUIT']],
  ])(
    'with a terminal on descriptor %i, which sends a key itself, %j reach the command as %j',
    async (terminal, signals, expected) => {
      expect((await run('inherit', terminal, signals)).received).toEqual(expected);
    },
  );
});

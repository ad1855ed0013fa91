/** Defines `odradek replay` and its options. */
import { type Command, InvalidArgumentError } from 'commander';
import { REPLAY_PRINTS, type ReplayPrint } from './print-kinds.ts';

export function addReplay(program: Command): void {
  program
    .command('replay <file>')
    .description(
      'Replay a recording made by odradek start --record, and check that the output is identical.',
    )
    .option(
      '--until <when>',
      'stop after this many ticks, or at a time such as 2026-11-20T12:00:00.123',
    )
    .option(
      '--print <what>',
      `what to print: ${REPLAY_PRINTS.join(', ')}; may be repeated`,
      collectPrint,
      [],
    )
    .option('--json', 'print JSON, one object per line')
    .action(async (file, options) => {
      const { replay } = await import('./replay.ts');
      replay(file, options);
    });
}

function collectPrint(value: string, previous: readonly ReplayPrint[]): ReplayPrint[] {
  const print = REPLAY_PRINTS.find((it) => it === value);
  if (print === undefined) {
    throw new InvalidArgumentError(`Allowed choices are ${REPLAY_PRINTS.join(', ')}.`);
  }
  return [...previous, print];
}

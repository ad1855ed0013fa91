import { afterEach, describe, expect, it } from 'vitest';
import { runCommandLine } from '../../../src/cli/command-line.ts';
import { findHint } from '../../../src/cli/syntax-hints.ts';
import { runCommand } from '../run-command.ts';

afterEach(() => {
  process.exitCode = undefined;
});

describe('hints for the syntax of Kafka’s tools', () => {
  const cases: readonly (readonly [string, string])[] = [
    ['topics --list', 'topics list'],
    ['topics --create --topic a --partitions 3', 'topics create a --partitions 3'],
    ['topics create --topic=a', 'topics create a'],
    ['groups --describe --group billing', 'groups describe --group billing'],
    ['configs --alter --topic a --add-config b=c', 'configs alter --topic a --set b=c'],
    ['acls --add --topic a --consumer', 'acls add --topic a --consumer'],
    ['consume --topic a --max-messages=5', 'consume a --max-records 5'],
    ['consume -t a*', "consume 'a*'"],
    ['produce --topic a', 'produce a'],
    ['console-consumer --topic a', 'consume'],
    ['consumer-groups.sh --list', 'groups'],
  ];
  for (const [typed, here] of cases) {
    it(typed, () =>
      expect(findHint(typed.split(' '))?.split('\n')[0]).toBe(`try: odradek ${here}`),
    );
  }

  it('syntax hints are not given for other mistakes', () => {
    for (const typed of ['', 'topics lst', 'consume a --frm-beginning', 'start --prot 1']) {
      expect(findHint(typed.split(' '))).toBeNull();
    }
  });

  it('syntax hints are printed after the error', async () => {
    const words = ['topics', '--list'];
    const { stderr } = await runCommand(words, [], () => runCommandLine(words));
    expect(stderr).toBe(
      "error: unknown option '--list'\n(use --help for usage)\ntry: odradek topics list\n" +
        "or, with Kafka's options: odradek kafka-topics …\n",
    );
    expect(process.exitCode).toBe(1);
  });

  it('syntax hints are not printed for --help', async () => {
    const { stdout, stderr } = await runCommand([], [], () => runCommandLine(['topics', '--help']));
    expect(stdout.toString()).toContain('Usage: odradek topics');
    expect(stderr).toBe('');
    expect(process.exitCode).toBe(0);
  });
});

import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer } from 'node:net';
import { CommanderError } from 'commander';
import { describe, expect, it } from 'vitest';
import { newProgram } from '../../../src/cli/program.ts';

/** Runs a command and returns the error message that the user would see. */
async function refusalOf(...words: string[]): Promise<string> {
  let text = '';
  const program = newProgram();
  for (const command of [
    program,
    ...program.commands,
    ...program.commands.flatMap((one) => one.commands),
  ]) {
    command.exitOverride().configureOutput({ writeErr: (line) => (text += line) });
  }
  try {
    await program.parseAsync(words, { from: 'user' });
  } catch (error) {
    if (error instanceof CommanderError) return text;
    return (error as Error).message;
  }
  return '';
}

it('prints the package version', () => {
  const { version } = JSON.parse(
    readFileSync(new URL('../../../package.json', import.meta.url), 'utf8'),
  );
  expect(newProgram().version()).toBe(version);
});

describe('rejects invalid arguments with the reason', () => {
  const cases: readonly (readonly [string, string])[] = [
    ['strat', 'Did you mean start?'],
    ['start --prot 1', "unknown option '--prot'"],
    ['start --port 70000', 'It must be a whole number, 0 to 65535.'],
    ['start --port x', 'It must be a whole number, 0 to 65535.'],
    ['start --brokers 0', 'It must be a whole number, 1 to 100.'],
    ['start --brokers 3 --memory --override node.id=4', 'the first broker and must be 0 or 1'],
    [
      'start --memory --override process.roles=broker --override node.id=4 ' +
        '--override controller.quorum.voters=1@127.0.0.1:1 ' +
        '--override controller.listener.names=CONTROLLER --port 0',
      'Run format first (odradek format --help)',
    ],
    ['start --log-level loud', 'Allowed choices are debug, info, warn, error, silent.'],
    ['start --override nonsense', 'expected key=value, got nonsense'],
    ['start --config /no/such/file', 'cannot read /no/such/file'],
    ['start --override num.partitions=0', 'Value must be at least 1'],
    ['start --topics /no/a --topics /no/b', 'Only one file is read: merge it with /no/a'],
    ['start --topic orders=3', 'It must be NAME or NAME:PARTITIONS. Did you mean orders:3?'],
    ['start --topic orders=many', 'It must be NAME or NAME:PARTITIONS.'],
    ['topics create', "missing required argument 'names'"],
    ['topics create a -p 0', 'It must be a whole number, at least 1.'],
    ['topics lst', 'Did you mean list?'],
    ['topics list -b nowhere:x', 'nowhere:x is not a valid broker address'],
    ['configs describe', 'specify exactly one of --topic, --broker'],
    ['configs describe --topic a --broker 1', 'specify exactly one of --topic, --broker'],
    ['configs describe --broker x', 'invalid broker id "x"'],
    ['configs alter --topic a', 'nothing to change'],
    ['configs alter --topic a --set b', 'expected key=value, got b'],
    ['consume', "missing required argument 'topic'"],
    ['consume a --encoding latin1', 'Allowed choices are utf8, base64, hex.'],
    ['dump-log /no/such/file.log', 'cannot read /no/such/file.log'],
  ];
  for (const [line, reason] of cases) {
    it(line, async () => {
      expect(await refusalOf(...line.split(' '))).toContain(reason);
    });
  }

  it('reports a port with no listener', async () => {
    // The local port of the test's own connection is reserved but accepts no connections.
    const server = createServer().listen(0, '127.0.0.1');
    await once(server, 'listening');
    const socket = connect((server.address() as AddressInfo).port, '127.0.0.1');
    await once(socket, 'connect');
    const address = `127.0.0.1:${socket.localPort}`;
    try {
      expect(await refusalOf('topics', 'list', '-b', address)).toContain(
        `cannot connect to ${address}: is a broker running?`,
      );
    } finally {
      socket.destroy();
      server.close();
    }
  });
});

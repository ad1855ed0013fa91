/**
 * Runs the setups of docs/operating/security.md verbatim: each broker must start, and each command must authenticate.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, describe, expect, it } from 'vitest';
import { parseProperties } from '../../src/base/text/properties.ts';
import { runCommandLine } from '../../src/cli/command-line.ts';
import { type Broker, startBroker } from '../../src/index.ts';
import { runCommand } from '../cli/run-command.ts';
import { temporaryDirectory } from '../support/temporary-directory.js';

const page = readFileSync(new URL('../../docs/operating/security.md', import.meta.url), 'utf8');
const keystores = fileURLToPath(new URL('../fixtures/keystores', import.meta.url)).replaceAll(
  '\\',
  '/',
);
const directory = temporaryDirectory();
let broker: Broker | undefined;

afterEach(() => broker?.stop());

/** Returns the files and commands between this heading and the next. */
function setUpOf(heading: string): { files: Map<string, string>; commands: string[] } {
  const [, text = ''] = page.split(`\n### ${heading}`);
  const section = text.split('\n##')[0]!;
  const blocks = [...section.matchAll(/```properties\n# (\S+)\n([\s\S]*?)```/g)];
  const commands = [...section.matchAll(/^ {4}odradek (.*)$/gm)].map((match) => match[1]!);
  return { files: new Map(blocks.map(([, name, body]) => [name!, body!])), commands };
}

/** Starts a broker from the manual's config, with the fixture key stores and free ports substituted. */
async function start(text: string): Promise<Broker> {
  const config = parseProperties(text.replaceAll('/etc/kafka', keystores).replace(/:909\d/g, ':0'));
  broker = await startBroker({ config: Object.fromEntries(config) });
  return broker;
}

/** Runs a command from the manual. The port in `-b` selects a listener by position: 9092 is the first one. */
async function run(command: string): Promise<string> {
  const { listeners } = broker!;
  const words = command
    .split(' ')
    .map((word) => (word === 'client.properties' ? clientFile : word));
  const at = words.indexOf('-b');
  const [, port = '9092'] = at < 0 ? [] : words.splice(at, 2)[1]!.split(':');
  const listener = listeners[Number(port) - 9092]!;
  words.push('-b', `127.0.0.1:${listener.port}`);
  return (await runCommand(words, [], () => runCommandLine(words))).stdout.toString();
}

const clientFile = join(directory, 'client.properties');

describe('docs/operating/security.md', () => {
  it('the example of a password on localhost works', async () => {
    const { commands } = setUpOf('A password on localhost');
    const [, name, password] = /^start --user (\w+):(\S+)$/.exec(commands[0]!)!;
    broker = await startBroker({ port: 0, users: { [name!]: password! } });
    expect(await run(commands[1]!)).toBe('no topics\n');
  });

  it.each(['TLS with SCRAM', 'Mutual TLS'])('the example of %s works', async (heading) => {
    const { files, commands } = setUpOf(heading);
    await start(files.get('server.properties')!);
    const client = files.get('client.properties')!.replaceAll('/etc/kafka', keystores);
    writeFileSync(clientFile, client);
    const outputs = [];
    for (const command of commands) outputs.push(await run(command));
    expect(outputs.at(-1)).toBe('no topics\n');
  });
});

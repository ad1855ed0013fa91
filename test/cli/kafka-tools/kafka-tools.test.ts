// Checks that the drop-in tools have the same output and exit codes as Apache Kafka's tools.
import { readdirSync, readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { runTool } from '../../../src/cli/kafka-tools/kafka-tool.ts';
import { loadKafkaTool } from '../../../src/cli/kafka-tools/tools.ts';
import { startBroker } from '../../../src/index.ts';
import { runCommand } from '../run-command.ts';

const folder = new URL('../../fixtures/kafka-tools/', import.meta.url);

/** The config of the broker with which the transcripts were recorded. */
const CONFIG = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
};

type Step = { readonly command: string; readonly expected: string };

/** Returns the commands of a transcript, each with its expected output. */
function readSteps(file: string): Step[] {
  const text = readFileSync(new URL(file, folder), 'utf8').replace(/^#.*\n/gm, '');
  return text
    .split(/^\$ /m)
    .slice(1)
    .map((part) => {
      const end = part.indexOf('\n');
      return { command: part.slice(0, end), expected: part.slice(end + 1).trimEnd() };
    });
}

/** Runs a step and returns the result in transcript format: standard output, the error message, and the exit code. */
async function replay({ command, expected }: Step, address: string): Promise<string> {
  const [line = '', input = ''] = command.split(' <<< ');
  const words = [...line.matchAll(/'([^']*)'|(\S+)/g)].map(([, quoted, plain]) => quoted ?? plain!);
  const name = words.shift()!;
  if (words.includes('--nowhere')) words.splice(words.indexOf('--nowhere'), 1);
  else words.unshift('--bootstrap-server', address);
  const stdin = Buffer.from(input.replaceAll('\\n', '\n').replaceAll('\\t', '\t'));
  let exitCode = 0;
  const { stdout, stderr } = await runCommand(words, [stdin], async () => {
    exitCode = await runTool(await loadKafkaTool(name), words);
  });
  const lines = [withoutChance(stdout.toString(), address).replace(/\s+$/, '')];
  if (lines[0] === '' && stdout.length === 0) lines.shift();
  // Standard error is not compared in full. It only has to contain the transcript's error message, if there is one.
  const problem = /^! (.*)$/m.exec(expected)?.[1];
  const said = withoutChance(stderr, address);
  const isSame = problem !== undefined && said.includes(problem.replace(/\.\.\.$/, ''));
  if (isSame) lines.push(`! ${problem}`);
  return [...lines, `[${exitCode}]`].join('\n');
}

function withoutChance(text: string, address: string): string {
  return text.replace(/TopicId: \S{22}/g, 'TopicId: ID').replaceAll(address, 'HOST:PORT');
}

/**
 * Sorts configs and ACLs. The order of configs depends on the broker, and Kafka's tools print ACLs in no fixed order.
 */
function withoutOrder(text: string): string {
  return text
    .replace(/(?<=Configs: )\S+/g, (configs) =>
      configs
        .split(/,(?=[a-z.]+=)/)
        .sort()
        .join(),
    )
    .replace(/(^ ?\t\(principal=.*\n)+/gm, (acls) =>
      acls
        .trim()
        .split(/\s*\n\s*/)
        .sort()
        .join('\n'),
    );
}

for (const file of readdirSync(folder).filter((name) => name.endsWith('.txt'))) {
  describe(file, () => {
    const steps = readSteps(file);
    const printed: string[] = [];
    // The commands of a transcript build on each other, so they all run before the tests compare their output.
    beforeAll(async () => {
      // A command without `--bootstrap-server` must not get an address from the environment.
      for (const name of ['ODRADEK', 'KAFKA']) vi.stubEnv(`${name}_BOOTSTRAP_SERVERS`, '');
      await using broker = await startBroker({ port: 0, memory: true, config: CONFIG });
      for (const step of steps) printed.push(await replay(step, broker.bootstrapServers));
    });
    afterAll(() => void vi.unstubAllEnvs());
    for (const [index, step] of steps.entries()) {
      it(step.command, () => {
        expect(withoutOrder(printed[index]!)).toBe(withoutOrder(step.expected));
      });
    }
  });
}

/** `rpk cluster config set` in a set-up script of a Compose project. */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeAll, expect, it } from 'vitest';
import { buildProgram, killAll, Odradek } from '../../cli/program-process.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';

beforeAll(buildProgram);
afterEach(killAll);

it('a script that changes a cluster property is told the setting, and not to use Docker', async () => {
  const cwd = temporaryDirectory('project');
  const image = 'redpandadata/redpanda';
  const script = 'rpk cluster config set auto_create_topics_enabled false -X admin.hosts=kafka';
  const kafka = { image, ports: ['127.0.0.1::9092'], command: 'start' };
  const init = { image, depends_on: ['kafka'], entrypoint: ['sh', '-ec', script] };
  const run = async (broker: object, ...options: string[]) => {
    const services = { kafka: broker, init };
    writeFileSync(join(cwd, 'compose.yaml'), JSON.stringify({ services }));
    const words = ['run', '--compose', ...options, '--', process.execPath, '-v'];
    const program = new Odradek(words, { cwd });
    const [code] = await once(program.child, 'close');
    return { code, output: program.output };
  };
  const { output } = await run(kafka);
  expect(output).not.toContain('compose up');
  const [, set, override] = /add (--set \S+) .* or (--override \S+)/.exec(output)!;
  expect(await run({ ...kafka, command: `start ${set}` })).toMatchObject({ code: 0 });
  expect(await run(kafka, ...override!.split(' '))).toMatchObject({ code: 0 });
});

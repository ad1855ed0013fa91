/** One mistake among healthy tests: `odradek run` and a failed wait name it, and nothing about the other tests. */
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeAll, describe, expect, it } from 'vitest';
import { startTestBroker } from '../../../src/testing/index.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { byTier } from '../../support/tier.ts';
import { buildProgram, killAll, Odradek } from '../program-process.ts';

const load = createRequire(import.meta.url);
const { kafkaAt } = load('./hint-programs.cjs');
const { runSuite } = load('./recall-suite.cjs');

const SUITE = fileURLToPath(new URL('recall-suite.cjs', import.meta.url));
const TEST_COUNT = byTier(6, 30);
/** Each healthy test before the mistake has written one record. */
const OFFSET = TEST_COUNT / 2;
const ACLS = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'allow.everyone.if.no.acl.found': 'true',
};
const cwd = temporaryDirectory();

beforeAll(buildProgram);
afterEach(killAll);

type Setup = { readonly config?: Record<string, string> };

async function linesOfRun(mistake: string, { config = {} }: Setup): Promise<string[]> {
  const options = Object.entries(config).flatMap(([name, value]) => [
    '--override',
    `${name}=${value}`,
  ]);
  const command = [process.execPath, '--no-warnings', SUITE, mistake, String(TEST_COUNT)];
  const words = ['run', '--topic', 'purchases', ...options, '--', ...command];
  const program = new Odradek(words, { cwd, stdio: 'pipe' });
  expect(await once(program.child, 'close')).toEqual([1, null]);
  return program.output.split('\n').flatMap((it) => it.trim() || []);
}

describe.each<[string, Setup, string | RegExp]>([
  [
    'misspelledTopic',
    { config: { 'odradek.auto.create.immediate': 'true' } },
    'group loyalty reads purchase, which its subscription created and which is empty. Did you mean purchases?',
  ],
  ['misspelledTopic', {}, 'topic purchase, which did not exist. Did you mean purchases?'],
  ['missingTopic', {}, 'topic refunds, which did not exist: create the topic first'],
  [
    'lateConsumer',
    {},
    `group loyalty (client shop) started at the end of purchases-0 and skipped offset ${OFFSET}, which`,
  ],
  [
    'poisonRecord',
    {},
    `group loyalty received offset ${OFFSET + 1} of purchases-0, and left without a commit`,
  ],
  ['missingAcl', { config: ACLS }, /topic salaries: no ACL allows /],
])('%s with %j', (mistake, setup, cause) => {
  const expected =
    typeof cause === 'string' ? expect.stringContaining(cause) : expect.stringMatching(cause);

  it('is the only cause that odradek run prints', async () => {
    expect(await linesOfRun(mistake, setup)).toEqual([
      'odradek: the command failed. Possible causes:',
      expected,
    ]);
  });

  it('is the only cause in the error of a wait for another topic', async () => {
    const topics = { purchases: {}, points: {} };
    await using kafka = await startTestBroker({
      ...setup,
      topics,
    });
    let message = '';
    await runSuite(kafkaAt(kafka.bootstrapServers), mistake, TEST_COUNT, () =>
      kafka.records('points', { count: 1, timeoutMs: 100 }).catch((error: Error) => {
        message = error.message;
      }),
    );
    expect(message.split('\n')).toEqual([
      'waited 100 ms for 1 record in points: there are none',
      'Possible causes:',
      expected,
    ]);
  });
});

it("odradek run prints the causes first if it may not read the broker's state", async () => {
  const config = { ...ACLS, 'allow.everyone.if.no.acl.found': 'false' };
  const lines = await linesOfRun('none', { config });
  expect(lines.filter((it) => it.startsWith('odradek: ')).slice(0, 2)).toEqual([
    'odradek: the command failed. Possible causes:',
    expect.stringMatching(/^odradek: some causes may be missing, .* Describe permission/),
  ]);
});

it('odradek run prints nothing about healthy tests that share a topic', async () => {
  expect(await linesOfRun('none', {})).toEqual([]);
});

/** What a failed run prints about a broker's state, for the tests of the audit. */
import { Hints } from '../../../src/broker/core/hints/hints.ts';
import { possibleCauses } from '../../../src/broker/core/hints/possible-causes.ts';
import { readFacts } from '../../../src/cli/why/why-sources.ts';

export async function failedRunLines(
  bootstrapServer: string,
  includesAudit: boolean,
): Promise<string[]> {
  const facts = await readFacts({ bootstrapServer });
  const causes = possibleCauses({ hints: new Hints().findings(facts), facts, includesAudit });
  return causes.map(({ sentence }) => sentence);
}

/**
 * Implements `odradek why`: queries the admin server of each broker and prints the explanations. Each broker explains
 * only the groups and transactions that it coordinates, its own clients, and the partitions that it leads.
 */
import { UserError } from '../../base/user-error.ts';
import { formatCount } from '../../broker/core/why/formatting.ts';
import type { Explanation } from '../../broker/inspect/why.ts';
import { adminErrorOf, getFromAdmin } from '../admin-http.ts';
import { printJson, printLine } from '../output.ts';

type WhyOptions = { readonly admin: string; readonly json?: boolean };
type WhyResponse = { readonly count: number; readonly explanations: readonly Explanation[] };

/**
 * The maximum number of follow-up queries for a group. `odradek why` sends one for each of the group's topics and
 * clients, because other brokers may know why those are stuck.
 */
const RELATED_MAX = 20;

export async function printWhy(name: string | undefined, options: WhyOptions): Promise<void> {
  const admins = options.admin.split(',').map((it) => it.trim());
  const { count, explanations } = await queryBrokers(admins, name);
  if (count === 0 && name !== undefined) {
    throw new UserError(`the broker knows no group, client, topic or transaction named ${name}`);
  }
  const related = admins.length > 1 ? await queryRelated(admins, name, explanations) : [];
  const found = [...explanations, ...related];
  if (options.json === true) {
    printJson(found);
    return;
  }
  for (const line of new Set(linesOf(found, name))) printLine(line);
  const omittedCount = count - explanations.length;
  if (omittedCount > 0)
    printLine(`and ${formatCount(omittedCount, 'other')}: specify a group, client or topic`);
}

/**
 * Returns the lines that `odradek why` prints: one for each reason why something is stuck. If the group, topic, client
 * or transaction called `name` is not stuck, a line gives its current status.
 */
function linesOf(found: readonly Explanation[], name: string | undefined): string[] {
  if (found.length === 0) return ['nothing is stuck'];
  const isKnown = found.some((it) => it.name === name);
  const lines = found.flatMap((it) => {
    if (it.reasons.length > 0) return it.reasons.map(({ sentence }) => sentence);
    return it.name === name ? [it.sentence] : [];
  });
  return lines.length > 0 || isKnown ? lines : found.map(({ sentence }) => sentence);
}

/** Returns the reasons that any broker reports for the topics and clients of the requested group. */
async function queryRelated(
  admins: readonly string[],
  name: string | undefined,
  explanations: readonly Explanation[],
): Promise<Explanation[]> {
  const groups = explanations.filter((it) => it.kind === 'group' && it.name === name);
  const names = new Set(groups.flatMap(({ about }) => about));
  const known = new Set(explanations.map(({ sentence }) => sentence));
  const found: Explanation[] = [];
  for (const other of [...names].slice(0, RELATED_MAX)) {
    const answer = await queryBrokers(admins, other);
    found.push(...answer.explanations.filter((it) => it.name === other && it.reasons.length > 0));
  }
  return found.filter(({ sentence }) => !known.has(sentence));
}

/** Queries all brokers and merges their responses. A broker that does not know the name contributes nothing. */
async function queryBrokers(
  admins: readonly string[],
  name: string | undefined,
): Promise<WhyResponse> {
  const query = name === undefined ? 'stuck=true' : `name=${encodeURIComponent(name)}`;
  const answers = await Promise.all(admins.map((it) => getFromAdmin(it, `/inspect/why?${query}`)));
  const known = answers.flatMap((answer, i): WhyResponse[] => {
    if (answer.status === 200) return [JSON.parse(answer.text)];
    if (answer.status === 404 && !answer.text.includes('there is nothing at')) return [];
    throw new UserError(`${admins[i]}: ${adminErrorOf(answer)}`);
  });
  return {
    count: known.reduce((sum, it) => sum + it.count, 0),
    explanations: known.flatMap((it) => it.explanations),
  };
}

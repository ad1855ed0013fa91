/** Implements `odradek why`: asks the brokers, directly or through admin servers, and prints the explanations. */
import { UserError } from '../../base/user-error.ts';
import type { Explanation } from '../../broker/core/why/explanation.ts';
import { type Advice, type RecordPlace, renderFinding } from '../../broker/core/why/finding.ts';
import { withoutRepeats } from '../../broker/core/why/findings.ts';
import { formatCount } from '../../broker/core/why/formatting.ts';
import { UnavailableError } from '../../client/kafka-error.ts';
import { localWord, pathWord } from '../../platform/process/shell-word.ts';
import {
  askForServices,
  type BrokerServices,
  chooseUrl,
  findOtherOwner,
} from '../broker-services.ts';
import { type ConnectionOptions, findBootstrapServers } from '../client-options.ts';
import { findProjectBroker, isBrokerAmbiguous } from '../default-broker.ts';
import { printJson, printLine, printNote } from '../output.ts';
import { askAdminServers, askBrokers, NoAdminServerError, type WhyAnswer } from './why-sources.ts';

type WhyOptions = ConnectionOptions & {
  readonly admin: string;
  /** Whether `admin` comes from the command line or the environment, and is not the default. */
  readonly isAdminGiven: boolean;
  readonly json?: boolean;
};

const ADVICE =
  'Pass a broker with -b HOST:PORT, or start one with --admin-port 9644 and pass its URL with --admin';

export async function printWhy(name: string | undefined, options: WhyOptions): Promise<void> {
  const { explanations, omittedCount, unasked } = await ask(name, options);
  if (name !== undefined && explanations.length === 0) {
    const unknown = `the cluster has no group, client, topic or transaction named ${name}`;
    const partial = `the brokers that were asked know no group, client, topic or transaction named ${name}`;
    throw new UserError([unasked.length === 0 ? unknown : partial, ...unasked].join('\n'));
  }
  if (options.json === true) {
    printJson(explanations);
    for (const sentence of unasked) printNote(`odradek: ${sentence}`);
    return;
  }
  const advice: Advice = { showRecord: (record) => consumeCommand(record, options) };
  const lines = linesOf(withoutRepeats(explanations), name, advice);
  if (lines.length === 0) {
    lines.push(
      unasked.length === 0 ? 'nothing is stuck' : 'nothing is stuck on the brokers that were asked',
    );
  }
  for (const line of new Set([...lines, ...unasked])) printLine(line);
  if (omittedCount > 0) {
    printLine(`and ${formatCount(omittedCount, 'other')}: specify a group, client or topic`);
  }
}

/** Chooses whom to ask. The default admin port may be another project's, so it is tried only if the broker does not respond. */
async function ask(name: string | undefined, options: WhyOptions): Promise<WhyAnswer> {
  const { isAdminGiven, bootstrapServer, commandConfig } = options;
  if ((bootstrapServer ?? commandConfig) !== undefined) return askBrokers(name, options);
  if (findBootstrapServers(process.env) !== undefined && !isAdminGiven)
    return askBrokers(name, options);
  // The admin server needs neither a password nor an ACL for its own broker's facts.
  const askFirst = (url: string | null): Promise<WhyAnswer> =>
    url === null
      ? askBrokers(name, options)
      : askAdminServers(name, url, options.user).catch(() => askBrokers(name, options));
  const project = isAdminGiven || isBrokerAmbiguous() ? undefined : findProjectBroker();
  if (project !== undefined) return askFirst(project.adminUrl);
  const found = isAdminGiven ? null : await findBroker(options);
  if (found !== null) {
    const { url, doubt } = chooseUrl('adminUrl', found, options.user !== undefined);
    return askFirst(doubt === null ? url : null);
  }
  const isForeign = (): boolean => isBrokerAmbiguous() || findOtherOwner('adminUrl') !== undefined;
  if (!isAdminGiven && isForeign()) return askBrokers(name, options);
  try {
    const answer = await askAdminServers(name, options.admin, options.user);
    if (!isAdminGiven)
      printNote(`odradek: no broker could be asked, so this is the answer of ${options.admin}`);
    return answer;
  } catch (error) {
    if (!(error instanceof NoAdminServerError)) throw error;
    if (isAdminGiven) throw new UserError(`${error.message}\n${ADVICE}`);
    return askBrokers(name, options).catch((other: Error) => {
      if (!(other instanceof UnavailableError)) throw other;
      throw new UserError(`${error.message}\n${other.message}\n${ADVICE}`);
    });
  }
}

function findBroker(options: ConnectionOptions): Promise<BrokerServices | null> {
  return askForServices(options).catch((error: unknown) => {
    if (error instanceof UserError) return null;
    throw error;
  });
}

/**
 * Returns the lines that `odradek why` prints: one for each reason why something is stuck. If the group, topic, client
 * or transaction called `name` is not stuck, a line gives its current status.
 */
function linesOf(
  found: readonly Explanation[],
  name: string | undefined,
  advice: Advice,
): string[] {
  const isKnown = found.some((it) => it.name === name);
  const lines = found.flatMap((it) => {
    if (it.reasons.length > 0) return it.reasons.map((reason) => renderFinding(reason, advice));
    return it.name === name ? [it.sentence] : [];
  });
  return lines.length > 0 || isKnown ? lines : found.map(({ sentence }) => sentence);
}

/** Returns a command that reads the record from the same cluster with the same credentials, or null if none does. */
function consumeCommand(
  { topic, partition, offset }: RecordPlace,
  options: WhyOptions,
): string | null {
  const { bootstrapServer, commandConfig, user, tls, tlsCa, isAdminGiven } = options;
  const hasBrokers =
    (bootstrapServer ?? commandConfig ?? findBootstrapServers(process.env)) !== undefined;
  // The default broker may belong to another cluster than the admin server, and a password must not be printed.
  if ((isAdminGiven && !hasBrokers) || user?.includes(':')) return null;
  const words = [
    `-p ${partition} -o ${offset} -n 1`,
    bootstrapServer && `-b ${localWord(bootstrapServer)}`,
    commandConfig && `--command-config ${pathWord(commandConfig)}`,
    user && `--user ${localWord(user)}`,
    tls && '--tls',
    tlsCa && `--tls-ca ${pathWord(tlsCa)}`,
  ]
    .filter(Boolean)
    .join(' ');
  return `odradek consume ${topic.startsWith('-') ? `${words} -- ${topic}` : `${topic} ${words}`}`;
}

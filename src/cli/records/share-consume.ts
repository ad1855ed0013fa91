/** `odradek consume --share GROUP`: validates the options and converts them to a `SharePlan`. */
import { UserError } from '../../base/user-error.ts';
import type { Client } from '../../client/client.ts';
import { AcknowledgeType } from '../../protocol/acknowledge-type.ts';
import { parseTopics } from '../topic-selection.ts';
import { type ConsumeOptions, consumedPrinter } from './consume.ts';
import { runShareConsumer } from './share-consumer.ts';

/**
 * How long `--exit` waits for more records before it ends the command. Other members of the share group may have
 * acquired the remaining records, and may still release them.
 */
const EXIT_IDLE_MS = 2000;

/** Options that a share group member cannot use, each with the group config that sets the behavior for all members. */
const GROUP_CONFIG_OPTIONS: readonly (readonly [keyof ConsumeOptions, string, string])[] = [
  ['fromBeginning', '--from-beginning', 'share.auto.offset.reset=earliest'],
  ['offset', '--offset', 'share.auto.offset.reset'],
  ['since', '--since', 'share.auto.offset.reset=by_duration:PT1H'],
  ['readCommitted', '--read-committed', 'share.isolation.level=read_committed'],
];

export async function consumeForShareGroup(
  client: Client,
  topics: readonly string[],
  options: ConsumeOptions & { readonly share: string },
): Promise<void> {
  const { share: group } = options;
  checkOptions(group, options);
  await runShareConsumer(client, {
    topics: parseTopics(topics),
    waitsForTopics: false,
    group,
    acknowledgeType: acknowledgeTypeOf(options),
    maxRecords: options.maxRecords ?? Infinity,
    idleMsMax: options.exit === true ? EXIT_IDLE_MS : Infinity,
    rejectsOnError: false,
    ...(await consumedPrinter(options)),
  });
}

function checkOptions(group: string, options: ConsumeOptions): void {
  if (group === '') throw new UserError('--share requires a group id');
  if (options.group !== undefined)
    throw new UserError('specify either --group or --share, not both');
  const selections = {
    '--partition': options.partition.length > 0,
    '--key': typeof options.key === 'string',
    '--where': options.where !== undefined,
  };
  const [option] = Object.entries(selections).find(([, isGiven]) => isGiven) ?? [];
  if (option !== undefined) {
    throw new UserError(
      `${option} cannot be combined with --share: the broker chooses the records`,
    );
  }
  for (const [name, option, config] of GROUP_CONFIG_OPTIONS) {
    if (options[name] === undefined) continue;
    const command = `odradek configs alter --group ${group} --set ${config}`;
    const move = name === 'readCommitted' ? '' : ', or run odradek groups reset-offsets';
    throw new UserError(`${option} cannot be combined with --share: run ${command}${move}`);
  }
  if (options.release && options.exit) {
    throw new UserError(
      '--release cannot be combined with --exit, because released records are redelivered: use --max-records',
    );
  }
}

function acknowledgeTypeOf({ release, reject }: ConsumeOptions): number {
  if (release && reject) throw new UserError('specify either --release or --reject, not both');
  if (release) return AcknowledgeType.RELEASE;
  return reject ? AcknowledgeType.REJECT : AcknowledgeType.ACCEPT;
}

/** The options of `odradek run --audit`. */
import { type Command, InvalidArgumentError, type OptionValues } from 'commander';
import type { AuditSettings, Relation } from '../../testing/run/run-settings.ts';
import { AUDIT_KINDS, findAcceptanceError } from '../../testing/verdict/findings/acceptance.ts';

const RELATION = /^([\w.-]+):([\w.-]+(?:,[\w.-]+)*)$/;

export function addAuditOptions(run: Command): Command {
  return run
    .option('--accept <kind[:topic]>', 'accept a known finding; may be repeated', collectAccepted)
    .option(
      '--fail-on <kinds>',
      'also exit with 1 for these kinds of findings, for any "risk", or if "untested" or "incomplete"',
      wordsAmong(['risk', 'untested', 'incomplete', ...AUDIT_KINDS]),
    )
    .option(
      '--worker <command>',
      'test crashes: run this shell command too, and kill and restart it',
      onlyWorker,
    )
    .option(
      '--expect-keys <input:outputs>',
      'each key of the input topic must appear in an output topic; may be repeated',
      relationsOf('key'),
    )
    .option(
      '--expect-values <input:outputs>',
      'like --expect-keys, but for values',
      relationsOf('value'),
    )
    .option('--json', "print the report as JSON, and the command's output on standard error")
    .option('--junit <file>', 'also write the report as JUnit XML')
    .option('--github', 'also write annotations and a job summary for GitHub Actions')
    .option('--audit', 'only watch one run, without faults, and exit with 1 after a loss');
}

/** Separates the options of the audit from the others. Exits with a usage error if they do not fit together. */
export function takeAuditOptions(
  run: Command,
  all: OptionValues,
  hasChaos: boolean,
): [AuditSettings | null, OptionValues] {
  const {
    audit,
    accept = [],
    failOn = [],
    worker = null,
    expectKeys = [],
    expectValues = [],
    json,
    junit = null,
    github,
    ...others
  } = all;
  if (audit !== true && !hasChaos) {
    const own = run.options.find(
      (it) => it.attributeName() in all && !(it.attributeName() in others),
    );
    if (own !== undefined) run.error(`error: ${own.long} requires --audit, --chaos or --check`);
    return [null, others];
  }
  const relations = [...expectKeys, ...expectValues];
  return [
    {
      accept,
      failOn,
      worker,
      relations,
      isJson: json === true,
      junitFile: junit,
      isGitHub: github === true,
    },
    others,
  ];
}

/** Returns the parser of an option that may be repeated, and takes words that commas separate. */
export function wordsAmong(
  valid: readonly string[],
): (text: string, previous?: readonly string[]) => string[] {
  return (text, previous = []) => {
    const words = text.split(',').map((word) => word.trim());
    const unknown = words.find((word) => !valid.includes(word));
    if (unknown === undefined) return [...new Set([...previous, ...words])];
    throw new InvalidArgumentError(`${JSON.stringify(unknown)} is not one of ${valid.join(', ')}.`);
  };
}

function collectAccepted(text: string, previous: readonly string[] = []): string[] {
  const error = findAcceptanceError(text);
  if (error !== null) throw new InvalidArgumentError(`It is not a finding: ${error}.`);
  return [...previous, text];
}

function onlyWorker(text: string, previous: string | undefined): string {
  if (previous !== undefined) throw new InvalidArgumentError('There can be only one worker.');
  if (text.trim() === '') throw new InvalidArgumentError('It must be a command.');
  return text;
}

function relationsOf(
  field: Relation['field'],
): (text: string, previous?: readonly Relation[]) => Relation[] {
  return (text, previous = []) => {
    const [, input, list = ''] = RELATION.exec(text) ?? [];
    const outputs = list.split(',');
    if (input !== undefined && !outputs.includes(input))
      return [...previous, { field, input, outputs }];
    throw new InvalidArgumentError(
      'It must name different topics, as in orders:bills or orders:bills,dead-letters.',
    );
  };
}

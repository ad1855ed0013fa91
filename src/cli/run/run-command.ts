/** Defines `odradek run` and its options. */

import { type Command, InvalidArgumentError } from 'commander';
import { withoutCommands } from '../../base/text/workflow-commands.ts';
import { SHORT_WAITS_VARIABLE } from '../../start/short-waits.ts';
import { jsonText, printLine, printNote, printWorkflowCommand } from '../output.ts';
import {
  addBrokerOptions,
  parsedOptionsOf,
  refuseOptionsAsValues,
} from '../start/broker-options.ts';
import { addComposeOptions } from '../start/compose-options.ts';
import { addAuditOptions, takeAuditOptions } from './audit-options.ts';
import { addChaosOptions, takeChaosOptions } from './chaos-options.ts';
import { addCheckOptions, takeCheckOptions } from './check-options.ts';
import type { Variable } from './run-environment.ts';
import { groupOptions } from './run-help.ts';
import { TemporaryBroker } from './temporary-broker.ts';
import {
  containerSource,
  replaceAllOption,
  testcontainersOption,
} from './testcontainers-option.ts';

const HELP = `
The command gets the address in KAFKA_BOOTSTRAP_SERVERS, KAFKA_BROKERS, BOOTSTRAP_SERVERS,
SPRING_KAFKA_BOOTSTRAP_SERVERS and others. KAFKA_* variables do not configure this broker.`;

const POWERSHELL_HINT =
  "(PowerShell drops -- unless it is quoted: write '--' before the command, or use --help for usage)";

export function addRun(program: Command): Command {
  const run = program
    .command('run')
    .description('Run a command, such as a test suite, with a temporary broker.')
    .usage('[options] -- <command...>')
    .argument('<command...>', 'the command and its arguments')
    .option(
      '-e, --env <name[=text]>',
      'also set this variable to the address, or to a text with {servers}, {host} or {port}; may be repeated',
      collectVariable,
    );
  addChaosOptions(addAuditOptions(addCheckOptions(run)));
  addComposeOptions(run.addOption(testcontainersOption()).addOption(replaceAllOption()));
  refuseOptionsAsValues(groupOptions(addBrokerOptions(run, true)));
  if (process.platform === 'win32') explainDroppedSeparator(run);
  return run.addHelpText('after', HELP).action(async (command: string[]) => {
    const [check, rest] = takeCheckOptions(run, parsedOptionsOf(run));
    const [chaos, others] = takeChaosOptions(run, rest);
    const faults = check ?? chaos;
    const [audit, { env: variables = [], testcontainers, replaceAll: _, ...options }] =
      takeAuditOptions(run, others, faults !== null);
    const showsLog = run.getOptionValueSource('logLevel') !== 'default';
    // The command's own brokers, such as those of `@EmbeddedKafka`, get short waits too.
    if (options['shortWaits'] === true) process.env[SHORT_WAITS_VARIABLE] = 'true';
    const source = testcontainers ? await containerSource(run, options) : undefined;
    const json = (value: unknown): void => printLine(withoutCommands(jsonText(value)));
    const printer = { note: printNote, annotate: printWorkflowCommand, json };
    if (faults === null) options['reportsClientEvents'] = true;
    // The broker starts while this process loads its other code. An audit first checks that it can write its report.
    const spawned = audit === null ? new TemporaryBroker(options, showsLog) : undefined;
    const settings = { options, variables, showsLog, audit, source, printer, spawned };
    const { runCampaign, runWithBroker } = await import('./run.ts').catch(
      async (error: unknown) => {
        await spawned?.stop();
        throw error;
      },
    );
    if (faults === null) await runWithBroker(command, settings);
    else await runCampaign(command, settings, faults);
  });
}

/** npm's `odradek.ps1` loses the first unquoted `--`, so an option such as `--compose` takes the command as its value. */
function explainDroppedSeparator(run: Command): void {
  const { argv } = process;
  const takesWord = run.options.some(
    ({ optional, long }) =>
      optional && argv.some((it, at) => it === long && /^[^-\d]/.test(argv[at + 1] ?? '')),
  );
  if (takesWord || !argv.includes('--')) run.showHelpAfterError(POWERSHELL_HINT);
}

function collectVariable(text: string, previous: readonly Variable[] = []): Variable[] {
  const [, name, template = '{servers}'] = /^([^=]+)(?:=(.*))?$/s.exec(text) ?? [];
  if (name === undefined) throw new InvalidArgumentError('It must be NAME or NAME=TEXT.');
  const unknown = template.match(/\{(?!(?:servers|host|port)\})\w+\}/)?.[0];
  if (unknown !== undefined) {
    throw new InvalidArgumentError(`It has ${unknown}: use {servers}, {host} or {port}.`);
  }
  return [...previous, [name, template]];
}

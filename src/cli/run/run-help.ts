/** Sorts the options of `odradek run --help` under headings. */
import { type Command, Help } from 'commander';

/** The options that most runs need come first. */
const HEADINGS: Readonly<Record<string, string>> = {
  'Addresses and security:': 'port ports host env admin-port user tls',
  'Suites that start containers:':
    'testcontainers replace-all compose compose-profile compose-env-file compose-skip',
  'Topics and data:': 'topic topics data-dir memory from tier',
  'Broker configuration:': 'config brokers override strict short-waits kafka-version',
  'Services beside the broker:':
    'console registry schema-registry rest connect connect-port connect-worker connect-plugin',
  'Find where the application loses or repeats records:':
    'check exactly-once budget inject worker expect-keys expect-values accept fail-on',
  'Reports of --check, --audit and --chaos:': 'json junit github',
  'Parts of --check, for special needs:': 'audit chaos seed runs faults',
  'Debugging:': 'log-level testing record record-megabytes',
};

export function groupOptions(run: Command): Command {
  const names = Object.values(HEADINGS).flatMap((it) => it.split(' '));
  for (const option of run.options) {
    const heading = Object.keys(HEADINGS).find((it) =>
      HEADINGS[it]!.split(' ').includes(option.name()),
    );
    if (heading !== undefined) option.helpGroup(heading);
  }
  // Commander lists the headings in the order of their first options.
  const groupItems: Help['groupItems'] = (_, visible, headingOf) => {
    const sorted = visible.toSorted((a, b) => names.indexOf(a.name()) - names.indexOf(b.name()));
    return new Help().groupItems(sorted, sorted, headingOf);
  };
  return run.configureHelp({ ...run.configureHelp(), groupItems });
}

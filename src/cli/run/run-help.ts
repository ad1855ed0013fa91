/** Sorts the options of `odradek run --help` under headings. */
import type { Command } from 'commander';

/** Commander lists the headings in the order in which their first options were added. */
const HEADINGS: Readonly<Record<string, string>> = {
  'Find where the application loses or repeats records:':
    'check exactly-once budget inject worker expect-keys expect-values accept fail-on',
  'Reports of --check, --audit and --chaos:': 'json junit github',
  'Parts of --check, for special needs:': 'audit chaos seed runs faults',
  'Suites that start containers:':
    'testcontainers replace-all compose compose-profile compose-env-file compose-skip',
  'Addresses and security:': 'port ports host admin-port user tls',
  'Services beside the broker:':
    'console registry schema-registry rest connect connect-port connect-worker connect-plugin',
  'Topics and data:': 'data-dir tier memory from topic topics',
  'Broker configuration:': 'config brokers override strict short-waits kafka-version',
  'Debugging:': 'log-level testing record record-megabytes',
};

export function groupOptions(run: Command): Command {
  for (const option of run.options) {
    const heading = Object.keys(HEADINGS).find((it) =>
      HEADINGS[it]!.split(' ').includes(option.name()),
    );
    if (heading !== undefined) option.helpGroup(heading);
  }
  return run;
}

/** Reminds the user of the registry that a broker's data was used with, because a start does not remember its options. */
import { closeSync, existsSync, openSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { OptionValues } from 'commander';
import type { Announcement } from '../../start/addresses.ts';
import { readChunk } from '../../start/detached/log-files.ts';
import { printNote } from '../output.ts';

/** With these options, the registry is set up elsewhere. */
const OTHER_SETUPS = ['schemaRegistry', 'registry', 'config', 'container', 'compose'];

export function noteStoredSchemas(
  { dataDirs, brokers }: Announcement,
  options: OptionValues,
): void {
  if (options['logLevel'] === 'silent' || OTHER_SETUPS.some((it) => options[it] !== undefined))
    return;
  // The directory of a local cluster has one for each broker.
  const logDirsIn = (it: string): string[] =>
    brokers.length > 1 ? readdirSync(it).map((name) => join(it, name)) : [it];
  try {
    if (dataDirs?.flatMap(logDirsIn).some((it) => hasSchemas(join(it, '_schemas-0'))))
      printNote('odradek: the data has schemas: start with --schema-registry to serve them');
  } catch {
    // The running broker has just removed a segment, which must not fail its startup.
  }
}

/** A registry writes other records at its startup, so the topic alone proves no schema. */
function hasSchemas(log: string): boolean {
  if (!existsSync(log)) return false;
  return readdirSync(log)
    .filter((name) => name.endsWith('.log'))
    .some((name) => {
      const file = openSync(join(log, name), 'r');
      const start = readChunk(file, 0);
      closeSync(file);
      return start.includes('"keytype":"SCHEMA"');
    });
}

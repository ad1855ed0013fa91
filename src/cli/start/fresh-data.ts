/** `--fresh` of `start` and `restart`: asks the user, and deletes the broker's data. */

import { createInterface } from 'node:readline';
import type { OptionValues } from 'commander';
import { UserError } from '../../base/user-error.ts';
import { checkNotInUse } from '../../platform/files/directory-lock.ts';
import { clusterDataDir } from '../../start/cluster-configs.ts';
import { namedDataDirs } from '../../start/default-data-dir.ts';
import { deleteLogDirs, findDeletable, linkedPartitionsOf } from '../../start/delete-data.ts';
import { readNodeConfig, toUserError } from '../../start/node-config.ts';
import { printNote } from '../output.ts';
import { planStart } from './plan-start.ts';
import type { StartOptions } from './start.ts';

/** The directories to empty, and the paths that the user has given. No other link is followed. */
type FreshData = { readonly dataDirs: readonly string[]; readonly named: readonly string[] };

/** Deletes the data that `odradek start` would open with these options, or that of a Compose stack, once `check` has passed. */
export async function deleteBeforeStart(
  options: OptionValues,
  check: () => Promise<void>,
  ofStack?: readonly string[],
): Promise<void> {
  const data =
    ofStack === undefined ? dataOf(await planStart(options)) : { dataDirs: ofStack, named: [] };
  let logDirs: string[];
  try {
    logDirs = findDeletable(data.dataDirs, data.named);
    for (const logDir of logDirs) checkNotInUse(logDir);
  } catch (error) {
    throw toUserError(error);
  }
  if (logDirs.length > 0) await check();
  await confirmDeletion(data, options['yes'] === true);
  await deleteData(data);
}

function dataOf(plan: StartOptions): FreshData {
  try {
    return { dataDirs: dataDirsOf(plan), named: namedDataDirs(plan) };
  } catch (error) {
    throw toUserError(error, plan);
  }
}

function dataDirsOf(plan: StartOptions): readonly string[] {
  if (plan.cluster !== undefined) return [clusterDataDir(plan) ?? []].flat();
  const config = readNodeConfig(plan);
  return config.boolean('odradek.memory') ? [] : [...config.logDirs, config.metadataLogDir];
}

/** Throws a `UserError` unless the user agrees, or there is nothing to delete. */
export async function confirmDeletion(
  { dataDirs, named }: FreshData,
  isConfirmed: boolean,
): Promise<void> {
  const logDirs = findDeletable(dataDirs, named);
  if (logDirs.length === 0 || isConfirmed) return;
  const what = `all topics, groups, schemas and connectors in ${logDirs.join(', ')}`;
  if (process.stdin.isTTY !== true)
    throw new UserError(`--fresh would delete ${what}: add --yes to confirm without a terminal`);
  process.stderr.write(`Delete ${what}? [y/N] `);
  const lines = createInterface({ input: process.stdin });
  const { value: answer = '' } = await lines[Symbol.asyncIterator]().next();
  lines.close();
  if (!/^y(?:es)?$/i.test(answer.trim())) throw new UserError('nothing was deleted');
}

export async function deleteData({ dataDirs, named }: FreshData): Promise<void> {
  const logDirs = findDeletable(dataDirs, named);
  if (logDirs.length === 0) return;
  const linked = logDirs.flatMap(linkedPartitionsOf);
  const strays = await deleteLogDirs(dataDirs, named).catch((error: unknown) => {
    throw toUserError(error);
  });
  printNote(`odradek: deleted the data in ${logDirs.join(', ')}`);
  for (const it of strays) printNote(`odradek: kept the files that are not a broker's in ${it}`);
  for (const it of linked)
    printNote(
      `odradek: kept the records in ${it}, because --fresh does not follow a partition's link`,
    );
}

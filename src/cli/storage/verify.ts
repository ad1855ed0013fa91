/** `odradek verify`: checks the data directories of stopped brokers, and with `--repair --execute` repairs them. */

import { resolve } from 'node:path';
import { UserError } from '../../base/user-error.ts';
import { ReadOnlyDisk } from '../../broker/runtime/disk/read-only-disk.ts';
import { repairDirectory } from '../../broker/runtime/offline/repair-directory.ts';
import {
  hasNode,
  type VerificationResult,
  verifyDirectory,
} from '../../broker/runtime/offline/verify-directory.ts';
import { META_PROPERTIES_FILE } from '../../broker/storage/meta-properties.ts';
import { describeIncompleteSnapshot } from '../../broker/storage/saved-snapshot.ts';
import { isLink } from '../../platform/files/symbolic-links.ts';
import { type OutputOptions, printJson, printNote } from '../output.ts';
import { Progress } from '../progress.ts';
import { nestedNodeDirectories } from './node-directories.ts';
import { printReport } from './verify-report.ts';

export type VerifyOptions = OutputOptions & {
  readonly repair?: boolean | undefined;
  readonly execute?: boolean | undefined;
};

const NO_NODE = `the node is lost: it has neither ${META_PROPERTIES_FILE} nor a metadata log`;

export async function verifyDirectories(
  paths: readonly string[],
  options: VerifyOptions,
): Promise<void> {
  if (options.execute && !options.repair) throw new UserError('--execute needs --repair');
  const results = paths.flatMap((path) => {
    const nodes = nestedNodeDirectories(path);
    for (const directory of [path, ...nodes]) {
      const incomplete = describeIncompleteSnapshot(new ReadOnlyDisk(), directory);
      if (incomplete !== null) throw new UserError(incomplete);
    }
    if (nodes.length === 0) return verifyWithProgress(path);
    return nodes.map((node) => (hasNode(node) ? verifyWithProgress(node) : lostNode(node)));
  });
  if (options.execute) refuseUnnamedLinks(results, paths);
  try {
    for (const [i, { directory, problems, drops }] of results.entries()) {
      if (!options.execute || problems.every(({ problem }) => problem === NO_NODE)) continue;
      await repairDirectory(directory, (it) => printNote(`warning: ${it}`));
      results[i] = { ...verifyWithProgress(directory), dropped: drops };
    }
  } finally {
    // A repair that fails must not hide what the earlier ones have dropped.
    if (options.json === true) printJson(results);
    else printReport(results, options.repair === true && !options.execute);
  }
  if (results.some(({ problems }) => problems.length > 0)) process.exitCode = 1;
}

/** A link beside the nodes of a cluster may lead to another project's data. */
function refuseUnnamedLinks(
  results: readonly VerificationResult[],
  paths: readonly string[],
): void {
  for (const { directory, problems } of results) {
    const isNamed = paths.some((it) => resolve(it) === directory);
    if (isNamed || !isLink(directory) || problems.every(({ problem }) => problem === NO_NODE))
      continue;
    throw new UserError(
      `${directory} is a symbolic link: to repair its target, run the command on that path first`,
    );
  }
}

function lostNode(path: string): VerificationResult {
  const directory = resolve(path);
  const problems = [{ path: directory, problem: NO_NODE }];
  return { directory, isClean: false, logs: [], warnings: [], changes: [], problems, drops: [] };
}

function verifyWithProgress(path: string): VerificationResult {
  const progress = new Progress(false);
  try {
    return verifyDirectory(path, (name, count) => {
      progress.update(() => `${name}, ${count} partitions so far`);
    });
  } finally {
    progress.clear();
  }
}

/** Damages the files of one node, in the ways that the manual promises to detect (docs/internals/damage.md). */
import { type BatchPart, DAMAGE_KINDS, damageFile, HEADER_FIELDS } from '../file-damage.ts';
import { filesOf, readTree, removeTree, settledTree, writeTree } from './files.ts';
import type { Stage } from './stage.ts';

const PARTITION = String.raw`^/[^/]+/(?!__cluster_metadata)[^/.]+-\d+/`;
const SEGMENTS = new RegExp(String.raw`${PARTITION}\d+\.log$`);
const BESIDE_SEGMENTS = [
  ...['index', 'timeindex', 'txnindex', 'snapshot'].map((suffix) => String.raw`\d+\.${suffix}`),
  'leader-epoch-checkpoint',
  'partition.metadata',
].map((name) => new RegExp(`${PARTITION}${name}$`));
const CHECKPOINTS = /^\/[^/]+\/([\w-]+-checkpoint|\.kafka_cleanshutdown)$/;
const METADATA = /\/__cluster_metadata-0\/[^/]+$/;
const COMPACTED = /\/(compacted|__\w+)-\d+\//;

export type DamageScope = {
  /** A node reads its checkpoints and its metadata only at startup, so a running one would keep their damage. */
  readonly moment: 'running' | 'kill' | 'shutdown';
  readonly mayLoseMetadata: boolean;
};

/** Damages one file, or all files of one kind. */
export function damageFiles(stage: Stage, nodeId: number, scope: DamageScope): void {
  const disk = stage.machines.disk(nodeId);
  const paths = [...filesOf(readTree(disk, stage.directories)).keys()];
  const pattern = pickFiles(stage, scope);
  const candidates = stage.shuffled(paths.filter((path) => pattern.test(path)));
  const isWidespread = pattern !== METADATA && stage.prng.chance(0.5);
  for (const path of candidates.slice(0, isWidespread ? Infinity : 1)) {
    const part = path.endsWith('.log') ? pickPart(stage, path, scope) : undefined;
    stage.damagedSizes.set(`${nodeId} ${path}`, disk.readFile(path)!.length);
    // The manual lists the removal of a segment as undetectable if it has no indexes, or at a crash just after its compaction.
    const hasIndex = paths.includes(path.replace(/\.log$/, '.timeindex'));
    const hasLeftover = scope.moment !== 'shutdown' && paths.includes(`${path}.deleted`);
    const kind = stage.pick(DAMAGE_KINDS);
    const what = damageFile(
      disk,
      path,
      kind === 'remove' && (!hasIndex || hasLeftover) ? 'truncate' : kind,
      stage.prng,
      part,
    );
    if (what === null) continue;
    stage.note(`node ${nodeId}: ${what}`);
    stage.judge.findings.onDamaged(nodeId, path.split('/')[2]!);
  }
}

function pickFiles(stage: Stage, { moment, mayLoseMetadata }: DamageScope): RegExp {
  // "A change within `odradek.read.trust.ms` of a write" is not detected, and no seed lasts longer than the default.
  const isTrusted = moment === 'running' && !('odradek.read.trust.ms' in stage.world.properties);
  if (!isTrusted && stage.prng.chance(0.65)) return SEGMENTS;
  const atStartup = mayLoseMetadata ? [CHECKPOINTS, METADATA, METADATA] : [CHECKPOINTS];
  return stage.pick([...BESIDE_SEGMENTS, ...(moment === 'running' ? [] : atStartup)]);
}

/** Removes the oldest segments of a stopped node's partitions with their indexes, as someone does whose disk is full. */
export function removeOldestSegments(stage: Stage, nodeId: number): void {
  const disk = stage.machines.disk(nodeId);
  const tree = new Map(settledTree(disk, stage.directories));
  // A tiered log may begin anywhere, so it does not notice the removal.
  const tiered = stage.world.topics.filter(({ configs }) => 'remote.storage.enable' in configs);
  const isChecked = (path: string): boolean =>
    new RegExp(`${PARTITION}$`).test(`${path}/`) &&
    !tiered.some(({ name }) => path.includes(`/${name}-`));
  for (const directory of stage.some([...tree.keys()].filter(isChecked), 0.7)) {
    const paths = [...tree.keys()].filter((it) => it.startsWith(`${directory}/0`)).sort();
    const later = paths.filter((it) => it.endsWith('.log')).slice(1);
    if (later.length === 0) continue;
    const firstKept = stage.pick(later).slice(0, -'.log'.length);
    stage.note(`node ${nodeId}: removed the segments before ${firstKept}`);
    stage.judge.findings.onDamaged(nodeId, directory.split('/')[2]!);
    for (const path of paths) if (path < firstKept) tree.delete(path);
  }
  removeTree(disk, stage.directories);
  writeTree(disk, tree);
  // Keeps a later power loss from reverting the removals.
  disk.crash('process');
}

/** Leaves out the two fields whose damage the manual lists as undetectable in some logs. */
function pickPart(stage: Stage, path: string, { moment }: DamageScope): BatchPart {
  if (stage.prng.chance(0.25)) return 'records';
  const fields = (Object.keys(HEADER_FIELDS) as BatchPart[]).filter(
    (field) =>
      (field !== 'baseOffset' || !COMPACTED.test(path)) &&
      (field !== 'leaderEpoch' || moment === 'shutdown'),
  );
  return stage.pick(fields);
}

/** Returns a condition for `waitFor`: the node has scrubbed all its logs since this call, and has repaired them. */
export function untilRepaired(stage: Stage, nodeId: number): () => string | undefined {
  const { broker } = stage.machines.node(nodeId).sim;
  const { scrubber } = broker.logs.soundness;
  const passCount = scrubber.progress.passCount + (scrubber.progress.ratio === null ? 1 : 2);
  return () => {
    if (stage.world.brokerIds.includes(nodeId) && scrubber.progress.passCount < passCount)
      return `node ${nodeId} has not scrubbed its logs`;
    return [...broker.findings.values()].find(({ cause }) => cause === 'recordsDamaged')?.sentence;
  };
}

/**
 * Upgrades from static voters (`kraft.version` 0) to voters in the log (1). The leader appends one batch with the new
 * version and all voters as they reported themselves in UpdateRaftVoter, because only they know their directory ids. A
 * downgrade is not possible (LeaderState.maybeAppendUpgradedKRaftVersion).
 */
import { ZERO_UUID } from '../../../../base/uuid.ts';
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import { appendControlRecords } from '../leader-append.ts';
import type { RaftCommand, RaftEffect } from '../raft-command.ts';
import { kraftVersionOf, type Raft } from '../raft-state.ts';
import { votersRecord } from './voter-set.ts';

type Upgrade = Extract<RaftCommand, { readonly kind: 'upgradeKraftVersion' }>;

export function upgradeKraftVersion(raft: Raft, command: Upgrade, out: RaftEffect[]): void {
  const { ticket, kraftVersion, leaderEpoch, validateOnly } = command;
  const { role } = raft;
  let errorCode: number = ErrorCode.NONE;
  let errorMessage: string | null = null;
  if (role.kind !== 'leader' || leaderEpoch !== raft.quorumEpoch) {
    errorCode = ErrorCode.NOT_CONTROLLER;
    errorMessage = 'This node is not the quorum leader';
  } else if (kraftVersion !== kraftVersionOf(raft)) {
    errorMessage = checkKraftVersionUpgrade(raft, kraftVersion);
    if (errorMessage !== null) errorCode = ErrorCode.INVALID_UPDATE_VERSION;
    else if (!validateOnly) {
      appendControlRecords(
        raft,
        [
          { kind: 'KRaftVersion', record: { version: 0, kRaftVersion: kraftVersion } },
          { kind: 'KRaftVoters', record: votersRecord(role.volatileVoters) },
        ],
        out,
      );
    }
  }
  out.push({ kind: 'featureUpgraded', ticket, errorCode, errorMessage });
}

/** Returns the reason why this leader cannot upgrade now, or null if it can or no upgrade is needed. */
export function checkKraftVersionUpgrade(raft: Raft, kraftVersion: number): string | null {
  const before = kraftVersionOf(raft);
  const { role } = raft;
  if (role.kind !== 'leader' || kraftVersion === before) return null;
  if (kraftVersion < before) {
    const versions = `from version ${nameOf(before)} to ${nameOf(kraftVersion)}`;
    return `Invalid upgrade of kraft.version ${versions} because the new version is a downgrade`;
  }
  // A static voter's directory id and supported versions are unknown until it has sent UpdateRaftVoter.
  const isReady = role.volatileVoters.every(({ voterDirectoryId, kRaftVersionFeature }) => {
    const { minSupportedVersion: min, maxSupportedVersion: max } = kRaftVersionFeature;
    return voterDirectoryId !== ZERO_UUID && min <= kraftVersion && kraftVersion <= max;
  });
  if (isReady) return null;
  const what = `Invalid upgrade of kraft.version to ${nameOf(kraftVersion)}`;
  return `${what} because not all of the voters support it`;
}

/** Formats a version as Kafka's KRaftVersion does. */
function nameOf(kraftVersion: number): string {
  return `KRAFT_VERSION_${kraftVersion}`;
}

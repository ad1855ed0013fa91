/**
 * Chooses a partition's next leader (PartitionChangeBuilder.electLeader): an ISR member; if the ISR is empty, an ELR
 * member (KIP-966); if the ELR is empty too, the last known leader, unless `unclean-recovery.ts` can compare the logs.
 * Only an unclean election considers other replicas, and it may lose committed records.
 */
import { NO_LEADER, type PartitionImage } from '../../metadata/image.ts';

/**
 * The type of a leader election. `preferred` elects the first replica if possible, `online` keeps the current leader if
 * possible, and `unclean` may also elect a replica outside the ISR.
 */
export type Election = 'preferred' | 'online' | 'unclean';

export type Elected = {
  /** The elected broker, or `NO_LEADER` if no replica can lead. */
  readonly leader: number;
  readonly isUnclean: boolean;
};

type Candidates = {
  readonly isr: readonly number[];
  readonly elr: readonly number[];
  readonly replicas: readonly number[];
};

type Rules = {
  readonly trustsLastKnownLeader: boolean;
  readonly isAcceptable: (brokerId: number) => boolean;
};

export function electLeader(
  before: PartitionImage,
  candidates: Candidates,
  election: Election,
  rules: Rules,
): Elected {
  const { isr, elr, replicas } = candidates;
  const isValid = (brokerId: number): boolean =>
    (isr.includes(brokerId) || (isr.length === 0 && elr.includes(brokerId))) &&
    rules.isAcceptable(brokerId);
  const preferred = replicas[0]!;
  if (election === 'preferred' && isValid(preferred)) return clean(preferred);
  if (isValid(before.leader)) return clean(before.leader);
  const inSync = replicas.find(isValid);
  if (inSync !== undefined) return clean(inSync);
  const [lastKnown] = before.lastKnownElr;
  const isLastResort = isr.length === 0 && elr.length === 0 && before.lastKnownElr.length === 1;
  // Unlike Apache Kafka, this does not elect a last known leader whose replica a reassignment has removed.
  const canLead = isLastResort && replicas.includes(lastKnown!) && rules.isAcceptable(lastKnown!);
  if (rules.trustsLastKnownLeader && canLead) {
    return { leader: lastKnown!, isUnclean: true };
  }
  if (election === 'unclean') {
    const any = replicas.find(rules.isAcceptable);
    if (any !== undefined) return { leader: any, isUnclean: true };
  }
  return clean(NO_LEADER);
}

function clean(leader: number): Elected {
  return { leader, isUnclean: false };
}

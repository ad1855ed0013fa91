// Records what the members of a consumer group did, and checks the group's guarantees: every record is delivered at
// least once, and no record below an acknowledged commit is delivered again. Members can be killed at any moment, so
// their last events may be missing. A missing commit makes the check weaker, but never wrong.
//
// Lines from different members reach the checker in any order, and are sorted by the machine's monotonic clock. A
// delivery is timestamped after the client returned the record, and a commit after the client confirmed it.
//
// An overloaded machine can pause a member until its session expires. When it resumes, it still delivers the records
// that it had fetched, although another member may have read and committed them by then. A member that was silent for
// almost a session timeout may therefore continue from its position, but may not restart below a commit.

export class GroupHistory {
  /** `silenceMs` is the length of a pause after which a member's session may have expired. */
  constructor(partitionCount, silenceMs) {
    this.silenceUs = silenceMs * 1000;
    /** The timestamps of each member's events. */
    this.timesUs = new Map();
    this.partitions = Array.from({ length: partitionCount }, () => ({
      deliveries: [],
      commits: [],
      endOffset: 0,
      committedOffset: 0,
    }));
  }

  note(member, timeUs) {
    const times = this.timesUs.get(member) ?? [];
    if (times.at(-1) !== timeUs) times.push(timeUs);
    this.timesUs.set(member, times);
  }

  deliver(member, partition, offset, timeUs) {
    this.note(member, timeUs);
    const of = this.partitions[partition];
    of.deliveries.push({ member, offset, timeUs });
    of.endOffset = Math.max(of.endOffset, offset + 1);
  }

  commit(member, partition, offset, timeUs) {
    this.note(member, timeUs);
    const of = this.partitions[partition];
    of.commits.push({ member, offset, timeUs });
    of.committedOffset = Math.max(of.committedOffset, offset);
  }

  /** Throws if a guarantee was violated, and otherwise returns a summary. `endOffsets` has one entry per partition. */
  check(endOffsets) {
    let deliveryCount = 0;
    let commitCount = 0;
    this.partitions.forEach(({ deliveries, commits }, partition) => {
      checkAllDelivered(partition, deliveries, endOffsets[partition]);
      this.checkNoneAfterCommit(partition, deliveries, commits);
      deliveryCount += deliveries.length;
      commitCount += commits.length;
    });
    const recordCount = endOffsets.reduce((sum, offset) => sum + offset, 0);
    return `${recordCount} records, ${deliveryCount - recordCount} delivered again, ${commitCount} commits`;
  }

  checkNoneAfterCommit(partition, deliveries, commits) {
    const commitsInOrder = commits.toSorted(byTime);
    let next = 0;
    let last = { offset: 0 };
    for (const delivery of deliveries.toSorted(byTime)) {
      while (next < commitsInOrder.length && commitsInOrder[next].timeUs < delivery.timeUs) {
        if (commitsInOrder[next].offset > last.offset) last = commitsInOrder[next];
        next += 1;
      }
      if (delivery.offset >= last.offset || this.goesOnAfterSilence(delivery, deliveries)) continue;
      throw new Error(
        `partition ${partition}: ${delivery.member} read ${delivery.offset} at ${delivery.timeUs}, ` +
          `after ${last.member} had committed ${last.offset} at ${last.timeUs}`,
      );
    }
  }

  goesOnAfterSilence(delivery, deliveries) {
    const own = deliveries.filter(({ member }) => member === delivery.member);
    let first = own.indexOf(delivery);
    while (first > 0 && own[first - 1].offset === own[first].offset - 1) first -= 1;
    const times = this.timesUs
      .get(delivery.member)
      .filter((timeUs) => timeUs >= own[first].timeUs && timeUs <= delivery.timeUs);
    return times.some((timeUs, i) => i > 0 && timeUs - times[i - 1] >= this.silenceUs);
  }
}

const byTime = (a, b) => a.timeUs - b.timeUs;

function checkAllDelivered(partition, deliveries, endOffset) {
  const seen = new Uint8Array(endOffset);
  for (const { member, offset } of deliveries) {
    if (offset >= endOffset) {
      throw new Error(`partition ${partition}: ${member} read ${offset}, the end is ${endOffset}`);
    }
    seen[offset] = 1;
  }
  const lost = seen.indexOf(0);
  if (lost >= 0) {
    const count = seen.reduce((sum, one) => sum + 1 - one, 0);
    throw new Error(`partition ${partition}: ${count} records lost, the first is ${lost}`);
  }
}

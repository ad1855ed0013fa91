/** An offset gap in `__consumer_offsets` can lose the records that removed a member, while its successor's records stay. */
import { expect, it } from 'vitest';
import { heartbeatCommand } from '../../coordinators/shards/shard-commands.ts';
import { FakeCluster } from './fake-cluster.ts';
import { defaultGroupConfig, GroupHarness } from './group-harness.ts';

it.each([true, false])(
  'a partition has one owner after a reload (the departure is lost: %s)',
  (isLost) => {
    const cluster = new FakeCluster();
    cluster.setTopic('t', 1);
    const harness = new GroupHarness(defaultGroupConfig, 1, cluster);
    harness.run(heartbeatCommand(1, { memberId: 'former' }));
    const gapStart = harness.log.length;
    harness.run(heartbeatCommand(2, { memberId: 'former', memberEpoch: -1 }));
    const gapLength = isLost ? harness.log.length - gapStart : 0;
    harness.advanceTo(5000);
    harness.run(heartbeatCommand(3, { memberId: 'next' }));
    // The loaded state breaks the invariants until the first deadline.
    harness.checksState = false;
    harness.reload(harness.log.toSpliced(gapStart, gapLength));
    harness.checksState = true;
    harness.advanceTo(5001);
    expect([...harness.hard.consumerGroupById.get('g')!.memberById.keys()]).toEqual(['next']);
  },
);

/** Compares the index of assignments with a search through all groups, while seeded changes arrive. */
import { expect, it } from 'vitest';
import { Prng } from '../../../../src/base/prng.ts';
import { type AssignedMember, Assignees } from '../../../../src/broker/core/group/assignees.ts';

const PARTITIONS = ['a', 'b'].flatMap((topic) =>
  [0, 1, 2].map((partitionIndex) => ({ topic, partitionIndex })),
);
const SENDERS = ['x', 'y'].flatMap((clientId) =>
  ['/10.0.0.1', '/10.0.0.2'].map((clientHost) => ({ clientId, clientHost })),
);

it('the index of assignments follows changed, emptied and reloaded groups', () => {
  const prng = new Prng(1);
  const pick = <Item>(items: readonly Item[]) => items[prng.below(items.length)]!;
  const some = <Item>(make: () => Item) => Array.from({ length: pick([0, 1, 2, 3]) }, make);
  const groups = new Map<string, AssignedMember[]>();
  const index = new Assignees({
    groupIds: () => groups.keys(),
    assignedMembers: (id) => groups.get(id) ?? [],
  });
  let memberCount = 0;
  const newMember = (groupId: string): AssignedMember => ({
    ...pick(SENDERS),
    groupId,
    memberId: `member-${memberCount++}`,
    library: pick(['sarama', null] as const),
    assignment: some(() => ({
      topic: pick(['a', 'b']),
      partitions: some(() => pick([0, 1, 2])),
    })),
  });
  for (let step = 0; step < 500; step++) {
    for (const groupId of some(() => pick(['f', 'g', 'h', 'i']))) {
      groups.set(
        groupId,
        some(() => newMember(groupId)),
      );
      if (step % 50 === 49) index.reset();
      else index.onGroupChanged(groupId);
    }
    const sender = pick(SENDERS);
    const own = [...groups.values()]
      .flat()
      .filter((it) => it.clientId === sender.clientId && it.clientHost === sender.clientHost);
    const expected = PARTITIONS.map(({ topic, partitionIndex }) => {
      const members = own.filter(({ assignment }) =>
        assignment.some((it) => it.topic === topic && it.partitions.includes(partitionIndex)),
      );
      return members.length === 0
        ? undefined
        : [new Set(members), members.filter((it) => it.library === 'sarama').length];
    });
    expect(
      index.find(sender, PARTITIONS).map((it) => it && [it.members, it.libraries.count('sarama')]),
    ).toEqual(expected);
  }
});

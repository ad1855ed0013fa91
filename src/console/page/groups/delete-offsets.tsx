/** The dialog that deletes a group's offsets for one topic. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { GroupView } from '../../api-types.ts';
import { callApi, pathOf } from '../api-client.ts';
import { Select } from '../components.tsx';
import { DialogButton } from '../dialog.tsx';
import { formatCount } from '../format.ts';
import { linkTo } from '../location.ts';

type Props = { readonly group: GroupView; readonly whenDone: () => void };

export function DeleteOffsetsButton({ group, whenDone }: Props): JSX.Element | null {
  const { groupId, protocol, progress, members } = group;
  const committed = progress.filter(({ offset }) => offset !== null);
  const topics = [...new Set(committed.map(({ topic }) => topic))];
  const [chosen, choose] = useState('');
  const topic = topics.includes(chosen) ? chosen : topics[0];
  if (topic === undefined) return null;
  const count = committed.filter((it) => it.topic === topic).length;
  // A broker may remove a group that has neither members nor offsets.
  const leave = (): void => {
    location.hash = linkTo('groups');
  };
  return (
    <DialogButton
      name="Delete offsets"
      title={`Delete offsets of ${groupId}?`}
      action="Delete the offsets"
      isDangerous
      work={() =>
        callApi('DELETE', `${pathOf('group/offsets', groupId)}&${new URLSearchParams({ topic })}`)
      }
      whenDone={topics.length === 1 && members.length === 0 ? leave : whenDone}
    >
      <Select
        label="Topic"
        value={topic}
        choices={topics.map((it) => [it, it] as const)}
        onChange={choose}
      />
      <p>
        This permanently deletes the group's offsets in {formatCount(count, 'partition')} of this
        topic, but no records. If the group consumes the topic again, it starts according to{' '}
        <code>{protocol === 'share' ? 'share.' : ''}auto.offset.reset</code>.
      </p>
    </DialogButton>
  );
}

/** The dialogs that delete a group, and delete or reset its offsets for one topic. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { GroupProgress, GroupView, OffsetReset, ResetView } from '../../api-types.ts';
import { ask, callApi, get, pathOf } from '../api-client.ts';
import { Dialog } from '../changes/dialog.tsx';
import type { Target } from '../changes/target.ts';
import type { Outcome } from '../changes/use-change.ts';
import { Field, LoadStatus, Select, Table } from '../components.tsx';
import { formatCount } from '../format.ts';
import { linkTo } from '../location.ts';
import { useLoaded } from '../use-polling.ts';
import { OffsetCell } from './offset-cell.tsx';

type Props = { readonly group: GroupView };

export function committedOf({ progress }: GroupView): GroupProgress[] {
  return progress.filter(({ offset }) => offset !== null);
}

function topicsOf(progress: readonly GroupProgress[]): string[] {
  return [...new Set(progress.map(({ topic }) => topic))];
}

function placesOf(progress: readonly GroupProgress[]): unknown[] {
  return progress.map(({ topic, partition, offset }) => [topic, partition, offset]);
}

export function DeleteGroupDialog({ group }: Props): JSX.Element {
  const { groupId, members } = group;
  const path = pathOf('group', groupId);
  const known = new Set(topicsOf(group.progress));
  const target: Target<GroupView> = {
    name: `the group ${groupId}`,
    seen: group,
    read: () => get(path),
    // Members commit until they stop, so only offsets for another topic make it another group.
    identity: (view) => [
      view.protocol,
      placesOf(committedOf(view).filter((it) => members.length === 0 || !known.has(it.topic))),
    ],
  };
  const remove = async (): Promise<Outcome> => {
    await callApi('DELETE', path);
    return { text: `Deleted the group ${groupId}`, link: linkTo('groups') };
  };
  return (
    <Dialog
      title={`Delete ${groupId}?`}
      action={`Delete the group ${groupId}`}
      isDangerous
      target={target}
      work={remove}
    >
      <p>
        This permanently deletes the group and its committed offsets. A consumer that joins it again
        starts according to <code>auto.offset.reset</code>.
      </p>
      {members.length > 0 && (
        <p>The group has {formatCount(members.length, 'active member')}, which must stop first.</p>
      )}
    </Dialog>
  );
}

export function DeleteOffsetsDialog({ group }: Props): JSX.Element {
  const { groupId, protocol, members } = group;
  const topics = topicsOf(committedOf(group));
  const [topic, setTopic] = useState(topics[0]!);
  const offsetsIn = (view: GroupView): GroupProgress[] =>
    committedOf(view).filter((it) => it.topic === topic);
  const what = `the offsets of ${groupId} for ${topic}`;
  const target: Target<GroupView> = {
    name: `the position of ${groupId} in ${topic}`,
    seen: group,
    read: () => get(pathOf('group', groupId)),
    identity: (view) => {
      if (offsetsIn(view).length === 0) return undefined;
      // Members commit until they stop. The broker refuses the deletion while they consume the topic.
      return members.length > 0 ? null : placesOf(offsetsIn(view));
    },
  };
  const remove = async (): Promise<Outcome> => {
    await callApi('DELETE', pathOf('group/offsets', groupId, { topic }));
    const text = `Deleted ${what}`;
    // A broker may remove a group that has neither members nor offsets.
    return topics.length === 1 && members.length === 0 ? { text, link: linkTo('groups') } : text;
  };
  return (
    <Dialog
      title={`Delete ${what}?`}
      action={`Delete ${what}`}
      isDangerous
      target={target}
      work={remove}
    >
      <Select
        label="Topic"
        value={topic}
        choices={topics.map((it) => [it, it] as const)}
        onChange={setTopic}
      />
      <p>
        This permanently deletes the group's offsets in{' '}
        {formatCount(offsetsIn(group).length, 'partition')} of this topic, but no records. If the
        group consumes the topic again, it starts according to{' '}
        <code>{protocol === 'share' ? 'share.' : ''}auto.offset.reset</code>.
      </p>
    </Dialog>
  );
}

const POSITIONS = [
  ['earliest', 'Earliest offset'],
  ['latest', 'Latest offset'],
  ['offset', 'Specific offset'],
  ['time', 'Point in time'],
] as const;

/** Commits the offsets of its preview, even if the topic has grown since. */
export function ResetOffsetsDialog({ group: { groupId, progress } }: Props): JSX.Element {
  const topics = topicsOf(progress);
  const [topic, setTopic] = useState(topics[0]!);
  const [position, setPosition] = useState('earliest');
  const [offset, setOffset] = useState('');
  const [time, setTime] = useState('');
  const to = positionOf(position, offset, time);
  const path = pathOf('group/offsets', groupId);
  const read = (): Promise<readonly ResetView[]> => ask(path, { topic, to, isExecuted: false });
  const { answer: plan, problem } = useLoaded(
    to === null ? null : JSON.stringify([topic, to]),
    read,
  );
  const what = `the offsets of ${groupId} for ${topic}`;
  const target: Target<readonly ResetView[]> = {
    name: `the position of ${groupId} in ${topic}`,
    seen: plan ?? [],
    read,
    identity: (view) => view.map(({ currentOffset }) => currentOffset),
  };
  const reset = async (): Promise<Outcome> => {
    const offsets = plan!.map((it) => `${it.partition}:${it.newOffset}`).join();
    await callApi('POST', path, {
      topic,
      to: to!,
      offsets,
      isExecuted: true,
    } satisfies OffsetReset);
    return `Reset ${what}`;
  };
  return (
    <Dialog
      title={`Reset ${what}`}
      action={`Reset ${what}`}
      isDangerous
      isDisabled={plan === null}
      target={target}
      work={reset}
    >
      <Select
        label="Topic"
        value={topic}
        choices={topics.map((it) => [it, it] as const)}
        onChange={setTopic}
      />
      <Select label="Reset to" value={position} choices={POSITIONS} onChange={setPosition} />
      {position === 'offset' && (
        <Field label="Offset" type="number" value={offset} onChange={setOffset} isRequired />
      )}
      {position === 'time' && (
        <Field label="Time" type="datetime-local" value={time} onChange={setTime} isRequired />
      )}
      {to !== null && <LoadStatus answer={plan} problem={problem} />}
      {plan !== null && <Preview topic={topic} plan={plan} />}
    </Dialog>
  );
}

/** Returns null while the offset or the time is missing. */
function positionOf(position: string, offset: string, time: string): OffsetReset['to'] | null {
  if (position === 'offset') return offset === '' ? null : Number(offset);
  if (position === 'time') return time === '' ? null : { timeMs: new Date(time).getTime() };
  return position as 'earliest' | 'latest';
}

type PreviewProps = { readonly topic: string; readonly plan: readonly ResetView[] };

function Preview({ topic, plan }: PreviewProps): JSX.Element {
  return (
    <Table
      label="Preview"
      columns={{ Partition: 'number', 'Current offset': 'number', 'New offset': 'number' }}
    >
      {plan.map(({ partition, currentOffset, newOffset }) => (
        <tr key={partition}>
          <td class="number">{partition}</td>
          <OffsetCell topic={topic} partition={partition} offset={currentOffset} />
          <OffsetCell topic={topic} partition={partition} offset={newOffset} />
        </tr>
      ))}
    </Table>
  );
}

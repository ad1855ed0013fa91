/** The page of one topic: its records, partitions, groups and configs, and the actions that change it. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { TopicPartitionView, TopicView } from '../../api-types.ts';
import { callApi, get, pathOf } from '../api-client.ts';
import { Dialog, DialogButton } from '../changes/dialog.tsx';
import { topicTarget } from '../changes/target.ts';
import type { Outcome } from '../changes/use-change.ts';
import { Field, LoadStatus, PageHeader, Table, Tabs } from '../components.tsx';
import { ConfigTable } from '../config-table.tsx';
import { formatCount, formatNumber } from '../format.ts';
import { linkTo } from '../location.ts';
import { RecordsView } from '../records/records-view.tsx';
import { type LoadState, useLoaded, usePolling } from '../use-polling.ts';
import { Groups } from './groups-page.tsx';

const EVERY_MS = 3000;
const TABS = [
  ['', 'Records'],
  ['partitions', 'Partitions'],
  ['groups', 'Groups'],
  ['configs', 'Configs'],
] as const;

type Props = { readonly name: string; readonly tab: string };

export function TopicPage({ name, tab }: Props): JSX.Element {
  const path = pathOf('topic', name);
  const state = usePolling(path, () => get<TopicView>(path), EVERY_MS);
  const { problem } = state;
  const answer = state.isMissing ? null : state.answer;
  return (
    <>
      <PageHeader
        title={name}
        up={{ name: 'Topics', link: linkTo('topics') }}
        facts={answer === null ? '' : factsOf(answer)}
      >
        {answer !== null && (
          <>
            <DialogButton name="Add partitions">
              <AddPartitionsDialog topic={answer} />
            </DialogButton>
            <DialogButton name="Empty">
              <EmptyDialog topic={answer} />
            </DialogButton>
            <DialogButton name="Delete">
              <DeleteTopicDialog topic={answer} />
            </DialogButton>
          </>
        )}
      </PageHeader>
      <Tabs
        label={`Sections of ${name}`}
        current={tab}
        tabs={TABS}
        linkOf={(it) => linkTo('topics', name, it)}
      />
      <LoadStatus answer={answer} problem={problem} />
      {answer !== null && tab === '' && <RecordsView view={answer} />}
      {answer !== null && tab === 'partitions' && <PartitionTable partitions={answer.partitions} />}
      {tab === 'groups' && <Groups topic={name} />}
      {answer !== null &&
        tab === 'configs' &&
        (answer.configs === null ? (
          <p class="empty">The configs require the DescribeConfigs permission on this topic.</p>
        ) : (
          <ConfigTable owner={answer} />
        ))}
    </>
  );
}

function factsOf(topic: TopicView): string {
  const { partitions } = topic;
  const replicas = partitions[0]?.replicas.length ?? 0;
  return [
    recordsOf(topic),
    formatCount(partitions.length, 'partition'),
    formatCount(replicas, 'replica'),
  ].join(' · ');
}

function recordsOf({ records, isUpperBound }: TopicView): string {
  return `${isUpperBound ? 'up to ' : ''}${formatCount(records, 'record')}`;
}

type PartitionProps = { readonly partitions: readonly TopicPartitionView[] };

function PartitionTable({ partitions }: PartitionProps): JSX.Element {
  return (
    <Table
      label="Partitions"
      columns={{
        Partition: 'number',
        Leader: 'number',
        Replicas: 'text',
        ISR: 'text',
        'Start offset': 'number',
        'End offset': 'number',
      }}
    >
      {partitions.map((it) => (
        <tr key={it.partition}>
          <td class="number">{it.partition}</td>
          <td class={it.leader < 0 ? 'number bad' : 'number'}>
            {it.leader < 0 ? 'none' : it.leader}
          </td>
          <td>{it.replicas.join(', ')}</td>
          <td class={it.isr.length < it.replicas.length ? 'bad' : ''}>{it.isr.join(', ')}</td>
          <td class="number">{formatNumber(it.firstOffset)}</td>
          <td class="number">{formatNumber(it.nextOffset)}</td>
        </tr>
      ))}
    </Table>
  );
}

type DialogProps = { readonly topic: TopicView };

/** Describes the topic again, because the page's count can be seconds old. */
function useCounted({ name }: TopicView): LoadState<TopicView> {
  return useLoaded(name, () => get<TopicView>(pathOf('topic', name)));
}

function AddPartitionsDialog({ topic }: DialogProps): JSX.Element {
  const { name, partitions } = topic;
  const [wanted, setWanted] = useState('');
  const add = async (): Promise<Outcome> => {
    await callApi('PATCH', pathOf('topic', name), { partitions: Number(wanted) });
    return `${name} now has ${wanted} partitions`;
  };
  return (
    <Dialog
      title={`Add partitions to ${name}`}
      action={`Add partitions to ${name}`}
      target={topicTarget(topic, (it) => it.partitions.length)}
      work={add}
    >
      <p>
        The current partition count is {partitions.length}. It cannot be reduced later, and
        increasing it changes the partition of existing keys.
      </p>
      <Field label="Partitions" type="number" value={wanted} onChange={setWanted} isRequired />
    </Dialog>
  );
}

function EmptyDialog({ topic }: DialogProps): JSX.Element {
  const { name } = topic;
  const { answer, problem } = useCounted(topic);
  const unavailable = answer?.partitions.find(({ nextOffset }) => nextOffset === null);
  const isCounted = answer !== null && unavailable === undefined;
  const what = `${isCounted ? recordsOf(answer) : 'the records'} of ${name}`;
  const empty = async (): Promise<Outcome> => {
    const until = answer!.partitions.map((it) => `${it.partition}:${it.nextOffset}`).join();
    await callApi('DELETE', pathOf('topic/records', name), { until });
    return `Deleted ${what}`;
  };
  return (
    <Dialog
      title={`Empty ${name}?`}
      action={`Delete ${what}`}
      isDangerous
      isDisabled={!isCounted}
      target={topicTarget(topic)}
      work={empty}
    >
      <p>The topic and its configs are kept, and so are records that arrive from now on.</p>
      <LoadStatus
        answer={answer}
        problem={unavailable ? `partition ${unavailable.partition} is unavailable` : problem}
      />
    </Dialog>
  );
}

function DeleteTopicDialog({ topic }: DialogProps): JSX.Element {
  const { name } = topic;
  const { answer } = useCounted(topic);
  const count = answer?.records == null ? '' : ` It has ${recordsOf(answer)}.`;
  const remove = async (): Promise<Outcome> => {
    await callApi('DELETE', pathOf('topic', name));
    return { text: `Deleted the topic ${name}`, link: linkTo('topics') };
  };
  return (
    <Dialog
      title={`Delete ${name}?`}
      action={`Delete the topic ${name}`}
      isDangerous
      target={topicTarget(topic)}
      work={remove}
    >
      <p>This permanently deletes the topic with all its records.{count}</p>
    </Dialog>
  );
}

/** The page of one topic: its records, partitions, groups and configs, and the actions that change it. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { TopicPartitionView, TopicView } from '../../api-types.ts';
import { callApi, get, pathOf } from '../api-client.ts';
import { Field, LoadStatus, PageHeader, Table, Tabs } from '../components.tsx';
import { ConfigTable } from '../config-table.tsx';
import { DialogButton } from '../dialog.tsx';
import { formatCount, formatNumber } from '../format.ts';
import { linkTo } from '../location.ts';
import { RecordsView } from '../records/records-view.tsx';
import { usePolling } from '../use-polling.ts';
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
  const { answer, problem, reload } = usePolling(path, () => get<TopicView>(path), EVERY_MS);
  return (
    <>
      <PageHeader
        title={name}
        up={{ name: 'Topics', link: linkTo('topics') }}
        facts={answer === null ? '' : factsOf(answer)}
      >
        {answer !== null && <Changes topic={answer} path={path} whenDone={reload} />}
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
          <ConfigTable path={path} configs={answer.configs} whenDone={reload} />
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

type ChangeProps = {
  readonly topic: TopicView;
  readonly path: string;
  readonly whenDone: () => void;
};

function Changes({ topic, path, whenDone }: ChangeProps): JSX.Element {
  const { name, partitions } = topic;
  const [wanted, setWanted] = useState('');
  const records = recordsOf(topic);
  const leave = (): void => {
    location.hash = linkTo('topics');
  };
  return (
    <>
      <DialogButton
        name="Add partitions"
        title={`Add partitions to ${name}`}
        action="Add"
        work={() => callApi('PATCH', path, { partitions: Number(wanted) })}
        whenDone={whenDone}
      >
        <p>
          The current partition count is {partitions.length}. It cannot be reduced later, and
          increasing it changes the partition of existing keys.
        </p>
        <Field label="Partitions" type="number" value={wanted} onChange={setWanted} isRequired />
      </DialogButton>
      <DialogButton
        name="Empty"
        title={`Empty ${name}?`}
        action={`Delete ${records}`}
        isDangerous
        work={() => callApi('DELETE', pathOf('topic/records', name))}
        whenDone={whenDone}
      >
        <p>All records are deleted. The topic and its configs are kept.</p>
      </DialogButton>
      <DialogButton
        name="Delete"
        title={`Delete ${name}?`}
        action="Delete the topic"
        isDangerous
        work={() => callApi('DELETE', path)}
        whenDone={leave}
      >
        <p>This permanently deletes the topic with {records}.</p>
      </DialogButton>
    </>
  );
}

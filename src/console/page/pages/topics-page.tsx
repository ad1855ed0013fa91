/** The list of topics, with their sizes and produce rates. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { CreatedTopic, NewTopic, TopicList, TopicSummary } from '../../api-types.ts';
import { callApi, get } from '../api-client.ts';
import { Dialog, DialogButton } from '../changes/dialog.tsx';
import { Checkbox, Field, Name, PageHeader, type Pair, PairFields, State } from '../components.tsx';
import { formatCount, formatNumber, formatSize } from '../format.ts';
import { type Column, ListView, useList } from '../lists/list.tsx';
import { linkTo } from '../location.ts';
import { type Rates, useRates } from '../rates.ts';

const EVERY_MS = 2000;

type Row = TopicSummary & {
  readonly recordsRate: number | null;
  readonly bytesRate: number | null;
};

const COLUMNS: readonly Column<Row>[] = [
  { id: 'name', name: 'Topic', kind: 'text', sortValue: (it) => it.name },
  // Offline partitions come first, then under-replicated ones.
  {
    id: 'state',
    name: 'State',
    kind: 'text',
    sortValue: (it) => (it.offlineCount > 0 ? 0 : it.underReplicatedCount > 0 ? 1 : 2),
  },
  { id: 'records', name: 'Records', kind: 'number', sortValue: (it) => it.records },
  { id: 'rate', name: 'Records/s', kind: 'number', sortValue: (it) => it.recordsRate },
  { id: 'bytes', name: 'Bytes/s', kind: 'number', sortValue: (it) => it.bytesRate },
  { id: 'size', name: 'Size', kind: 'number', sortValue: (it) => it.sizeBytes },
  { id: 'partitions', name: 'Partitions', kind: 'number', sortValue: (it) => it.partitions },
  { id: 'replicas', name: 'Replicas', kind: 'number', sortValue: (it) => it.replicas },
];

export function TopicsPage(): JSX.Element {
  const rates = useRates();
  const [hiddenCount, setHiddenCount] = useState(0);
  const list = useList({
    columns: COLUMNS,
    everyMs: EVERY_MS,
    load: async (query, params) => {
      const internal = String(params.get('internal') === 'true');
      const found = await get<TopicList>('/console/api/topics', { ...query, internal });
      setHiddenCount(found.hiddenCount);
      return { rows: found.topics.map((it) => rowOf(it, rates)), count: found.count };
    },
  });
  return (
    <>
      <PageHeader title="Topics">
        <DialogButton name="New topic" isMain>
          <NewTopicDialog />
        </DialogButton>
      </PageHeader>
      <ListView
        list={list}
        label="Topics"
        noun="topic"
        empty={<FirstSteps />}
        row={(it) => <TopicRow key={it.name} {...it} />}
      >
        <Checkbox
          label="Internal topics"
          isOn={list.params.get('internal') === 'true'}
          onChange={(isOn) => list.params.push({ internal: isOn ? 'true' : '', page: '' })}
        />
      </ListView>
      {hiddenCount > 0 && (
        <p class="note">
          Not listed: {formatCount(hiddenCount, 'topic')} with a name like those of Kafka, Connect
          and the schema registry. Select <i>Internal topics</i> to list all.
        </p>
      )}
    </>
  );
}

function rowOf(topic: TopicSummary, rates: Rates): Row {
  return {
    ...topic,
    recordsRate: rates.note(`records ${topic.name}`, topic.written),
    bytesRate: rates.note(`bytes ${topic.name}`, topic.sizeBytes),
  };
}

function TopicRow(topic: Row): JSX.Element {
  const { recordsRate, bytesRate } = topic;
  return (
    <tr class={topic.isInternal ? 'dim' : ''}>
      <td class="name">
        <a href={linkTo('topics', topic.name)}>
          <Name text={topic.name} />
        </a>{' '}
        {topic.isCompacted && <span class="tag">compacted</span>}
      </td>
      <td>
        <TopicState {...topic} />
      </td>
      <td class="number">
        {topic.isUpperBound && '≤ '}
        {formatNumber(topic.records)}
      </td>
      <td class={recordsRate ? 'number' : 'number dim'}>{formatNumber(recordsRate)}</td>
      <td class={bytesRate ? 'number' : 'number dim'}>{formatSize(bytesRate)}</td>
      <td class="number">{formatSize(topic.sizeBytes)}</td>
      <td class="number">{formatNumber(topic.partitions)}</td>
      <td class="number">{formatNumber(topic.replicas)}</td>
    </tr>
  );
}

function TopicState({ offlineCount, underReplicatedCount }: TopicSummary): JSX.Element {
  if (offlineCount > 0)
    return <State name={`${formatNumber(offlineCount)} offline`} kind="failed" />;
  if (underReplicatedCount === 0) return <State name="Healthy" kind="good" />;
  return <State name={`${formatNumber(underReplicatedCount)} under-replicated`} kind="busy" />;
}

function FirstSteps(): JSX.Element {
  return (
    <>
      No topics yet. Create one here, or produce a record: <code>odradek produce orders hello</code>
    </>
  );
}

function NewTopicDialog(): JSX.Element {
  const [name, setName] = useState('');
  const [partitions, setPartitions] = useState('');
  const [replicas, setReplicas] = useState('');
  const [configs, setConfigs] = useState<readonly Pair[]>([]);
  const create = async (): Promise<string> => {
    const topic: NewTopic = {
      name: name.trim(),
      partitions: partitions === '' ? null : Number(partitions),
      replicas: replicas === '' ? null : Number(replicas),
      configs: Object.fromEntries(
        configs.map((it) => [it.key.trim(), it.value]).filter(([key]) => key !== ''),
      ),
    };
    const { isInternal } = await callApi<CreatedTopic>('POST', '/console/api/topics', topic);
    const hint = isInternal ? '. By its name, it is listed among the internal topics' : '';
    return `Created the topic ${topic.name}${hint}`;
  };
  return (
    <Dialog title="New topic" action="Create" work={create}>
      <Field label="Name" value={name} onChange={setName} isRequired />
      <div class="pair">
        <Field
          label="Partitions"
          type="number"
          value={partitions}
          onChange={setPartitions}
          placeholder="broker default"
        />
        <Field
          label="Replication factor"
          type="number"
          value={replicas}
          onChange={setReplicas}
          placeholder="broker default"
        />
      </div>
      <PairFields<string>
        noun="config"
        placeholder="cleanup.policy"
        pairs={configs}
        onChange={setConfigs}
      />
    </Dialog>
  );
}

/** The first page: the health of brokers and partitions, the findings, and the traffic of the last hour. */
import type { ComponentChildren, JSX } from 'preact';
import { plural } from '../../../base/text/plural.ts';
import type { BrokerSummary, HistoryPoint, Overview } from '../../monitor/overview-types.ts';
import { get } from '../api-client.ts';
import { LoadStatus, Name, PageHeader, State, Table } from '../components.tsx';
import { formatCount, formatDuration, formatNumber, formatSize } from '../format.ts';
import { GroupState } from '../groups/group-state.tsx';
import type { Sample } from '../groups/lag-history.ts';
import { Chart } from '../groups/trend.tsx';
import { Findings, Gaps } from '../health/findings.tsx';
import { useStuckReasons } from '../health/health.tsx';
import { linkTo } from '../location.ts';
import { type LoadState, usePolling } from '../use-polling.ts';

const EVERY_MS = 2000;
/** The share of a volume from which its use is shown as a warning. */
const DISK_WARNING = 0.85;
const BROKER_STATES = {
  up: { name: 'Up', kind: 'good' },
  down: { name: 'Down', kind: 'failed' },
  unreachable: { name: 'Not responding', kind: 'failed' },
} as const;

export function useOverview(): LoadState<Overview> {
  return usePolling('overview', () => get<Overview>('/console/api/overview'), EVERY_MS);
}

export function OverviewPage(): JSX.Element {
  const { answer, problem } = useOverview();
  return (
    <>
      <PageHeader title="Overview" />
      <LoadStatus answer={answer} problem={problem} />
      {answer !== null && (
        <>
          <Figures {...answer} />
          <Charts history={answer.history} />
          <Heading
            title="Findings"
            link={
              answer.count > answer.findings.length
                ? { name: `All ${formatNumber(answer.count)}`, page: 'why' }
                : null
            }
          />
          {answer.count === 0 && <p class="calm">No problems found.</p>}
          <Findings findings={answer.findings} isBrief />
          <Gaps gaps={answer.gaps} />
          <Heading title="Brokers" link={{ name: 'Cluster details', page: 'cluster' }} />
          <Brokers {...answer} />
          <div class="halves">
            <BusiestTopics {...answer} />
            <LaggingGroups {...answer} />
          </div>
        </>
      )}
    </>
  );
}

type HeadingProps = {
  readonly title: string;
  readonly link: { readonly name: string; readonly page: string } | null;
};

function Heading({ title, link }: HeadingProps): JSX.Element {
  return (
    <div class="heading">
      <h2>{title}</h2>
      {link !== null && <a href={linkTo(link.page)}>{link.name}</a>}
    </div>
  );
}

function Figures(overview: Overview): JSX.Element {
  const {
    brokers,
    controllerId,
    topicCount,
    internalTopicCount,
    partitionCount,
    underReplicatedCount,
    offlineCount,
    groupCount,
  } = overview;
  const upCount = brokers.filter(({ state }) => state === 'up').length;
  return (
    <ul class="figures" aria-label="Cluster">
      <Figure name="Brokers up" isBad={upCount < brokers.length}>
        {upCount} <small>of {brokers.length}</small>
      </Figure>
      <Figure name="Controller">{controllerId === null ? '–' : `Node ${controllerId}`}</Figure>
      <Figure name="Topics">
        {formatNumber(topicCount)}{' '}
        {internalTopicCount > 0 && <small>and {formatNumber(internalTopicCount)} internal</small>}
      </Figure>
      <Figure name="Groups">{formatNumber(groupCount)}</Figure>
      <Figure name="Under-replicated" isBad={underReplicatedCount > 0}>
        {formatNumber(underReplicatedCount)}{' '}
        <small>of {formatCount(partitionCount, 'partition')}</small>
      </Figure>
      <Figure name="Offline" isBad={offlineCount > 0}>
        {formatNumber(offlineCount)} <small>{plural(offlineCount, 'partition')}</small>
      </Figure>
    </ul>
  );
}

type FigureProps = {
  readonly name: string;
  readonly isBad?: boolean;
  readonly children: ComponentChildren;
};

function Figure({ name, isBad = false, children }: FigureProps): JSX.Element {
  return (
    <li class={isBad ? 'bad' : ''}>
      <span>{name}</span> <b>{children}</b>
    </li>
  );
}

function Charts({ history }: Pick<Overview, 'history'>): JSX.Element {
  const of = (field: Exclude<keyof HistoryPoint, 'atMs'>): Sample[] =>
    history.flatMap(({ atMs, [field]: value }) => (value === null ? [] : [{ atMs, value }]));
  return (
    <div class="charts">
      <Chart
        name="Throughput"
        unit="records/s"
        series={[
          { name: 'in', colour: 'blue', samples: of('produced') },
          { name: 'committed', colour: 'green', samples: of('consumed') },
        ]}
      />
      <Chart
        name="Committed lag"
        unit="records"
        series={[{ name: '', colour: 'amber', samples: of('lag') }]}
      />
      <Chart
        name="Log size"
        unit="bytes"
        series={[{ name: '', colour: 'violet', samples: of('sizeBytes') }]}
        empty="Sizes require the Describe permission on the cluster."
      />
    </div>
  );
}

export function Brokers({ brokers, controllerId }: Overview): JSX.Element {
  const hasRacks = brokers.some(({ rack }) => rack !== null);
  const hasScrubs = brokers.some(({ scrub }) => scrub !== null);
  return (
    <Table
      label="Brokers"
      columns={{
        Broker: 'text',
        State: 'text',
        Address: 'text',
        ...(hasRacks && { Rack: 'text' }),
        Leaders: 'number',
        Replicas: 'number',
        Size: 'number',
        Volume: 'text',
        ...(hasScrubs && { Scrub: 'text' }),
      }}
    >
      {brokers.map((it) => (
        <tr key={it.nodeId}>
          <td class="id">
            {it.nodeId} {it.nodeId === controllerId && <span class="tag">controller</span>}
          </td>
          <td>
            <State {...BROKER_STATES[it.state]} />
          </td>
          <td>{it.address}</td>
          {hasRacks && <td>{it.rack}</td>}
          <td class="number">{formatNumber(it.leaders)}</td>
          <td class="number">{formatNumber(it.replicas)}</td>
          <td class="number">{formatSize(it.sizeBytes)}</td>
          <Volume {...it} />
          {hasScrubs && <Scrub {...it} />}
        </tr>
      ))}
    </Table>
  );
}

function Volume({ totalBytes, usableBytes }: BrokerSummary): JSX.Element {
  if (totalBytes === null || usableBytes === null) return <td class="dim">–</td>;
  const used = 1 - usableBytes / totalBytes;
  return (
    <td class={used >= DISK_WARNING ? 'id bad' : 'id'}>
      <progress value={used} aria-label="Used space" /> {formatSize(usableBytes)} free
    </td>
  );
}

function Scrub({ scrub }: BrokerSummary): JSX.Element {
  if (scrub === null) return <td class="dim">–</td>;
  if (scrub.ratio === null) return <td>finished {formatDuration(scrub.endedAgoMs)} ago</td>;
  return (
    <td class="id">
      <progress value={scrub.ratio} aria-label="Scrubbed" /> {Math.floor(scrub.ratio * 100)} %
    </td>
  );
}

function BusiestTopics({ busiestTopics }: Overview): JSX.Element {
  return (
    <div>
      <Heading title="Busiest topics" link={{ name: 'All topics', page: 'topics' }} />
      <Table
        label="Busiest topics"
        columns={{ Topic: 'text', 'Records/s': 'number', 'Size of all replicas': 'number' }}
        empty={
          <>
            No topics yet. Produce a record: <code>odradek produce orders hello</code>
          </>
        }
      >
        {busiestTopics.map(({ name, rate, sizeBytes }) => (
          <tr key={name}>
            <td class="name">
              <a href={linkTo('topics', name)}>
                <Name text={name} />
              </a>
            </td>
            <td class={rate > 0 ? 'number' : 'number dim'}>{formatNumber(rate)}</td>
            <td class="number">{formatSize(sizeBytes)}</td>
          </tr>
        ))}
      </Table>
    </div>
  );
}

function LaggingGroups({ laggingGroups }: Overview): JSX.Element {
  const stuckReasonOf = useStuckReasons();
  return (
    <div>
      <Heading title="Largest lag" link={{ name: 'All groups', page: 'groups' }} />
      <Table
        label="Largest lag"
        columns={{ Group: 'text', State: 'text', 'Committed lag': 'number' }}
        empty="No group consumes a topic yet."
      >
        {laggingGroups.map(({ groupId, state, lag }) => (
          <tr key={groupId}>
            <td class="name">
              <a href={linkTo('groups', groupId)}>
                <Name text={groupId} />
              </a>
            </td>
            <td>
              <GroupState state={state} stuckReason={stuckReasonOf(groupId)} />
            </td>
            <td class={lag ? 'number late' : 'number'}>{formatNumber(lag)}</td>
          </tr>
        ))}
      </Table>
    </div>
  );
}

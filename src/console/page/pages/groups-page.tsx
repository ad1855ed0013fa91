/** The list of groups, with their state, committed lag, consumption rate and topics. */
import type { JSX } from 'preact';
import type { GroupList, GroupSummary } from '../../api-types.ts';
import { get } from '../api-client.ts';
import { Name, PageHeader } from '../components.tsx';
import { formatNumber } from '../format.ts';
import { GroupState } from '../groups/group-state.tsx';
import { lagHistory, lagOfTopics } from '../groups/lag-history.ts';
import { SmallTrend } from '../groups/trend.tsx';
import { useStuckReasons } from '../health/health.tsx';
import { type Column, type List, ListView, useList } from '../lists/list.tsx';
import { linkTo } from '../location.ts';
import { useRates } from '../rates.ts';

const EVERY_MS = 2000;

type Row = GroupSummary & {
  readonly lag: number | null;
  readonly rate: number | null;
  readonly stuckReason: string | null;
};

const COLUMNS: readonly Column<Row>[] = [
  { id: 'name', name: 'Group', kind: 'text', sortValue: (it) => it.groupId },
  // Stuck groups come first.
  { id: 'state', name: 'State', kind: 'text', sortValue: (it) => (it.stuckReason ? '' : it.state) },
  { id: 'lag', name: 'Committed lag', kind: 'number', sortValue: (it) => it.lag },
  { id: 'rate', name: 'Records/s', kind: 'number', sortValue: (it) => it.rate },
  { id: 'type', name: 'Type', kind: 'text', sortValue: (it) => it.protocol },
  { id: 'topics', name: 'Topics', kind: 'text', sortValue: (it) => it.topics[0]?.topic ?? null },
];

export function GroupsPage(): JSX.Element {
  return (
    <>
      <PageHeader title="Groups" />
      <Groups topic={null} />
    </>
  );
}

/** Lists all groups, or those that consume `topic`. In that case, the figures cover only that topic. */
export function Groups({ topic }: { readonly topic: string | null }): JSX.Element {
  const list = useGroups(topic);
  const stuckReasonOf = useStuckReasons();
  const empty =
    topic === null
      ? 'No groups yet. A group appears when a consumer joins it.'
      : 'No group consumes this topic.';
  return (
    <ListView
      list={list}
      label="Groups"
      noun="group"
      empty={empty}
      row={(it) => (
        <GroupRow
          key={it.groupId}
          hasTrend={topic === null}
          {...it}
          stuckReason={stuckReasonOf(it.groupId)}
        />
      )}
    />
  );
}

function useGroups(topic: string | null): List<Row> {
  const rates = useRates();
  const stuckReasonOf = useStuckReasons();
  return useList({
    columns: COLUMNS,
    everyMs: EVERY_MS,
    load: async (query) => {
      const { groups, count } = await get<GroupList>('/console/api/groups', {
        ...query,
        ...(topic !== null && { topic }),
      });
      const rows = groups.map((it): Row => {
        const done = it.topics.reduce((sum, progress) => sum + progress.done, 0);
        const lag = lagOfTopics(it.topics);
        const stuckReason = stuckReasonOf(it.groupId);
        return { ...it, lag, stuckReason, rate: rates.note(it.groupId, done) };
      });
      return { rows, count };
    },
    onRows: (rows) => {
      if (topic === null) for (const it of rows) lagHistory.note(it.groupId, it.lag, Date.now());
    },
  });
}

function GroupRow(row: Row & { readonly hasTrend: boolean }): JSX.Element {
  const { groupId, state, stuckReason, protocol, topics, rate, lag, hasTrend } = row;
  return (
    <tr>
      <td class="name">
        <a href={linkTo('groups', groupId)}>
          <Name text={groupId} />
        </a>
      </td>
      <td>
        <GroupState state={state} stuckReason={stuckReason} />
      </td>
      <td class={lag ? 'number late' : 'number'}>
        {hasTrend && <SmallTrend samples={lagHistory.of(groupId)} />}
        {formatNumber(lag)}
      </td>
      <td class={rate ? 'number' : 'number dim'}>{formatNumber(rate)}</td>
      <td>{protocol}</td>
      <td class="name">
        {topics.map(({ topic }, i) => (
          <span key={topic}>
            {i > 0 && ', '}
            <a href={linkTo('topics', topic)}>
              <Name text={topic} />
            </a>
          </span>
        ))}
      </td>
    </tr>
  );
}

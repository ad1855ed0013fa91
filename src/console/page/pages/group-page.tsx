/** The page of one group: why it is stuck, if it is, its lag, its members, and the changes to its offsets. */
import type { JSX } from 'preact';
import type { GroupProgress, GroupView } from '../../api-types.ts';
import type { InFlightView } from '../../monitor/overview-types.ts';
import { get, pathOf } from '../api-client.ts';
import { DialogButton } from '../changes/dialog.tsx';
import { LoadStatus, Name, PageHeader, Table } from '../components.tsx';
import { formatCount, formatDuration, formatNumber } from '../format.ts';
import {
  committedOf,
  DeleteGroupDialog,
  DeleteOffsetsDialog,
  ResetOffsetsDialog,
} from '../groups/group-dialogs.tsx';
import { GroupState } from '../groups/group-state.tsx';
import { LagChart } from '../groups/lag-chart.tsx';
import {
  lagHistory,
  lagOfGroup,
  lagOfPartitions,
  noteGroup,
  partitionKey,
} from '../groups/lag-history.ts';
import { OffsetCell } from '../groups/offset-cell.tsx';
import { SmallTrend } from '../groups/trend.tsx';
import { Gaps } from '../health/findings.tsx';
import { useStuckReasons } from '../health/health.tsx';
import { linkTo } from '../location.ts';
import { usePolling } from '../use-polling.ts';
import { Reasons } from './why-page.tsx';

const EVERY_MS = 2000;

export function GroupPage({ name }: { readonly name: string }): JSX.Element {
  const path = pathOf('group', name);
  const stuckReason = useStuckReasons()(name);
  const load = async (): Promise<GroupView> => {
    const group = await get<GroupView>(path);
    noteGroup(group);
    return group;
  };
  const { answer, problem } = usePolling(path, load, EVERY_MS);
  const facts = answer && (
    <>
      <GroupState state={answer.state} stuckReason={stuckReason} /> · {answer.protocol} group ·{' '}
      {lagText(answer)}
    </>
  );
  return (
    <>
      <PageHeader title={name} up={{ name: 'Groups', link: linkTo('groups') }} facts={facts}>
        {answer !== null && answer.progress.length > 0 && (
          <DialogButton name="Reset offsets">
            <ResetOffsetsDialog group={answer} />
          </DialogButton>
        )}
        {answer !== null && committedOf(answer).length > 0 && (
          <DialogButton name="Delete offsets">
            <DeleteOffsetsDialog group={answer} />
          </DialogButton>
        )}
        {answer !== null && (
          <DialogButton name="Delete">
            <DeleteGroupDialog group={answer} />
          </DialogButton>
        )}
      </PageHeader>
      <Reasons name={name} />
      <LoadStatus answer={answer} problem={problem} />
      {answer !== null && (
        <>
          {lagOfGroup(answer) !== null && lagHistory.of(name).length > 0 && (
            <LagChart key={name} group={name} />
          )}
          <Progress group={name} progress={answer.progress} />
          <p class="note">
            <small>
              Committed lag includes records that a member has fetched but not committed, so it can
              exceed the number of unread records.
            </small>
          </p>
          <Members {...answer} />
          {answer.topology !== null && (
            <>
              <h2>Topology</h2>
              <pre class="text">{answer.topology}</pre>
            </>
          )}
          {answer.protocol === 'share' && <InFlight group={name} />}
        </>
      )}
    </>
  );
}

function lagText({ progress }: GroupView): string {
  const { known, unknownCount } = lagOfPartitions(progress);
  if (unknownCount === progress.length) return 'committed lag unknown';
  if (unknownCount === 0) return `committed lag ${formatNumber(known)}`;
  return `committed lag at least ${formatNumber(known)}, unknown in ${formatCount(unknownCount, 'partition')}`;
}

function Members({ protocol, assignor, members }: GroupView): JSX.Element {
  const hasStaticMembers = members.some(({ instanceId }) => instanceId !== null);
  return (
    <>
      <h2>Members</h2>
      <Table
        label="Members"
        columns={{
          Client: 'text',
          Host: 'text',
          ...(hasStaticMembers && { Instance: 'text' }),
          ...(protocol === 'streams' && { 'Active tasks': 'text', 'Standby tasks': 'text' }),
          Member: 'text',
        }}
        empty="The group has no active members."
      >
        {members.map(({ memberId, instanceId, clientId, host, tasks }) => (
          <tr key={memberId}>
            <td class="name">
              <a href={linkTo('why', clientId)}>{clientId}</a>
            </td>
            <td>{host.replace(/^\//, '')}</td>
            {hasStaticMembers && <td>{instanceId}</td>}
            {tasks && <td>{tasks.active.join(' ')}</td>}
            {tasks && <td>{tasks.standby.join(' ')}</td>}
            <td class="dim id">{memberId}</td>
          </tr>
        ))}
      </Table>
      {assignor !== '' && members.length > 0 && (
        <p class="note">
          <small>Assignor: {assignor}</small>
        </p>
      )}
    </>
  );
}

type ProgressProps = { readonly group: string; readonly progress: readonly GroupProgress[] };

function Progress({ group, progress }: ProgressProps): JSX.Element {
  return (
    <Table
      label="Progress"
      kind="offsets"
      columns={{
        Topic: 'text',
        Partition: 'number',
        'Committed lag': 'number',
        'Committed offset': 'number',
        'End offset': 'number',
        'Assigned to': 'text',
      }}
      empty="The group has no committed offsets or assigned partitions."
    >
      {progress.map((it) => (
        <tr key={`${it.topic}-${it.partition}`}>
          <td class="name">
            <a href={linkTo('topics', it.topic)}>
              <Name text={it.topic} />
            </a>
          </td>
          <td class="number">{it.partition}</td>
          <td class={it.lag ? 'number late' : 'number'}>
            <SmallTrend samples={lagHistory.of(partitionKey(group, it.topic, it.partition))} />
            {formatNumber(it.lag)}
          </td>
          <OffsetCell {...it} />
          <OffsetCell {...it} offset={it.endOffset} />
          <td class="dim id shortened" title={it.memberId ?? undefined}>
            {it.memberId ?? 'unassigned'}
          </td>
        </tr>
      ))}
    </Table>
  );
}

/** Shows the records that members of a share group have acquired but not yet acknowledged. */
function InFlight({ group }: { readonly group: string }): JSX.Element {
  const path = pathOf('group/in-flight', group);
  const { answer, problem } = usePolling(path, () => get<InFlightView>(path), EVERY_MS);
  const { held = [], gaps = [] } = answer ?? {};
  if (held.length === 0 && gaps.length > 0) {
    return (
      <>
        <h2>In flight</h2>
        <Gaps gaps={gaps} />
      </>
    );
  }
  return (
    <>
      <h2>In flight</h2>
      <LoadStatus answer={answer} problem={problem} />
      <Table
        label="In flight"
        columns={{
          Topic: 'text',
          Partition: 'number',
          Records: 'number',
          'Held for': 'number',
          Member: 'text',
        }}
        empty={answer === null ? undefined : 'No member currently holds records.'}
      >
        {held.map(({ topic, partition, memberId, records, heldMs }) => (
          <tr key={`${topic}-${partition} ${memberId}`}>
            <td class="name">
              <Name text={topic} />
            </td>
            <td class="number">{partition}</td>
            <td class="number">{formatNumber(records)}</td>
            <td class="number">{formatDuration(heldMs)}</td>
            <td class="dim id">{memberId}</td>
          </tr>
        ))}
      </Table>
      <Gaps gaps={gaps} />
    </>
  );
}

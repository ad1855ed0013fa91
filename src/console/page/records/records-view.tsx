/** The record browser of a topic, with paging, a start position, search and live following. The query is in the URL. */
import type { ComponentChildren, JSX } from 'preact';
import { useEffect, useMemo, useState } from 'preact/hooks';
import type { RecordRequest, RecordView, TopicView } from '../../api-types.ts';
import { Checkbox, ErrorMessage, Table } from '../components.tsx';
import { formatNumber } from '../format.ts';
import { useParams } from '../location.ts';
import { ExportButton, scopeOf } from './export-button.tsx';
import { ProduceButton } from './produce-form.tsx';
import {
  DecoderChoices,
  formOf,
  QueryForm,
  type RecordForm,
  requestOf,
  startOf,
} from './query-form.tsx';
import { RecordRow } from './record-row.tsx';
import { ResendButton } from './resend-button.tsx';
import { type SearchResults, searchStatus } from './search.ts';
import { soughtOffset } from './sought-offset.ts';
import { type Search, useFollowed, useSearch } from './use-records.ts';

/** The page that the user has turned to, and the URL query that it belongs to. `cursor` is null for the first page. */
type SelectedPage = { readonly query: string; readonly cursor: Partial<RecordRequest> | null };

export function RecordsView({ view }: { readonly view: TopicView }): JSX.Element {
  const { name: topic, bootstrapServers } = view;
  const partitions = view.partitions.length;
  const params = useParams();
  const form = formOf(params);
  const [draft, setDraft] = useState(form);
  useEffect(() => setDraft(form), [params.text]);
  const [turn, setTurn] = useState<SelectedPage>({ query: params.text, cursor: null });
  const cursor = turn.query === params.text ? turn.cursor : null;
  const turnTo = (next: SelectedPage['cursor']): void =>
    setTurn({ query: params.text, cursor: next });
  const [isFollowing, setFollowing] = useState(false);
  const request = requestOf(topic, form);
  const paged = useMemo(() => ({ ...request, ...(cursor ?? startOf(form)) }), [params.text, turn]);
  const search = useSearch(isFollowing ? null : paged);
  const followed = useFollowed(isFollowing ? request : null);
  const send = (changed: RecordForm): void => {
    setDraft(changed);
    params.push(changed);
    turnTo(null);
  };
  const isSearch = form.contains + form.where.trim() !== '';
  const isAscending = !isFollowing && form.from !== '';
  const { found } = search;
  const records = isFollowing ? followed.records : found && inOrder(found, isAscending);
  const sought = found === null ? {} : soughtOffset(found, view.partitions);
  const selected = { ...request, ...startOf(form) };
  const table = { topic, partitions, bootstrapServers, records: records ?? [] };
  return (
    <>
      <div class="bar query">
        <QueryForm draft={draft} partitions={partitions} onChange={setDraft} onSend={send}>
          <Checkbox label="Follow" isOn={isFollowing} onChange={setFollowing} />
        </QueryForm>
        <div class="buttons">
          <ExportButton request={selected} />
          <ResendButton name="Resend" request={selected} scope={scopeOf(selected)} />
          <ProduceButton topic={topic} partitions={partitions} whenDone={() => turnTo(cursor)} />
        </div>
      </div>
      <ErrorMessage text={(isFollowing ? followed : search).problem} />
      <div class="results">
        {isFollowing ? (
          <p role="status">Following new records · {formatNumber(records?.length ?? 0)} shown</p>
        ) : (
          <SearchStatus search={search} isSearch={isSearch} />
        )}
        <DecoderChoices draft={draft} onSend={send} />
      </div>
      {isFollowing && records !== null && <RecordTable {...table} empty="Waiting for records." />}
      {!isFollowing && found !== null && (
        <>
          {sought.note && (
            <p class="sought" role="note">
              {sought.note}
            </p>
          )}
          <RecordTable
            {...table}
            sought={sought.record}
            empty={emptyText(search, isSearch, cursor !== null)}
          />
          {found.state !== 'running' && (
            <Pager found={found} isAscending={isAscending} onTurn={turnTo} />
          )}
        </>
      )}
    </>
  );
}

function inOrder(
  { records, isForward }: SearchResults,
  isAscending: boolean,
): readonly RecordView[] {
  return isForward === isAscending ? records : records.toReversed();
}

function emptyText({ found, isRunning }: Search, isSearch: boolean, isTurned: boolean): string {
  if (isRunning) return 'Searching …';
  if (found!.state === 'running') return 'No match before the search stopped.';
  const which = isTurned ? (found!.isForward ? 'newer ' : 'older ') : '';
  return isSearch ? `No ${which}record matches.` : `No ${which}records.`;
}

type StatusProps = { readonly search: Search; readonly isSearch: boolean };

function SearchStatus({ search, isSearch }: StatusProps): JSX.Element {
  const { found, isRunning, cancel, resume } = search;
  if (found === null) return <p role="status">{isRunning ? 'Loading …' : ''}</p>;
  if (found.state !== 'running') {
    const text = isSearch
      ? searchStatus(found, false)
      : `${formatNumber(found.records.length)} shown`;
    return <p role="status">{isRunning ? 'Loading …' : text}</p>;
  }
  return (
    <div class="searching">
      <button type="button" onClick={isRunning ? cancel : resume}>
        {isRunning ? 'Cancel' : 'Continue'}
      </button>
      <progress aria-label="Search progress" value={found.passed} max={found.total} />
      <p role="status" aria-busy={isRunning}>
        {searchStatus(found, isRunning)}
      </p>
    </div>
  );
}

type PagerProps = {
  readonly found: SearchResults;
  readonly isAscending: boolean;
  readonly onTurn: (cursor: Partial<RecordRequest>) => void;
};

/** The button that continues in the order of the table comes last. */
function Pager({ found, isAscending, onTurn }: PagerProps): JSX.Element {
  const directions = isAscending ? (['older', 'newer'] as const) : (['newer', 'older'] as const);
  const turnTo = (direction: 'older' | 'newer'): void => {
    onTurn({ direction, cursor: found[direction]! });
    scrollTo(0, 0);
  };
  return (
    <footer class="pager">
      {directions.map((it) => (
        <button key={it} type="button" disabled={found[it] === null} onClick={() => turnTo(it)}>
          {it === 'older' ? 'Older' : 'Newer'}
        </button>
      ))}
    </footer>
  );
}

type TableProps = {
  readonly topic: string;
  readonly partitions: number;
  readonly bootstrapServers: string;
  /** The record to highlight. */
  readonly sought?: RecordView | undefined;
  readonly records: readonly RecordView[];
  readonly empty: ComponentChildren;
};

function RecordTable({ records, sought, empty, ...topic }: TableProps): JSX.Element {
  return (
    <Table
      label="Records"
      kind="records"
      columns={{
        Offset: 'number',
        Partition: 'number',
        Time: 'text',
        Key: 'text',
        Value: 'text',
        Size: 'number',
      }}
      empty={empty}
    >
      {records.map((it) => (
        <RecordRow
          key={`${it.partition}:${it.offset}`}
          record={it}
          isSought={it === sought}
          {...topic}
        />
      ))}
    </Table>
  );
}

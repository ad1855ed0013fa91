/** The record browser of a topic, with paging, a start position, search and live following. The query is in the URL. */
import type { ComponentChildren, JSX } from 'preact';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { RecordRequest, RecordView, TopicView } from '../../api-types.ts';
import { DialogButton, openDialog } from '../changes/dialog.tsx';
import { Checkbox, ErrorMessage, Table } from '../components.tsx';
import { formatNumber } from '../format.ts';
import { useParams } from '../location.ts';
import { useRefresh } from '../use-polling.ts';
import { ExportDialog, scopeOf } from './export-dialog.tsx';
import { ProduceDialog } from './produce-form.tsx';
import {
  DecoderChoices,
  formOf,
  isComplete,
  QueryForm,
  type RecordForm,
  requestOf,
  startOf,
} from './query-form.tsx';
import { RecordRow } from './record-row.tsx';
import { ResendDialog } from './resend-dialog.tsx';
import { type SearchResults, searchStatus } from './search.ts';
import { soughtOffset } from './sought-offset.ts';
import { type Search, useFollowed, useSearch } from './use-records.ts';

/** The page that the user has turned to, and the URL query that it belongs to. `cursor` is null for the first page. */
type SelectedPage = { readonly query: string; readonly cursor: Partial<RecordRequest> | null };

/** Changes when records may have been replaced: by a new topic of the same name, an election or a restored snapshot. */
function logKeyOf({ topicId, partitions }: TopicView): string {
  return `${topicId} ${partitions.map((it) => `${it.leader}:${it.leaderEpoch}`)}`;
}

type Query = {
  /** The query in the URL, and the one in the fields, which the user may not have sent yet. */
  readonly form: RecordForm;
  readonly draft: RecordForm;
  readonly cursor: SelectedPage['cursor'];
  /** The request for the current page. It is a new object whenever the page must be loaded again. */
  readonly paged: RecordRequest;
  setDraft(draft: RecordForm): void;
  turnTo(cursor: SelectedPage['cursor']): void;
  /** Returns false if the query is incomplete. */
  send(changed: RecordForm): boolean;
  /** Sends the draft, and opens a dialog for its records, so that the fields, the table and the dialog agree. */
  select(dialogOf: (selected: RecordRequest) => JSX.Element): void;
};

function useQuery(topic: string, reportValidity: () => boolean): Query {
  const params = useParams();
  const form = formOf(params);
  const [draft, setDraft] = useState(form);
  useEffect(() => setDraft(form), [params.text]);
  const [turn, setTurn] = useState<SelectedPage>({ query: params.text, cursor: null });
  const cursor = turn.query === params.text ? turn.cursor : null;
  const turnTo: Query['turnTo'] = (next) => setTurn({ query: params.text, cursor: next });
  const paged = useMemo(
    () => ({ ...requestOf(topic, form), ...(cursor ?? startOf(form)) }),
    [params.text, turn],
  );
  const send: Query['send'] = (changed) => {
    setDraft(changed);
    if (!isComplete(changed)) return reportValidity();
    params.push(changed);
    turnTo(null);
    return true;
  };
  const select: Query['select'] = (dialogOf) => {
    const isSent = JSON.stringify(draft) === JSON.stringify(form) && isComplete(draft);
    if (isSent || send(draft))
      openDialog(dialogOf({ ...requestOf(topic, draft), ...startOf(draft) }));
  };
  return { form, draft, cursor, paged, setDraft, turnTo, send, select };
}

export function RecordsView({ view }: { readonly view: TopicView }): JSX.Element {
  const bar = useRef<HTMLDivElement>(null);
  const { form, draft, cursor, paged, setDraft, turnTo, send, select } = useQuery(view.name, () =>
    bar.current!.querySelector('form')!.reportValidity(),
  );
  const [isFollowing, setFollowing] = useState(false);
  const search = useSearch(isFollowing ? null : paged);
  const logKey = logKeyOf(view);
  const followed = useFollowed(isFollowing ? requestOf(view.name, form) : null, logKey);
  useRefresh(() => turnTo(cursor));
  useEffect(() => {
    // A long search, which the user may have cancelled, does not start again by itself.
    if (!search.isRunning && search.found?.state !== 'running') turnTo(cursor);
  }, [logKey]);
  const isSearch = form.contains + form.where.trim() !== '';
  return (
    <>
      <div class="bar query" ref={bar}>
        <QueryForm
          draft={draft}
          partitions={view.partitions.length}
          onChange={setDraft}
          onSend={send}
        >
          <Checkbox label="Follow" isOn={isFollowing} onChange={setFollowing} />
        </QueryForm>
        <Buttons view={view} select={select} />
      </div>
      <ErrorMessage text={(isFollowing ? followed : search).problem} />
      <div class="results">
        {isFollowing ? (
          <p role="status">
            Following new records · {formatNumber(remaining(followed.records, view).length)} shown
          </p>
        ) : (
          <SearchStatus search={search} isSearch={isSearch} />
        )}
        <DecoderChoices draft={draft} onSend={send} />
      </div>
      {isFollowing && followed.records !== null && (
        <>
          <OfflineNote partitions={form.partition === '' ? offlineOf(view) : []} />
          <RecordTable
            view={view}
            records={remaining(followed.records, view)}
            empty="Waiting for records."
          />
        </>
      )}
      {!isFollowing && search.found !== null && (
        <Page
          view={view}
          found={search.found}
          isAscending={form.from !== ''}
          empty={emptyText(search, isSearch, cursor !== null)}
          onTurn={turnTo}
        />
      )}
    </>
  );
}

type ButtonsProps = Pick<Query, 'select'> & { readonly view: TopicView };

function Buttons({ view, select }: ButtonsProps): JSX.Element {
  const resend = (request: RecordRequest): JSX.Element => (
    <ResendDialog source={view} request={request} scope={scopeOf(request)} />
  );
  return (
    <div class="buttons">
      <button type="button" onClick={() => select((it) => <ExportDialog request={it} />)}>
        Export
      </button>
      <button type="button" onClick={() => select(resend)}>
        Resend
      </button>
      <DialogButton name="Produce a record">
        <ProduceDialog source={view} />
      </DialogButton>
    </div>
  );
}

/** Returns the followed records that have not been deleted since they arrived. */
function remaining(records: readonly RecordView[] | null, view: TopicView): RecordView[] {
  const starts = new Map(view.partitions.map((it) => [it.partition, it.firstOffset]));
  return (records ?? []).filter(({ partition, offset }) => offset >= (starts.get(partition) ?? 0));
}

function offlineOf({ partitions }: TopicView): number[] {
  return partitions.filter(({ leader }) => leader < 0).map(({ partition }) => partition);
}

function OfflineNote({
  partitions,
}: {
  readonly partitions: readonly number[];
}): JSX.Element | null {
  if (partitions.length === 0) return null;
  return (
    <p class="sought" role="note">
      The records of offline partitions are missing: {partitions.join(', ')}.
    </p>
  );
}

type PageProps = PagerProps & Pick<TableProps, 'view' | 'empty'>;

function Page({ view, empty, ...pager }: PageProps): JSX.Element {
  const { found, isAscending } = pager;
  const sought = soughtOffset(found, view.partitions);
  return (
    <>
      <OfflineNote partitions={found.offline ?? []} />
      {sought.note && (
        <p class="sought" role="note">
          {sought.note}
        </p>
      )}
      <RecordTable
        view={view}
        records={inOrder(found, isAscending)}
        sought={sought.record}
        empty={empty}
      />
      {found.state !== 'running' && <Pager {...pager} />}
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
  readonly view: TopicView;
  /** The record to highlight. */
  readonly sought?: RecordView | undefined;
  readonly records: readonly RecordView[];
  readonly empty: ComponentChildren;
};

function RecordTable({ records, sought, empty, view }: TableProps): JSX.Element {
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
          view={view}
        />
      ))}
    </Table>
  );
}

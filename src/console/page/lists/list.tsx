/** A list with a search field, sortable columns and pages. All three are kept in the URL. */
import type { ComponentChildren, JSX } from 'preact';
import { useEffect } from 'preact/hooks';
import { Field, LoadStatus, Table } from '../components.tsx';
import { formatNumber } from '../format.ts';
import { type Params, useParams } from '../location.ts';
import { type LoadState, usePolling } from '../use-polling.ts';
import { type SortValue, sortRows } from './sort-rows.ts';

export type Column<Row> = {
  /** The value of `sort` in the URL. */
  readonly id: string;
  readonly name: string;
  readonly kind: 'text' | 'number';
  readonly sortValue: (row: Row) => SortValue;
};

export type ListQuery = {
  readonly search: string;
  readonly offset: number;
  readonly limit: number;
};
export type Rows<Row> = { readonly rows: readonly Row[]; readonly count: number };

type ListOptions<Row> = {
  /** The first column is the name, by which the server sorts. */
  readonly columns: readonly Column<Row>[];
  readonly load: (query: ListQuery, params: Params) => Promise<Rows<Row>>;
  /** Called with the rows of the page after each load. */
  readonly onRows?: (rows: readonly Row[]) => void;
  readonly everyMs: number;
};

export type List<Row> = LoadState<Rows<Row> & { readonly offset: number }> & {
  readonly columns: readonly Column<Row>[];
  readonly params: Params;
  readonly sorted: Column<Row>;
  readonly isDescending: boolean;
};

const PAGE_ROWS = 100;
const ALL_ROWS = 1e9;

export function useList<Row>({ columns, load, onRows, everyMs }: ListOptions<Row>): List<Row> {
  const params = useParams();
  const sorted = columns.find(({ id }) => id === params.get('sort')) ?? columns[0]!;
  const isDescending = params.get('order') === 'desc';
  const search = params.get('search');
  const page = /^[1-9]\d{0,6}$/.test(params.get('page')) ? Number(params.get('page')) : 1;
  const offset = (page - 1) * PAGE_ROWS;
  const loadPage = async (): Promise<Rows<Row>> => {
    if (sorted === columns[0] && !isDescending) {
      return load({ search, offset, limit: PAGE_ROWS }, params);
    }
    // Any other order needs the figures of all rows. Rates are known only to the page, so the page sorts.
    const { rows, count } = await load({ search, offset: 0, limit: ALL_ROWS }, params);
    const all = sortRows(rows, sorted.sortValue, isDescending);
    return { rows: all.slice(offset, offset + PAGE_ROWS), count };
  };
  const state = usePolling(
    params.text,
    async () => {
      const found = await loadPage();
      onRows?.(found.rows);
      return { ...found, offset };
    },
    everyMs,
  );
  const { answer } = state;
  useEffect(() => {
    // The list has shrunk, or the URL names a page beyond its end.
    if (answer === null || answer.offset === 0 || answer.rows.length > 0) return;
    params.replace({ page: pageParam(Math.ceil(answer.count / PAGE_ROWS)) });
  }, [answer]);
  return { ...state, columns, params, sorted, isDescending };
}

function pageParam(page: number): string {
  return page <= 1 ? '' : String(page);
}

type ListViewProps<Row> = {
  readonly list: List<Row>;
  readonly label: string;
  /** What one row is, such as `topic`. */
  readonly noun: string;
  /** Shown if the list is empty without a search. */
  readonly empty: ComponentChildren;
  readonly row: (row: Row) => JSX.Element;
  /** Further filters, next to the search field. */
  readonly children?: ComponentChildren;
};

export function ListView<Row>(props: ListViewProps<Row>): JSX.Element {
  const { list, label, noun, empty, row, children } = props;
  const { answer, problem, columns, params, sorted, isDescending } = list;
  const search = params.get('search');
  const onSort = (name: string): void => {
    const column = columns.find((it) => it.name === name)!;
    // A column of figures starts with the largest.
    const isNextDescending = column === sorted ? !isDescending : column.kind === 'number';
    params.push({ sort: column.id, order: isNextDescending ? 'desc' : '', page: '' });
  };
  return (
    <>
      <div class="bar">
        <div class="tools">
          <Field
            label="Search"
            type="search"
            value={search}
            onChange={(text) => params.replace({ search: text, page: '' })}
          />
          {children}
        </div>
        {answer !== null && <Pager label="Pages, top" params={params} {...answer} />}
      </div>
      <LoadStatus answer={answer} problem={problem} />
      {answer !== null && (
        <Table
          label={label}
          columns={Object.fromEntries(columns.map(({ name, kind }) => [name, kind]))}
          sort={{ column: sorted.name, isDescending, onSort }}
          empty={search === '' ? empty : `No ${noun} matches the search.`}
        >
          {answer.rows.map(row)}
        </Table>
      )}
      {answer !== null && <Pager label="Pages, bottom" params={params} {...answer} />}
    </>
  );
}

type PagerProps = Rows<unknown> & {
  readonly label: string;
  readonly params: Params;
  readonly offset: number;
};

function Pager({ label, params, rows, count, offset }: PagerProps): JSX.Element | null {
  if (count <= PAGE_ROWS || rows.length === 0) return null;
  const page = offset / PAGE_ROWS + 1;
  const end = offset + rows.length;
  const turnTo = (wanted: number): void => {
    params.push({ page: pageParam(wanted) });
    scrollTo(0, 0);
  };
  return (
    <nav class="pager" aria-label={label}>
      <p>
        {formatNumber(offset + 1)}–{formatNumber(end)} of {formatNumber(count)}
      </p>
      <button type="button" disabled={page === 1} onClick={() => turnTo(page - 1)}>
        Previous
      </button>
      <button type="button" disabled={end >= count} onClick={() => turnTo(page + 1)}>
        Next
      </button>
    </nav>
  );
}

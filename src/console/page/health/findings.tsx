/** Shows findings, each with a link to its subject and to the record at which it is stuck. */
import { Fragment, type JSX } from 'preact';
import type { Finding, FindingList, FindingReason } from '../../monitor/overview-types.ts';
import { get } from '../api-client.ts';
import { Name } from '../components.tsx';
import { linkTo, linkToRecord } from '../location.ts';
import { type LoadState, usePolling } from '../use-polling.ts';
import { foldReasons } from './fold-reasons.ts';
import { sentenceOf } from './notices.ts';

const EVERY_MS = 2000;
/** The page that each kind of name links to. Clients and transactions have no page of their own. */
const PAGES = {
  group: 'groups',
  topic: 'topics',
  client: 'why',
  transaction: 'why',
  connector: 'connect',
} as const;
/** The causes that need no urgent action, or often end by themselves. */
const WARNINGS: readonly FindingReason['cause'][] = [
  'noMembers',
  'rebalance',
  'noPartitionLeft',
  'quota',
  'openTransaction',
  'auditRisk',
];

/** Polls the findings about a name or, if it is null, all current findings. */
export function useFindings(name: string | null): LoadState<FindingList> {
  const load = (): Promise<FindingList> =>
    get('/console/api/findings', name === null ? {} : { name });
  return usePolling(name ?? '', load, EVERY_MS);
}

type Props = Pick<FindingList, 'findings'> & {
  /** Whether only the first reason of each finding is shown, with a link to the others. */
  readonly isBrief?: boolean;
};

export function Findings({ findings, isBrief = false }: Props): JSX.Element | null {
  if (findings.length === 0) return null;
  return (
    <ul class="why" aria-label="Findings">
      {findings.map(({ kind, name, sentence, reasons }, i) => (
        <li key={`${i} ${kind} ${name}`} class={severityOf(reasons)}>
          <span class="subject">
            <small>{kind}</small>{' '}
            <a href={kind === 'broker' ? linkTo('cluster') : linkTo(PAGES[kind], name)}>
              <Name text={name} />
            </a>
          </span>
          <div>
            {reasons.length === 0 && <p>{sentence}</p>}
            <ReasonList name={name} reasons={reasons} isBrief={isBrief} />
          </div>
        </li>
      ))}
    </ul>
  );
}

type ReasonListProps = Pick<Finding, 'name' | 'reasons'> & { readonly isBrief: boolean };

function ReasonList({ name, reasons, isBrief }: ReasonListProps): JSX.Element {
  const folded = foldReasons(reasons);
  return (
    <>
      {(isBrief ? folded.slice(0, 1) : folded).map(({ first, others }, i) => (
        // A sentence changes with each poll. As a key, it would close the details.
        <Fragment key={`${i} ${first.cause}`}>
          <p>
            <Sentence {...first} />
            {isBrief && reasons.length > 1 && (
              <a href={linkTo('why', name)}>{reasons.length - 1} more</a>
            )}
          </p>
          {!isBrief && others.length > 0 && (
            <details>
              <summary>{others.length} more of this kind</summary>
              {others.map((it) => (
                <p key={it.sentence}>
                  <Sentence {...it} />
                </p>
              ))}
            </details>
          )}
        </Fragment>
      ))}
    </>
  );
}

function Sentence({ sentence, record, isRecordMissing }: FindingReason): JSX.Element {
  return (
    <>
      <span>
        <Name text={sentence} />
      </span>{' '}
      {record !== undefined && !isRecordMissing && (
        <a href={linkToRecord(record)}>Show the record</a>
      )}
    </>
  );
}

/** Says what the findings cannot cover. */
export function Gaps({ gaps }: Pick<FindingList, 'gaps'>): JSX.Element | null {
  return gaps.length === 0 ? null : <p class="note gaps">{gaps.map(sentenceOf).join(' ')}</p>;
}

function severityOf(reasons: Finding['reasons']): string {
  const current = reasons.filter(({ hasLeft }) => !hasLeft);
  if (current.length === 0) return '';
  return current.every(({ cause }) => WARNINGS.includes(cause)) ? 'stuck' : 'failed';
}

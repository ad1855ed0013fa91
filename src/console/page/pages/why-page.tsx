/** Shows the broker's explanations of why clients, groups and transactions are stuck. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { Explanation, ExplanationKind } from '../../../broker/core/why/explanation.ts';
import { get } from '../api-client.ts';
import { ErrorMessage, Field, PageHeader, ToolForm } from '../components.tsx';
import { formatNumber } from '../format.ts';
import { linkTo } from '../location.ts';
import { usePolling } from '../use-polling.ts';

type Listed = { readonly explanations: readonly Explanation[] };
/** One page of explanations. `count` is the total number. */
type Explanations = Listed & { readonly count: number };

const EVERY_MS = 2000;
/** The page that each kind of name links to. Clients and transactions have no page of their own. */
const PAGES: { readonly [kind in ExplanationKind]: string } = {
  group: 'groups',
  topic: 'topics',
  client: 'why',
  transaction: 'why',
  broker: 'why',
};

export function WhyPage({ name }: { readonly name: string | null }): JSX.Element {
  const [wanted, setWanted] = useState(name ?? '');
  const ask = (): void => {
    location.hash = linkTo('why', wanted.trim() || null);
  };
  return (
    <>
      <PageHeader
        title="Why?"
        facts="Explains why clients, groups and transactions are not making progress"
      />
      <ToolForm onSend={ask}>
        <Field
          label="Group, client, topic or transaction"
          type="search"
          value={wanted}
          onChange={setWanted}
        />
        <button type="submit">Explain</button>
      </ToolForm>
      {name === null ? <Stuck /> : <Reasons name={name} isAlone />}
    </>
  );
}

function Stuck(): JSX.Element {
  const load = (): Promise<Explanations> => get('/inspect/why', { stuck: 'true' });
  const { answer, problem } = usePolling('stuck', load, EVERY_MS);
  return (
    <>
      <ErrorMessage text={problem} />
      {answer?.explanations.length === 0 && <p class="empty">No problems found.</p>}
      <ExplanationList explanations={answer?.explanations ?? []} />
      {answer !== null && answer.explanations.length < answer.count && (
        <p class="note">
          {answer.explanations.length} of {formatNumber(answer.count)} shown. Search by name to find
          the others.
        </p>
      )}
    </>
  );
}

/**
 * Shows why the named group, topic, client or transaction is stuck. With `isAlone`, the page has no other content, so
 * healthy states and errors are shown too.
 */
export function Reasons({
  name,
  isAlone = false,
}: {
  readonly name: string;
  readonly isAlone?: boolean;
}): JSX.Element {
  const load = (): Promise<Explanations> => get('/inspect/why', { name });
  const { answer, problem } = usePolling(name, load, EVERY_MS);
  const all = answer?.explanations ?? [];
  return (
    <>
      {isAlone && <ErrorMessage text={problem} />}
      <ExplanationList
        explanations={isAlone ? all : all.filter(({ reasons }) => reasons.length > 0)}
      />
    </>
  );
}

function ExplanationList({ explanations }: Listed): JSX.Element | null {
  if (explanations.length === 0) return null;
  return (
    <ul class="why">
      {explanations.map(({ kind, name, sentence, reasons }) => (
        <li key={`${kind} ${name} ${sentence}`} class={reasons.length > 0 ? 'stuck' : ''}>
          <small>{kind}</small> <a href={linkTo(PAGES[kind], name)}>{name}</a>
          {(reasons.length > 0 ? reasons.map((it) => it.sentence) : [sentence]).map((it) => (
            <p key={it}>{it}</p>
          ))}
        </li>
      ))}
    </ul>
  );
}

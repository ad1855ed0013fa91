/** Shows why clients, groups, transactions and connectors are stuck, in the whole cluster. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { Field, LoadStatus, PageHeader, ToolForm } from '../components.tsx';
import { formatNumber } from '../format.ts';
import { Findings, Gaps, useFindings } from '../health/findings.tsx';
import { linkTo } from '../location.ts';

export function WhyPage({ name }: { readonly name: string | null }): JSX.Element {
  const [wanted, setWanted] = useState(name ?? '');
  const { answer, problem } = useFindings(name);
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
      <LoadStatus answer={answer} problem={problem} />
      {answer !== null && (
        <>
          {answer.count === 0 && name === null && <p class="calm">No problems found.</p>}
          {answer.count === 0 && name !== null && (
            <p class="empty">Nothing is known about {name}.</p>
          )}
          <Findings findings={answer.findings} />
          {answer.findings.length < answer.count && (
            <p class="note">
              {answer.findings.length} of {formatNumber(answer.count)} shown. Search by name to find
              the others.
            </p>
          )}
          <Gaps gaps={answer.gaps} />
        </>
      )}
    </>
  );
}

/** Shows why the named group is stuck, and nothing if it is not. */
export function Reasons({ name }: { readonly name: string }): JSX.Element {
  const findings = useFindings(name).answer?.findings ?? [];
  const stuck = findings.filter(({ reasons }) => reasons.some(({ hasLeft }) => !hasLeft));
  return <Findings findings={stuck} />;
}

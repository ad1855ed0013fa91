/** The diff of two schemas, and the result of a compatibility check. */
import type { JSX } from 'preact';
import { diffLines } from './line-diff.ts';

type DiffProps = { readonly older: string; readonly newer: string };

export function SchemaDiff({ older, newer }: DiffProps): JSX.Element {
  return (
    <pre class="text diff">
      {diffLines(older, newer).map(({ kind, text }, i) => {
        if (kind === 'added') return <ins key={i}>{`+ ${text}\n`}</ins>;
        if (kind === 'removed') return <del key={i}>{`- ${text}\n`}</del>;
        return <span key={i}>{`  ${text}\n`}</span>;
      })}
    </pre>
  );
}

type CompatibilityResultProps = {
  readonly good: string;
  readonly bad: string;
  readonly reasons: readonly string[];
};

export function CompatibilityResult({ good, bad, reasons }: CompatibilityResultProps): JSX.Element {
  if (reasons.length === 0) return <li>{good}</li>;
  return (
    <li class="stuck">
      {bad}
      {reasons.map((it, i) => (
        <p key={i}>{it}</p>
      ))}
    </li>
  );
}

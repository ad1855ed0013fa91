/**
 * The stored sequences in test/fixtures/differential. `fixed/NAME.jsonl` shows a difference that Odradek no longer has, and
 * `accepted/NAME.jsonl` one of the list. The first line names the set-up and says what the sequence shows. Each other line
 * is a step, with Apache Kafka's masked response.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Message } from '../../support/tcp-client.ts';
import { isText } from './compare.ts';
import type { Outcome } from './lockstep.ts';
import { describeFailure } from './report.ts';
import { type Setup, setupNamed } from './setups.ts';
import type { Step } from './step.ts';

const FOLDER = join(import.meta.dirname, '../../fixtures/differential');

/** A step lacks a response if it was still waiting when the sequence ended. */
export type RecordedStep = Step & { readonly kafka?: Message; readonly waitsFor?: number };

export type StoredSequence = {
  /** Such as `fixed/zombie-offsets`. */
  readonly name: string;
  readonly setup: Setup;
  readonly shows: string;
  readonly steps: readonly RecordedStep[];
};

export function readStoredSequences(): StoredSequence[] {
  return ['fixed', 'accepted'].flatMap((kind) =>
    readdirSync(join(FOLDER, kind))
      .filter((file) => file.endsWith('.jsonl'))
      .sort()
      .map((file) => readSequence(`${kind}/${file.replace(/\.jsonl$/, '')}`)),
  );
}

function readSequence(name: string): StoredSequence {
  try {
    const lines = readFileSync(join(FOLDER, `${name}.jsonl`), 'utf8')
      .trim()
      .split(/\r?\n/);
    const [{ setup, shows }, ...steps] = lines.map((line) => JSON.parse(line));
    return { name, setup: setupNamed(setup), shows, steps };
  } catch (cause) {
    throw new Error(`cannot read the sequence ${name}: ${(cause as Error).message}`, { cause });
  }
}

export function formatSequence({ setup, shows, steps }: Omit<StoredSequence, 'name'>): string {
  return [{ setup: setup.name, shows }, ...steps]
    .map((line) => `${JSON.stringify(line)}\n`)
    .join('');
}

export function writeSequence(sequence: StoredSequence): void {
  writeFileSync(join(FOLDER, `${sequence.name}.jsonl`), formatSequence(sequence));
}

/** Returns the steps that were sent, with Kafka's responses. A recording keeps the messages of errors, which explain it. */
export function withResponses(
  steps: readonly RecordedStep[],
  { exchanges, stepCount }: Outcome,
): RecordedStep[] {
  const withoutProse = (key: string, value: unknown): unknown =>
    key === 'documentation' || (isText(key) && !value) ? undefined : value;
  return steps.slice(0, stepCount).map(({ kafka: _, waitsFor: __, ...step }, index) => {
    const exchange = exchanges.find((it) => it.index === index);
    if (exchange === undefined) return step;
    const kafka = JSON.parse(JSON.stringify(exchange.kafka, withoutProse));
    return { ...step, ...(exchange.waitsFor > 0 && { waitsFor: exchange.waitsFor }), kafka };
  });
}

/** Returns why a run of a stored sequence does not show what its folder says, or null. */
export function findProblem({ name, steps }: StoredSequence, outcome: Outcome): string | null {
  const [kind, ownName] = name.split('/');
  if (outcome.failures.length > 0) return describeFailure(outcome.failures);
  const last = outcome.accepted.at(-1)?.entry.name;
  if (outcome.stepCount < steps.length)
    return `the accepted difference ${last} ends the sequence early`;
  if (kind === 'accepted' && !outcome.accepted.some(({ entry }) => entry.name === ownName))
    return 'the brokers no longer differ as its entry says: remove the entry, and move the sequence to fixed/';
  if (
    kind === 'fixed' &&
    last !== undefined &&
    outcome.accepted.at(-1)!.scene.exchange.index === steps.length - 1
  )
    return `the last step differs, as the entry ${last} accepts`;
  return null;
}

/** The forms that check, register and delete schemas. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import {
  type NewSchema,
  type RegisteredVersion,
  SCHEMA_TYPE_NAMES,
  type SchemaCheck,
  type SchemaVersionView,
  type SubjectView,
} from '../../api-types.ts';
import { ask, callApi, get, pathOf } from '../api-client.ts';
import { Dialog } from '../changes/dialog.tsx';
import { checkTarget, type Target } from '../changes/target.ts';
import { type Outcome, useChange } from '../changes/use-change.ts';
import { ErrorMessage, Field, Select, TextArea } from '../components.tsx';
import { HAS_BROKER, HAS_REGISTRY } from '../features.ts';
import { linkTo } from '../location.ts';
import { CompatibilityResult, SchemaDiff } from './schema-components.tsx';
import { readableSchema } from './schema-text.ts';

/** Says how the console gets a schema registry. */
export function RegistryAdvice(): JSX.Element {
  return HAS_BROKER ? (
    <>
      start the broker with <code>--schema-registry</code>
    </>
  ) : (
    <>
      start the console with <code>--schema-registry-url</code>
    </>
  );
}

type Props = { readonly view: SubjectView };

function targetOf(
  name: string,
  seen: SubjectView,
  identity: (view: SubjectView) => unknown,
): Target {
  return {
    name,
    seen,
    identity,
    read: () => get(pathOf('schema', seen.subject, { fresh: 'true' })),
  };
}

/** Registers a schema, and returns the sentence that says so. Throws if the subject already has the schema. */
async function register(subject: string, draft: Partial<NewSchema>): Promise<string> {
  const { id, existingVersion } = await callApi<RegisteredVersion>(
    'POST',
    pathOf('schema', subject),
    draft,
  );
  if (existingVersion === undefined) return `Registered a version of ${subject}, with the id ${id}`;
  throw new Error(
    `nothing was registered: this schema is already version ${existingVersion} of ${subject}. ` +
      'To return to an earlier version, delete the later ones',
  );
}

export function NewSubjectDialog(): JSX.Element {
  const [subject, setSubject] = useState('');
  const [type, setType] = useState('AVRO');
  const [schema, setSchema] = useState('');
  const add = async (): Promise<Outcome> => ({
    text: await register(subject.trim(), { type: type as NewSchema['type'], schema }),
    link: linkTo('schemas', subject.trim()),
  });
  return (
    <Dialog title="New schema" action="Register" work={add}>
      <Field
        label="Subject"
        placeholder="orders-value"
        value={subject}
        onChange={setSubject}
        isRequired
      />
      <Select
        label="Type"
        value={type}
        choices={Object.entries(SCHEMA_TYPE_NAMES)}
        onChange={setType}
      />
      <TextArea label="Schema" rows={12} value={schema} onChange={setSchema} />
    </Dialog>
  );
}

/** The user's text, and the version that was the latest when the user began to type. */
type Draft = { readonly schema: string; readonly base: SchemaVersionView };

/** Edits the latest schema, shows the changes, checks their compatibility and registers them. */
export function NextVersionForm({
  view,
  whenDone,
}: Props & { readonly whenDone: () => void }): JSX.Element {
  const { subject, versions } = view;
  const latest = versions[0]!;
  const original = readableSchema(latest);
  const [draft, setDraft] = useState<Draft | null>(null);
  const { schema, base } = draft ?? { schema: original, base: latest };
  const [result, setResult] = useState<SchemaCheck | null>(null);
  const { isBusy, problem, run, clearProblem } = useChange();
  const send = async (isRegistered: boolean): Promise<Outcome> => {
    const candidate: NewSchema = { type: base.type, schema, references: base.references };
    setResult(null);
    if (isRegistered) await checkTarget(targetOf(subject, view, (it) => it.versions[0]!.id));
    const checked = await ask<SchemaCheck>(pathOf('schema/check', subject), candidate);
    if (!isRegistered || checked.problems.length > 0) {
      setResult(checked);
      return null;
    }
    const text = await register(subject, candidate);
    setDraft(null);
    whenDone();
    return text;
  };
  const edit = (text: string): void => {
    setDraft({ schema: text, base });
    setResult(null);
    clearProblem();
  };
  return (
    <section aria-label="Next version">
      <h2>Next version</h2>
      {base.version !== latest.version && (
        <p class="sought" role="note">
          This draft began from version {base.version}, and the latest is now version{' '}
          {latest.version}.
        </p>
      )}
      <div class="draft">
        <TextArea label="Candidate schema" rows={14} value={schema} onChange={edit} />
        {schema !== original && (
          <SchemaDiff older={original} newer={readableSchema({ type: base.type, schema })} />
        )}
      </div>
      <p class="buttons spaced">
        <button type="button" disabled={isBusy} onClick={() => run(() => send(false))}>
          Check compatibility
        </button>
        {HAS_REGISTRY && (
          <button
            type="button"
            class="main"
            disabled={isBusy || schema === original}
            onClick={() => run(() => send(true))}
          >
            Register
          </button>
        )}
      </p>
      <ErrorMessage text={problem} />
      {result !== null && <CheckResult {...result} />}
      {!HAS_REGISTRY && (
        <p class="note">
          To register and delete schemas here, <RegistryAdvice />.
        </p>
      )}
    </section>
  );
}

function CheckResult({ reasons }: SchemaCheck): JSX.Element {
  return (
    <ul class="why" role="status">
      <CompatibilityResult
        good="The schema is compatible."
        bad="The schema is not compatible:"
        reasons={reasons}
      />
    </ul>
  );
}

function SoftDelete({ what }: { readonly what: string }): JSX.Element {
  return (
    <p>
      This is a soft delete: the registry no longer lists {what}, but consumers can still decode the
      records that were written with it.
    </p>
  );
}

export function DeleteSubjectDialog({ view }: Props): JSX.Element {
  const what = `the subject ${view.subject}`;
  const target = targetOf(what, view, ({ versions }) => versions.map((it) => [it.version, it.id]));
  const remove = async (): Promise<Outcome> => {
    await callApi('DELETE', pathOf('schema', view.subject));
    return { text: `Deleted ${what}`, link: linkTo('schemas') };
  };
  return (
    <Dialog
      title={`Delete ${view.subject}?`}
      action={`Delete ${what}`}
      isDangerous
      target={target}
      work={remove}
    >
      <SoftDelete what="the subject" />
    </Dialog>
  );
}

type DeleteVersionProps = Props & { readonly version: number; readonly whenDeleted: () => void };

export function DeleteVersionDialog({
  view,
  version,
  whenDeleted,
}: DeleteVersionProps): JSX.Element {
  const what = `version ${version} of ${view.subject}`;
  const target = targetOf(
    what,
    view,
    ({ versions }) => versions.find((it) => it.version === version)?.id,
  );
  const remove = async (): Promise<Outcome> => {
    await callApi('DELETE', pathOf('schema', view.subject, { version: `${version}` }));
    whenDeleted();
    return `Deleted ${what}`;
  };
  return (
    <Dialog
      title={`Delete ${what}?`}
      action={`Delete ${what}`}
      isDangerous
      target={target}
      work={remove}
    >
      <SoftDelete what="the version" />
    </Dialog>
  );
}

const LEVELS = ['BACKWARD', 'FORWARD', 'FULL']
  .flatMap((it) => [it, `${it}_TRANSITIVE`])
  .concat('NONE');

export function CompatibilityDialog({ view }: Props): JSX.Element {
  const [compatibility, setCompatibility] = useState(view.compatibility);
  const what = `the compatibility of ${view.subject}`;
  const save = async (): Promise<Outcome> => {
    await callApi('PATCH', pathOf('schema', view.subject), { compatibility });
    return `Set ${what} to ${compatibility}`;
  };
  return (
    <Dialog
      title={`Compatibility of ${view.subject}`}
      action={`Set ${what}`}
      target={targetOf(what, view, (it) => it.compatibility)}
      work={save}
    >
      <p>The level applies to the versions that are registered from now on.</p>
      <Select
        label="Level"
        value={compatibility}
        choices={LEVELS.map((it) => [it, it] as const)}
        onChange={setCompatibility}
      />
    </Dialog>
  );
}

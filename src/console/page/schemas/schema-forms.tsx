/** The forms that check, register and delete schemas. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import {
  type NewSchema,
  SCHEMA_TYPE_NAMES,
  type SchemaCheck,
  type SchemaVersionView,
} from '../../api-types.ts';
import { callApi, pathOf } from '../api-client.ts';
import { ErrorMessage, Field, Select, TextArea } from '../components.tsx';
import { DialogButton } from '../dialog.tsx';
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

export function NewSubjectButton(): JSX.Element {
  const [subject, setSubject] = useState('');
  const [type, setType] = useState('AVRO');
  const [schema, setSchema] = useState('');
  const show = (): void => {
    location.hash = linkTo('schemas', subject.trim());
  };
  return (
    <DialogButton
      name="New schema"
      isMain
      title="New schema"
      action="Register"
      work={() => callApi('POST', pathOf('schema', subject.trim()), { type, schema })}
      whenDone={show}
    >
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
    </DialogButton>
  );
}

type NextVersionProps = {
  readonly subject: string;
  readonly latest: SchemaVersionView;
  readonly whenDone: () => void;
};

/** Edits the latest schema, shows the changes, checks their compatibility and registers them. */
export function NextVersionForm({ subject, latest, whenDone }: NextVersionProps): JSX.Element {
  const original = readableSchema(latest);
  const [schema, setSchema] = useState(original);
  const [result, setResult] = useState<SchemaCheck | null>(null);
  const [problem, setProblem] = useState<string | null>(null);
  const send = async (isRegistered: boolean): Promise<void> => {
    const draft: NewSchema = { type: latest.type, schema, references: latest.references };
    setProblem(null);
    setResult(null);
    try {
      const checked = await callApi<SchemaCheck>('POST', pathOf('schema/check', subject), draft);
      if (!isRegistered || checked.problems.length > 0) return setResult(checked);
      await callApi('POST', pathOf('schema', subject), draft);
      whenDone();
    } catch (error) {
      setProblem((error as Error).message);
    }
  };
  const edit = (text: string): void => {
    setSchema(text);
    setResult(null);
  };
  return (
    <section aria-label="Next version">
      <h2>Next version</h2>
      <div class="draft">
        <TextArea label="Candidate schema" rows={14} value={schema} onChange={edit} />
        {schema !== original && (
          <SchemaDiff older={original} newer={readableSchema({ type: latest.type, schema })} />
        )}
      </div>
      <p class="buttons spaced">
        <button type="button" onClick={() => send(false)}>
          Check compatibility
        </button>
        {HAS_REGISTRY && (
          <button
            type="button"
            class="main"
            disabled={schema === original}
            onClick={() => send(true)}
          >
            Register
          </button>
        )}
      </p>
      <ErrorMessage text={problem} />
      {result !== null && (
        <ul class="why" role="status">
          <CompatibilityResult
            good="The schema is compatible."
            bad="The schema is not compatible:"
            reasons={result.reasons}
          />
        </ul>
      )}
      {!HAS_REGISTRY && (
        <p class="note">
          To register and delete schemas here, <RegistryAdvice />.
        </p>
      )}
    </section>
  );
}

type DeleteProps = {
  readonly subject: string;
  /** The version to delete. Default: the whole subject. */
  readonly version?: number;
  readonly whenDone: () => void;
};

export function DeleteSchemaButton({ subject, version, whenDone }: DeleteProps): JSX.Element {
  const isWhole = version === undefined;
  const path = pathOf('schema', subject) + (isWhole ? '' : `&version=${version}`);
  return (
    <DialogButton
      name={isWhole ? 'Delete subject' : `Delete version ${version}`}
      title={isWhole ? `Delete ${subject}?` : `Delete version ${version} of ${subject}?`}
      action={isWhole ? 'Delete the subject' : 'Delete the version'}
      isDangerous
      work={() => callApi('DELETE', path)}
      whenDone={whenDone}
    >
      <p>
        This is a soft delete: the registry no longer lists{' '}
        {isWhole ? 'the subject' : 'the version'}, but consumers can still decode the records that
        were written with it.
      </p>
    </DialogButton>
  );
}

const LEVELS = ['BACKWARD', 'FORWARD', 'FULL']
  .flatMap((it) => [it, `${it}_TRANSITIVE`])
  .concat('NONE');

type CompatibilityProps = {
  readonly subject: string;
  readonly level: string;
  readonly whenDone: () => void;
};

export function CompatibilityButton({ subject, level, whenDone }: CompatibilityProps): JSX.Element {
  const [chosen, setChosen] = useState<string | null>(null);
  const compatibility = chosen ?? level;
  return (
    <DialogButton
      name="Set compatibility"
      title={`Compatibility of ${subject}`}
      action="Save"
      work={() => callApi('PATCH', pathOf('schema', subject), { compatibility })}
      whenDone={whenDone}
    >
      <p>The level applies to the versions that are registered from now on.</p>
      <Select
        label="Level"
        value={compatibility}
        choices={LEVELS.map((it) => [it, it] as const)}
        onChange={setChosen}
      />
    </DialogButton>
  );
}

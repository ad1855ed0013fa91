/** The page of one subject: its versions, the differences between them, and the form for the next version. */
import type { JSX } from 'preact';
import { useRef } from 'preact/hooks';
import {
  SCHEMA_TYPE_NAMES,
  type SchemaComparison,
  type SchemaVersionView,
  type SubjectView,
} from '../../api-types.ts';
import { get, pathOf } from '../api-client.ts';
import { DialogButton } from '../changes/dialog.tsx';
import { LoadStatus, Name, PageHeader, Select } from '../components.tsx';
import { HAS_REGISTRY } from '../features.ts';
import { formatCount, formatTime } from '../format.ts';
import { linkTo, type Params, useParams } from '../location.ts';
import { CompatibilityResult, SchemaDiff } from '../schemas/schema-components.tsx';
import {
  CompatibilityDialog,
  DeleteSubjectDialog,
  DeleteVersionDialog,
  NextVersionForm,
} from '../schemas/schema-forms.tsx';
import { readableSchema } from '../schemas/schema-text.ts';
import { usePolling } from '../use-polling.ts';

const EVERY_MS = 5000;

export function SubjectPage({ name }: { readonly name: string }): JSX.Element {
  const path = pathOf('schema', name);
  const params = useParams();
  /** The version that was the latest when the page loaded, or after the user's last change. Polling does not move it. */
  const opened = useRef<number | null>(null);
  const changeCount = useRef(0);
  const load = async (): Promise<SubjectView> => {
    const before = changeCount.current;
    const view = await get<SubjectView>(path);
    if (before === changeCount.current) opened.current ??= view.versions[0]!.version;
    return view;
  };
  const { answer, problem } = usePolling(path, load, EVERY_MS);
  const showLatest = (): void => {
    changeCount.current++;
    opened.current = null;
    params.replace({ version: '', compare: '' });
    scrollTo(0, 0);
  };
  const facts =
    answer === null
      ? ''
      : `${answer.compatibility} · ${formatCount(answer.versions.length, 'version')}`;
  return (
    <>
      <PageHeader title={name} up={{ name: 'Schemas', link: linkTo('schemas') }} facts={facts}>
        {answer !== null && HAS_REGISTRY && (
          <>
            <DialogButton name="Set compatibility">
              <CompatibilityDialog view={answer} />
            </DialogButton>
            <DialogButton name="Delete subject">
              <DeleteSubjectDialog view={answer} />
            </DialogButton>
          </>
        )}
      </PageHeader>
      <LoadStatus answer={answer} problem={problem} />
      {answer !== null && (
        <>
          <Versions
            view={answer}
            version={params.get('version') || `${opened.current ?? answer.versions[0]!.version}`}
            params={params}
            whenDeleted={showLatest}
          />
          <NextVersionForm view={answer} whenDone={showLatest} />
        </>
      )}
    </>
  );
}

type VersionsProps = {
  readonly view: SubjectView;
  readonly version: string;
  readonly params: Params;
  readonly whenDeleted: () => void;
};

/** Shows a version with its differences from another. By default, the latest is compared with the one before it. */
function Versions({ view, version, params, whenDeleted }: VersionsProps): JSX.Element {
  const { subject, versions } = view;
  const find = (wanted: string): SchemaVersionView | undefined =>
    versions.find((it) => String(it.version) === wanted);
  const shown = find(version);
  const compare = params.get('compare');
  const other =
    compare === '' ? versions.find((it) => it.version < Number(version)) : find(compare);
  const choices = versions.map(({ version }) => [`${version}`, `${version}`] as const);
  return (
    <>
      <div class="bar">
        <div class="tools">
          <Select
            label="Version"
            value={version}
            choices={choices}
            onChange={(it) => params.push({ version: it, compare: '' })}
          />
          <Select
            label="Compared with"
            value={String(other?.version ?? 'none')}
            choices={[['none', 'none'], ...choices.filter(([it]) => it !== version)]}
            onChange={(it) => params.push({ version, compare: it })}
          />
        </div>
        {HAS_REGISTRY && versions.length > 1 && shown !== undefined && (
          <DialogButton name={`Delete version ${version}`}>
            <DeleteVersionDialog view={view} version={shown.version} whenDeleted={whenDeleted} />
          </DialogButton>
        )}
      </div>
      {shown === undefined ? (
        <p class="empty">
          {subject} has no version {version}.
        </p>
      ) : (
        <Version subject={subject} shown={shown} other={other} />
      )}
    </>
  );
}

type VersionProps = {
  readonly subject: string;
  readonly shown: SchemaVersionView;
  readonly other: SchemaVersionView | undefined;
};

function Version({ subject, shown, other }: VersionProps): JSX.Element {
  return (
    <>
      <p class="facts">{factsOf(shown)}</p>
      {shown.references.length > 0 && <References {...shown} />}
      {other === undefined ? (
        <pre class="text">{readableSchema(shown)}</pre>
      ) : (
        <>
          <Readers
            key={`${shown.version} ${other.version}`}
            subject={subject}
            newer={shown.version}
            older={other.version}
          />
          <SchemaDiff older={readableSchema(other)} newer={readableSchema(shown)} />
        </>
      )}
    </>
  );
}

function factsOf({ type, id, timestampMs }: SchemaVersionView): string {
  const registered = timestampMs === null ? '' : ` · registered ${formatTime(timestampMs)}`;
  return `${SCHEMA_TYPE_NAMES[type]} · id ${id}${registered}`;
}

function References({ references }: SchemaVersionView): JSX.Element {
  return (
    <p>
      References{' '}
      {references.map(({ name, subject, version }, i) => (
        <span key={name}>
          {i === 0 ? '' : ', '}
          <a href={linkTo('schemas', subject)}>
            <Name text={name} />
          </a>{' '}
          (version {version})
        </span>
      ))}
    </p>
  );
}

type ReadersProps = { readonly subject: string; readonly newer: number; readonly older: number };

/** Shows whether each of two versions can read data written with the other. */
function Readers({ subject, newer, older }: ReadersProps): JSX.Element {
  const path = `${pathOf('schema/comparison', subject)}&newer=${newer}&older=${older}`;
  const { answer, problem } = usePolling(path, () => get<SchemaComparison>(path), EVERY_MS);
  return (
    <>
      <LoadStatus answer={answer} problem={problem} />
      {answer !== null && (
        <ul class="why">
          <CompatibilityResult
            good={`Version ${newer} can read data written with version ${older}.`}
            bad={`Version ${newer} cannot read all data written with version ${older}:`}
            reasons={answer.reasons.newReadsOld}
          />
          <CompatibilityResult
            good={`Version ${older} can read data written with version ${newer}.`}
            bad={`Version ${older} cannot read all data written with version ${newer}:`}
            reasons={answer.reasons.oldReadsNew}
          />
        </ul>
      )}
    </>
  );
}

/** The page of one subject: its versions, the differences between them, and the form for the next version. */
import type { JSX } from 'preact';
import {
  SCHEMA_TYPE_NAMES,
  type SchemaComparison,
  type SchemaVersionView,
  type SubjectView,
} from '../../api-types.ts';
import { get, pathOf } from '../api-client.ts';
import { LoadStatus, Name, PageHeader, Select } from '../components.tsx';
import { HAS_REGISTRY } from '../features.ts';
import { formatCount, formatTime } from '../format.ts';
import { linkTo, type Params, useParams } from '../location.ts';
import { CompatibilityResult, SchemaDiff } from '../schemas/schema-components.tsx';
import {
  CompatibilityButton,
  DeleteSchemaButton,
  NextVersionForm,
} from '../schemas/schema-forms.tsx';
import { readableSchema } from '../schemas/schema-text.ts';
import { usePolling } from '../use-polling.ts';

const EVERY_MS = 5000;

export function SubjectPage({ name }: { readonly name: string }): JSX.Element {
  const path = pathOf('schema', name);
  const { answer, problem, reload } = usePolling(path, () => get<SubjectView>(path), EVERY_MS);
  const params = useParams();
  const showLatest = (): void => {
    params.replace({ version: '', compare: '' });
    reload();
    scrollTo(0, 0);
  };
  const leave = (): void => {
    location.hash = linkTo('schemas');
  };
  const latest = answer?.versions[0];
  const facts =
    answer === null
      ? ''
      : `${answer.compatibility} · ${formatCount(answer.versions.length, 'version')}`;
  return (
    <>
      <PageHeader title={name} up={{ name: 'Schemas', link: linkTo('schemas') }} facts={facts}>
        {answer !== null && HAS_REGISTRY && (
          <CompatibilityButton subject={name} level={answer.compatibility} whenDone={reload} />
        )}
        {answer !== null && HAS_REGISTRY && <DeleteSchemaButton subject={name} whenDone={leave} />}
      </PageHeader>
      <LoadStatus answer={answer} problem={problem} />
      {answer !== null && <Versions {...answer} params={params} whenDeleted={showLatest} />}
      {latest !== undefined && (
        <NextVersionForm
          key={latest.version}
          subject={name}
          latest={latest}
          whenDone={showLatest}
        />
      )}
    </>
  );
}

type VersionsProps = SubjectView & { readonly params: Params; readonly whenDeleted: () => void };

/** Shows a version with its differences from another. By default, the latest is compared with the one before it. */
function Versions({ subject, versions, params, whenDeleted }: VersionsProps): JSX.Element {
  const find = (version: string): SchemaVersionView | undefined =>
    versions.find((it) => String(it.version) === version);
  const shown = find(params.get('version')) ?? versions[0]!;
  const compare = params.get('compare');
  const other = compare === '' ? versions[versions.indexOf(shown) + 1] : find(compare);
  const choices = versions.map(({ version }) => [`${version}`, `${version}`] as const);
  return (
    <>
      <div class="bar">
        <div class="tools">
          <Select
            label="Version"
            value={String(shown.version)}
            choices={choices}
            onChange={(version) => params.push({ version, compare: '' })}
          />
          <Select
            label="Compared with"
            value={String(other?.version ?? 'none')}
            choices={[['none', 'none'], ...choices.filter(([it]) => it !== String(shown.version))]}
            onChange={(version) => params.push({ compare: version })}
          />
        </div>
        {HAS_REGISTRY && versions.length > 1 && (
          <DeleteSchemaButton subject={subject} version={shown.version} whenDone={whenDeleted} />
        )}
      </div>
      <p class="facts">{factsOf(shown)}</p>
      {shown.references.length > 0 && <References {...shown} />}
      {other === undefined ? (
        <pre class="text">{readableSchema(shown)}</pre>
      ) : (
        <>
          <Readers subject={subject} newer={shown.version} older={other.version} />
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

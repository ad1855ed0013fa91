/** The list of subjects of the schema registry. */
import type { JSX } from 'preact';
import { SCHEMA_TYPE_NAMES, type SubjectList, type SubjectSummary } from '../../api-types.ts';
import { get } from '../api-client.ts';
import { DialogButton } from '../changes/dialog.tsx';
import { Name, PageHeader } from '../components.tsx';
import { HAS_REGISTRY } from '../features.ts';
import { formatNumber } from '../format.ts';
import { type Column, ListView, useList } from '../lists/list.tsx';
import { linkTo } from '../location.ts';
import { NewSubjectDialog, RegistryAdvice } from '../schemas/schema-forms.tsx';

const EVERY_MS = 5000;

const COLUMNS: readonly Column<SubjectSummary>[] = [
  { id: 'name', name: 'Subject', kind: 'text', sortValue: (it) => it.subject },
  { id: 'type', name: 'Type', kind: 'text', sortValue: (it) => it.type },
  { id: 'compatibility', name: 'Compatibility', kind: 'text', sortValue: (it) => it.compatibility },
  { id: 'version', name: 'Version', kind: 'number', sortValue: (it) => it.version },
  { id: 'id', name: 'Id', kind: 'number', sortValue: (it) => it.id },
];

export function SchemasPage(): JSX.Element {
  const list = useList({
    columns: COLUMNS,
    everyMs: EVERY_MS,
    load: async (query) => {
      const { subjects, count } = await get<SubjectList>('/console/api/schemas', query);
      return { rows: subjects, count };
    },
  });
  return (
    <>
      <PageHeader title="Schemas">
        {HAS_REGISTRY && (
          <DialogButton name="New schema" isMain>
            <NewSubjectDialog />
          </DialogButton>
        )}
      </PageHeader>
      <ListView
        list={list}
        label="Schemas"
        noun="subject"
        empty={HAS_REGISTRY ? 'No schemas yet.' : <FirstSteps />}
        row={({ subject, type, compatibility, version, id }) => (
          <tr key={subject}>
            <td class="name">
              <a href={linkTo('schemas', subject)}>
                <Name text={subject} />
              </a>
            </td>
            <td>{SCHEMA_TYPE_NAMES[type]}</td>
            <td>{compatibility}</td>
            <td class="number">{formatNumber(version)}</td>
            <td class="number">{id}</td>
          </tr>
        )}
      />
    </>
  );
}

function FirstSteps(): JSX.Element {
  return (
    <>
      No schemas are stored in this cluster. To register one, <RegistryAdvice />.
    </>
  );
}

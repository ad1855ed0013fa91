/** The dialog that exports all matching records. The browser writes the server's stream straight to a file. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { Download, RecordRequest } from '../../api-types.ts';
import { ask } from '../api-client.ts';
import { Dialog } from '../changes/dialog.tsx';
import { type Choices, Select } from '../components.tsx';
import { formatTime } from '../format.ts';

const FORMATS: Choices = [
  ['csv', 'CSV, for spreadsheets'],
  ['json', 'JSON lines, decoded'],
  ['exact', 'JSON lines, exact'],
];
const NOTES: Readonly<Record<string, string>> = {
  csv: 'This is not an exact copy: data is decoded, and a cell that begins like a formula gets an apostrophe.',
  json: 'Data with a schema or a chosen decoder is written as the page shows it, not as it is stored.',
  exact: 'The file keeps every byte. To import it, run odradek produce TOPIC --json-input.',
};

export function ExportDialog({ request }: { readonly request: RecordRequest }): JSX.Element {
  const [format, setFormat] = useState('csv');
  const download = async (): Promise<null> => {
    const body = { ...request, format };
    const link = document.createElement('a');
    link.href = (await ask<Download>('/console/api/records/export', body)).url;
    link.download = '';
    link.click();
    return null;
  };
  return (
    <Dialog title={`Export ${request.topic}`} action="Download" work={download}>
      <p>The file contains {scopeOf(request)}, not only this page. Nothing is truncated.</p>
      <Select label="Format" value={format} choices={FORMATS} onChange={setFormat} />
      <p class="dim">{NOTES[format]}</p>
    </Dialog>
  );
}

export function scopeOf({
  partition,
  search,
  filter,
  offset,
  time: timeMs,
}: RecordRequest): string {
  const conditions = [
    search && `contains “${search}”`,
    filter?.trim() && `matches ${filter}`,
  ].filter(Boolean);
  return [
    'every record',
    partition === undefined ? 'of the topic' : `of partition ${partition}`,
    ...(offset === undefined ? [] : [`from offset ${offset}`]),
    ...(timeMs === undefined ? [] : [`since ${formatTime(timeMs)}`]),
    ...(conditions.length === 0 ? [] : [`that ${conditions.join(' and ')}`]),
  ].join(' ');
}

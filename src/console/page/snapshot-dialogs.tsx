/** The dialogs that restore and delete a snapshot of a test broker. */
import type { JSX } from 'preact';
import { callApi, get } from './api-client.ts';
import { Dialog } from './changes/dialog.tsx';
import type { Target } from './changes/target.ts';
import { formatTime } from './format.ts';

export type Snapshot = { readonly id: number; readonly timestamp: number };

type Props = { readonly snapshot: Snapshot };

export async function listSnapshots(): Promise<readonly Snapshot[]> {
  return (await get<{ readonly items: readonly Snapshot[] }>('/testing/snapshots')).items;
}

function targetOf(snapshot: Snapshot): Target<readonly Snapshot[]> {
  return {
    name: `snapshot ${snapshot.id}`,
    seen: [snapshot],
    read: listSnapshots,
    identity: (all) => all.find(({ id }) => id === snapshot.id)?.timestamp,
  };
}

export function RestoreSnapshotDialog({ snapshot }: Props): JSX.Element {
  const { id, timestamp } = snapshot;
  const restore = async (): Promise<string> => {
    await callApi('POST', `/testing/snapshots/${id}`);
    return `Restored snapshot ${id}`;
  };
  return (
    <Dialog
      title={`Restore snapshot ${id}?`}
      action={`Restore snapshot ${id}`}
      isDangerous
      target={targetOf(snapshot)}
      work={restore}
    >
      <p>
        All topics, records and offsets return to their state of {formatTime(timestamp)}. Every
        later change is lost, unless another snapshot has it.
      </p>
    </Dialog>
  );
}

export function DeleteSnapshotDialog({ snapshot }: Props): JSX.Element {
  const { id, timestamp } = snapshot;
  const remove = async (): Promise<string> => {
    await callApi('DELETE', `/testing/snapshots/${id}`);
    return `Deleted snapshot ${id}`;
  };
  return (
    <Dialog
      title={`Delete snapshot ${id}?`}
      action={`Delete snapshot ${id}`}
      isDangerous
      target={targetOf(snapshot)}
      work={remove}
    >
      <p>
        This permanently deletes the snapshot of {formatTime(timestamp)}. The current topics and
        records are kept.
      </p>
    </Dialog>
  );
}

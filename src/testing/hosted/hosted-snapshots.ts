/** The snapshots of a hosted broker, which stay in its host. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { downloadSnapshot } from '../api/download-snapshot.ts';
import type { Snapshot } from '../snapshots/snapshot-type.ts';
import type { BrokerApi } from './broker-api.ts';
import type { HostedBroker, HostedSnapshot } from './hosted-types.ts';

export function hostedSnapshots(api: BrokerApi): Pick<HostedBroker, 'snapshot' | 'restore'> {
  const ids = new WeakMap<Snapshot, number>();
  return {
    snapshot: async () => {
      const { id } = await api.call('POST /testing/snapshots');
      const snapshot: HostedSnapshot = {
        save: async (directory) => void (await downloadSnapshot(api, id, directory)),
        delete: () => api.call('DELETE /testing/snapshots/:id', { id }),
      };
      ids.set(snapshot, id);
      return snapshot;
    },
    restore: async (snapshot) => {
      const id = ids.get(snapshot);
      if (id === undefined)
        throw new TypeError(
          'the snapshot was not taken of this broker: pass it to the option from instead',
        );
      await api.call('POST /testing/snapshots/:id', { id });
    },
  };
}

/** Calls `start` with the arguments for the option `from`. A snapshot reaches the host through a temporary directory. */
export async function startFrom<Result>(
  from: Snapshot | string | undefined,
  start: (args: readonly string[]) => Promise<Result>,
): Promise<Result> {
  if (from === undefined) return start([]);
  if (typeof from === 'string') return start([`--from=${resolve(from)}`]);
  if (typeof from?.save !== 'function')
    throw new TypeError('startHostedBroker: from must be a string or a snapshot');
  const directory = await mkdtemp(join(tmpdir(), 'odradek-'));
  try {
    await from.save(directory);
    return await startFrom(directory, start);
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

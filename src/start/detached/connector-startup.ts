/** Connect is ready before its tasks have started. `--detach` waits for them, so that it can print their errors too. */

import type { Login } from '../../client/caller-authorization.ts';
import { ServiceClient } from '../../http/service-client.ts';
import { readUserPem } from '../../platform/files/user-file.ts';
import { nowMs } from '../../platform/real-time.ts';
import { sleep } from '../../platform/timers.ts';

type Instance = { readonly state: string };
type Status = { readonly connector: Instance; readonly tasks: readonly Instance[] };

const WAIT_MS = 5000;
const POLL_MS = 50;

/** Resolves to true when every task runs or has failed, and to false if that takes too long or Connect does not tell. */
export async function awaitConnectors(
  url: string,
  login: Login | undefined,
  caFile: string | undefined,
): Promise<boolean> {
  const ca = caFile === undefined ? undefined : readUserPem(caFile);
  const client = new ServiceClient(
    { name: 'Connect worker', mediaType: 'application/json' },
    { url, login, loginHint: 'specify --user', ca, timeoutMs: WAIT_MS },
  );
  const get = async (path: string): Promise<unknown> => (await client.send('GET', path, null)).json;
  try {
    const names = (await get('/connectors')) as string[];
    for (const endMs = nowMs() + WAIT_MS; nowMs() < endMs; await sleep(POLL_MS)) {
      const all = (await get('/connectors?expand=status')) as Record<string, { status?: Status }>;
      if (names.every((name) => hasStarted(all[name]?.status))) return true;
    }
  } catch {
    // The broker is running whatever Connect responds, so the command must still print its addresses.
  }
  return false;
}

function hasStarted(status: Status | undefined): boolean {
  if (status === undefined) return false;
  const { connector, tasks } = status;
  if (connector.state === 'RUNNING' && tasks.length === 0) return false;
  return [connector, ...tasks].every(
    ({ state }) => state !== 'UNASSIGNED' && state !== 'RESTARTING',
  );
}

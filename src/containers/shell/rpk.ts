/** Redpanda's `rpk` in a replaced container. It starts the broker, or passes the command to the part that imitates it. */
import { REDPANDA_CONFIG_FILE } from '../image/redpanda-options.ts';
import { type Process, runServer, startupOf } from './process.ts';
import { runRpkAdmin } from './rpk-admin.ts';
import { createRpkUser } from './rpk-login.ts';
import { runRpkTool } from './tools.ts';

const POLL_MS = 100;

export async function rpk(args: readonly string[], process: Process): Promise<number> {
  if (args[0] !== 'redpanda' || args[1] !== 'start')
    return (
      (await createRpkUser(args, process)) ??
      runRpkAdmin(args, process) ??
      runRpkTool(args, process)
    );
  const { files } = process.machine;
  // The Node.js module copies its start script in first, and redpanda.yaml with the advertised port second.
  if (files.has('/testcontainers_start.sh') && !args.join().includes('--advertise-kafka-addr'))
    while (!files.has(REDPANDA_CONFIG_FILE)) {
      await startupOf(process).idle(POLL_MS);
      process.signal.throwIfAborted();
    }
  return runServer({ redpandaFlags: args.slice(2) }, process);
}

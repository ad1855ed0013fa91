/** A process of the interpreter in a replaced container, which also reaches the servers of its stack. */

import { RefusalError } from '../../interpreter/errors.ts';
import type * as Interpreter from '../../interpreter/process.ts';
import type { Endpoint, KafkaAccess, Machine, ServerCall, Startup } from './machine.ts';

export type Process = Omit<Interpreter.Process, 'machine' | 'startup'> & {
  readonly machine: Machine;
  readonly startup: Startup | null;
  /** Learns of a change that an HTTP server has refused. `curl` exits with 0 then, unless it has `--fail`. */
  readonly onRefusal?: (text: string) => void;
  /** Learns of the topics that a client may create, before the client runs. */
  readonly onTopicUse?: (use: TopicUse) => void;
  readonly supervisor?: Supervisor | undefined;
};

export type TopicUse = {
  readonly names: readonly string[];
  /** Undefined behind a REST proxy or a forwarder. */
  readonly kafka: KafkaAccess | undefined;
  /** Whether the client creates the topics or produces to them. Any other client can only cause an automatic creation. */
  readonly isWrite: boolean;
};

/** Is called in place of each program other than a shell. `words` include its name, and `run` runs it as usual. */
export type Supervisor = (
  words: readonly string[],
  process: Process,
  run: Program,
) => Promise<number>;

export type Program = (args: readonly string[], process: Process) => number | Promise<number>;

type Reach = { readonly machine: Pick<Machine, 'resolve'> };

export function isListening(host: string, port: string, process: Reach): boolean {
  return findEndpoint(host, port, process) !== null;
}

/** Returns null for a closed port, and refuses a host outside the stack. */
export function findEndpoint(host: string, port: string, { machine }: Reach): Endpoint | null {
  const endpoint = machine.resolve(host, Number(port));
  if (endpoint === 'unknown') throw new RefusalError(`it connects to the host ${host}`);
  return endpoint === 'closed' ? null : endpoint;
}

/** Refuses a process that is not the container's start script. */
export function startupOf({ startup }: Process): Startup {
  if (startup !== null) return startup;
  throw new RefusalError('it formats or starts a broker outside of the start script');
}

/** Runs the container's server with the variables of the process, and resolves when it has stopped. */
export async function runServer(
  call: Omit<ServerCall, 'variables'>,
  process: Process,
): Promise<number> {
  await startupOf(process).runServer({ ...call, variables: process.environment });
  return 0;
}

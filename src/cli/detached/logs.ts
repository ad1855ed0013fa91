/** Implements `odradek logs`. */

import { closeSync, existsSync, openSync } from 'node:fs';
import { StringDecoder } from 'node:string_decoder';
import { UserError } from '../../base/user-error.ts';
import { sleep } from '../../platform/timers.ts';
import { logPath } from '../../start/detached/control-files.ts';
import { keptLogPath, readChunk, startOfLastLines } from '../../start/detached/log-files.ts';
import { choiceError, noBrokerError, select, withSurvey } from '../../start/detached/survey.ts';
import { projectDirectories } from '../../start/project/project-directories.ts';
import { forRunner, type OutputOptions, printNote, writeOut } from '../output.ts';
import { readableLine } from '../start/log-lines.ts';

type LogsOptions = OutputOptions & { readonly follow?: boolean; readonly tail?: number };

const POLL_MS = 100;

/** Prints the log of the broker on `port`, or of this project's broker, even if that has exited. */
export function printLogs(port: number | undefined, options: LogsOptions): Promise<void> {
  return withSurvey(printNote, async ({ running }) => {
    const chosen = select(running, port);
    if (chosen.length > 1)
      throw choiceError('this project has several brokers: pass a port', chosen);
    const [broker] = chosen;
    if (broker !== undefined) {
      const mayGrow = (): boolean => options.follow === true && !broker.socket.closed;
      return printLog(logPath(broker.status.pid), options, mayGrow);
    }
    const kept = projectDirectories(process.cwd()).map(keptLogPath).find(existsSync);
    if (port !== undefined || kept === undefined) throw noBrokerError(running, port);
    printNote(
      'odradek: this project has no running detached broker: showing the log of the last one that started successfully',
    );
    return printLog(kept, options, () => false);
  });
}

async function printLog(
  path: string,
  { tail, json }: LogsOptions,
  mayGrow: () => boolean,
): Promise<void> {
  if (!existsSync(path)) throw new UserError(`the log has been removed: ${path}`);
  const file = openSync(path, 'r');
  const decoder = new StringDecoder();
  const print = (lines: readonly string[]): Promise<void> =>
    writeOut(
      Buffer.from(
        lines.map((it) => `${json === true ? it : forRunner(readableLine(it))}\n`).join(''),
      ),
    );
  let position = tail === undefined ? 0 : startOfLastLines(file, tail);
  let unfinished = '';
  try {
    for (;;) {
      const chunk = readChunk(file, position);
      if (chunk.length === 0) {
        if (!mayGrow()) break;
        await sleep(POLL_MS);
        continue;
      }
      position += chunk.length;
      const lines = (unfinished + decoder.write(chunk)).split('\n');
      unfinished = lines.pop()!;
      await print(lines);
    }
    if (unfinished !== '') await print([unfinished]);
  } finally {
    closeSync(file);
  }
}

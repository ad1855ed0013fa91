/** Implements `odradek status`. */
import { addressesOf, bootstrapServersOf } from '../../start/addresses.ts';
import { type DetachedStatus, logPath } from '../../start/detached/control-files.ts';
import { noBrokerError, select, withSurvey } from '../../start/detached/survey.ts';
import { type OutputOptions, printJson, printLine, printNote, printTable } from '../output.ts';

/** Lists the detached brokers, or the one on `port`. Fails if there is none, so that scripts can test for one. */
export function printStatus(port: number | undefined, { json }: OutputOptions): Promise<void> {
  return withSurvey(printNote, async ({ running, crashed }) => {
    for (const pid of crashed)
      printNote(`odradek: process ${pid} has failed or was killed: see ${logPath(pid)}`);
    const found = (port === undefined ? running : select(running, port)).map((it) => it.status);
    if (json === true) printJson(found.map(statusJson));
    if (found.length === 0) throw noBrokerError(running, port);
    if (json === true) return;
    printTable(['BOOTSTRAP SERVERS', 'PID', 'DATA', 'DIRECTORY', 'LOG'], found.map(statusRow));
    for (const status of found) {
      const lines = otherAddresses(status).map((line) => `\n  ${line}`);
      if (lines.length > 0) printLine(`\nProcess ${status.pid}:${lines.join('')}`);
    }
  });
}

function otherAddresses({
  adminUrl,
  memberAdminUrls = [],
  consoleUrl,
  caFile,
  lines,
  startupLines = [],
}: DetachedStatus): string[] {
  const isLasting = (line: string): boolean => !startupLines.includes(line);
  return [
    ...(adminUrl === null ? memberAdminUrls : [adminUrl]).map((url) => `admin on ${url}`),
    ...(consoleUrl === null ? [] : [`console on ${consoleUrl}`]),
    ...lines.filter(isLasting).map((line) => line.replace(/^odradek: /, '')),
    ...(caFile === undefined ? [] : [`CA certificate in ${caFile}`]),
  ];
}

function statusJson(status: DetachedStatus): object {
  const { dataDirs, directory, startedAt, pid } = status;
  // A broker's process id at startup may belong to another process by now.
  const brokers = status.brokers.map(({ pid: _pid, ...broker }) => broker);
  return {
    ...addressesOf({ ...status, brokers }),
    dataDirs,
    directory,
    startedAt,
    logFile: logPath(pid),
  };
}

function statusRow({ brokers, pid, dataDirs, directory }: DetachedStatus): (string | number)[] {
  return [
    bootstrapServersOf(brokers),
    pid,
    dataDirs?.join(', ') ?? 'memory',
    directory,
    logPath(pid),
  ];
}

/** Discards the records that the replaced broker would have lost by now. Only `odradek compose` sets these variables. */
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import type { Environment } from '../../../platform/config/config-sources.ts';

/** The records of any other generation are discarded. */
export const GENERATION_VARIABLE = 'ODRADEK_DATA_GENERATION';
/** If it is set, the records are discarded when the same container starts again. */
export const VOLATILE_VARIABLE = 'ODRADEK_DATA_VOLATILE';
/** This file lies in the container's own layer, so a new container lacks it. */
const START_FILE = '/var/tmp/odradek-start';
/** The index of `starttime` among the fields that follow the program's name. */
const START_TIME_FIELD = 19;

export function discardExpiredRecords(variables: Environment, note: (text: string) => void): void {
  const { ODRADEK_LOG_DIR: directory, [GENERATION_VARIABLE]: generation } = variables;
  if (!directory) return;
  const discard = (reason: string): void => {
    if (!existsSync(directory)) return;
    // A broker must never open a part of the records.
    rmSync(`${directory}.expired`, { recursive: true, force: true });
    renameSync(directory, `${directory}.expired`);
    rmSync(`${directory}.expired`, { recursive: true });
    note(`the broker starts without its earlier records, as Kafka would ${reason}`);
  };
  const generationFile = `${directory}.generation`;
  if (generation && readIfPresent(generationFile) !== generation) {
    discard('in a new container');
    writeFileSync(generationFile, generation, { flush: true });
  }
  if (!variables[VOLATILE_VARIABLE]) return;
  const start = readFileSync('/proc/1/stat', 'utf8').split(') ').at(-1)!.split(' ')[
    START_TIME_FIELD
  ]!;
  if ((readIfPresent(START_FILE) || start) !== start) discard('after a restart');
  try {
    writeFileSync(START_FILE, start);
  } catch {
    note(`the records survive a restart, unlike Kafka's, because ${START_FILE} cannot be written`);
  }
}

function readIfPresent(path: string): string {
  return existsSync(path) ? readFileSync(path, 'utf8') : '';
}

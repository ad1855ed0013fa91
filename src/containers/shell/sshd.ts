/** The two commands with which older libraries start `testcontainers/sshd`. They later became the image's own. */
import { unsupported } from '../../interpreter/process.ts';
import { matchArgs } from '../../interpreter/utilities.ts';
import { type Process, runServer } from './process.ts';

export function chpasswd(
  _args: readonly string[],
  { machine, environment, input }: Process,
): number {
  if (
    machine.image.program === 'sshd' &&
    input().toString() === `root:${environment.get('PASSWORD')}\n`
  )
    return 0;
  throw unsupported('chpasswd');
}

export function sshd(args: readonly string[], process: Process): Promise<number> {
  if (process.machine.image.program !== 'sshd') throw unsupported('sshd');
  matchArgs('sshd', /^-D(?: -o (?:\w+=yes|AddressFamily=inet|\w+Algorithms=\+\S+))*$/, args);
  return runServer({}, process);
}

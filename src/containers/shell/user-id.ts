/** `id` and `whoami`. The container's files have no permissions, so its user has no other effect. */

import { unsupported } from '../../interpreter/process.ts';
import { matchArgs, print } from '../../interpreter/utilities.ts';
import type { Machine } from './machine.ts';
import type { Process } from './process.ts';

type Owner = Pick<Machine, 'image' | 'user'>;

type Account = {
  readonly name?: string;
  readonly uid: number;
  readonly gid: number;
  readonly home: string;
};

const ROOT: Account = { name: 'root', uid: 0, gid: 0, home: '/root' };
const ACCOUNTS: readonly (readonly [image: RegExp, Account])[] = [
  [
    /confluentinc\/(?!.*:[3-5]\.)|apache\//,
    { name: 'appuser', uid: 1000, gid: 1000, home: '/home/appuser' },
  ],
  [/bitnami|soldevelo/, { uid: 1001, gid: 0, home: '/' }],
  [/redpanda/, { name: 'redpanda', uid: 101, gid: 101, home: '/var/lib/redpanda' }],
];

/** Returns the container's user. An id is NaN if only the real image knows its name. */
export function accountOf(machine: Owner): Account {
  const [owner, group] = machine.user.split(':');
  const account = owner
    ? (findAccount(owner, machine) ?? { uid: Number(owner), gid: 0, home: '/' })
    : imageAccountOf(machine);
  return group ? { ...account, gid: findAccount(group, machine)?.uid ?? Number(group) } : account;
}

function imageAccountOf({ image }: Owner): Account {
  return ACCOUNTS.find(([it]) => it.test(image.name))?.[1] ?? ROOT;
}

function findAccount(text: string | number, machine: Owner): Account | undefined {
  return [ROOT, imageAccountOf(machine)].find((it) => it.name === text || it.uid === Number(text));
}

export function id(args: readonly string[], process: Process): number {
  const [flag] = matchArgs('id', /^(?:-(u|g|un|nu))?$/, args);
  const { machine } = process;
  const { uid, gid, name } = accountOf(machine);
  if (Number.isNaN(uid + gid)) throw unsupported(`id of ${machine.user}`);
  if (flag === 'u' || flag === 'g') return print([String(flag === 'u' ? uid : gid)], process);
  if (flag !== undefined)
    return print([name ?? String(uid)], process) || Number(name === undefined);
  const shown = (number: number): string => {
    const known = findAccount(number, machine)?.name;
    return known === undefined ? String(number) : `${number}(${known})`;
  };
  return print([`uid=${shown(uid)} gid=${shown(gid)} groups=${shown(gid)}`], process);
}

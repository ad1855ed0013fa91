/**
 * The calls with which a process changes files and sends responses, and what POSIX says that a power loss keeps of them:
 * a write is durable after an fsync of the file that began later, and a name after such an fsync of its directory.
 */
import { dirname, resolve } from 'node:path';

export type Call =
  | { readonly kind: 'create' | 'write' | 'remove'; readonly path: string }
  | { readonly kind: 'rename'; readonly from: string; readonly path: string }
  | { readonly kind: 'syncBegin'; readonly id: number; readonly path: string }
  | { readonly kind: 'syncEnd'; readonly id: number }
  /** A write to a socket. Bytes 4 to 7 of a response are its correlation id. */
  | { readonly kind: 'send'; readonly correlationId: number };

/** A file or directory. Each number is the index of a call, or -1. */
type Inode = { namedAt: number; writtenAt: number; syncedAt: number; isRenamedUnsynced: boolean };

/** The state of the files after some calls. Whatever the calls have not created counts as durable. */
export class FileStates {
  private readonly inodes: Map<string, Inode> = new Map();

  constructor(calls: readonly Call[]) {
    const running = new Map<number, { inode: Inode; at: number }>();
    for (const [at, call] of calls.entries()) {
      if (call.kind === 'send') continue;
      if (call.kind === 'syncEnd') {
        const { inode, at: begunAt } = running.get(call.id)!;
        inode.syncedAt = Math.max(inode.syncedAt, begunAt);
        continue;
      }
      const path = resolve(call.path);
      if (call.kind === 'syncBegin') running.set(call.id, { inode: this.get(path), at });
      else if (call.kind === 'write') this.get(path).writtenAt = at;
      else if (call.kind === 'remove') this.inodes.delete(path);
      else if (call.kind === 'rename') this.rename(resolve(call.from), path, at);
      else if (!this.inodes.has(path)) this.get(path).namedAt = at;
    }
  }

  /** Returns the index of the last write to the file, or -1. */
  writtenAt(path: string): number {
    return this.inodes.get(path)?.writtenAt ?? -1;
  }

  /** Returns why a power loss could damage or remove the file, or null if it could not. */
  findRisk(path: string): string | null {
    const { writtenAt, syncedAt, isRenamedUnsynced } = this.get(path);
    if (writtenAt < 0) return `${path} was never written`;
    if (syncedAt < writtenAt) return `${path} was not fsynced after its last write`;
    if (isRenamedUnsynced) return `${path} replaced its predecessor before its fsync`;
    // Windows cannot fsync a directory.
    if (process.platform === 'win32') return null;
    for (let entry = path; dirname(entry) !== entry; entry = dirname(entry)) {
      if (this.get(dirname(entry)).syncedAt < this.get(entry).namedAt)
        return `the directory of ${entry} was not fsynced after its creation`;
    }
    return null;
  }

  /** Returns whether the file's content has been fsynced, which is enough for a file that recovery can do without. */
  isSynced(path: string): boolean {
    const { writtenAt, syncedAt } = this.get(path);
    return syncedAt > writtenAt;
  }

  private rename(from: string, path: string, at: number): void {
    const inode = this.get(from);
    this.inodes.delete(from);
    this.inodes.set(path, inode);
    inode.namedAt = at;
    inode.isRenamedUnsynced = inode.syncedAt < inode.writtenAt;
  }

  private get(path: string): Inode {
    const unchanged = { namedAt: -1, writtenAt: -1, syncedAt: -1, isRenamedUnsynced: false };
    if (!this.inodes.has(path)) this.inodes.set(path, unchanged);
    return this.inodes.get(path)!;
  }
}

/** The options with which strace writes what `parseStrace` reads. */
export const STRACE_OPTIONS: readonly string[] = [
  ...['--follow-forks', '--seccomp-bpf', '--decode-fds=path', '-xx', '--string-limit=8', '-qq'],
  '--trace=/^(openat|mkdir.*|rename.*|unlink.*|p?writev?(64|2)?|ftruncate|fsync|fdatasync|sendmsg)$',
];

export function parseStrace(lines: readonly string[]): Call[] {
  const calls: Call[] = [];
  const unfinished = new Map<number, string>();
  for (const line of lines) {
    const [, thread, resumed, rest] = /^(\d+) +(<\.\.\. \w+ resumed>)?(.*)/.exec(line)!;
    const id = Number(thread);
    const text = resumed === undefined ? rest! : unfinished.get(id)! + rest;
    const name = text.slice(0, text.indexOf('('));
    const bytesOf = (hex = ''): Buffer => Buffer.from(hex.replaceAll('\\x', ''), 'hex');
    const file = String(bytesOf(/^\w+\(\d+<(.*?)>/.exec(text)?.[1]));
    const [first, second] = [...text.matchAll(/"(.*?)"/g)].map(([, hex]) => bytesOf(hex));
    const isSync = name.endsWith('sync');
    const isSend = file.startsWith('socket:');
    // An fsync covers only what precedes its start, and a response may arrive before its call returns.
    if (resumed === undefined && isSync) calls.push({ kind: 'syncBegin', id, path: file });
    if (resumed === undefined && isSend && first?.length === 8)
      calls.push({ kind: 'send', correlationId: first.readInt32BE(4) });
    if (text.endsWith('<unfinished ...>')) unfinished.set(id, text);
    if (isSend || !/\) += \d[^=]*$/.test(text)) continue;
    const path = String(first);
    if (isSync) calls.push({ kind: 'syncEnd', id });
    else if (name.startsWith('rename'))
      calls.push({ kind: 'rename', from: path, path: `${second}` });
    else if (name.startsWith('unlink')) calls.push({ kind: 'remove', path });
    else if (name.startsWith('mkdir') || text.includes('O_CREAT'))
      calls.push({ kind: 'create', path });
    else if (name !== 'openat') calls.push({ kind: 'write', path: file });
  }
  return calls;
}

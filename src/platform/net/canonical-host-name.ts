/**
 * Finds this machine's canonical host name, for listeners without a host (Java's InetAddress.getCanonicalHostName).
 * Other hosts cannot resolve a Kubernetes pod's short host name; `/etc/hosts` lists the fully qualified name before it.
 */
import { readFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { orElse } from '../../base/or-else.ts';

const HOSTS_FILE = '/etc/hosts';

export function canonicalHostName(): string {
  const name = hostname();
  return orElse(() => canonicalNameIn(readFileSync(HOSTS_FILE, 'utf8'), name), name);
}

/**
 * Returns the canonical name for `name` in a hosts file. Unlike Java, it ignores loopback entries, which are useless to
 * other hosts.
 */
export function canonicalNameIn(hosts: string, name: string): string {
  for (const line of hosts.split('\n')) {
    const [address = '', canonical = '', ...aliases] = line.replace(/#.*/, '').trim().split(/\s+/);
    const isLoopback = address.startsWith('127.') || address === '::1';
    if (!isLoopback && aliases.includes(name)) return canonical;
  }
  return name;
}

/** The names of the directories in a stack's data directory. */

/** Returns the directory's name for a single broker's container, or for a `clusterName`. */
export function dataDirName(name: string): string {
  return name.replace(/[^\w-]/g, '_');
}

/** A cluster is named after its first controller or ZooKeeper server. */
export function clusterName(firstPeer: string, chroot: string): string {
  return `cluster-${firstPeer}${chroot}`;
}

/** Returns the directories that may be named after a container, given the ZooKeeper chroots that its stack uses. */
export function dataDirNames(container: string, chroots: readonly string[]): string[] {
  return [container, ...['', ...chroots].map((it) => clusterName(container, it))].map(dataDirName);
}

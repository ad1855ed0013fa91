/** ZooKeeper's programs in a replaced container, whose ZooKeeper is only a stand-in. */
import { matchArgs } from '../../interpreter/utilities.ts';
import { parseZookeeperConnect } from '../image/server-list.ts';
import { isListening, type Process, runServer } from './process.ts';

/** In a broker's container it does nothing, because the stand-in starts with the broker. */
export function zookeeperServerStart(
  _args: readonly string[],
  process: Process,
): number | Promise<number> {
  return process.machine.image.kind === 'zookeeper' ? runServer({}, process) : 0;
}

export function zkServer(args: readonly string[], process: Process): number | Promise<number> {
  const [action] = matchArgs('zkServer.sh', /^(status|start-foreground)$/, args);
  if (action !== 'status') return runServer({}, process);
  process.out('Mode: standalone\n');
  return Number(process.machine.openPorts().length === 0);
}

/** Lists the brokers, for suites that wait for a cluster, or the root, for health checks. */
export function zookeeperShell(args: readonly string[], process: Process): number {
  const [zookeeper = '', brokers] = matchArgs(
    'zookeeper-shell',
    /^(\S+) ls \/(brokers\/ids)?$/,
    args,
  );
  if (
    !parseZookeeperConnect(zookeeper).servers.some(({ host, port }) =>
      isListening(host, String(port), process),
    )
  )
    return 1;
  const ids = process.machine.listenersBehind(zookeeper).map((it) => it.kafka!.nodeId);
  const names = brokers
    ? [...new Set(ids)].sort((a, b) => a - b)
    : [...(ids.length > 0 ? ['brokers'] : []), 'zookeeper'];
  process.out(`Connecting to ${zookeeper}\n[${names.join(', ')}]\n`);
  return 0;
}

/** Stands in for a ZooKeeper that only brokers use. It passes the checks that wait for it, and refuses a real client. */
import { createServer, type Socket } from 'node:net';
import { listenOn, portOf } from '../../../platform/net/listen.ts';
import type { HostAndPort } from '../../../protocol/config/endpoints.ts';
import type { Warn } from '../../image/container-files.ts';
import { zookeeperReadyLines } from '../../image/ready-log-lines.ts';
import { ZOOKEEPER_PORT } from '../../image/server-list.ts';
import type { Properties } from '../../shell/machine.ts';
import type { Server } from '../server.ts';

const PORT_VARIABLES: readonly string[] = ['ZOOKEEPER_CLIENT_PORT', 'ZOO_PORT_NUMBER', 'ZOO_PORT'];
const STATUS = 'Zookeeper version: none, replaced by Odradek\nMode: standalone\n';
/** The responses to the four-letter words of health checks. */
const RESPONSES: Properties = new Map(
  Object.entries({
    ruok: 'imok',
    isro: 'rw',
    srvr: STATUS,
    stat: STATUS,
    mntr: 'zk_server_state\tstandalone\n',
  }),
);
const WORD_BYTES = 4;
const REFUSAL =
  'a ZooKeeper client was refused: Odradek needs no ZooKeeper and runs none, so this client needs Docker';

export function zookeeperPortOf(variables: Properties): number {
  return PORT_VARIABLES.map((name) => Number(variables.get(name))).find(Boolean) ?? ZOOKEEPER_PORT;
}

/** `port` is the port in the container, and `address` the one to bind. */
export async function startZookeeper(
  port: number,
  warn: Warn,
  address: HostAndPort = { host: '127.0.0.1', port: 0 },
): Promise<Server> {
  const server = createServer((socket) => respond(socket, warn));
  await listenOn(address, () => server);
  return {
    title: 'a ZooKeeper that only brokers can use',
    endpoints: new Map([[port, { kind: 'zookeeper', port: portOf(server) }]]),
    readyLines: zookeeperReadyLines(port),
    stop: async () => void server.close(),
  };
}

function respond(socket: Socket, warn: Warn): void {
  let received = '';
  socket
    .on('error', () => {})
    .on('data', (chunk: Buffer) => {
      if (socket.writableEnded) return;
      received += chunk.toString('latin1');
      if (received.length < WORD_BYTES) return;
      const response = RESPONSES.get(received.slice(0, WORD_BYTES));
      if (response === undefined) warn(REFUSAL);
      socket.end(response ?? `${REFUSAL}\n`);
    });
}

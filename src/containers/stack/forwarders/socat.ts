/** `socat TCP-LISTEN:PORT,fork TCP:HOST:PORT`, whose target is another container of the stack. */
import { connect } from 'node:net';
import { RefusalError } from '../../../interpreter/errors.ts';
import type { HostAndPort } from '../../../protocol/config/endpoints.ts';
import { type ContainerPorts, NO_SERVER, SOCKET_OPTIONS } from '../container-ports.ts';
import { mayGetNeighbors, refuseOutside, type ServerContext } from '../server.ts';
import { splice } from '../splice.ts';

/** The target may start later, because a broker must first know the port that it advertises. */
export async function startSocat(
  inner: number,
  { host, port }: HostAndPort,
  ports: ContainerPorts,
  context: ServerContext,
): Promise<void> {
  const { container, network, signal, warn } = context;
  refuseOutside(context, host);
  const located = network.locate(container, host, port);
  if (located === null || (located === undefined && !mayGetNeighbors(context)))
    throw new RefusalError(`it forwards to ${host}:${port}, which is not a replaced container`);
  await ports.open(inner, signal, (client) => {
    const target = network.resolve(container, host, port);
    if (target === 'unknown' && context.settings.isOutside?.(host, container))
      warn(`socat cannot reach ${host}, which runs in Docker`);
    if (typeof target === 'string' || target.port === NO_SERVER) client.destroy();
    else splice(client, connect({ host: '127.0.0.1', port: target.port, ...SOCKET_OPTIONS }));
  });
  network.events.emit('change');
}

/** The open connections to one deployment, by node and client id. */
import type { ApiName, PartialRequest, ResponseOf } from '../../../simulator/messages.ts';
import type { TcpClient } from '../../../support/tcp-client.ts';

type Open = (nodeId: number, clientId: string) => Promise<TcpClient>;

export class Connections {
  private readonly open: Open;
  private readonly idle = new Map<string, TcpClient[]>();
  private readonly all = new Set<TcpClient>();

  constructor(open: Open) {
    this.open = open;
  }

  /**
   * Takes a connection without a pending request. A broker handles a connection's requests in order, so a client whose
   * request is waiting opens another connection.
   */
  async take(nodeId: number, clientId: string): Promise<[client: TcpClient, release: () => void]> {
    const key = `${nodeId} ${clientId}`;
    const idle = (this.idle.get(key) ?? []).filter(({ socket }) => !socket.destroyed);
    this.idle.set(key, idle);
    const client = idle.shift() ?? (await this.open(nodeId, clientId));
    this.all.add(client);
    return [client, () => this.idle.get(key)?.unshift(client)];
  }

  async request<A extends ApiName>(
    nodeId: number,
    api: A,
    version: number,
    request: PartialRequest<A>,
  ): Promise<ResponseOf<A>> {
    const [client, release] = await this.take(nodeId, 'probe');
    return client.request(api, version, request).finally(release);
  }

  /** Closes a client's connections that have no pending request. */
  close(nodeId: number, clientId: string): void {
    for (const { socket } of this.idle.get(`${nodeId} ${clientId}`) ?? []) socket.destroy();
  }

  closeAll(): void {
    for (const { socket } of this.all) socket.destroy();
    this.all.clear();
    this.idle.clear();
  }
}

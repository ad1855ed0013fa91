/** The dependencies that all handlers share. Each API group adds the parts that it needs (`*-ports.ts`). */

import type { NodeView } from '../node/node-view.ts';
import type { Access } from '../security/authorization/access.ts';

export interface HandlerPorts extends NodeView {
  readonly access: Access;
  /** Responds to a request. Call it once per ticket. The response is dropped if the connection has closed. */
  reply(ticket: number, response: object): void;
}

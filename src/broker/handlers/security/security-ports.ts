/**
 * The dependencies of the security handlers: the authenticator, and the controller, which decides changes to ACLs and
 * credentials.
 */

import type { Connections } from '../../connections/connections.ts';
import type { ControllerHost } from '../../controller/controller-host.ts';
import type { Authenticator } from '../../security/authentication/authenticator.ts';
import type { HandlerPorts } from '../handler-ports.ts';

export interface SecurityPorts extends HandlerPorts {
  readonly connections: Connections;
  readonly authenticator: Authenticator;
  readonly controller: ControllerHost;
}

/** The dependencies of the controller handlers: this node's controller and its quorum. */

import type { RateLimitedWarnings } from '../../../base/rate-limited-warnings.ts';
import type { Connections } from '../../connections/connections.ts';
import type { ControllerHost } from '../../controller/controller-host.ts';
import type { FindKeyStoreProblem } from '../../core/config/tls-change.ts';
import type { QuorumHost } from '../../quorum/quorum-host.ts';
import type { QuotaHost } from '../../quotas/quota-host.ts';
import type { HandlerPorts } from '../handler-ports.ts';

export interface ControllerPorts extends HandlerPorts {
  readonly findKeyStoreProblem: FindKeyStoreProblem;
  readonly connections: Connections;
  readonly controller: ControllerHost;
  readonly quorum: QuorumHost;
  readonly quotas: QuotaHost;
  readonly warnings: RateLimitedWarnings;
}

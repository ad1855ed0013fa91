/**
 * This node's SASL credentials for its peers, from the current config, and the background work of authenticating with
 * them.
 */

import { getOrMake } from '../../base/collections/maps.ts';
import type { PeerRole } from '../../protocol/config/endpoints.ts';
import {
  SaslClientAuthenticator,
  type SaslCredentials,
} from '../../protocol/sasl/sasl-client-authenticator.ts';
import type { SaslWork } from '../../protocol/sasl/sasl-work.ts';
import { SCRAM_NONCE_BYTES } from '../../protocol/sasl/scram-mechanism.ts';
import { readPeerCredentials } from '../core/authentication/peer-credentials.ts';
import type { KafkaConfig } from '../core/config/kafka-config.ts';
import type { NodeView } from '../node/node-view.ts';
import type { SaslWorkDone, SaslWorker } from '../security/authentication/sasl-worker.ts';
import type { Secrets } from '../security/authentication/secrets.ts';

export class PeerAuthenticator {
  private readonly node: Pick<NodeView, 'config'>;
  private readonly secrets: Secrets;
  private readonly worker: SaslWorker;
  private readonly credentialsByRole: Map<PeerRole, SaslCredentials | null>;
  /** The config from which `credentialsByRole` was read. */
  private config: KafkaConfig;

  constructor(node: Pick<NodeView, 'config'>, secrets: Secrets, worker: SaslWorker) {
    this.node = node;
    this.secrets = secrets;
    this.worker = worker;
    this.credentialsByRole = new Map();
    this.config = node.config;
  }

  /**
   * Starts an authentication, or returns null if the listener has no SASL. Throws a `ConfigError` if this node has no
   * credentials.
   */
  newLogin(role: PeerRole, host: string): SaslClientAuthenticator | null {
    const credentials = this.credentialsOf(role);
    if (credentials === null) return null;
    const nonce = this.secrets.randomBytes(SCRAM_NONCE_BYTES).toString('base64url');
    return new SaslClientAuthenticator(credentials, host, nonce, this.secrets.areEqual);
  }

  listenerNameOf(role: PeerRole): string {
    return this.node.config.peerListenerName(role);
  }

  /** Starts the work for a connection's authentication. `takeDone` returns the outcome under the connection's id. */
  start(connectionId: number, work: SaslWork): void {
    this.worker.start(connectionId, work);
  }

  get hasDone(): boolean {
    return this.worker.hasDone;
  }

  takeDone(): readonly SaslWorkDone[] {
    return this.worker.takeDone();
  }

  private credentialsOf(role: PeerRole): SaslCredentials | null {
    const { config } = this.node;
    if (config !== this.config) {
      this.config = config;
      this.credentialsByRole.clear();
    }
    return getOrMake(this.credentialsByRole, role, () => readPeerCredentials(config, role));
  }
}

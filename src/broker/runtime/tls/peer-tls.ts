/** TLS for this node's outgoing connections to peers of one role. The configs and key stores can change at run time. */
import type { TLSSocket } from 'node:tls';
import {
  type ClientTls,
  connectTls,
  newClientTls,
  tlsProblemOf,
} from '../../../platform/tls/client-tls.ts';
import type { PeerRole } from '../../../protocol/config/endpoints.ts';
import type { KafkaConfig } from '../../core/config/kafka-config.ts';
import { readTlsConfig } from '../../core/config/listener-tls-config.ts';
import { tlsFingerprint } from './tls-fingerprint.ts';

const CLOSED_AT_ONCE =
  'the peer closed the TLS connection immediately: it may not trust this node, or may use a different protocol';

export type PeerSocket = {
  readonly socket: TLSSocket;
  /** After the socket has closed, returns the reason for a TLS failure, or null if there was none or it is unknown. */
  readonly findProblem: () => string | null;
};

export class PeerTls {
  readonly listenerName: string;
  private state: string;
  private tls: ClientTls;

  /** Loads the stores for connections to peers of this role. Throws a `ConfigError` if they cannot be used. */
  constructor(config: KafkaConfig, role: PeerRole) {
    this.listenerName = config.peerListenerName(role);
    const tlsConfig = readTlsConfig(config, this.listenerName);
    this.state = tlsFingerprint(tlsConfig);
    this.tls = newClientTls(tlsConfig);
  }

  /** Throws when the stores that the config names cannot be used. */
  check(config: KafkaConfig): void {
    newClientTls(readTlsConfig(config, this.listenerName));
  }

  /** Applies a dynamic config change. Returns true if new connections use new stores. Throws if they cannot be used. */
  reconfigure(config: KafkaConfig): boolean {
    const tlsConfig = readTlsConfig(config, this.listenerName);
    const state = tlsFingerprint(tlsConfig);
    if (state === this.state) return false;
    this.state = state;
    this.tls = newClientTls(tlsConfig);
    return true;
  }

  connect(host: string, port: number): PeerSocket {
    const socket = connectTls(host, port, this.tls);
    let wasThere = false;
    let hasAnswered = false;
    let hasLeft = false;
    let problem: string | null = null;
    socket.once('connect', () => (wasThere = true));
    socket.once('data', () => (hasAnswered = true));
    socket.once('end', () => (hasLeft = true));
    socket.on('error', (error) => {
      hasLeft = true;
      problem ??= tlsProblemOf(error);
    });
    // A peer that does not trust the certificate may send an alert, or just close the connection.
    const findProblem = (): string | null =>
      problem ?? (wasThere && !hasAnswered && hasLeft ? CLOSED_AT_ONCE : null);
    return { socket, findProblem };
  }
}

import { readSync } from 'node:fs';
import type { TransportEvents } from '../../../../src/broker/connections/transport.ts';
import type { Disk } from '../../../../src/broker/log/disk.ts';
import { MemoryBudget } from '../../../../src/broker/runtime/memory/memory-budget.ts';
import type { ListenerContext } from '../../../../src/broker/runtime/net/server-connection.ts';
import { SocketSendfile } from '../../../../src/broker/runtime/net/socket-sendfile.ts';
import { PreAuthMemory } from '../../../../src/platform/net/frame-splitter.ts';
import { CapturingLogger } from '../../log/store.ts';

const MIB = 1024 * 1024;
const ignore = (): void => {};

export const readFile: Disk['readSync'] = (file, positionBytes, target) =>
  readSync(file, target, 0, target.length, positionBytes);

/** Returns the context of a client listener for a `ServerConnection` without a broker. */
export function listenerContext(
  events: Partial<TransportEvents>,
  changes: Partial<ListenerContext> = {},
): ListenerContext {
  const limits = {
    produceBytes: 4 * MIB,
    otherRequestBytes: MIB,
    responseBytes: 64 * MIB,
    largeCopierCount: 1,
    receivePoolBytes: 4 * MIB,
    coldReadBytes: 0,
  };
  return {
    isController: false,
    logins: null,
    frameBytesMax: 100,
    budget: new MemoryBudget(limits, ignore),
    preAuthMemory: new PreAuthMemory(0),
    ranges: new SocketSendfile(new Map(), new CapturingLogger(), null, readFile),
    unref: false,
    events: {
      onConnected: ignore,
      onFrame: ignore,
      onClosed: ignore,
      onTurnedAway: ignore,
      onDrained: () => false,
      isAwaitingRequest: () => true,
      ...events,
    },
    wake: ignore,
    onRefused: ignore,
    forget: ignore,
    ...changes,
  };
}

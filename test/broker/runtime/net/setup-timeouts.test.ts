/** Startup and connection setup timeouts, on real sockets. */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { Worker } from 'node:worker_threads';
import { expect, it } from 'vitest';
import type { TransportEvents } from '../../../../src/broker/connections/transport.ts';
import { TcpClient } from '../../../../src/broker/runtime/net/tcp-client.ts';
import { startBroker } from '../../../../src/index.ts';
import { freePort } from '../../../support/free-port.js';

it('a broker whose controllers do not respond fails after server.max.startup.time.ms', async () => {
  const controllerPort = await freePort();
  const config = {
    'process.roles': 'broker',
    'node.id': 2,
    listeners: 'PLAINTEXT://127.0.0.1:0',
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.voters': `1@127.0.0.1:${controllerPort}`,
    'odradek.cluster.id': 'growinggrowinggrowingg',
    'server.max.startup.time.ms': 100,
  };
  await expect(startBroker({ memory: true, config })).rejects.toThrow(
    'server.max.startup.time.ms: the broker did not start within 100 ms',
  );
});

/** A server that listens but never accepts, because its thread is blocked. */
const SILENT = `
  const { createServer } = require('node:net');
  const { parentPort } = require('node:worker_threads');
  const server = createServer().listen({ port: 0, host: '127.0.0.1', backlog: 1 }, () => {
    parentPort.postMessage(server.address().port);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
  });`;

// Only Linux leaves a connection pending when the backlog is full. Other systems complete or refuse it.
it.runIf(process.platform === 'linux')(
  'socket.connection.setup.timeout.max.ms caps the doubling of the connection timeout',
  async () => {
    const thread = new Worker(SILENT, { eval: true });
    const [port] = (await once(thread, 'message')) as [number];
    const backlog: Socket[] = [1, 2].map(() => connect(port, '127.0.0.1'));
    await Promise.all(backlog.map((socket) => once(socket, 'connect')));
    const setupTimeoutMs = 10;
    const client = new TcpClient({
      frameBytesMax: 100,
      setupTimeoutMs,
      setupTimeoutMaxMs: 2 * setupTimeoutMs,
      unref: false,
      logger: { debug() {}, info() {}, warn() {}, error() {} },
    });
    let onClosed = (_connectionId: number): void => {};
    const events = { onClosed: (connectionId: number) => onClosed(connectionId) };
    client.start(events as TransportEvents, () => {});
    // Without the cap, the last attempt would take hours.
    for (let i = 0; i < 20; i++) {
      const closed = new Promise<number>((resolve) => {
        onClosed = resolve;
      });
      const connectionId = client.connect('127.0.0.1', port, 'broker');
      expect(await closed).toBe(connectionId);
    }
    for (const socket of backlog) socket.destroy();
    await thread.terminate();
  },
);

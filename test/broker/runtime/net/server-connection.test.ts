import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { TransportEvents } from '../../../../src/broker/connections/transport.ts';
import {
  type PreAuthLimits,
  ServerConnection,
} from '../../../../src/broker/runtime/net/server-connection.ts';
import { listenerContext } from './listener-context.ts';

type Served = {
  readonly served: ServerConnection;
  readonly client: Socket;
  /** The events that the socket has reported, in order. */
  readonly told: string[];
};

async function serveOne(logins: PreAuthLimits | null): Promise<Served> {
  const server = createServer({ pauseOnConnect: true }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1');
  const [accepted] = (await once(server, 'connection')) as [Socket];
  onTestFinished(() => {
    client.destroy();
    accepted.destroy();
    server.close();
  });
  const told: string[] = [];
  const events: Partial<TransportEvents> = {
    onFrame: (connectionId, frame) => told.push(`${connectionId}: ${frame}`),
    onClosed: (connectionId, problem) => told.push(`${connectionId} ${problem ?? 'closed'}`),
  };
  const context = listenerContext(events, {
    logins,
    wake: () => accepted.emit('woken'),
    onRefused: (_socket, reason) => told.push(reason),
    forget: (connectionId) => told.push(`${connectionId} forgotten`),
  });
  const served = new ServerConnection(7, accepted, context);
  return { served, client, told };
}

function frameOf(text: string): Buffer {
  return Buffer.concat([Buffer.of(0, 0, 0, text.length), Buffer.from(text)]);
}

it.each<[string, (ends: Served) => void]>([
  ['7 closed', ({ client }) => client.resetAndDestroy()],
  ['7 closed by the broker', ({ served }) => served.evict('its memory is needed')],
])('a server connection reports which side has ended it: %s', async (expected, end) => {
  const ends = await serveOne(null);
  const closed = new Promise((resolve) =>
    ends.served.socket.on('error', () => {}).on('close', resolve),
  );
  end(ends);
  await closed;
  expect(ends.told.at(-1)).toBe(expected);
});

describe('a server connection', () => {
  it('a server connection reports its complete frames, and then its close', async () => {
    const { served, client, told } = await serveOne(null);
    client.end(Buffer.concat([frameOf('one'), frameOf('two'), frameOf('three').subarray(0, 6)]));
    await once(served.socket, 'close');
    expect(told).toEqual(['7: one', '7: two', '7 forgotten', '7 closed']);
  });

  it('a server connection schedules a tick for a complete frame, and none for a part', async () => {
    const { served, client, told } = await serveOne(null);
    served.socket.on('woken', () => told.push('woken'));
    const frame = frameOf('one');
    client.write(frame.subarray(0, 5));
    await expect.poll(() => served.socket.bytesRead).toBe(5);
    client.write(frame.subarray(5));
    await once(served.socket, 'woken');
    expect(told).toEqual(['7: one', 'woken']);
  });

  it('a server connection ignores data after a rejected frame while it waits to close', async () => {
    const { served, client, told } = await serveOne({ frameBytesMax: 3, failureDelayMs: 60_000 });
    client.write(frameOf('long'));
    await once(served.socket, 'woken');
    served.socket.resume();
    client.end(frameOf('one'));
    await once(served.socket, 'close');
    const reason = 'invalid frame size of 4 bytes; sasl.server.max.receive.size is 3';
    expect(told).toEqual([reason, '7 forgotten', '7 closed']);
  });
});

import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { describe, expect, it } from 'vitest';
import { receiveDirectly } from '../../../../src/broker/runtime/net/direct-receive.ts';

/** An accepted socket that has not been read from, and the client's end. */
async function acceptOne(): Promise<{ accepted: Socket; client: Socket; close: () => void }> {
  const server = createServer({ pauseOnConnect: true });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', () => resolve()));
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1');
  const accepted = await new Promise<Socket>((resolve) => server.once('connection', resolve));
  const close = (): void => {
    client.destroy();
    accepted.destroy();
    server.close();
  };
  return { accepted, client, close };
}

describe('receiveDirectly', () => {
  // The fallback works too, only slower, so only this test would detect that Node has renamed its private fields.
  it('works with this Node version', async () => {
    const { accepted, client, close } = await acceptOne();
    const target = Buffer.alloc(10);
    let received = 0;
    const all = new Promise<void>((resolve) => {
      const isDirect = receiveDirectly(accepted, {
        target: () => target.subarray(received, received + 4),
        received: (sizeBytes) => {
          received += sizeBytes;
          if (received === 10) resolve();
        },
      });
      expect(isDirect).toBe(true);
    });
    client.write('0123456789');
    await all;
    expect(target.toString()).toBe('0123456789');
    close();
  });

  it('receiveDirectly detects the end of the connection', async () => {
    const { accepted, client, close } = await acceptOne();
    const target = Buffer.alloc(10);
    receiveDirectly(accepted, { target: () => target, received: () => {} });
    const ended = new Promise<void>((resolve) => accepted.once('close', () => resolve()));
    client.end('bye');
    await ended;
    expect(target.toString('utf8', 0, 3)).toBe('bye');
    close();
  });

  it('receiveDirectly returns false for a socket without the private API', () => {
    const never = { target: () => Buffer.alloc(1), received: () => {} };
    expect(receiveDirectly({ _handle: null } as unknown as Socket, never)).toBe(false);
    const handle = { useUserBuffer: () => {} };
    expect(receiveDirectly({ _handle: handle } as unknown as Socket, never)).toBe(false);
  });
});

/** Probes a TCP port. This file is plain JavaScript, because the suites run it on Node 20. See accepts.d.ts. */
import { once } from 'node:events';
import { connect } from 'node:net';

export async function accepts(address) {
  return (await connectionErrorOf(address)) === null;
}

export async function refuses(address) {
  return (await connectionErrorOf(address))?.code === 'ECONNREFUSED';
}

async function connectionErrorOf(address) {
  const colon = address.lastIndexOf(':');
  const socket = connect(Number(address.slice(colon + 1)), address.slice(0, colon));
  try {
    await once(socket, 'connect');
    return null;
  } catch (error) {
    return error;
  } finally {
    socket.destroy();
  }
}

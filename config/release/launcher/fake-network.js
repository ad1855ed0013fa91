// Replaces `node:net` for the broker that runs while a snapshot is built, because a snapshot must not contain sockets
// (see node-internals.js). Each TCP server gets one client, which sends an ApiVersions request.
import { EventEmitter } from 'node:events';
import { Duplex } from 'node:stream';

/** An ApiVersions v0 request with correlation id 1 and no client id. */
const API_VERSIONS_FRAME = '0000000a0012000000000001ffff';
export const HOST = '127.0.0.1';

/** @param {() => void} onAnswered Called when every client has a response. */
export function fakeNetwork(onAnswered) {
  let [serverCount, responseCount] = [0, 0];
  const onResponse = () => {
    if (++responseCount === serverCount) onAnswered();
  };
  /** @param {unknown[]} args The last one is the connection listener. */
  const createServer = (...args) => {
    const accept = /** @type {(socket: Duplex) => void} */ (args.at(-1));
    let port = 0;
    return Object.assign(new EventEmitter(), {
      /**
       * @param {{ port?: number }} address
       * @param {() => void} onListening
       */
      listen(address, onListening) {
        setImmediate(onListening);
        if (address.port === undefined) return;
        port = ++serverCount;
        setImmediate(() => accept(newClient(port, onResponse)));
      },
      address: () => ({ address: HOST, port }),
      unref() {},
      /** @param {() => void} [onClosed] */
      close: (onClosed) => onClosed?.(),
    });
  };
  return { createServer, isIP: () => 4 };
}

/**
 * @param {number} localPort
 * @param {() => void} onResponse
 */
function newClient(localPort, onResponse) {
  const socket = new Duplex({
    read() {},
    write(_bytes, _encoding, done) {
      done();
      setImmediate(() => socket.destroy());
    },
  });
  socket.once('close', onResponse).push(API_VERSIONS_FRAME, 'hex');
  const addresses = { remoteAddress: HOST, remotePort: 1, localAddress: HOST, localPort };
  return Object.assign(socket, addresses, { destroySoon: () => socket.destroy() });
}

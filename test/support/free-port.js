/** Finds free ports of 127.0.0.1. This file is plain JavaScript, because the suites run it on Node 20. */
import { createServer } from 'node:net';

/**
 * A restarted server keeps its port, so the port must be outside the ephemeral range that the OS assigns to outgoing
 * connections and to port 0. That range starts at 32768 on Linux, and higher elsewhere.
 */
const FIRST_PORT = 10_000;
const END_PORT = 32_000;
let nextPort = FIRST_PORT + Math.floor(Math.random() * (END_PORT - FIRST_PORT));

export async function freePort() {
  for (;;) {
    const port = nextPort;
    nextPort = port + 1 < END_PORT ? port + 1 : FIRST_PORT;
    if (await isFree(port)) return port;
  }
}

function isFree(port) {
  return new Promise((resolve) => {
    const server = createServer();
    server.on('error', () => resolve(false));
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
  });
}

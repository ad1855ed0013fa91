// Preloaded into a program: `fetch` gets its WebAssembly HTTP parser only after a connection has closed, as it can on a
// busy machine.
const { subscribe } = require('node:diagnostics_channel');

const closed = new Promise((resolve) => {
  subscribe('net.client.socket', ({ socket }) => socket.once('close', resolve));
});
const { compile } = WebAssembly;
WebAssembly.compile = (bytes) => closed.then(() => compile(bytes));

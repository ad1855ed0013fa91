// Preloaded into a broker by `traced-node.ts`. With TRACE_FILE, it appends a JSON line to that file for each call of
// node:fs that changes or fsyncs a file, and for each write to a socket. The end of stdin starts a graceful shutdown.
const fs = require('node:fs');
const { Socket } = require('node:net');
const { syncBuiltinESMExports } = require('node:module');

const { openSync, writeSync } = fs;
const pathByFile = new Map();

/** Reports a synchronous function and its callback form. `before` runs at the call, and its result when it has succeeded. */
function observe(name, before) {
  const [sync, later] = [fs[`${name}Sync`], fs[name]];
  fs[`${name}Sync`] = (...args) => {
    const after = before(...args);
    const result = sync(...args);
    after(result);
    return result;
  };
  fs[name] = (...args) => {
    const after = before(...args);
    later(...args.slice(0, -1), (error, ...results) => {
      if (error === null) after(results[0]);
      args.at(-1)(error, ...results);
    });
  };
  Object.setPrototypeOf(fs[name], later);
}

function trace(traceFile) {
  const note = (call) => writeSync(traceFile, `${JSON.stringify(call)}\n`);
  let lastId = 0;
  observe('open', (path, flags) => (file) => {
    pathByFile.set(file, String(path));
    const creates = typeof flags === 'number' ? flags & fs.constants.O_CREAT : /[wa]/.test(flags);
    if (creates) note({ kind: 'create', path: String(path) });
  });
  observe('close', (file) => {
    pathByFile.delete(file);
    return () => {};
  });
  observe('mkdir', (path) => () => note({ kind: 'create', path }));
  observe('rename', (from, path) => () => note({ kind: 'rename', from, path }));
  observe('unlink', (path) => () => note({ kind: 'remove', path }));
  for (const name of ['write', 'writev', 'ftruncate']) {
    observe(name, (file) => {
      const path = pathByFile.get(file);
      return () => path !== undefined && note({ kind: 'write', path });
    });
  }
  for (const name of ['fsync', 'fdatasync']) {
    observe(name, (file) => {
      const id = ++lastId;
      note({ kind: 'syncBegin', id, path: pathByFile.get(file) });
      return () => note({ kind: 'syncEnd', id });
    });
  }
  syncBuiltinESMExports();
  const { write } = Socket.prototype;
  Socket.prototype.write = function (bytes, ...rest) {
    if (Buffer.isBuffer(bytes) && bytes.length >= 8)
      note({ kind: 'send', correlationId: bytes.readInt32BE(4) });
    return write.call(this, bytes, ...rest);
  };
}

if (require('node:worker_threads').isMainThread) {
  if (process.env.TRACE_FILE) trace(openSync(process.env.TRACE_FILE, 'a'));
  process.stdin
    .on('end', () => process.emit('SIGTERM', 'SIGTERM'))
    .resume()
    .unref();
}

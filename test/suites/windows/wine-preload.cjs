// Supplies two features of Windows that Wine 8 lacks to each Node process of `npm test`. It patches Node's bindings,
// because some tests check which modules a program loads.
const { TCP } = process.binding('tcp_wrap');
const { Process } = process.binding('process_wrap');
const sync = process.binding('spawn_sync');
const SIGKILL = 9;

// Wine refuses the socket option for the keep-alive delay, which fails every `fetch` with "connect UNKNOWN".
TCP.prototype.setKeepAlive = () => 0;

/** Returns a process and its descendants. */
function treeOf(id) {
  const fs = require('node:fs');
  // Wine's desktop, which wmic starts, would inherit a pipe and keep it open.
  const path = `C:/processes-${process.pid}.txt`;
  const file = fs.openSync(path, 'w');
  const query = ['process', 'get', 'ParentProcessId,ProcessId'];
  require('node:child_process').execFileSync('wmic', query, { stdio: ['ignore', file, 'ignore'] });
  fs.closeSync(file);
  const table = fs.readFileSync(path, 'latin1');
  const rows = [...table.replaceAll('\0', '').matchAll(/(\d+) +(\d+)/g)];
  const tree = new Set([id]);
  for (const known of tree)
    for (const [, parent, child] of rows) if (parent === known) tree.add(child);
  return [...tree];
}

for (const owner of [Process.prototype, sync]) {
  const { spawn } = owner;
  owner.spawn = function (options) {
    const { args, envPairs } = options;
    // Wine's taskkill refuses `/t`, and gives its victims the exit code 0 instead of 1.
    if (owner === sync && args[0] === 'taskkill' && args.includes('/t')) {
      for (const id of treeOf(args[args.indexOf('/pid') + 1])) process._kill(Number(id), SIGKILL);
      return { status: 0, signal: null, output: null, pid: 0 };
    }
    // A child with an environment of its own needs this file too.
    if (!envPairs.some((it) => it.startsWith('NODE_OPTIONS=')))
      envPairs.push(`NODE_OPTIONS=--require ${__filename.replaceAll('\\', '/')}`);
    return spawn.call(this, options);
  };
}

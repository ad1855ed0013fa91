// Starts programs that print a line to stdout once they serve, and run until stopped: the Odradek CLI, and other test
// brokers.
import { Child } from '../../support/process/child.js';
import { ENVIRONMENT } from './broker.js';

/**
 * Starts a server, and resolves when each of `patterns` has matched a line. The returned `lines` has, for each pattern,
 * the milliseconds since exec and the text of its first capture group.
 */
export function startServer(command, args, patterns) {
  const startMs = performance.now();
  const lines = {};
  return new Promise((resolve, reject) => {
    const onLine = (line) => {
      for (const [name, pattern] of Object.entries(patterns)) {
        const found = pattern.exec(line);
        if (found !== null) lines[name] ??= { ms: performance.now() - startMs, text: found[1] };
      }
      if (Object.keys(patterns).every((name) => name in lines))
        resolve({ pid: child.pid, startMs, lines, stop: () => child.stop() });
    };
    const stdio = ['ignore', 'pipe', 'inherit'];
    const child = new Child(command, args, { stdio, env: ENVIRONMENT, onLine });
    child.ended.then(() =>
      reject(new Error(`${command} ${args.join(' ')} ended before it served`)),
    );
  });
}

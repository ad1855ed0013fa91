// Runs an Odradek schema registry or REST proxy as a client of the broker under test, which may be Apache Kafka.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { launcher } from '../target.js';

/** Starts `odradek` with `args`, calls `use` with the URL that it prints, and then stops it. */
export async function withOwnServer(context, args, use) {
  const [name] = args;
  const words = [launcher, ...args, '--port', '0', '-b', context.server.bootstrap];
  const server = spawn(process.execPath, words, { stdio: ['ignore', 'pipe', 'inherit'] });
  const ended = once(server, 'exit');
  try {
    const line = await Promise.race([
      once(createInterface({ input: server.stdout }), 'line').then(([text]) => text),
      ended.then(([code]) => {
        throw new Error(`${name} ended with ${code}`);
      }),
    ]);
    await use(/https?:[^\s,]+/.exec(line)[0]);
  } finally {
    server.kill('SIGTERM');
    const [code] = await ended;
    if (code !== 0) context.report(`FAILED ${context.suite} stop: ${name} ended with ${code}`);
  }
}

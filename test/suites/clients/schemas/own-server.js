// Runs an Odradek schema registry or REST proxy as a client of the broker under test, which may be Apache Kafka.
import { Odradek } from '../../../support/process/odradek.js';

/** Starts `odradek` with `args`, calls `use` with the URL that it prints, and then stops it. */
export async function withOwnServer(context, args, use) {
  const [name] = args;
  const server = new Odradek([...args, '--port', '0', '-b', context.server.bootstrap]);
  try {
    await use((await server.printed(/^odradek: .*?(https?:[^\s,]+)/m))[1]);
  } finally {
    const code = await server.stop();
    if (code !== 0)
      context.report(`FAILED ${context.suite} stop: ${name} ended with ${code}\n${server.tail()}`);
  }
}

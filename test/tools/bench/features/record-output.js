// The commands that print records, beside `consume` of plain lines.
import { usualLauncher } from '../broker.js';

/** `measure` prints the records of a topic with one partition. */
function printing(name, measure) {
  const prepare = async (context, size) => {
    const topic = context.name('orders');
    await context.odradek(['produce', topic], { input: context.lines(size) });
    return {
      ours: () => measure(context, topic, size),
      baseline: () => context.odradek(['consume', topic, '-x'], { lineCount: size }),
    };
  };
  const sizes = [10_000, 100_000];
  return { name: `command line: ${name}`, baseline: 'plain lines', sizes, of: 'records', prepare };
}

export const cases = [
  printing('consume --json', (context, topic, size) => {
    return context.odradek(['consume', topic, '-x', '--json'], { lineCount: size });
  }),
  printing('dump-log -r', async (context, topic) => {
    const segment = `${(await context.broker()).dataDirectory}/${topic}-0/${'0'.repeat(20)}.log`;
    return context.cpu(process.execPath, [usualLauncher, 'dump-log', '-r', segment]);
  }),
];

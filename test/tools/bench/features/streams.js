// Windows and joins of `odradek/streams` on a broker, from the start of an instance to its last commit. The baseline
// copies the same input. The times are the instance's, in the benchmark's process.
import { EventEmitter, once } from 'node:events';
import { json, session, sliding, streams, text, topic, tumbling } from 'odradek/streams';
import { order, ownCpuSeconds } from '../feature-context.js';

const CODECS = { key: text, value: json() };
const KEYS = 1000;

/** `build` returns the result of the input topics. Each key has a record every ten seconds. */
function streaming(name, inputs, build) {
  const prepare = async (context, size) => {
    const { bootstrap } = await context.broker();
    const ending = context.name('');
    const startMs = Date.now() - 10 * size;
    const input = context.lines(size, (id) =>
      JSON.stringify({ key: `${id % KEYS}`, value: order(id), timestamp: startMs + 10 * id }),
    );
    for (const it of inputs)
      await context.odradek(['produce', it + ending, '--json-input'], { input });
    await context.odradek(['produce', `results${ending}`], { input: context.lines(1) });
    const measure = (resultOf) => () => {
      const app = streams(context.name('app'));
      const progress = new EventEmitter();
      const processed = once(progress, 'end');
      let left = inputs.length * size;
      const timestamp = (_value, _key, { timestamp }) => {
        if (--left === 0) progress.emit('end');
        return timestamp;
      };
      const sources = inputs.map((it) => [topic(it + ending, CODECS), { timestamp }]);
      resultOf(app, ...sources).to(topic(`results${ending}`, CODECS));
      return ownCpuSeconds(async () => {
        const running = await app.start({ bootstrapServers: bootstrap });
        await processed;
        await running.close();
      });
    };
    const copy = (app, ...sources) =>
      sources.map((it) => app.stream(...it)).reduce((all, it) => all.merge(it));
    return { ours: measure(build), baseline: measure(copy) };
  };
  const sizes = [2000, 20_000];
  return { name: `Streams: ${name}`, baseline: 'a copy', sizes, of: 'records', prepare };
}

function counting(name, windows) {
  return streaming(`${name} windows`, ['orders'], (app, source) =>
    app
      .stream(...source)
      .groupByKey()
      .windowedBy(windows)
      .count({ name: 'counts' })
      .toStream()
      .map((count, { key, start }) => [key, { start, count }]),
  );
}

const PAIR = ['orders', 'payments'];
const joiner = (left, right) => ({ ...left, other: right.id });

export const cases = [
  counting('tumbling', tumbling('1m')),
  counting('sliding', sliding('1m')),
  counting('session', session('5s')),
  streaming('join of two streams', PAIR, (app, left, right) =>
    app
      .stream(...left)
      .join(app.stream(...right), joiner, { name: 'paid', within: '5s', grace: '1h' }),
  ),
  streaming('join of two tables', PAIR, (app, left, right) =>
    app
      .table(...left)
      .join(app.table(...right), joiner)
      .toStream(),
  ),
];

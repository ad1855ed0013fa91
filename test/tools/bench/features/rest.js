// The REST proxy, beside the command line. Both times include the broker's process, in which the proxy runs.
import { ORDER_AVRO, order } from '../feature-context.js';
import { exactCpuSeconds } from '../machine.js';

const V2 = 'application/vnd.kafka.v2+json';
const RECORDS_PER_REQUEST = 1000;

async function call(url, type, body) {
  const init = { method: 'POST', headers: { 'content-type': type }, body: JSON.stringify(body) };
  const response = await fetch(url, body === undefined ? { headers: { accept: type } } : init);
  if (!response.ok) throw new Error(`${url}: ${response.status} ${await response.text()}`);
  return response.status === 204 ? null : response.json();
}

async function produce(restUrl, topic, format, size) {
  const schema = format === 'avro' && { value_schema: JSON.stringify(ORDER_AVRO) };
  for (let first = 0; first < size; first += RECORDS_PER_REQUEST) {
    const records = Array.from({ length: RECORDS_PER_REQUEST }, (_, at) => ({
      value: order(first + at),
    }));
    await call(`${restUrl}/topics/${topic}`, `application/vnd.kafka.${format}.v2+json`, {
      ...schema,
      records,
    });
  }
}

async function consume(restUrl, topic, format, size, group) {
  const settings = { format, 'auto.offset.reset': 'earliest' };
  const { base_uri: url } = await call(`${restUrl}/consumers/${group}`, V2, settings);
  await call(`${url}/subscription`, V2, { topics: [topic] });
  const type = `application/vnd.kafka.${format}.v2+json`;
  for (let count = 0; count < size; )
    count += (await call(`${url}/records?timeout=50`, type)).length;
  await fetch(url, { method: 'DELETE' });
}

function roundTrip(format) {
  const prepare = async (context, size) => {
    const { pid, restUrl } = await context.broker();
    const input = context.lines(size);
    const withBroker = (work) => async () => {
      const before = exactCpuSeconds(pid);
      return (await work(context.name('orders'))) + exactCpuSeconds(pid) - before;
    };
    const ours = withBroker(async (topic) => {
      await produce(restUrl, topic, format, size);
      await consume(restUrl, topic, format, size, context.name('billing'));
      return 0;
    });
    const baseline = withBroker(async (topic) => {
      const seconds = await context.odradek(['produce', topic], { input });
      return seconds + (await context.odradek(['consume', topic, '-x'], { lineCount: size }));
    });
    // The first request loads the proxy.
    await ours();
    return { ours, baseline };
  };
  const name = `REST: producing and consuming ${format === 'avro' ? 'Avro' : 'JSON'}`;
  return { name, baseline: 'the command line', sizes: [2000, 20_000], of: 'records', prepare };
}

export const cases = [roundTrip('json'), roundTrip('avro')];

// node state.js BOOTSTRAP ID TOPIC KEYS RECORDS memory|disk STATE_DIR: the same work as State.java. It prints its CPU
// time at the first record, when it has seen every key, and after the last record and a shutdown.
import { streams, text, topic } from 'odradek/streams';

const [bootstrapServers, id, input, keys, total, storage, directory] = process.argv.slice(2);
const [keyCount, recordCount] = [Number(keys), Number(total)];
const printCpu = () =>
  console.log(`cpu ${(process.cpuUsage().user + process.cpuUsage().system) / 1e6}`);
let count = 0;

const app = streams(id);
app
  .stream(topic(input, { key: text, value: text }))
  .peek(() => {
    if (++count === 1 || count === keyCount) printCpu();
    if (count === recordCount) void running.close().then(printCpu);
  })
  .groupByKey()
  .count({ name: 'counts' });
const running = await app.start({
  bootstrapServers,
  stateDir: storage === 'disk' ? directory : undefined,
});
// The benchmark reads the memory and the written bytes of the live process, and then ends it.
process.stdin.resume();

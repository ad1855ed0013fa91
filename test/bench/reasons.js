// Explains why a row is behind another broker or misses its goal. The published pages show an explanation only
// while that is the case. Links start at the root of the repository.
import { posix } from 'node:path';

const ONE_THREAD_LINK = '[one thread](/docs/operating/performance.md)';

const FETCH_OVERHEAD =
  'Both brokers send the records with `sendfile`. In a `perf` profile of one consumer or of four groups, that call is the smaller part ' +
  "of the broker's CPU time, and no other function stands out. Most of the rest is JavaScript that runs once for each request or tick, " +
  "which is too seldom for V8 to have optimized it, and V8's compiler threads.";

const TLS_COPIES =
  'With TLS, the broker cannot use `sendfile`. In a `perf` profile, copying takes about twice as long as encrypting: the broker reads ' +
  "the records into memory, Node joins a response's buffers and copies the encrypted bytes once more, and the kernel copies them to the socket. " +
  'Writing the buffers one by one avoids the join, but saves nothing measurable.';

const ONE_THREAD =
  `The broker runs in ${ONE_THREAD_LINK}, which spends half of its time in the kernel, copying from sockets and into files. ` +
  'Apache Kafka spreads that work over several threads.';

/** The first entry that matches a row applies. */
const REASONS = [
  {
    bench: 'startup',
    row: /^executable/,
    reason:
      "About half of the CPU time passes before any JavaScript runs: Node copies and deserializes the executable's V8 snapshot, " +
      "which is over three times the size of Node's own, and nearly half of that is page faults. The rest is loading `node:net`, which the snapshot cannot contain, and the broker's first run in " +
      'the interpreter, because a snapshot keeps bytecode but neither machine code nor inline caches.',
  },
  {
    bench: 'startup',
    row: /ApiVersions|node -e 0/,
    reason:
      "The profile has no hot spot. Node's own startup takes a quarter of the CPU time. Reading the broker's code, deserializing its code " +
      "cache and running its top-level code take another quarter, and loading Node's modules a sixth. The rest is the first run of the " +
      'code for options, storage, quorum and registration. The npm package cannot use a V8 snapshot, which belongs to one Node binary.',
  },
  {
    bench: 'restart',
    row: /first record/,
    reason:
      'Log recovery reads the most recent data and verifies its checksums before the broker serves it. That takes both cores and most of the time.',
  },
  {
    bench: 'produce',
    row: /^100 B.*throughput$/,
    reason:
      'The producer is the bottleneck: with small records, it needs more CPU time than the broker. Reading the records takes 10 % of ' +
      "the broker's time.",
  },
  {
    bench: 'produce',
    row: /gzip: throughput$/,
    reason:
      'The producer compresses in one thread, which takes several times as long as decompressing. ' +
      'It limits both brokers alike.',
  },
  {
    bench: 'produce',
    row: /zstd/,
    reason:
      'The producer compresses in one thread. Node 20 has no zstd, so the broker decompresses in WebAssembly, which takes about twice ' +
      'as long as the native zstd of Node 22.15 and later.',
  },
  {
    bench: 'produce',
    row: /snappy/,
    reason:
      'The `snappy` package cannot decompress into reused memory, so each batch gets a new buffer. In a `perf` profile, the garbage ' +
      "collections that these buffers cause take about a third of the broker's time, and decompressing takes a tenth.",
  },
  {
    bench: 'produce',
    row: /lz4/,
    reason:
      'The producer compresses on one of the two cores, and needs about as much CPU time as the broker. Like Apache Kafka, the ' +
      'broker decompresses each batch to validate it.',
  },
  {
    bench: 'produce',
    row: /call per record/,
    reason:
      "One call and one copy per record raise the client's CPU time by two thirds, and new memory pages cost more than reused ones. " +
      'Both costs are the same with either broker.',
  },
  {
    bench: 'produce',
    row: /^1 KB: /,
    reason: ONE_THREAD,
  },
  {
    bench: 'produce',
    row: /8 producers/,
    reason:
      'The producers use as much CPU time as the broker, and share the two cores with it. In a `perf` profile, system calls take 45 % of ' +
      "the broker's time, and CRC-32C and V8's optimizing compiler 15 % each. Writing files in the thread pool takes a quarter of the " +
      `work off the broker's ${ONE_THREAD_LINK} but leaves the total unchanged, so it could help only with an idle core.`,
  },
  { bench: 'consume', row: /CPU$/, reason: FETCH_OVERHEAD },
  { bench: 'consume', row: /^catch-up.*throughput$/, reason: FETCH_OVERHEAD },
  {
    bench: 'replicated',
    row: /throughput$|CPU$/,
    reason:
      'Three brokers and the client share two cores. In a `perf` profile, the kernel takes 40 % of the time, mostly to copy each ' +
      'byte through sockets and into files, as it does for Apache Kafka. No JavaScript function has more than 2 %. ' +
      "V8's optimizing compiler takes a tenth, but neither less inlining nor earlier optimization lowers the total.",
  },
  {
    bench: 'cluster',
    row: /^resident memory/,
    reason:
      "Most of a node's memory is that of an idle Node process. The sum counts the pages of Node's executable three times, although " +
      'the nodes share them.',
  },
  {
    bench: 'groups',
    row: /heartbeat p(50|99)$/,
    reason:
      'The profile has no hot spot: a heartbeat takes about 0.1 ms of CPU time, and no function has more than 4 % of it. A garbage ' +
      "collection takes 1 to 4 ms on the broker's thread and occurs about every second heartbeat interval, which is too rare to determine the " +
      "p99. The likely cause is waiting for a core: V8's compiler and collector threads use up to 80 ms per interval, and the load " +
      'generator uses as much CPU time as the broker.',
  },
  {
    bench: 'memory',
    row: /^increase with/,
    reason:
      "The increase includes 4 MB for Node's optimizing compiler if the idle broker has not loaded it yet.",
  },
  {
    bench: 'disk',
    row: /^cold catch-up: throughput/,
    reason:
      'The cause has not been profiled. The broker copies records that are not in the page cache, instead of using `sendfile`.',
  },
  {
    bench: 'connect-mysql',
    row: /first record$/,
    reason:
      "The worker starts as in `connect`, where Node's startup and compiling Connect take most of the time.",
  },
  { bench: 'tls', row: /^catch-up: CPU/, reason: TLS_COPIES },
  {
    bench: 'tls',
    row: /^catch-up: throughput/,
    reason: `The broker encrypts in ${ONE_THREAD_LINK}, and the consumer decrypts on the other of the two cores.`,
  },
  {
    bench: 'tls',
    row: /^produce: /,
    reason:
      'Node passes each TLS record of 16 KB to JavaScript in a call of its own. In a `perf` profile, these calls take 14 % of the ' +
      "broker's time, decryption 10 % and the kernel 36 %.",
  },
  {
    bench: 'recording',
    row: /^consume:/,
    reason:
      'For a consumer, the recording contains only the requests. The figure is the difference between two short runs and is noisy: ' +
      'it can be positive in one run and negative in the next.',
  },
  {
    bench: 'recording',
    row: /^produce:/,
    reason:
      'A recording contains every byte that the broker receives, so the kernel copies produced data once more, into the page cache. ' +
      'The load generator leaves no core idle for that copy.',
  },
  {
    bench: 'latency',
    row: /^alone: p(50|99)$/,
    reason:
      'As with Apache Kafka, most of the latency is spent in the clients and in waking threads. Most of the rest is the system calls ' +
      'that write a record to its file and send it: see `npm run bench -- profile latency`.',
  },
  {
    bench: 'suite',
    row: /start and stop/,
    reason:
      "kfake only opens a socket, and keeps its topics in a map in the client's process. Odradek starts a complete node, which formats " +
      'its storage, elects a controller and registers the broker, as it would on a disk.',
  },
  {
    bench: 'suite',
    row: /first record/,
    reason:
      'kfake is a native executable, so it accepts clients before Node has begun to load Odradek.',
  },
  {
    bench: 'suite',
    row: /test files/,
    reason:
      'Each test file runs in its own process, in which Node loads the package from its code cache and runs the broker in the ' +
      'interpreter, before any code is optimized. kfake is a native executable.',
  },
  {
    bench: 'streams',
    row: /warm/,
    reason:
      'The profile has no single hot spot. JSON takes about 15 % of the time, and garbage collection, the store with its record cache, and ' +
      'socket writes about 10 % each. Both libraries commit every second, so on a busy machine their caches collapse few updates.',
  },
  {
    bench: 'streams-state',
    row: /written/,
    reason:
      'Odradek writes a sorted run every five seconds and merges these runs, while RocksDB writes only when a memtable is full.',
  },
  {
    bench: 'streams-state',
    row: /peak memory$/,
    reason:
      "Record caches and uncommitted writes are on V8's heap, which grows to a multiple of its live size before it is collected. " +
      'A library cannot limit that for its process, but [an option of Node](/docs/streams/running.md#memory) can.',
  },
  {
    bench: 'sql',
    row: /time$/,
    reason:
      'One thread fetches the records, decodes them, checks each value against the inferred column types and writes it to a temporary ' +
      'file, and the query starts only after that. The check takes about a third of that thread, decoding a quarter, and writing a ' +
      'quarter. DuckDB then parses the JSON once for each field of the query.',
  },
  {
    bench: 'embedded',
    row: /^JUnit/,
    reason:
      "About 1.2 s pass after the set-up, while a cold JVM loads Kafka's clients and they join a group. That alone is nearly the goal. " +
      'With `@EmbeddedKafka`, the broker has already loaded many of those classes during the set-up.',
  },
  {
    bench: 'embedded',
    row: /^Spring/,
    reason:
      "Spring Boot's own startup takes over 3 s, which is more than the goal allows even for a broker that starts in no time.",
  },
  {
    bench: 'stalls',
    row: /longest stall$/,
    reason:
      'The [manual](/docs/internals/long-work.md#measured-stalls) has the cause of each long turn.',
  },
  {
    bench: 'connect',
    row: /first record$/,
    reason:
      "Most of the time is the startup of Node and of the worker's thread, which compiles Connect and Fastify without a code cache. " +
      "Java's worker runs with `plugin.discovery=service_load`, which skips the class scan of its default startup.",
  },
  {
    bench: 'connect',
    row: /peak memory$/,
    reason:
      "Odradek's worker needs 95 MB before its first record, half of which is Node's executable. Its live heap stays below 25 MB, and the rest " +
      'of the peak is garbage: the records of a poll outlive the young generation while they wait for their acknowledgement. A smaller young ' +
      'generation or smaller batches save only 10 to 15 %. The JVM grows its heap towards 2 GB as records flow, so a longer run has a lower ratio.',
  },
];

/** Returns the explanation of a row, with links relative to `folder`, or undefined if there is none. */
export function findReason(bench, label, folder) {
  const { reason } = REASONS.find((it) => it.bench === bench && it.row.test(label)) ?? {};
  return reason?.replace(/(?<=\]\()\/[^)#]+/g, (path) => posix.relative(`/${folder}`, path));
}

// Explains why a row is behind another broker or misses its goal. The published pages show an explanation only
// while that is the case. An explanation names the cause without figures, because no run would update them. Links start at the
// root of the repository.
import { posix } from 'node:path';

const ONE_THREAD_LINK = '[one thread](/docs/operating/performance.md)';

const ONE_THREAD =
  `The broker runs in ${ONE_THREAD_LINK}, which spends much of its time in the kernel, copying from sockets and into files. ` +
  'Apache Kafka spreads that work over several threads.';

const SHARED_CORE =
  "Linux often runs the writing threads and the load generator on the event loop's core, " +
  'so the loop waits although the other core has idle time.';

const BUSY_BESIDE_DECOMPRESSION =
  'A second thread decompresses, but the event loop still receives, checks and writes every batch. ' +
  'With lz4, moving the writes to a third thread gains nothing on two cores.';

const STREAMS_HEAP =
  "Record caches and uncommitted writes are on V8's heap, which grows to a multiple of its live size before it is collected. " +
  'A library cannot limit that for its process, but [an option of Node](/docs/streams/running.md#memory) can.';

/** The first entry that matches a row applies. */
const REASONS = [
  {
    bench: 'startup',
    row: /^executable/,
    reason:
      "Much of the CPU time passes before any JavaScript runs: Node copies and deserializes the executable's V8 snapshot, " +
      "which is far larger than Node's own and causes many page faults. The rest is loading `node:net`, which the snapshot cannot contain, and the broker's first run in " +
      'the interpreter, because a snapshot keeps bytecode but neither machine code nor inline caches.',
  },
  {
    bench: 'startup',
    row: /ApiVersions|node -e 0/,
    reason:
      "There is no hot spot. The time goes to Node's own startup, to loading Node's modules, to reading the broker's code and its code " +
      'cache, and to the first run of the code for options, storage, quorum and registration. The npm package cannot use a V8 snapshot, ' +
      'which belongs to one Node binary.',
  },
  {
    bench: 'restart',
    row: /first record/,
    reason:
      'Log recovery reads the most recent data and verifies its checksums before the broker serves it. That takes both cores and most of the time.',
  },
  { bench: 'capacity', row: /^produce: /, reason: SHARED_CORE },
  { bench: 'bursts', row: /^produce: /, reason: SHARED_CORE },
  {
    bench: 'capacity',
    row: /16 KB/,
    reason: 'The largest cost is the system calls that write a batch and send its response.',
  },
  { bench: 'capacity', row: /lz4|snappy/, reason: BUSY_BESIDE_DECOMPRESSION },
  { bench: 'bursts', row: /lz4/, reason: BUSY_BESIDE_DECOMPRESSION },
  {
    bench: 'capacity',
    row: /zstd/,
    reason: 'Both cores are full, and the largest part of their time goes to libzstd.',
  },
  {
    bench: 'capacity',
    row: /^consume, 1 connection/,
    reason:
      'Only one Fetch is in flight, so the broker waits until the load generator has read each response.',
  },
  {
    bench: 'capacity',
    row: /^consume/,
    reason:
      'The event loop spends most of its time in `sendfile`, and the load generator needs most of the other core.',
  },
  {
    bench: 'produce',
    row: /zstd/,
    reason: "The largest part of the broker's CPU time goes to Node's libzstd.",
  },
  {
    bench: 'produce',
    row: /snappy/,
    reason: "The broker's CPU time goes to decompression, the kernel and request handling.",
  },
  {
    bench: 'produce',
    row: /^1 KB: /,
    reason: ONE_THREAD,
  },
  {
    bench: 'consume',
    row: /^catch-up/,
    reason:
      "The kernel takes most of the broker's time, in `sendfile` and TCP. The consumers use the same cores.",
  },
  {
    bench: 'replicated',
    row: /throughput$|CPU$/,
    reason:
      "Three brokers and the client share two cores. The largest part of the brokers' time goes to the kernel.",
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
      'There is no hot spot, and garbage collections are too rare to determine the p99. The likely cause is waiting for a core, ' +
      "which the broker shares with V8's compiler and collector threads and with the load generator.",
  },
  {
    bench: 'memory',
    row: /^increase with/,
    reason:
      "The increase includes Node's optimizing compiler if the idle broker has not loaded it yet.",
  },
  {
    bench: 'disk',
    row: /^cold catch-up: /,
    reason:
      'The difference in CPU time is within the noise. Unlike Apache Kafka, Odradek verifies each batch that it reads from a file.',
  },
  {
    bench: 'connect-mysql',
    row: /first record$/,
    reason:
      "The worker starts as in `connect`, where Node's startup and compiling Connect take most of the time.",
  },
  {
    bench: 'tls',
    row: /^catch-up/,
    reason: 'TLS cannot use `sendfile`, so one thread reads, encrypts and copies each byte.',
  },
  {
    bench: 'tls',
    row: /^produce: /,
    reason:
      'Node passes each TLS record of 16 KB to JavaScript in a call of its own. These calls cost more than the decryption, and the kernel more than both.',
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
    bench: 'hosts',
    row: /share of a new process/,
    reason:
      'A hosted broker still formats its storage, elects a controller and registers, in code that V8 optimizes only after hundreds of ' +
      'brokers. There is no hot spot. A new JVM also interprets the code that sends the requests.',
  },
  {
    bench: 'hosts',
    row: /test files/,
    reason:
      'The host has to start, and runs its first brokers in code that V8 has not optimized yet. kfake is a native executable.',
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
      "Each file is a new process, which restores the broker's cached code and runs it in V8's interpreter. " +
      'kfake is a native executable.',
  },
  {
    bench: 'streams',
    row: /warm/,
    reason:
      'The difference is within the spread of the rounds. There is no hot spot: the largest costs are JSON, garbage collection and lookups in the store.',
  },
  {
    bench: 'streams-state',
    row: /written/,
    reason:
      'Odradek writes a sorted run every five seconds and merges these runs, while RocksDB writes only when a memtable is full.',
  },
  { bench: 'streams', row: /peak memory$/, reason: STREAMS_HEAP },
  { bench: 'streams-state', row: /peak memory$/, reason: STREAMS_HEAP },
  {
    bench: 'sql',
    row: /time$/,
    reason:
      'One thread fetches the records, decodes them, checks each value against the inferred column types and writes it to a temporary ' +
      'file, and the query starts only after that. ' +
      'DuckDB then parses the JSON once for each field of the query.',
  },
  {
    bench: 'stalls',
    row: /longest stall$/,
    reason:
      'The [README](/test/tools/bench/README.md#measured-stalls) has the cause of each long turn.',
  },
  {
    bench: 'connect',
    row: /first record$/,
    reason:
      "Most of the time is the startup of two Node processes and of the worker's thread, which compiles Connect and Fastify without a code cache. " +
      "Java's worker runs with `plugin.discovery=service_load`, which skips the class scan of its default startup.",
  },
  {
    bench: 'connect',
    row: /peak memory$/,
    reason:
      "The worker is two processes, and the sum counts the pages of Node's executable in both. The live heap stays small, and the rest " +
      'of the peak is garbage: the records of a poll outlive the young generation while they wait for their acknowledgement. ' +
      'The JVM grows its heap towards 2 GB as records flow, so a longer run has a lower ratio.',
  },
  {
    bench: 'connect-java',
    row: /throughput$/,
    reason: 'The difference is within the spread of the rounds.',
  },
  {
    bench: 'features',
    row: /startTestBroker with a schema/,
    reason:
      'There is no hot spot. The thread is reused, but each broker gets a new registry, which is an ordinary Kafka client: it creates ' +
      '`_schemas`, and wins an election, for which the broker creates the 50 partitions of `__consumer_offsets`. A test with a consumer needs those anyway.',
  },
  {
    bench: 'features',
    row: /^command line: (?:produce|consume) --schema/,
    reason:
      'In a profile of `consume`, the codec is about a quarter of the time. Each record also costs two Buffers and a copy of its fields, and ' +
      "the command loads the registry's client and compiles the schema and the codec once, which weighs most on the small input.",
  },
  {
    bench: 'features',
    row: /^command line: sql --schema/,
    reason:
      "Each record is decoded to JSON, and then takes the baseline's path. The decoding has the costs of `consume --schema`.",
  },
  {
    bench: 'features',
    row: /--time-zone/,
    reason:
      "The command reads the file three times and encodes each row twice, so that it knows the dates' format and checks every row before " +
      'it produces one. Python reads it once, and neither encodes Avro nor produces.',
  },
  {
    bench: 'features',
    row: /^command line: produce --csv/,
    reason:
      'The largest cost is the CSV parser. The command parses the whole file to infer the column types before it parses it to produce.',
  },
  {
    bench: 'features',
    row: /waiting for records/,
    reason:
      'The figure includes the host process, and its distance from the goal is within the spread of the rounds.',
  },
];

/** Returns the explanation of a row, with links relative to `folder`, or undefined if there is none. */
export function findReason(bench, label, folder) {
  const { reason } = REASONS.find((it) => it.bench === bench && it.row.test(label)) ?? {};
  return reason?.replace(/(?<=\]\()\/[^)#]+/g, (path) => posix.relative(`/${folder}`, path));
}

// Runs the load generators: drivers/load.c with librdkafka, drivers/prebuilt, and Java programs.
import { spawn, spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { ENVIRONMENT, javaArguments } from './broker.js';

const driverByName = new Map();

/** Returns the path of the driver `load`, `group`, `mock`, `kfake`, `prebuilt` or `waits`, and builds it if necessary. */
export function driverPath(name) {
  if (!driverByName.has(name)) {
    const script = fileURLToPath(new URL('drivers/prepare.sh', import.meta.url));
    const result = spawnSync('bash', [script, name], { encoding: 'utf8' });
    if (result.status !== 0) throw new Error(`${name} cannot be built: ${result.stderr}`);
    driverByName.set(name, result.stdout.trim());
  }
  return driverByName.get(name);
}

const running = new Set();
process.on('exit', () => {
  for (const child of running) child.kill('SIGKILL');
});

/**
 * Starts a client. `ready` resolves when it prints "ready" to stderr, and `finished` resolves to its stdout. With
 * `hasInput`, `tell` writes to its stdin.
 */
export function runClient(command, args, { hasInput = false } = {}) {
  const input = hasInput ? 'pipe' : 'ignore';
  const child = spawn(command, args, { stdio: [input, 'pipe', 'pipe'], env: ENVIRONMENT });
  running.add(child);
  let output = '';
  let errors = '';
  child.stdout.on('data', (chunk) => {
    output += chunk;
  });
  const finished = new Promise((resolve, reject) => {
    child.on('close', (code) => {
      running.delete(child);
      if (code === 0) resolve(output);
      else reject(new Error(`the client ended with ${code}\n${errors}${output}`));
    });
  });
  const ready = new Promise((resolve) => {
    child.stderr.on('data', (chunk) => {
      errors += chunk;
      if (errors.includes('ready\n')) resolve();
    });
  });
  return {
    finished,
    ready: Promise.race([ready, finished]),
    tell: (text) => child.stdin.end(text),
    stop: () => child.kill('SIGTERM'),
  };
}

/** Starts drivers/load.c, or another `driver`, with `flags` as its options. `finished` resolves to its figures. */
export function startLoad(mode, broker, topic, { driver = 'load', ...flags }) {
  const args = [mode, '-b', broker.bootstrap, '-t', topic];
  for (const [flag, value] of Object.entries(flags)) {
    if (value === true) args.push(`-${flag}`);
    else if (value !== false && value !== undefined) args.push(`-${flag}`, String(value));
  }
  const client = runClient(driverPath(driver), args);
  return { ...client, finished: client.finished.then(JSON.parse) };
}

export function runLoad(mode, broker, topic, flags) {
  return startLoad(mode, broker, topic, flags).finished;
}

/** Runs Apache Kafka's `kafka-producer-perf-test` with acks=all, and resolves to MB/s. */
export async function runPerfTool(broker, topic, megabytes, recordBytes) {
  const records = String(Math.round((megabytes * 1e6) / recordBytes));
  const args = ['--topic', topic, '--num-records', records, '--record-size', String(recordBytes)];
  args.push('--throughput', '-1', '--producer-props', `bootstrap.servers=${broker.bootstrap}`);
  args.push('acks=all', 'linger.ms=5', 'batch.size=131072');
  const tool = 'org.apache.kafka.tools.ProducerPerformance';
  const output = await runClient('java', ['-Xmx512m', ...javaArguments(tool, args)]).finished;
  // The last line has the totals, "... records/sec (123.45 MB/sec), ...", where MB means 2^20 bytes.
  const rates = [...output.matchAll(/\(([\d.]+) MB\/sec\)/g)].map((match) => Number(match[1]));
  return rates.at(-1) * 1.048576;
}

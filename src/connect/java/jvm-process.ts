/**
 * Starts the JVM, relays its output to the log, and explains its end. The host connects to a loopback port with a token.
 * Standard output cannot carry frames, because the JVM, agents and native libraries write to it.
 */

import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import type { BrokerLogger } from '../../base/logger.ts';
import { memoryLimitBytes } from '../../platform/memory-limit.ts';
import { startProcess } from '../../platform/process/child-process.ts';
import { clearTimeout, setTimeout } from '../../platform/real-time.ts';
import { waitAtMost } from '../../platform/timers.ts';
import { HostError } from '../data/hosted-plugin.ts';
import { inheritedArguments } from './kafka-environment.ts';
import { checkJava, type PreparedHost } from './prepare-host.ts';

export type JvmOptions = {
  readonly options: readonly string[];
  readonly timeoutMs: number;
  readonly environment: NodeJS.ProcessEnv;
  readonly logger: BrokerLogger;
  /** Tells the user how to run a connector in Apache Kafka's worker. */
  readonly kafkaWorkerAdvice: string;
};

export type JvmProcess = {
  readonly socket: Socket;
  /** Resolves to how the process has ended, such as "exited with code 1". */
  readonly ended: Promise<string>;
  kill(): void;
};

type Level = 'info' | 'warn' | 'error';

const START_TIMEOUT_MS = 60_000;
/** The default of Kafka's worker. */
const HEAP_MEGABYTES_MAX = 2048;
const HEAP_SHARE = 1 / 4;
/** Java's libraries log much more at the level `info` than the worker does. */
const JAVA_LOG_LEVELS: Record<string, string> = { debug: 'info', error: 'error', silent: 'error' };
const LINE_LENGTH_MAX = 8192;
/** A line is redacted before it is truncated, because a part of a password would not be recognized. */
const READ_LENGTH_MAX = 128 * LINE_LENGTH_MAX;
const TAIL_LENGTH = 1000;
/** How long the output of an ended JVM is read. A process that a plug-in has started can keep the pipes open. */
const DRAIN_TIMEOUT_MS = 1000;
const LOG_LINE = /^(\[.*?\]) (TRACE|DEBUG|INFO|WARN|WARNING|ERROR|SEVERE) /;
const TRACE_LINE = /^(?:\s|Caused by: |(?:\w+\.)+[\w$]+(?::|$))/;
const TRACE_WAIT_MS = 50;

export async function startJvmProcess(
  { java, classPath }: PreparedHost,
  options: JvmOptions,
  redact: (text: string) => string,
): Promise<JvmProcess> {
  const { environment, logger } = options;
  const listener = await listenForHost();
  try {
    const args = [
      ...jvmArguments(options.options, environment, logger.level, classPath),
      'odradek.connect.Host',
    ];
    const child = startProcess(java, args, { env: environment });
    const kill = (): void => void child.kill('SIGKILL');
    child.stdin.on('error', () => {}).end(listener.invitation);
    let tail = '';
    let memoryError: string | undefined;
    for (const stream of [child.stdout, child.stderr]) {
      readLog(stream, redact, (level, line) => {
        tail = `${tail} ${line}`.slice(-TAIL_LENGTH);
        memoryError ??= /^Terminating due to (java\.lang\.OutOfMemoryError.*)/.exec(line)?.[1];
        logger[level](`[java] ${line}`);
      });
    }
    const closed = new Promise((resolve) => child.once('close', resolve));
    const ended = new Promise<string>((resolve) => {
      child.on('error', ({ message }) => resolve(`cannot be started: ${message}`));
      child.once('exit', (code, signal) =>
        resolve(signal === null ? `exited with code ${code}` : `was ended by ${signal}`),
      );
    }).then(async (ending) => {
      await waitAtMost(closed, DRAIN_TIMEOUT_MS);
      return memoryError === undefined
        ? ending
        : `ran out of memory (${memoryError}). Raise -Xmx in odradek.java.options`;
    });
    const first = Promise.race([listener.connected, ended]);
    const outcome = (await waitAtMost(first, START_TIMEOUT_MS))
      ? await first
      : 'did not start in time';
    if (typeof outcome !== 'string') {
      logger.info('started the JVM for Java plug-ins', { jvmPid: child.pid });
      return { socket: outcome, ended, kill };
    }
    kill();
    await checkJava(java, environment);
    throw new HostError(
      `The JVM for Java plug-ins ${outcome}. Check odradek.java.options. Its output was:${tail}`,
    );
  } finally {
    listener.close();
  }
}

/** The user's options come last, and so take precedence. */
export function jvmArguments(
  options: readonly string[],
  environment: NodeJS.ProcessEnv,
  logLevel: string | undefined,
  classPath: string,
): string[] {
  const given = [
    ...options,
    environment['JAVA_TOOL_OPTIONS'],
    environment['JDK_JAVA_OPTIONS'],
  ].join(' ');
  const heapMegabytes = Math.min(
    HEAP_MEGABYTES_MAX,
    Math.ceil((memoryLimitBytes() * HEAP_SHARE) / 2 ** 20),
  );
  return [
    ...(/-XX:\+Use\w+GC\b/.test(given) ? [] : ['-XX:+UseSerialGC']),
    ...(/-Xm[sx]|RAMPercentage|HeapSize/.test(given) ? [] : ['-Xms32m', `-Xmx${heapMegabytes}m`]),
    // A thread that an OutOfMemoryError ends may have held records.
    '-XX:+ExitOnOutOfMemoryError',
    `-XX:ErrorFile=${join(tmpdir(), 'hs_err_pid%p.log')}`,
    '-Djava.util.logging.SimpleFormatter.format=[%3$s] %4$s %5$s%6$s%n',
    '-Djava.awt.headless=true',
    `-Dorg.slf4j.simpleLogger.defaultLogLevel=${JAVA_LOG_LEVELS[logLevel ?? ''] ?? 'warn'}`,
    ...inheritedArguments(environment, classPath),
    ...options,
  ];
}

async function listenForHost(): Promise<{
  invitation: string;
  connected: Promise<Socket>;
  close(): void;
}> {
  const token = randomUUID();
  const strangers = new Set<Socket>();
  const server = createServer({ noDelay: true });
  const connected = new Promise<Socket>((resolve) => {
    server.on('connection', (socket) => {
      strangers.add(socket.on('error', () => {}));
      let received = '';
      socket.on('data', (chunk: Buffer) => {
        received += chunk.toString('latin1');
        if (received === token) {
          strangers.delete(socket);
          resolve(socket.removeAllListeners('data'));
        } else if (received.length >= token.length) socket.destroy();
      });
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    invitation: `${(server.address() as AddressInfo).port}\n${token}\n`,
    connected,
    close() {
      server.close();
      for (const socket of strangers) socket.destroy();
    },
  };
}

/** Joins a line with the stack trace that follows it. Unlike `readline`, it truncates long lines. */
function readLog(
  stream: Readable,
  redact: (text: string) => string,
  onEntry: (level: Level, text: string) => void,
): void {
  let unfinished = '';
  let entry = '';
  let timer: NodeJS.Timeout | undefined;
  const flush = (): void => {
    const name = entry.startsWith('Exception in thread') ? 'ERROR' : LOG_LINE.exec(entry)?.[2];
    // The JVM has already applied the levels that the user chose, so the worker must not hide its details.
    const level =
      name === 'ERROR' || name === 'SEVERE' ? 'error' : name?.startsWith('WARN') ? 'warn' : 'info';
    if (entry.trim() !== '') {
      const lines = redact(entry.replace(LOG_LINE, '$1 ')).trimEnd().split('\n');
      onEntry(level, lines.map((line) => line.slice(0, LINE_LENGTH_MAX)).join('\n'));
    }
    entry = '';
  };
  stream.on('end', flush).setEncoding('utf8');
  stream.on('data', (chunk: string) => {
    const lines = (unfinished + chunk).split(/\r?\n/).map((line) => line.slice(0, READ_LENGTH_MAX));
    unfinished = lines.pop()!;
    for (const line of lines) {
      if (!TRACE_LINE.test(line) || entry.length > LINE_LENGTH_MAX) flush();
      entry += `${line}\n`;
    }
    clearTimeout(timer);
    timer = setTimeout(flush, TRACE_WAIT_MS);
  });
}

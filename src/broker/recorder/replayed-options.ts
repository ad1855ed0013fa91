/**
 * Rebuilds the options of a recorded broker for a replay. Its disk, network and other ports return the recorded
 * results.
 */
import { areBytesEqual } from '../../base/hash.ts';
import type { BrokerLogger } from '../../base/logger.ts';
import { Prng } from '../../base/prng.ts';
import { MemoryPressure } from '../../broker/connections/memory-limits.ts';
import type { Transport, TransportMemory } from '../../broker/connections/transport.ts';
import type { BrokerOptions } from '../../broker/node-parts.ts';
import { KafkaConfig } from '../core/config/kafka-config.ts';
import { MemoryDisk } from '../runtime/disk/memory-disk.ts';
import { PasswordRedactor } from '../security/authentication/password-redactor.ts';
import type { SaslWorker } from '../security/authentication/sasl-worker.ts';
import type { FaultPort } from '../server/fault-port.ts';
import type { RecordedStart } from './recorder.ts';
import type { Tape } from './tape.ts';
import { tapedOptions } from './taped-ports.ts';
import { type ReplayWatcher, WatchedFaultPort } from './watched-fault-port.ts';
import { type WrittenBytes, WrittenFiles } from './written-files.ts';

/** A SASL worker that does nothing, because a replay reads the authentication results from the recording. */
const IDLE_WORKER: SaslWorker = { start: () => {}, hasDone: false, takeDone: () => [] };
/** A fault injector that does nothing, because a replay reads the effects of injected faults from the recording. */
const SILENT_FAULTS: FaultPort = {
  holds: () => false,
  needsWholeWait: () => false,
  onRequest: ({ request }) => request,
  onAnswer: (_slot, answer) => ({ answer, arrives: 'whole' }),
  takeDue: () => [],
  forget: () => {},
  nextDeadlineMs: () => Infinity,
};

/** A memory budget that does nothing, because a replay reads the pressure from the recording. */
const IDLE_MEMORY: TransportMemory = {
  usage: {
    requestBytes: 0,
    requestBytesMax: 0,
    responseBytes: 0,
    responseBytesMax: 0,
    waitingCount: 0,
    evictedCount: 0,
  },
  pressure: () => MemoryPressure.none,
  onStarved: () => {},
  onQueued: () => {},
};

export function replayedOptions(
  tape: Tape,
  start: RecordedStart,
  written: WrittenBytes,
  watcher: ReplayWatcher,
): BrokerOptions {
  const { seed, hostName, endPoints, controllerEndPoints } = start;
  const options: BrokerOptions = {
    config: new KafkaConfig(start.properties, hostName),
    disk: new MemoryDisk(),
    transport: newTransport(watcher, start),
    prng: new Prng(seed),
    secrets: {
      randomBytes: (sizeBytes) => Buffer.alloc(sizeBytes),
      saltPassword: (_hash, _password, _salt, _iterations, keyBytes) => Buffer.alloc(keyBytes),
      areEqual: areBytesEqual,
    },
    saslWorker: IDLE_WORKER,
    peerLoginWorker: IDLE_WORKER,
    logger: newLogger(watcher, start.logLevel),
    stopwatch: { micros: () => 0 },
    findKeyStoreProblem: () => null,
    endPoints,
    controllerEndPoints,
    intactEpochs: start.intactEpochs,
    absoluteLogDirs: start.absoluteLogDirs,
    faultPort: start.hasFaultPort ? SILENT_FAULTS : null,
  };
  // Any redaction key works here: the replay only locates secrets, whose values were redacted when they were recorded.
  const passwords = new PasswordRedactor(Buffer.alloc(1));
  const taped = tapedOptions(tape, options, new WrittenFiles(written), start, passwords, null);
  const isWatched = watcher.onRequest !== undefined || watcher.onAnswer !== undefined;
  if (!isWatched) return taped;
  return { ...taped, faultPort: new WatchedFaultPort(watcher, taped.faultPort ?? null) };
}

/** Creates the `Transport` of a replay. It does no I/O: it passes sent bytes to `onSent` and never has unsent data. */
function newTransport({ onSent }: ReplayWatcher, start: RecordedStart): Transport {
  return {
    memory: start.hasMemoryBudget ? IDLE_MEMORY : undefined,
    connect: () => 0,
    send: (connectionId, chunks) => onSent?.(connectionId, chunks),
    close: () => {},
    pause: () => {},
    resume: () => {},
    onLoggedIn: () => {},
    unsentBytes: () => 0,
    holds: () => false,
    release: () => {},
  };
}

function newLogger({ onLogged }: ReplayWatcher, level: string | null): BrokerLogger {
  const write =
    (of: string) =>
    (message: string, fields: object = {}) => {
      onLogged?.(of, message, fields);
    };
  const logger: BrokerLogger = {
    debug: write('debug'),
    info: write('info'),
    warn: write('warn'),
    error: write('error'),
  };
  if (level !== null) logger.level = level;
  return logger;
}

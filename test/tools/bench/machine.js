// Reads figures from the operating system: a process's CPU time and memory, a directory's size, and the machine's
// description.
import { spawnSync } from 'node:child_process';
import { existsSync, lstatSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism, cpus, release, totalmem } from 'node:os';
import { join } from 'node:path';
import { CURRENT_KAFKA } from '../../support/kafka-releases.js';

/** /proc reports CPU time in hundredths of a second, regardless of the kernel's tick rate. */
const TICKS_PER_SECOND = 100;

/** Returns the user and system time of all threads since the process started. */
export function cpuSeconds(pid) {
  return statSeconds(pid, 11);
}

/** Returns the user and system time of this process's descendants that have exited and were waited for. */
export function childrenCpuSeconds() {
  return statSeconds('self', 13);
}

/** Returns the sum of a user time and the system time after it, by the index of the field after the command name. */
function statSeconds(pid, index) {
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
  // The command name, in parentheses, may contain spaces.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return (Number(fields[index]) + Number(fields[index + 1])) / TICKS_PER_SECOND;
}

/** Like `cpuSeconds`, but with nanosecond resolution, and only for the threads that still exist. */
export function exactCpuSeconds(pid) {
  const directory = `/proc/${pid}/task`;
  const seconds = readdirSync(directory).map((it) => schedulerSeconds(`${directory}/${it}`));
  return seconds.reduce((sum, one) => sum + one, 0);
}

/** Returns the CPU time of a JVM's compiler threads, or 0 for any other process. */
export function compilerSeconds(pid) {
  const secondsOf = (task) => {
    try {
      const isCompiler = /^C[12] Compiler/.test(readFileSync(`${task}/comm`, 'utf8'));
      return isCompiler ? schedulerSeconds(task) : 0;
    } catch {
      // The thread has exited.
      return 0;
    }
  };
  const directory = `/proc/${pid}/task`;
  return readdirSync(directory).reduce((sum, it) => sum + secondsOf(`${directory}/${it}`), 0);
}

function statusMegabytes(pid, field) {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  return Number(new RegExp(`^${field}:\\s+(\\d+) kB`, 'm').exec(status)[1]) / 1024;
}

export function residentMegabytes(pid) {
  return statusMegabytes(pid, 'VmRSS');
}

/** Returns the peak resident memory. */
export function peakMegabytes(pid) {
  return statusMegabytes(pid, 'VmHWM');
}

/** Lowers the peak that `peakMegabytes` returns to the current resident memory. */
export function resetPeakMemory(pid) {
  writeFileSync(`/proc/${pid}/clear_refs`, '5');
}

/** Returns what a process has written to files on block devices, including the data that is still in the page cache. */
export function writtenBytes(pid) {
  return Number(/^write_bytes: (\d+)/m.exec(readFileSync(`/proc/${pid}/io`, 'utf8'))[1]);
}

/** Returns what a process has read from block devices, which excludes hits in the page cache. */
export function readBytes(pid) {
  return Number(/^read_bytes: (\d+)/m.exec(readFileSync(`/proc/${pid}/io`, 'utf8'))[1]);
}

/** Returns the CPU time of the thread that runs the event loop. */
export function loopSeconds(pid) {
  return schedulerSeconds(`/proc/${pid}/task/${pid}`);
}

function schedulerSeconds(task) {
  return Number.parseInt(readFileSync(`${task}/schedstat`, 'utf8'), 10) / 1e9;
}

/** Returns the resident memory of a process and its descendants, with shared pages counted once (PSS). */
export function treeMegabytes(pid) {
  try {
    const rollup = readFileSync(`/proc/${pid}/smaps_rollup`, 'utf8');
    const own = Number(/^Pss:\s+(\d+) kB/m.exec(rollup)?.[1] ?? 0) / 1024;
    return childrenOf(pid).reduce((sum, child) => sum + treeMegabytes(child), own);
  } catch {
    // The process has exited.
    return 0;
  }
}

/** Returns the sum of `secondsOf` for a process and its running descendants. Any thread may have started a child. */
export function treeCpuSeconds(pid, secondsOf) {
  try {
    const children = readdirSync(`/proc/${pid}/task`).flatMap((task) => childrenOf(pid, task));
    return children.reduce((sum, child) => sum + treeCpuSeconds(child, secondsOf), secondsOf(pid));
  } catch (error) {
    // A thread or a descendant has exited meanwhile.
    if (error.code !== 'ENOENT' && error.code !== 'ESRCH') throw error;
    return existsSync(`/proc/${pid}`) ? treeCpuSeconds(pid, secondsOf) : 0;
  }
}

export function childrenOf(pid, task = pid) {
  const text = readFileSync(`/proc/${pid}/task/${task}/children`, 'utf8');
  return text.trim().split(' ').filter(Boolean).map(Number);
}

export function openFiles(pid) {
  return readdirSync(`/proc/${pid}/fd`).length;
}

/** Returns the total size of a directory. Files such as log segments may be deleted while they are counted. */
export function directoryBytes(directory) {
  let sizeBytes = 0;
  for (const entry of readdirSync(directory, { withFileTypes: true })) {
    const path = join(directory, entry.name);
    try {
      sizeBytes += entry.isDirectory() ? directoryBytes(path) : lstatSync(path).size;
    } catch (error) {
      if (error.code !== 'ENOENT') throw error;
    }
  }
  return sizeBytes;
}

function versionOf(command, args, pattern) {
  const result = spawnSync(command, args, { encoding: 'utf8' });
  return pattern.exec(`${result.stdout}${result.stderr}`)?.[1] ?? 'none';
}

/** Returns MemAvailable: free memory plus what the kernel can reclaim without writing to disk. */
export function availableBytes() {
  const [, kilobytes] = /^MemAvailable:\s+(\d+) kB/m.exec(readFileSync('/proc/meminfo', 'utf8'));
  return Number(kilobytes) * 1024;
}

export function describeMachine(kafkaVersion = CURRENT_KAFKA) {
  const model = cpus()[0]?.model ?? 'unknown CPU';
  const gigabytes = (totalmem() / 2 ** 30).toFixed(0);
  const java = versionOf('java', ['-version'], /version "([^"]+)"/);
  return (
    `${model}, ${availableParallelism()} CPUs, ${gigabytes} GB; Linux ${release()}; ` +
    `Node ${process.versions.node}; Apache Kafka ${kafkaVersion} on Java ${java}`
  );
}

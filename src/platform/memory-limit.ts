/** The memory that this process can have. */
import { totalmem } from 'node:os';

/** Returns the limit of the process's container, or else the machine's memory. */
export function memoryLimitBytes(): number {
  return Math.min(process.constrainedMemory?.() || Infinity, totalmem());
}

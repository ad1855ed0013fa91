/** Injects faults into the disk of an in-memory broker. */
import type { DiskFaults } from '../../broker/runtime/disk/memory-disk.ts';
import type { FaultRule } from './fault-rule.ts';

export class DiskFaultInjector implements DiskFaults {
  private readonly rules: readonly FaultRule[];
  /** Whether a disk error has been injected. The broker does not survive one. */
  hasFailed: boolean;

  /** Creates the disk faults for `rules`. The array is not copied, so faults that the caller adds later apply too. */
  constructor(rules: readonly FaultRule[]) {
    this.rules = rules;
    this.hasFailed = false;
  }

  get isActive(): boolean {
    return this.rules.some(
      ({ options, isExhausted: isOver }) => options.disk !== undefined && !isOver,
    );
  }

  onOperation(operation: 'write' | 'read' | 'flush'): number {
    return this.meet(operation, true);
  }

  onSyncOperation(operation: 'write' | 'flush'): void {
    this.meet(operation, false);
  }

  private meet(operation: 'write' | 'read' | 'flush', mayBeLate: boolean): number {
    for (const rule of this.rules) {
      const { disk, delayMs = 0 } = rule.options;
      if (disk === undefined || rule.isExhausted || (disk === 'full' && operation !== 'write'))
        continue;
      if (disk === 'slow' && !mayBeLate) continue;
      if (!rule.passesProbability()) continue;
      rule.takenCount++;
      rule.hitCount++;
      if (disk === 'slow') return delayMs;
      this.hasFailed = true;
      throw disk === 'full'
        ? diskError('ENOSPC', 'no space left on device', operation)
        : diskError('EIO', 'i/o error', operation);
    }
    return 0;
  }
}

/** Returns an error in the format of Node's file system errors. */
function diskError(code: string, meaning: string, operation: string): Error {
  return Object.assign(new Error(`${code}: ${meaning}, ${operation}`), { code });
}

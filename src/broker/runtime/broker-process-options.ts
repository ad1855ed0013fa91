/** The options of a `BrokerProcess`. */
import type { ClientEventListener } from '../core/hints/client-events.ts';
import type { StartAdmin } from '../inspect/process-view.ts';
import type { RecordingOptions } from '../recorder/open-recorder.ts';
import type { FaultPort } from '../server/fault-port.ts';
import type { DiskFaults, MemoryDisk } from './disk/memory-disk.ts';
import type { LimitAt } from './memory/memory-disk-limit.ts';
import type { TierOptions } from './tiering/open-tier.ts';

export type BrokerProcessOptions = RecordingOptions &
  TierOptions & {
    /** With `odradek.memory`: the in-memory disk that an earlier broker left when it was stopped or killed. */
    readonly memoryDisk?: MemoryDisk;
    /** With `odradek.memory`: the limit for the data, if the broker shares it with others. */
    readonly sharedLimit?: LimitAt | undefined;
    /** If set, a dynamic config that adds a listener or changes the files of one is refused with this reason. */
    readonly listenersFixedBecause?: string | undefined;
    readonly startAdmin: StartAdmin;
    /** For tests: creates a fault injection port for each broker instance that this process runs. */
    readonly newFaultPort?: (() => FaultPort) | undefined;
    /** For tests: receives the events from which the hints of a failure report are derived. */
    readonly onClientEvent?: ClientEventListener | undefined;
    /** For tests: faults to inject into the in-memory disk. */
    readonly diskFaults?: DiskFaults | undefined;
    /** Lets the process exit while the broker is serving, but not during startup or shutdown. Default: false. */
    readonly unref?: boolean;
  };

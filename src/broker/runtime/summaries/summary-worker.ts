/** The entry file of the summary thread. It ends when no batch has been queued for `idleMs`. */
import { workerData } from 'node:worker_threads';
import { setImmediate } from '../../../platform/real-time.ts';
import { Scratch } from '../../../protocol/compression/scratch.ts';
import { summarizeBatch } from '../../../protocol/records/batch-summary.ts';
import { RecordCursor } from '../../../protocol/records/record-cursor.ts';
import { SharedSlots, type SlotMemory } from './shared-slots.ts';

export type SummaryWorkerData = { readonly memory: SlotMemory; readonly idleMs: number };

/** Node frees a closed zlib stream only between turns of the thread's event loop. */
const BATCHES_PER_TURN = 8;

const { memory, idleMs } = workerData as SummaryWorkerData;
const slots = new SharedSlots(memory);
const cursor = new RecordCursor(new Scratch());
/** The codecs copy their input, which is faster from memory that is not shared. */
const input = new Scratch();

function runTurn(): void {
  for (let count = 0; count < BATCHES_PER_TURN; count++) {
    const slot = slots.claim(idleMs);
    if (slot < 0) return;
    const batch = slots.batchOf(slot);
    slots.finish(slot, summarizeBatch(input.take(batch.length).fill(batch), cursor));
  }
  setImmediate(runTurn);
}

runTurn();

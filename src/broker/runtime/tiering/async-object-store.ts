/** Implements the object store port on a backend. A completion wakes the tick loop. */
import { takeAll } from '../../../base/collections/take-all.ts';
import { setTimeout } from '../../../platform/real-time.ts';
import type {
  ObjectCompletion,
  ObjectRequest,
  ObjectSource,
  ObjectStore,
} from '../../tiering/object-store.ts';
import type { ReadFile } from './segment-files.ts';
import { type Content, failureOf, type StoreBackend } from './store-backend.ts';

/** Lets a test inject failures and delays into the requests to the object store. */
export interface StoreFaults {
  /** Throws to fail the request, or returns its delay in milliseconds. */
  onStoreRequest(): number;
}

const NO_BYTES: Buffer = Buffer.alloc(0);

export class AsyncObjectStore implements ObjectStore {
  private readonly backend: StoreBackend;
  private readonly readFile: ReadFile;
  private readonly wake: () => void;
  private readonly faults: StoreFaults | null;
  private readonly completions: ObjectCompletion[] = [];
  private lastId = 0;

  constructor(
    backend: StoreBackend,
    readFile: ReadFile,
    wake: () => void,
    faults: StoreFaults | null,
  ) {
    this.backend = backend;
    this.readFile = readFile;
    this.wake = wake;
    this.faults = faults;
  }

  start(request: ObjectRequest): number {
    const requestId = ++this.lastId;
    void this.run(request)
      .catch(failureOf)
      .then((result) => {
        this.completions.push({ requestId, result });
        this.wake();
      });
    return requestId;
  }

  takeCompletions(): readonly ObjectCompletion[] {
    return takeAll(this.completions);
  }

  private async run(request: ObjectRequest): Promise<Buffer> {
    const { backend } = this;
    // The claim's periodic requests would use up a fault that a test has meant for a segment.
    if (request.kind === 'find') return (await backend.find(request.key)) ?? NO_BYTES;
    if (request.kind === 'replace') {
      await backend.replace(request.key, request.content);
      return NO_BYTES;
    }
    const delayMs = this.faults?.onStoreRequest() ?? 0;
    if (delayMs > 0) await new Promise((resolve) => setTimeout(resolve, delayMs).unref());
    if (request.kind === 'get') return backend.get(request.key, request.range, request.target);
    if (request.kind === 'put') await backend.put(request.key, this.contentOf(request.source));
    else await backend.delete(request.key);
    return NO_BYTES;
  }

  private contentOf(source: ObjectSource): Content {
    if (Buffer.isBuffer(source)) {
      return {
        sizeBytes: source.length,
        read: async (position, size) => source.subarray(position, position + size),
      };
    }
    const read = async (position: number, sizeBytes: number): Promise<Buffer> => {
      const part = Buffer.allocUnsafe(sizeBytes);
      if ((await this.readFile(source.path, position, part)) === sizeBytes) return part;
      throw new Error(`${source.path} has fewer than ${source.sizeBytes} bytes`);
    };
    return { sizeBytes: source.sizeBytes, read };
  }
}

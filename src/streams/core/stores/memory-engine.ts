/** The default engine. It keeps state on the heap, so a new process restores whole changelogs. */
import type { ByteString } from '../byte-string.ts';
import type { Checkpoint, Engine, TaskStorage, Writes } from './engine.ts';
import { SortedMap } from './sorted-map.ts';

export class MemoryEngine implements Engine {
  private readonly storageByTask: Map<string, TaskStorage> = new Map();

  taskIds(): string[] {
    return [...this.storageByTask.keys()];
  }

  open(taskId: string): TaskStorage {
    const storage = this.storageByTask.get(taskId) ?? new MemoryStorage();
    this.storageByTask.set(taskId, storage);
    return storage;
  }

  delete(taskId: string): void {
    this.storageByTask.delete(taskId);
  }
}

class MemoryStorage implements TaskStorage {
  checkpoints: ReadonlyMap<string, Checkpoint> = new Map();
  private readonly tableByName: Map<string, SortedMap<ByteString>> = new Map();

  table(name: string): SortedMap<ByteString> {
    const table = this.tableByName.get(name) ?? new SortedMap();
    this.tableByName.set(name, table);
    return table;
  }

  commit(writes: Writes, checkpoints: ReadonlyMap<string, Checkpoint>): void {
    for (const [name, entries] of writes) {
      const table = this.table(name);
      for (const [key, value] of entries) {
        if (value === null) table.delete(key);
        else table.set(key, value);
      }
    }
    this.checkpoints = new Map(checkpoints);
  }
}

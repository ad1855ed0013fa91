/** An engine that keeps some stores in memory, and the others on disk. */
import type {
  Checkpoint,
  Engine,
  Entry,
  RetainedTable,
  StoredTable,
  TaskStorage,
  Writes,
} from '../stores/engine.ts';

/** Tells by its name whether a table, or the checkpoint of a changelog partition, belongs to a store in memory. */
export type Placement = {
  readonly isTableInMemory: (name: string) => boolean;
  readonly isCheckpointInMemory: (name: string) => boolean;
};

export class SplitEngine implements Engine {
  private readonly memory: Engine;
  private readonly disk: Engine;
  private readonly placement: Placement;

  constructor(memory: Engine, disk: Engine, placement: Placement) {
    this.memory = memory;
    this.disk = disk;
    this.placement = placement;
  }

  taskIds(): string[] {
    return [...new Set([...this.memory.taskIds(), ...this.disk.taskIds()])];
  }

  open(taskId: string): TaskStorage {
    return new SplitStorage(this.memory.open(taskId), this.disk.open(taskId), this.placement);
  }

  delete(taskId: string): void {
    this.memory.delete(taskId);
    this.disk.delete(taskId);
  }
}

class SplitStorage implements TaskStorage {
  private readonly memory: TaskStorage;
  private readonly disk: TaskStorage;
  private readonly placement: Placement;

  constructor(memory: TaskStorage, disk: TaskStorage, placement: Placement) {
    this.memory = memory;
    this.disk = disk;
    this.placement = placement;
  }

  get checkpoints(): ReadonlyMap<string, Checkpoint> {
    const [, onDisk] = split(this.disk.checkpoints, this.placement.isCheckpointInMemory);
    return new Map([...onDisk, ...this.memory.checkpoints]);
  }

  get damage(): string | null {
    return this.disk.damage;
  }

  get isEmpty(): boolean {
    return this.memory.isEmpty && this.disk.isEmpty;
  }

  table(name: string): StoredTable {
    return (this.placement.isTableInMemory(name) ? this.memory : this.disk).table(name);
  }

  retain(name: string, attachment: Iterable<Entry>): RetainedTable {
    return (this.placement.isTableInMemory(name) ? this.memory : this.disk).retain(
      name,
      attachment,
    );
  }

  stage(writes: Writes): void {
    const [inMemory, onDisk] = split(writes, this.placement.isTableInMemory);
    this.memory.stage(inMemory);
    this.disk.stage(onDisk);
  }

  rollBack(): void {
    this.memory.rollBack();
    this.disk.rollBack();
  }

  commit(writes: Writes, checkpoints: ReadonlyMap<string, Checkpoint>): void {
    const [memoryWrites, diskWrites] = split(writes, this.placement.isTableInMemory);
    const [inMemory, onDisk] = split(checkpoints, this.placement.isCheckpointInMemory);
    this.memory.commit(memoryWrites, inMemory);
    // A store that was once on disk keeps its checkpoint there with its old data, in case it moves back.
    this.disk.commit(diskWrites, new Map([...this.disk.checkpoints, ...onDisk]));
  }
}

function split<Value>(
  all: ReadonlyMap<string, Value>,
  isFirst: (name: string) => boolean,
): [Map<string, Value>, Map<string, Value>] {
  const entries = [...all];
  return [
    new Map(entries.filter(([name]) => isFirst(name))),
    new Map(entries.filter(([name]) => !isFirst(name))),
  ];
}

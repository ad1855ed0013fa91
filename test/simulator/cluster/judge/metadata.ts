/** A topic or an ACL exists on every broker from its acknowledged creation until a client asks to delete it. */
import { type JudgeContext, Violation } from './violation.ts';

type Entry = { state: 'present' | 'absent' | 'unknown'; changedAtMs: number };

export class Metadata {
  private readonly context: JudgeContext;
  private readonly entries: Map<string, Entry> = new Map();

  constructor(context: JudgeContext) {
    this.context = context;
  }

  /** The name, such as `topic orders ID`, is never used again after a deletion. */
  set(name: string, state: Entry['state']): void {
    this.context.note(name, state);
    this.entries.set(name, { state, changedAtMs: this.context.nowMs() });
  }

  names(): string[] {
    return [...this.entries.keys()];
  }

  onRestored(backupAtMs: number): void {
    for (const entry of this.entries.values())
      if (entry.changedAtMs > backupAtMs) entry.state = 'unknown';
  }

  /** Checks what a broker of a cluster that has recovered says. */
  check(name: string, isPresent: boolean, nodeId: number): void {
    const { state } = this.entries.get(name)!;
    if (state === (isPresent ? 'absent' : 'present'))
      throw new Violation(name, `must be ${state}, but node ${nodeId} disagrees`);
  }
}

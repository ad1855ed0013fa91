/** A broken promise. */
export class Violation extends Error {
  /** The partition, group or transaction whose history explains it. */
  readonly subject: string;

  constructor(subject: string, message: string) {
    super(`${subject}: ${message}`);
    this.name = 'Violation';
    this.subject = subject;
  }
}

/** What the parts of the judge share. */
export type JudgeContext = {
  /** The true wall clock. */
  readonly nowMs: () => number;
  /** Adds a line to the history that a failing seed prints. */
  readonly note: (subject: string, text: string) => void;
};

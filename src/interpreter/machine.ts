/** What the interpreter needs from the container in which a script runs. Nothing here is the host's. */
import type { SyntaxNode } from 'unbash';

export type Machine = {
  readonly hostName: string;
  /** The container's IP address. */
  readonly address: string;
  readonly files: Files;
  readonly system: RealSystem;
  /** Returns the container's ports on which a server listens. */
  openPorts(): readonly number[];
};

/** Whether a file can be executed. A script has created a `new` one, which is plain unless it replaces a file of the image. */
export type Mode = 'executable' | 'plain' | 'new';

/** The files that exist here. Each path is absolute. */
export type Files = {
  readonly paths: readonly string[];
  has(path: string): boolean;
  hasDirectory(path: string): boolean;
  /** Throws a `UserError` for a missing file. */
  read(path: string): Buffer;
  sizeOf(path: string): number | undefined;
  write(path: string, content: Buffer): void;
  append(path: string, content: Buffer): void;
  modeOf(path: string): Mode;
  setMode(path: string, mode: Mode): void;
};

/** What is known about the real container, which has more files and programs. If in doubt, a method throws a `RefusalError`. */
export type RealSystem = {
  /** The id is NaN if only the real image knows it. */
  account(): { readonly uid: number; readonly home: string };
  /** Returns whether `cd` can enter a directory that is not known here. */
  hasDirectory(path: string): boolean;
  /** Returns whether there may be a directory at `path`, or below it, that is not known here. */
  mayHaveDirectory(path: string): boolean;
  /** Returns whether `directory` may have a file whose name `matches`, and that is not known here. */
  mayMatchFile(directory: string, matches: (name: string) => boolean): boolean;
  /** Returns the result of a file operator of `test`, for a path that is not known here. */
  holdsFileTest(operator: string, path: string): boolean;
  /** Returns whether there is a file at `path` that a script searches until its own copy arrives. */
  hasPlaceholder(path: string): boolean;
  /** Returns whether `sed -i` with this script only removes a step that the file's stand-in does not have. */
  isNeedlessEdit(path: string, script: string): boolean;
  /** Returns whether there may be a program of this name, besides the usual Unix tools. */
  mayHaveProgram(name: string): boolean;
  isListening(host: string, port: string): boolean;
};

/** What a script is about to do. */
export type Step =
  | { readonly kind: 'command'; readonly words: readonly string[] }
  /** A node is run or expanded. A whole word is reported only for its braces. */
  | { readonly kind: 'syntax'; readonly node: SyntaxNode }
  /** The result of a command depends on a path that only the real image could have. */
  | { readonly kind: 'image-path'; readonly command: string; readonly path: string };

/** Accompanies the container's main process. */
export type Startup = {
  /** May end the script with a `RefusalError`. */
  onStep(step: Step): void;
  /** Opens a port that leads to another container until `signal` is aborted. */
  forward(port: number, target: { host: string; port: number }, signal: AbortSignal): Promise<void>;
  /** Sleeps. A short sleep ends when a file is copied in, because that is what start scripts poll for. */
  idle(durationMs: number): Promise<void>;
};

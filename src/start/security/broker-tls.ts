/** Exposes the CA of a broker that has generated its own certificate. */

import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  createTemporaryDirectory,
  keepTemporaryFile,
  temporaryDirectoryError,
} from '../../platform/files/temporary-files.ts';

/** The CA that clients must trust to connect to a broker started with `tls: true`. */
export type BrokerTls = {
  /** The certificate of the CA that signed the broker's certificate, in PEM format. */
  readonly ca: string;
  /**
   * The path of a PEM file with `ca`, for clients in other processes. It is written on first access and deleted by
   * `stop()`.
   */
  readonly caFile: string;
};

/** The CAs that have a file. A process may exit without stopping its brokers. */
const written: Set<TemporaryCa> = new Set();

function removeAll(): void {
  for (const ca of written) ca.remove();
}

export class TemporaryCa implements BrokerTls {
  readonly ca: string;
  private directory: string | null;
  private release: (() => void) | undefined;

  constructor(ca: string) {
    this.ca = ca;
    this.directory = null;
  }

  get caFile(): string {
    if (this.directory === null) {
      this.directory = createTemporaryDirectory();
      const path = join(this.directory, 'ca.pem');
      const write = (): void => writeFileSync(path, this.ca);
      try {
        write();
      } catch (error) {
        this.remove();
        throw temporaryDirectoryError(error);
      }
      this.release = keepTemporaryFile(path, write);
      if (written.size === 0) process.on('exit', removeAll);
      written.add(this);
    }
    return join(this.directory, 'ca.pem');
  }

  remove(): void {
    this.release?.();
    if (this.directory !== null) rmSync(this.directory, { recursive: true, force: true });
    if (written.delete(this) && written.size === 0) process.off('exit', removeAll);
    this.directory = null;
  }
}

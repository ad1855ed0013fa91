/**
 * The generated certificate of a broker or a cluster. It can be stored in the data directory, so that clients still trust
 * the broker after a restart. Apache Kafka ignores these files, because it scans only subdirectories.
 */

import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { UserError } from '../../base/user-error.ts';
import { makeDirectories } from '../../platform/files/make-directories.ts';
import { isLink, withoutLink } from '../../platform/files/symbolic-links.ts';
import { wallMs } from '../../platform/real-time.ts';
import { directoryError } from '../../platform/start-errors.ts';
import {
  isGenerated,
  isUsable,
  type LocalCertificate,
  newLocalCertificate,
} from '../../platform/tls/local-certificate.ts';
import { prepareDefaultDataDir } from '../default-data-dir.ts';
import { type NodeOptions, nodeProperties, userProperties } from '../node-properties.ts';
import { type BrokerTls, TemporaryCa } from './broker-tls.ts';
import { certificateNames } from './node-security.ts';

type OpenCertificate = {
  readonly certificate: LocalCertificate;
  readonly tls: BrokerTls;
  readonly close: () => void;
};

export function openCertificate(options: NodeOptions, isStored: boolean): OpenCertificate {
  const names = certificateNames(options.host, userProperties(options));
  if (options.docker !== undefined) names.push(options.docker.host);
  const directory = isStored ? findDataDir(options) : null;
  if (directory === null) {
    const certificate = newLocalCertificate(names, wallMs());
    const tls = new TemporaryCa(certificate.ca);
    return { certificate, tls, close: () => tls.remove() };
  }
  prepareDefaultDataDir([directory], options);
  try {
    const { certificate, caFile } = loadOrCreateIn(directory, names);
    return { certificate, tls: { ca: certificate.ca, caFile }, close: () => {} };
  } catch (error) {
    throw directoryError('log.dirs', [directory], error);
  }
}

function findDataDir(options: NodeOptions): string | null {
  const properties = nodeProperties(options);
  if (properties.get('odradek.memory') === 'true') return null;
  const [first = ''] = (properties.get('log.dirs') ?? properties.get('log.dir') ?? '').split(',');
  return resolve(first.trim());
}

type StoredCertificate = { readonly certificate: LocalCertificate; readonly caFile: string };

function loadOrCreateIn(directory: string, names: readonly string[]): StoredCertificate {
  const caFile = join(directory, 'ca.pem');
  const certificateFile = join(directory, 'broker-certificate.pem');
  const keyFile = join(directory, 'broker-key.pem');
  const files = [caFile, certificateFile, keyFile];
  if (files.every((file) => existsSync(file))) {
    const [ca = '', certificate = '', key = ''] = files.map((file) => readFileSync(file, 'utf8'));
    const stored = { ca, certificate, key };
    if (isUsable(stored, names, wallMs())) return { certificate: stored, caFile };
  }
  const foreign = findForeignFile([caFile, certificateFile], keyFile);
  if (foreign !== undefined) {
    throw new UserError(
      `--tls would overwrite ${foreign}, which Odradek did not generate: move that file, or choose another --data-dir`,
    );
  }
  makeDirectories(directory);
  const made = newLocalCertificate(names, wallMs());
  writeFileSync(withoutLink(certificateFile), made.certificate);
  writeFileSync(withoutLink(keyFile), made.key, { mode: 0o600 });
  writeFileSync(withoutLink(caFile), made.ca);
  return { certificate: made, caFile };
}

/** A key does not show who made it, so it counts as generated only beside a generated certificate. */
function findForeignFile(certificateFiles: readonly string[], keyFile: string): string | undefined {
  const stored = certificateFiles.filter(hasContent);
  return stored.length === 0
    ? [keyFile].find(hasContent)
    : stored.find((it) => !isGenerated(readFileSync(it, 'utf8')));
}

function hasContent(path: string): boolean {
  return !isLink(path) && existsSync(path) && statSync(path).size > 0;
}

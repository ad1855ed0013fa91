/**
 * The generated certificate of a broker or a cluster. It can be stored in the data directory, so that clients still trust
 * the broker after a restart. Apache Kafka ignores these files, because it scans only subdirectories.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { makeDirectories } from '../../platform/files/make-directories.ts';
import { wallMs } from '../../platform/real-time.ts';
import { directoryError } from '../../platform/start-errors.ts';
import {
  isUsable,
  type LocalCertificate,
  newLocalCertificate,
} from '../../platform/tls/local-certificate.ts';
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
    const [ca, certificate, key] = files.map((file) => readFileSync(file, 'utf8')) as [
      string,
      string,
      string,
    ];
    const kept = { ca, certificate, key };
    if (isUsable(kept, names, wallMs())) return { certificate: kept, caFile };
  }
  makeDirectories(directory);
  const made = newLocalCertificate(names, wallMs());
  writeFileSync(keyFile, made.key, { mode: 0o600 });
  writeFileSync(certificateFile, made.certificate);
  writeFileSync(caFile, made.ca);
  return { certificate: made, caFile };
}

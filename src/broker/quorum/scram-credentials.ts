/**
 * Looks up the SCRAM credentials that are currently valid. Controllers that authenticate to each other with SCRAM need
 * credentials to elect their first leader, but only a leader can say what is committed. Until then, all credentials on
 * this node's disk count: those from `format --add-scram` and those in the whole metadata log.
 *
 * Apache Kafka differs: its controllers have no credentials before the election, so they cannot use SCRAM between
 * themselves.
 */
import type { ScramCredentialImage } from '../../protocol/sasl/scram-mechanism.ts';
import type { MetadataRecord } from '../core/metadata/metadata-record.ts';
import type { MetadataLoader } from './metadata-loader.ts';
import type { QuorumHost } from './quorum-host.ts';

export class ScramCredentials {
  private readonly metadata: MetadataLoader;
  private readonly quorum: QuorumHost;
  private readonly bootstrapRecords: readonly MetadataRecord[];

  constructor(
    metadata: MetadataLoader,
    quorum: QuorumHost,
    bootstrapRecords: readonly MetadataRecord[],
  ) {
    this.metadata = metadata;
    this.quorum = quorum;
    this.bootstrapRecords = bootstrapRecords;
  }

  /** Returns a user's credential. `mechanism` is a ScramMechanism.type. */
  find(mechanism: number, name: string): ScramCredentialImage | undefined {
    const { image, hasCommitted } = this.metadata;
    const committed = image.scram.get(mechanism)?.get(name);
    if (hasCommitted) return committed;
    const isOf = (it: { readonly mechanism: number; readonly name: string }): boolean =>
      it.mechanism === mechanism && it.name === name;
    let credential = committed;
    for (const record of this.recordsOnDisk()) {
      if (record.kind === 'UserScramCredentialRecord' && isOf(record)) credential = record;
      if (record.kind === 'RemoveUserScramCredentialRecord' && isOf(record)) credential = undefined;
    }
    return credential;
  }

  private *recordsOnDisk(): Generator<MetadataRecord> {
    // The first leader writes the bootstrap records to the log, but that may not have happened yet.
    if (this.metadata.image.features.size === 0) yield* this.bootstrapRecords;
    yield* this.quorum.uncommittedRecords();
  }
}

/** Sends transaction markers, verifications and lookups over this node's connections to other brokers. */
import {
  type AddPartitionsToTxnRequest,
  addPartitionsToTxn,
} from '../../../protocol/generated/add-partitions-to-txn.ts';
import {
  type WriteTxnMarkersRequest,
  writeTxnMarkers,
} from '../../../protocol/generated/write-txn-markers.ts';
import { EMPTY_BYTES } from '../../../protocol/wire-reader.ts';
import { findPeer } from '../../node/metadata-view.ts';
import type { NodeView } from '../../node/node-view.ts';
import type { PeerApi } from '../../peers/peer-connection.ts';
import type { PeerSender } from '../../peers/peers.ts';
import type { TransactionChannel } from './transaction-channel.ts';

export type TransactionTag = {
  readonly kind: 'markers' | 'addPartitions' | 'producerLookup';
  readonly brokerId: number;
};

export class PeerTransactionChannel implements TransactionChannel {
  private readonly node: NodeView;
  private readonly peers: PeerSender<TransactionTag>;

  constructor(node: NodeView, peers: PeerSender<TransactionTag>) {
    this.node = node;
    this.peers = peers;
  }

  sendMarkers(brokerId: number, request: WriteTxnMarkersRequest): boolean {
    // The tagged field asks for receipts.
    const extended = { extension: EMPTY_BYTES, ...request };
    return this.send(writeTxnMarkers, extended, { kind: 'markers', brokerId });
  }

  sendAddPartitions(brokerId: number, request: AddPartitionsToTxnRequest): boolean {
    return this.send(addPartitionsToTxn, request, { kind: 'addPartitions', brokerId });
  }

  send(api: PeerApi, request: object, tag: TransactionTag): boolean {
    const { node } = this;
    const address = findPeer(node, tag.brokerId);
    if (address === undefined) return false;
    const timeoutMs = node.config.int('request.timeout.ms');
    // Each kind of request has its own connection, so that none waits for another.
    const lane = `transactions-${tag.kind}`;
    const role = 'broker';
    this.peers.send({ address, role, lane, api, request, timeoutMs, tag }, node.nowMs);
    return true;
  }
}

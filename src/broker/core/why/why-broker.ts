/** Explains the brokers that are down, that could not be asked, or that have lost the controller or a log directory. */
import { type Explanation, explanation, type Reason } from './explanation.ts';
import { escapeControlCharacters } from './formatting.ts';
import type { ClusterFacts, MissingBroker } from './node-facts.ts';

/** A broker whose groups, clients and partitions are absent from the explanations. */
export type UnaskedBroker = Pick<MissingBroker, 'nodeId' | 'state'> & { readonly sentence: string };

export function unaskedBroker({ nodeId, address, state, error }: MissingBroker): UnaskedBroker {
  const who = `broker ${nodeId}${address === '' ? '' : ` at ${address}`}`;
  const sentences = {
    down: `${who} is down: the controller has fenced it`,
    unreachable: `${who} does not respond, so its groups and clients are unknown: ${error}`,
    refused: `${who} could not be asked about its groups and clients: ${error}`,
  };
  return { nodeId, state, sentence: escapeControlCharacters(sentences[state]) };
}

/** Returns an explanation for each broker that has a problem. The name of such an explanation is the node id. */
export function whyBrokers({ nodes, missing }: ClusterFacts): Explanation[] {
  const of = (nodeId: number, reasons: readonly Reason[]): Explanation[] =>
    reasons.length === 0 ? [] : [explanation('broker', String(nodeId), reasons, '', [])];
  const absent = missing.flatMap((it) => {
    if (it.state === 'refused') return [];
    const cause = it.state === 'down' ? 'brokerDown' : 'brokerUnreachable';
    return of(it.nodeId, [{ cause, sentence: unaskedBroker(it).sentence }]);
  });
  const damaged = nodes.flatMap(({ nodeId, directoryErrors, isControllerSilent }) =>
    of(nodeId, [
      ...(isControllerSilent ? [noController(nodeId)] : []),
      ...directoryErrors.map(
        (error): Reason => ({
          cause: 'logDirectoryFailed',
          sentence: `a log directory of broker ${nodeId} is offline until the broker is restarted: ${error}`,
        }),
      ),
    ]),
  );
  return [...absent, ...damaged];
}

function noController(nodeId: number): Reason {
  return {
    cause: 'noController',
    sentence:
      `broker ${nodeId} gets no response from a controller: ` +
      'until a majority of the voters is reachable, no leader is elected and no topic can be created',
  };
}

/** Explains the nodes that are down, that could not be asked, or that have a problem of their own. */
import { type Explanation, explanation } from './explanation.ts';
import { escapeControlCharacters } from './formatting.ts';
import type { ClusterFacts, MissingBroker, NodeFinding } from './node-facts.ts';
import { voterFindings } from './voter-findings.ts';

type NodeProblem = NodeFinding & { readonly nodeId: number };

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

/** Returns the problems of all nodes, each once. */
export function nodeProblems({ nodes, missing, quorum }: ClusterFacts): NodeProblem[] {
  const absent = missing.flatMap((it): NodeProblem[] => {
    if (it.state === 'refused') return [];
    const cause = it.state === 'down' ? 'brokerDown' : 'brokerUnreachable';
    return [{ nodeId: it.nodeId, cause, sentence: unaskedBroker(it).sentence }];
  });
  const own = nodes.flatMap(({ nodeId, directoryErrors, isControllerSilent, findings = [] }) => [
    ...(isControllerSilent ? [noController(nodeId, 'broker')] : []),
    ...directoryErrors.map(
      (error): NodeProblem => ({
        nodeId,
        cause: 'logDirectoryFailed',
        sentence: `a log directory of broker ${nodeId} is offline until the broker is restarted: ${error}`,
      }),
    ),
    ...findings.filter((it) => it.nodeId === undefined).map((it) => ({ nodeId, ...it })),
  ]);
  // A node knows best why it does not vote, so its own finding replaces the leader's.
  const explained = new Set(own.filter((it) => it.cause === 'notVoter').map((it) => it.nodeId));
  // What the leader has raised about other voters is older than `quorum`.
  const observed = (
    quorum === undefined ? nodes.flatMap(({ findings = [] }) => findings) : voterFindings(quorum)
  ).filter((it): it is NodeProblem => it.nodeId !== undefined && !explained.has(it.nodeId));
  const all = [...absent, ...own, ...observed];
  return [...new Map(all.map((it) => [`${it.nodeId} ${it.sentence}`, it])).values()];
}

/** Returns an explanation for each node that has a problem. The name of such an explanation is the node id. */
export function whyBrokers(problems: readonly NodeProblem[]): Explanation[] {
  return [...new Set(problems.map(({ nodeId }) => nodeId))].map((nodeId) => {
    const own = problems.filter((it) => it.nodeId === nodeId);
    const reasons = own.map(({ cause, sentence }) => ({ cause, sentence }));
    const topics = own.flatMap(({ topic }) => topic ?? []);
    return explanation('broker', String(nodeId), reasons, '', topics);
  });
}

export function noController(nodeId: number, role: 'broker' | 'node'): NodeProblem {
  return {
    nodeId,
    cause: 'noController',
    sentence:
      `${role} ${nodeId} gets no response from a controller: ` +
      'until a majority of the voters is reachable, no leader is elected and no topic can be created',
  };
}

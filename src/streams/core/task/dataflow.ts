/** Instantiates the operators of a sub-topology for one task, and connects them. */
import { copyValue, type Message, newMessage, type Receiver, withValue } from '../message.ts';
import type { TaskContext } from '../operators/operator.ts';
import type { Node } from '../plan/graph.ts';
import type { Subtopology } from '../plan/topology.ts';
import type { AsyncCall, AsyncStages } from './async-stages.ts';

/** Handles an error of a step. It throws to stop the task, or returns to continue without the record. */
export type StepFailure = (node: Node, message: Message, error: unknown) => void;

/** Creates and connects a task's operators, and returns the function that passes a record to each node. */
export function connect(
  { nodes, stageByNode }: Subtopology,
  task: TaskContext,
  stages: AsyncStages,
  fail: StepFailure,
): Map<Node, Receiver> {
  const receiverByNode = new Map<Node, Receiver>();
  for (const node of nodes.toReversed()) {
    const { asyncStep: step, children } = node;
    const stage = stageByNode.get(node)!;
    const outputStage = step === undefined ? stage : stage + 1;
    const each = children.map((child) =>
      crossStages(stages, outputStage, stageByNode.get(child)!, receiverByNode.get(child)!),
    );
    const next = fanOut(each);
    const receive = node.operator(task, { next, each }, node.name);
    if (step === undefined) {
      receiverByNode.set(node, receive === next ? next : guarded(node, receive, fail));
      continue;
    }
    receiverByNode.set(node, (message) => {
      const call: AsyncCall = { step, message, outcome: null };
      const resume = (): void => {
        const outcome = call.outcome!;
        if ('error' in outcome) fail(node, message, outcome.error);
        else receive(withValue(message, outcome.value));
      };
      stages.pass(stage, resume, call);
    });
  }
  return receiverByNode;
}

function guarded(node: Node, receive: Receiver, fail: StepFailure): Receiver {
  return (message) => {
    try {
      receive(message);
    } catch (error) {
      fail(node, message, error);
    }
  };
}

/**
 * Returns a receiver that delivers records from stage `from` to stage `to`. Stages are the parts of a sub-topology that
 * async steps separate. Records queue behind earlier async calls, so that their order is kept.
 */
function crossStages(stages: AsyncStages, from: number, to: number, receive: Receiver): Receiver {
  if (from === to) return receive;
  const rest = crossStages(stages, from + 1, to, receive);
  return (message) => stages.pass(from, () => rest(message));
}

/**
 * Returns a receiver that forwards each message to all children. A callback may modify its value, so every child but
 * the last gets a copy.
 */
function fanOut(children: readonly Receiver[]): Receiver {
  const last = children.at(-1) ?? (() => {});
  if (children.length <= 1) return last;
  const others = children.slice(0, -1);
  return (message) => {
    for (const child of others) child(copyOf(message));
    last(message);
  };
}

function copyOf(message: Message): Message {
  const { key, value, timestamp, headers, oldValue, isLatest } = message;
  return newMessage(key, copyValue(value), timestamp, headers, copyValue(oldValue), isLatest);
}

/**
 * Plans a second refusal of a write whose loss another group may hide. A group that gets records and does not commit them is
 * either a test's own, or the application, and then the commits are a test's. If it is paused, only an application that is
 * still running can write.
 */
import { faultAt, type Trial } from '../judge/trial.ts';
import { type Application, topicOf } from '../model/traffic.ts';
import type { Attempt } from './point-queue.ts';

export function attemptsWithPause(
  { outputs }: Application,
  { points, form }: Attempt,
  trial: Trial,
): Attempt[] {
  const isFirstRefusal = (form.type === 'refuse' || form.type === 'outage') && !form.paused;
  // A comparison of input and output finds the loss itself, and would blame a paused application.
  if (!isFirstRefusal || outputs.length > 0) return [];
  return points.flatMap((point) => {
    const { hiddenWrites } = trial.traffic[point.broker]!;
    const hidden = hiddenWrites?.find(({ topic }) => topic === faultAt(point, trial)?.topic);
    if (hidden === undefined) return [];
    const paused = hidden.readers.map((name) => ({
      name,
      position: hidden.groups.some((group) => name === `${topicOf(name)} ${group}`) ? 1 : 0,
    }));
    return [{ points: [point], form: { ...form, paused } }];
  });
}

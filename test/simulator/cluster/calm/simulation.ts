/**
 * The calm mode of the cluster simulation asks what the defences against faults cost when there is no fault.
 * docs/internals/simulator.md describes it.
 */
import { ConfigResourceType } from '../../../../src/protocol/config/resource-type.ts';
import { alterConfig } from '../clients/admin.ts';
import { Operator } from '../operator.ts';
import { runSeed } from '../simulation.ts';
import { readBack } from '../verdict.ts';
import { Workload } from '../workload.ts';
import { DELETE_RETENTION_MS } from '../world.ts';
import { Rounds } from './rounds.ts';
import { CALM_SITUATIONS } from './situations.ts';
import { CalmStage } from './stage.ts';
import { changeTopics } from './topic-changes.ts';
import { CHANGING_TOPIC } from './world.ts';

/** Runs a seed, and returns the situations that it has reached. `print` receives its whole history. */
export function simulateCalm(seed: number, print?: (text: string) => void): string[] {
  const stage = new CalmStage(seed);
  runSeed(stage, { seed, flags: ' --calm', print }, () => run(stage));
  const reached = new Set([...stage.logged, ...stage.reached, ...stage.situations]);
  return CALM_SITUATIONS.filter((it) => reached.has(it));
}

function run(stage: CalmStage): void {
  const workload = new Workload(stage);
  const operator = new Operator(stage, workload);
  operator.recover();
  workload.setUp();
  operator.recover();
  if (stage.prng.chance(0.5)) expireInternalTombstones(workload, operator);
  workload.start();
  const topic = stage.world.topics.find(({ name }) => name === CHANGING_TOPIC);
  if (topic) workload.spawn('the topic admin', (it) => changeTopics(it, stage, workload, topic));
  stage.auditRegularly();
  stage.inspectRegularly();
  workload.burst(100, 1);
  stage.runFor(200 + stage.prng.below(1000));
  new Rounds(stage, workload, operator).run();
  workload.demandProgress();
  readBack(stage, workload, operator);
  stage.inspect();
}

function expireInternalTombstones(workload: Workload, { image }: Operator): void {
  const config = ['delete.retention.ms', String(DELETE_RETENTION_MS)] as const;
  for (const topic of ['__consumer_offsets', '__transaction_state']) {
    if (image.topicsByName.has(topic))
      workload.complete('the set-up', (it) =>
        alterConfig(it, ConfigResourceType.TOPIC, topic, config),
      );
  }
}

/** The `/testing` routes through which `odradek run --chaos` starts chaos and reads what it has injected. */
import type { FastifyInstance } from 'fastify';
import { unreachable } from '../../base/assert.ts';
import { type CallerAccess, callerClient } from '../../client/caller-authorization.ts';
import type { Client } from '../../client/client.ts';
import { parseCredentials } from '../../http/basic-authentication.ts';
import { BadRequestError } from '../../http/query.ts';
import type { BodyOf } from '../api/routes.ts';
import type { ApplicationChaos } from '../chaos/application/application-chaos.ts';
import { BadRecord } from '../chaos/application/bad-record.ts';
import { CopiedOutput } from '../chaos/application/copied-output.ts';
import { FailWrite } from '../chaos/application/fail-write.ts';
import { FetchError } from '../chaos/application/fetch-error.ts';
import { KillWorker } from '../chaos/application/kill-worker.ts';
import { Redeliver } from '../chaos/application/redeliver.ts';
import { RetriedInput } from '../chaos/application/retried-input.ts';
import { SecondMember } from '../chaos/application/second-member.ts';
import { SlowAck } from '../chaos/application/slow-ack.ts';
import { SourceWrite } from '../chaos/application/source-write.ts';
import { Withhold, WithholdLater } from '../chaos/application/withhold.ts';
import { WriteOutage } from '../chaos/application/write-outage.ts';
import { Chaos } from '../chaos/chaos.ts';
import { TrafficLog } from '../chaos/traffic-log.ts';
import type { TestFaults } from '../faults/faults.ts';
import { Aim } from '../verdict/faults/aim.ts';
import { hasFault } from '../verdict/faults/chaos-kinds.ts';
import type { Fault } from '../verdict/faults/fault.ts';
import { type FaultForm, faultOf } from '../verdict/faults/fault-form.ts';
import { ChaosSchedule } from '../verdict/faults/schedule.ts';

/** A plan names up to 500 streams, and a client id or a group id can have 32 KiB. */
const PLAN_OPTIONS = { bodyLimit: 32 * 1024 * 1024 };

type ChaosRequest = {
  readonly seed: number;
  readonly fault: Fault;
  readonly only: readonly string[] | null;
  readonly outputs: readonly string[];
  readonly aim: Aim | null;
};

export function addChaosRoutes(
  app: FastifyInstance,
  faults: TestFaults,
  findAccess: () => Promise<CallerAccess>,
): void {
  let chaos: Chaos | ApplicationChaos | null = null;
  app.addHook('onClose', async () => chaos?.stop());
  app.get('/testing/chaos', () => ({ items: chaos?.list() ?? [] }));
  app.post('/testing/chaos', PLAN_OPTIONS, ({ body, headers }, reply) => {
    const wanted = chaosRequestOf(body as BodyOf<'POST /testing/chaos'>);
    // A second member has the rights of the caller.
    const login = parseCredentials(headers.authorization) ?? null;
    chaos?.stop();
    chaos = newChaos(faults, wanted, async (clientId) => {
      const { client, authenticates } = await findAccess();
      return callerClient({ client: { ...client, clientId }, authenticates }, login);
    });
    chaos.start();
    return reply.code(204).send();
  });
  let traffic = new TrafficLog(faults, []);
  app.get('/testing/chaos/traffic', () => traffic.report());
  app.post('/testing/chaos/traffic', PLAN_OPTIONS, ({ body }, reply) => {
    faults.triggers.remove(traffic);
    traffic = new TrafficLog(faults, (body as BodyOf<'POST /testing/chaos/traffic'>).usual);
    faults.triggers.add(traffic);
    faults.audit.observeOutputs(traffic);
    return reply.code(204).send();
  });
  app.get('/testing/chaos/worker', () => ({
    kill: chaos instanceof KillWorker ? chaos.state : 'none',
  }));
  app.post('/testing/chaos/worker', async () => {
    if (chaos instanceof KillWorker) chaos.onWorkerExit();
    await evictDisconnected(faults);
    return { transactionalIds: faults.audit.disconnectedTransactionalIds() };
  });
}

function newChaos(
  faults: TestFaults,
  { outputs, ...request }: ChaosRequest,
  connect: (clientId: string) => Promise<Client>,
): Chaos | ApplicationChaos {
  const { seed, only, aim, fault } = request;
  const context = { faults, ...request };
  switch (fault.type) {
    case 'restart':
      return new Chaos(faults, aim ?? new ChaosSchedule(seed, only));
    case 'refuse':
      return fault.isSource ? new SourceWrite(context) : new FailWrite(context);
    case 'outage':
      return new WriteOutage(context);
    case 'fetchError':
      return new FetchError(context);
    case 'insert':
      return new BadRecord(context, fault.value, connect);
    case 'copy':
      return new CopiedOutput(context, fault, connect);
    case 'delay':
      return new SlowAck(context);
    case 'kill':
      return new KillWorker(context, outputs);
    case 'join':
      return new SecondMember(context, connect);
    case 'rewind':
    case 'rebalance':
    case 'split':
      return new Redeliver(context);
    case 'duplicate':
      return new RetriedInput(context);
    case 'withhold':
      return new (fault.isLater ? WithholdLater : Withhold)(context, fault.durationMs);
    default:
      return unreachable(fault);
  }
}

/** Spares a restarted worker the wait for the session timeout of its predecessor. */
async function evictDisconnected({ events, audit }: TestFaults): Promise<void> {
  for (const { groups, nowMs, wallMs } of events.brokers) {
    for (const groupId of groups.groupIds()) {
      for (const { memberId } of groups.statusOf(groupId, nowMs, wallMs)?.members ?? []) {
        if (audit.isDisconnected(groupId, memberId))
          await events.applyToGroup({ kind: 'evict', groupId, memberId });
      }
    }
  }
}

function needsTargets(form: FaultForm): boolean {
  const { timing, moment, action, variant, copiedTopics, isLater, isSource, failsFetch } = form;
  return (
    timing === 'retry' ||
    [moment, action, variant, copiedTopics, isLater, isSource, failsFetch].some(
      (it) => it !== undefined,
    )
  );
}

function chaosRequestOf(body: BodyOf<'POST /testing/chaos'>): ChaosRequest {
  const { seed, faults, outputs = [], targets, form = {} } = body;
  const aim = targets === undefined ? null : new Aim(targets, form);
  const kind = body.kind ?? 'rollingRestart';
  if (aim === null && kind === 'badRecord') throw new BadRequestError('badRecord requires targets');
  if (aim === null && needsTargets(form)) throw new BadRequestError('this form requires targets');
  const fault = faultOf(kind, form);
  if (faults === undefined) return { seed, fault, only: null, outputs, aim };
  const unknown = faults.find((id) => typeof id !== 'string' || !hasFault(seed, kind, id));
  if (unknown === undefined) return { seed, fault, only: faults, outputs, aim };
  throw new BadRequestError(`seed ${seed} has no fault ${JSON.stringify(unknown)}`);
}

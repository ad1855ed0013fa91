/** The `/testing` routes through which `odradek run --chaos` starts chaos and reads what it has injected. */
import type { FastifyInstance } from 'fastify';
import { BadRequestError } from '../../http/query.ts';
import { Chaos } from '../chaos/chaos.ts';
import { ChaosSchedule, isPlanned, SEED_MAX } from '../chaos/core/schedule.ts';
import type { TestFaults } from '../faults/faults.ts';
import { objectOf } from './json-object.ts';

export function addChaosRoutes(app: FastifyInstance, faults: TestFaults): void {
  let chaos: Chaos | null = null;
  app.addHook('onClose', async () => chaos?.stop());
  app.get('/testing/chaos', () => ({ items: chaos?.list() ?? [] }));
  app.post('/testing/chaos', (request, reply) => {
    const schedule = scheduleOf(request.body);
    chaos?.stop();
    chaos = new Chaos(faults, schedule);
    chaos.start();
    return reply.code(204).send();
  });
}

function scheduleOf(body: unknown): ChaosSchedule {
  const { seed, faults } = objectOf<Record<string, unknown>>(body, ['seed', 'faults']);
  if (typeof seed !== 'number' || !Number.isInteger(seed) || seed < 0 || seed > SEED_MAX) {
    throw new BadRequestError(`seed must be a whole number from 0 to ${SEED_MAX}`);
  }
  if (faults === undefined) return new ChaosSchedule(seed, null);
  if (!Array.isArray(faults)) throw new BadRequestError('faults must be an array of fault ids');
  const unknown = faults.find((id) => typeof id !== 'string' || !isPlanned(seed, id));
  if (unknown === undefined) return new ChaosSchedule(seed, faults);
  throw new BadRequestError(`seed ${seed} has no fault ${JSON.stringify(unknown)}`);
}

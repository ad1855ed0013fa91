/** The `/testing` routes for virtual time, snapshots and power cuts. They act on the broker itself, so they run in its thread. */

import { Readable } from 'node:stream';
import type { FastifyInstance } from 'fastify';
import { parseAnyDate } from '../../base/text/iso-instant.ts';
import type { Request, Url } from '../../http/fastify.ts';
import { BadRequestError, integerParam, NotFoundError, stringParam } from '../../http/query.ts';
import type { BodyOf } from '../api/routes.ts';
import type { TestTarget } from '../control/test-target.ts';
import type { Snapshot } from '../snapshots/snapshot-type.ts';
import type { DataAccess } from './data-access.ts';
import { snapshotDownload } from './snapshot-download.ts';
import { withHttpErrors } from './waits.ts';

const SNAPSHOTS_MAX = 100;

export function addBrokerRoutes(
  app: FastifyInstance,
  target: TestTarget,
  access: DataAccess,
): void {
  addTimeRoutes(app, target);
  app.post('/testing/power-cut', async (_request, reply) => {
    await withHttpErrors(() => target.cutPower());
    return reply.code(204).send();
  });
  app.register(async (scope) => {
    scope.addHook('onRequest', (request, reply) => access.authorizeSnapshots(request, reply));
    addSnapshotRoutes(scope, target);
  });
}

function addTimeRoutes(app: FastifyInstance, { time }: TestTarget): void {
  app.get('/testing/time', () => ({ now: time.now() }));
  app.post('/testing/time', async (request) => {
    const {
      advance,
      expireSessions = false,
      set,
      frozen,
    } = request.body as BodyOf<'POST /testing/time'>;
    if (expireSessions && advance === undefined && set === undefined && frozen === undefined) {
      throw new BadRequestError('expireSessions requires advance');
    }
    if (advance === undefined && set === undefined && frozen === undefined) {
      throw new BadRequestError('the body must contain advance, set or frozen');
    }
    await withHttpErrors(async () => {
      if (frozen !== undefined) await (frozen ? time.freeze() : time.resume());
      if (set !== undefined) await time.set(timeOf(set));
      if (advance !== undefined) await time.advance(advance, { expireSessions });
    });
    return { now: time.now() };
  });
}

/**
 * Parses a time. A string without a zone is local time. An invalid value is returned unchanged, so that the validation
 * error can quote it.
 */
function timeOf(set: Date | string | number): Date | string | number {
  const time = new Date(typeof set === 'string' ? parseAnyDate(set) : set);
  return Number.isNaN(time.getTime()) ? set : time;
}

/** A snapshot taken over HTTP. `timestamp` is the broker's time when it was taken. */
type StoredSnapshot = { readonly snapshot: Snapshot; readonly timestamp: number };

function addSnapshotRoutes(app: FastifyInstance, target: TestTarget): void {
  const snapshots = new Map<number, StoredSnapshot>();
  let lastId = 0;
  const find = (request: Request): Snapshot => {
    const kept = snapshots.get(integerParam('id', request.params['id']));
    if (kept !== undefined) return kept.snapshot;
    throw new NotFoundError(`there is no snapshot ${request.params['id']}`);
  };
  app.get('/testing/snapshots', () => ({
    items: [...snapshots].map(([id, { timestamp }]) => ({ id, timestamp })),
  }));
  app.post('/testing/snapshots', async (_request, reply) => {
    if (snapshots.size >= SNAPSHOTS_MAX) {
      throw new BadRequestError(
        `the limit of ${SNAPSHOTS_MAX} snapshots has been reached: delete some first`,
      );
    }
    const snapshot = await withHttpErrors(() => target.snapshot());
    snapshots.set(++lastId, { snapshot, timestamp: target.time.now().getTime() });
    return reply.code(201).send({ id: lastId });
  });
  app.post<Url>('/testing/snapshots/:id', async (request, reply) => {
    const snapshot = find(request);
    await withHttpErrors(() => target.restore(snapshot));
    return reply.code(204).send();
  });
  app.get<Url>('/testing/snapshots/:id', (request) => {
    const { files, ...age } = snapshotDownload(find(request));
    return { ...age, files: files.map(({ path, sizeBytes }) => ({ path, sizeBytes })) };
  });
  app.get<Url>('/testing/snapshots/:id/files', (request, reply) => {
    const snapshot = find(request);
    const path = stringParam('path', request.query['path']);
    const file = snapshotDownload(snapshot).files.find((it) => it.path === path);
    if (file === undefined) throw new NotFoundError(`the snapshot has no file ${path}`);
    const content = Readable.from(file.content());
    return reply.type('application/octet-stream').send(content);
  });
  app.delete<Url>('/testing/snapshots/:id', (request, reply) => {
    find(request);
    snapshots.delete(Number(request.params['id']));
    return reply.code(204).send();
  });
}

/** `odradek replay`: replays a recording made by `odradek start --record`, and prints the selected events. */
import { excerpt } from '../../base/text/excerpt.ts';
import { countText } from '../../base/text/plural.ts';
import { UserError } from '../../base/user-error.ts';
import { inspectConnections } from '../../broker/admin/inspect-connections.ts';
import { inspectPartitions } from '../../broker/admin/inspect-partitions.ts';
import { inspectTickets } from '../../broker/admin/inspect-tickets.ts';
import type { Parts } from '../../broker/parts.ts';
import { Replay } from '../../broker/recorder/replay.ts';
import type { ReplayEnding } from '../../broker/recorder/replay-ending.ts';
import type { ReplayWatcher } from '../../broker/recorder/watched-fault-port.ts';
import type { Request } from '../../http/fastify.ts';
import { apiName } from '../../protocol/api-keys.ts';
import { type OutputOptions, printableText, printJson, printLine, printNote } from '../output.ts';
import { parseDatetime } from '../times.ts';
import type { ReplayPrint } from './print-kinds.ts';

type ReplayPosition = Pick<Replay, 'tickCount' | 'wallMs'>;

export type ReplayOptions = OutputOptions & {
  /** Where to stop: a number of ticks, or a time. */
  readonly until?: string | undefined;
  readonly print: readonly ReplayPrint[];
};

/** In text output, the line for a request or response is truncated to this length. */
const LINE_COLUMNS_MAX = 400;
const SHORT_BYTES_MAX = 32;
/** A stand-in HTTP request that asks the `/inspect` handlers for the largest page of each list. */
const WHOLE_PAGE = { query: { limit: '1000' }, params: {} } as unknown as Request;

export function replay(path: string, options: ReplayOptions): void {
  const hasReachedLimit = untilOf(options.until);
  const replayed: Replay = new Replay(
    path,
    watcherOf(options, () => replayed),
  );
  let { tickCount } = replayed;
  while (!hasReachedLimit(replayed) && replayed.step()) {
    if (replayed.tickCount === tickCount) continue;
    tickCount = replayed.tickCount;
    if (options.print.includes('ticks')) printEvent(replayed, options, 'tick', {});
  }
  const { broker, ending } = replayed;
  if (options.print.includes('state') && broker !== null) {
    printJson(stateOf(replayed, broker));
  }
  replayed.close();
  const printsRequests = options.print.includes('requests');
  if (ending?.kind === 'diverged' && printsRequests) {
    for (const sent of replayed.unreplayed) {
      if (hasReachedLimit(sent)) break;
      const { connectionId, clientId, api, version, request } = sent;
      printEvent(sent, options, 'sent', {
        connectionId,
        clientId,
        api: api.name,
        version,
        request,
      });
    }
  }
  reportEnding(replayed, ending, printsRequests);
}

/** Parses `--until` into a predicate that becomes true when the replay must stop. */
function untilOf(until: string | undefined): (at: ReplayPosition) => boolean {
  if (until === undefined) return () => false;
  if (/^\d{1,9}$/.test(until)) return ({ tickCount }) => tickCount >= Number(until);
  const timeMs = parseDatetime(until);
  return ({ wallMs }) => wallMs >= timeMs;
}

function watcherOf(options: ReplayOptions, replay: () => Replay): ReplayWatcher {
  const { print } = options;
  const watcher: { -readonly [name in keyof ReplayWatcher]: ReplayWatcher[name] } = {};
  if (print.includes('requests')) {
    watcher.onRequest = ({ api, context, request }) => {
      const { ticket, apiVersion: version, clientId, requester } = context;
      const { connectionId } = requester;
      const about = { ticket, connectionId, clientId, api: api.name, version, request };
      printEvent(replay(), options, 'request', about);
    };
    watcher.onAnswer = ({ ticket, apiKey, connectionId }, answer) => {
      const response = answer === null ? null : answer.response;
      const kind = answer?.kind ?? 'delayed';
      const about = { ticket, connectionId, api: apiName(apiKey) ?? apiKey, kind, response };
      printEvent(replay(), options, 'answer', about);
    };
  }
  if (print.includes('log')) {
    watcher.onLogged = (level, message, fields) => {
      printEvent(replay(), options, 'log', { level, message, ...fields });
    };
  }
  return watcher;
}

function printEvent(
  { tickCount, wallMs }: ReplayPosition,
  { json }: OutputOptions,
  kind: string,
  about: Readonly<Record<string, unknown>>,
): void {
  const time = new Date(wallMs).toISOString();
  if (json === true) {
    printLine(JSON.stringify({ kind, ticks: tickCount, time, ...about }, withBase64));
    return;
  }
  const words = Object.entries(about).map(([name, value]) => {
    const text = typeof value === 'string' ? value : JSON.stringify(value, withShortBytes);
    return `${name}=${text}`;
  });
  const line = printableText([time, `after ${tickCount}`, kind, ...words].join(' '));
  printLine(excerpt(line, LINE_COLUMNS_MAX));
}

type PlainBuffer = { readonly type: 'Buffer'; readonly data: readonly number[] };

/** Recognizes a serialized Buffer: `JSON.stringify` calls `toJSON` before it calls the replacer. */
function isPlainBuffer(value: unknown): value is PlainBuffer {
  return typeof value === 'object' && (value as PlainBuffer | null)?.type === 'Buffer';
}

function withBase64(_name: string, value: unknown): unknown {
  if (typeof value === 'bigint') return String(value);
  return isPlainBuffer(value) ? Buffer.from(value.data).toString('base64') : value;
}

function withShortBytes(name: string, value: unknown): unknown {
  if (!isPlainBuffer(value) || value.data.length <= SHORT_BYTES_MAX) return withBase64(name, value);
  return `${value.data.length} bytes`;
}

function stateOf({ tickCount, wallMs, nowMs }: Replay, broker: Parts): object {
  const lists: Readonly<Record<string, unknown>> = {
    ...inspectTickets(broker, WHOLE_PAGE, nowMs),
    ...inspectConnections(broker, WHOLE_PAGE, nowMs),
    ...inspectPartitions(broker, WHOLE_PAGE),
  };
  const { tickets, connections, partitions } = lists;
  const time = new Date(wallMs).toISOString();
  return { ticks: tickCount, time, tickets, connections, partitions };
}

function reportEnding(
  { tickCount, wallMs, isOfOtherVersion }: Replay,
  ending: ReplayEnding | null,
  printsRequests: boolean,
): void {
  const ticks = countText(tickCount, 'tick');
  switch (ending?.kind) {
    case undefined:
      printNote(`stopped after ${ticks}: the output is identical up to this point`);
      return;
    case 'end':
      printNote(`${ticks} replayed to the end: the output is identical`);
      return;
    case 'cut':
      printNote(
        `${ticks} replayed: the output is identical. The recording was not closed, so its last events are missing`,
      );
      return;
    case 'failed':
      printNote(
        `after ${ticks} the broker fails, as it did in the recording: ${ending.error.stack}`,
      );
      return;
    case 'diverged': {
      const when = `after ${ticks}, at ${new Date(wallMs).toISOString()},`;
      const text = `${when} the replay diverges from the recording: ${ending.error.message}`;
      if (!printsRequests)
        throw new UserError(`${text}. Use --print requests to show all recorded requests`);
      if (!isOfOtherVersion) throw new UserError(text);
      printNote(`${text}. The remaining requests are printed without their responses`);
      return;
    }
    case 'damaged':
      throw new UserError(`after ${ticks} with identical output: ${ending.error.message}`);
  }
}

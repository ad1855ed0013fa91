// Writes the recording of a check, which test/testing/verdict/recording.ts describes and reads.
import { readFileSync, writeFileSync } from 'node:fs';
import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib';

const FETCH = 1;
/** Metadata, FindCoordinator, DescribeGroups, ListGroups, DescribeConfigs and GetTelemetrySubscriptions. */
const UNWATCHED = [3, 10, 15, 16, 32, 71];

export function readRuns(file) {
  return JSON.parse(brotliDecompressSync(readFileSync(file))).runs;
}

/** Keeps the traffic of each run with a finding or a gap, and of the first run of each type of fault that reaches the code. */
export function writeRecording(file, { runs, report: { check: _, ...report }, ...recording }) {
  const types = new Set(['refuse', 'outage', 'rewind', 'join', 'delay']);
  const kept = runs.map(({ events, isShortened, plan, ended: { output: _, ...ended } }) => {
    // A program's output has the paths of this machine, and so has the field `check` of the report.
    const run = { plan, ended };
    const { losses, risks, gaps } = run.ended.audit;
    const isFirst = types.delete(run.plan.chaos?.fault.type);
    if (isShortened) return { ...run, events };
    return isFirst || losses.length + risks.length + gaps.length > 0
      ? { ...run, events: shorten(events) }
      : run;
  });
  const params = { [constants.BROTLI_PARAM_QUALITY]: 9, [constants.BROTLI_PARAM_LGWIN]: 24 };
  writeFileSync(
    file,
    brotliCompressSync(JSON.stringify({ ...recording, report, runs: kept }), { params }),
  );
}

/** Leaves out the requests that tell the audit nothing, and what an earlier event has said. */
function shorten(events) {
  const dropped = findIdleTickets(events);
  const built = new Map();
  const tickets = new Map();
  let lastMs = 0;
  return events
    .filter(({ ticket }) => !dropped.has(ticket))
    .map(({ wallMs = lastMs, ticket, response, ...event }) => {
      const afterMs = wallMs - lastMs;
      lastMs = wallMs;
      const text = JSON.stringify(response);
      const isKnown = event.type === 'sent' && built.get(ticket) === text;
      if (event.type === 'handled') built.set(ticket, text);
      if (event.type === 'request') tickets.set(ticket, tickets.size);
      return {
        ...event,
        response: isKnown ? undefined : response,
        ticket: tickets.get(ticket),
        afterMs,
      };
    });
}

/** A fetch is idle if it is answered without records, exactly as the one before it on its connection was. */
function findIdleTickets(events) {
  const sent = new Map(events.filter(({ type }) => type === 'sent').map((it) => [it.ticket, it]));
  const latest = new Map();
  const idle = new Set();
  for (const { type, ticket, apiKey, connection, request } of events) {
    if (type !== 'request') continue;
    const answer = sent.get(ticket);
    const text = JSON.stringify([request.topics, answer?.response?.responses]);
    const isRepeat =
      apiKey === FETCH && latest.get(connection) === text && !/"base64":"[^"]/.test(text);
    if (answer?.arrives === 'whole' && (isRepeat || UNWATCHED.includes(apiKey))) idle.add(ticket);
    latest.set(connection, text);
  }
  return idle;
}

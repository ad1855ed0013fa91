/** The two sources of `odradek why`: the brokers themselves, and their admin servers. */
import { groupBy } from '../../base/collections/maps.ts';
import { UserError } from '../../base/user-error.ts';
import { type Explanation, explanation } from '../../broker/core/why/explanation.ts';
import { currentFindings } from '../../broker/core/why/findings.ts';
import type { ClusterFacts } from '../../broker/core/why/node-facts.ts';
import { explainAll, explanationsAbout } from '../../broker/core/why/subjects.ts';
import { type UnaskedBroker, unaskedBroker } from '../../broker/core/why/why-broker.ts';
import { Admin } from '../../client/admin/admin.ts';
import { Client } from '../../client/client.ts';
import {
  AdminUnreachableError,
  adminErrorOf,
  describeForeignResponse,
  parseAdminBody,
} from '../../http/admin-response.ts';
import { DIAGNOSTICS_CLIENT_ID } from '../../protocol/describe-diagnostics.ts';
import { gatherFacts, NOT_ODRADEK, readQuorum } from '../../services/cluster-facts.ts';
import { withUnreadRecords } from '../../services/unread-records.ts';
import { fetchFromAdmin } from '../admin-http.ts';
import { type ConnectionOptions, clientOptions } from '../client-options.ts';
import { parseUser } from '../user-argument.ts';

export type WhyAnswer = {
  readonly explanations: readonly Explanation[];
  /** The number of further explanations that were not returned. */
  readonly omittedCount: number;
  /** A sentence for each broker or admin server that could not be asked. */
  readonly unasked: readonly string[];
};

/** The response of `/inspect/why`. If the name is unknown, it has an error instead of explanations. */
type WhyResponse = {
  readonly error?: string;
  readonly count?: number;
  readonly explanations?: readonly Explanation[];
  readonly unasked?: readonly UnaskedBroker[];
};

/** An admin server's response, or a sentence that says why it could not be asked. */
type AdminResult =
  | { readonly kind: 'response'; readonly response: WhyResponse }
  | { readonly kind: 'failure'; readonly sentence: string };

/** None of the admin servers is reachable. */
export class NoAdminServerError extends UserError {}

const EXPLANATIONS_MAX = 100;
/** The time limit for an admin server, which itself waits up to 5 s for each response of another broker. */
const ADMIN_TIMEOUT_MS = 20_000;

export async function askBrokers(
  name: string | undefined,
  options: ConnectionOptions,
): Promise<WhyAnswer> {
  const facts = await readFacts(options);
  const all = explainAll(facts);
  const found = name === undefined ? currentFindings(all) : explanationsAbout(all, name);
  const explanations = found.slice(0, EXPLANATIONS_MAX);
  const unasked = facts.missing.map((it) => unaskedBroker(it).sentence);
  return { explanations, omittedCount: found.length - explanations.length, unasked };
}

/** Returns the state of all brokers. Rejects if none of them reports it. */
export async function readFacts(options: ConnectionOptions): Promise<ClusterFacts> {
  const settings = { ...clientOptions(options, process.env), clientId: DIAGNOSTICS_CLIENT_ID };
  const client = new Client(settings);
  try {
    const brokers = await new Admin(client).cluster.registeredBrokers();
    const [facts, quorum] = await Promise.all([
      gatherFacts(client, brokers),
      readQuorum(new Client(settings)),
    ]);
    if (facts.nodes.length === 0) {
      const unasked = facts.missing.map((it) => unaskedBroker(it).sentence);
      const isForeign = facts.missing.some(({ error }) => error === NOT_ODRADEK);
      const advice = isForeign
        ? ['For any Kafka cluster, odradek console finds lag that does not move']
        : [];
      throw new UserError([...unasked, ...advice].join('\n'));
    }
    return { ...(await withUnreadRecords(client, facts)), ...quorum };
  } finally {
    await client.close();
  }
}

/** Asks the admin servers at the comma-separated `urls`. One that is unreachable becomes a finding. */
export async function askAdminServers(
  name: string | undefined,
  urls: string,
  user: string | undefined,
): Promise<WhyAnswer> {
  const admins = urls.split(',').map((it) => it.trim());
  const results = await Promise.all(admins.map((it) => askAdminServer(it, name, user)));
  const responses = results.flatMap((it) => (it.kind === 'response' ? it.response : []));
  const failures = results.flatMap((it) => (it.kind === 'failure' ? it.sentence : []));
  if (responses.length === 0) throw new NoAdminServerError(failures.join('\n'));
  const unreachable = results.flatMap((it, i) => {
    if (it.kind === 'response' || name !== undefined) return [];
    const reason = { cause: 'brokerUnreachable', sentence: it.sentence } as const;
    return explanation('broker', admins[i]!, [reason], '', []);
  });
  // A broker counts as asked if any admin server has reached it, or is its own.
  const isUnasked = ({ nodeId }: UnaskedBroker): boolean =>
    responses.every((it) => it.unasked?.some((other) => other.nodeId === nodeId));
  const unasked = (responses[0]!.unasked ?? []).filter(isUnasked).map((it) => it.sentence);
  return {
    explanations: [...unreachable, ...merge(responses)],
    omittedCount: Math.max(
      ...responses.map((it) => (it.count ?? 0) - (it.explanations?.length ?? 0)),
    ),
    unasked: [...failures, ...unasked],
  };
}

/** Takes each subject from the first response that knows a reason for it. Complete responses come first. */
function merge(responses: readonly WhyResponse[]): Explanation[] {
  const bySubject = new Map<string, Explanation[]>();
  const gapsOf = ({ unasked = [] }: WhyResponse): number => unasked.length;
  for (const { explanations = [] } of responses.toSorted((a, b) => gapsOf(a) - gapsOf(b))) {
    // One response can explain several clients with the same client id.
    for (const [key, found] of groupBy(explanations, (it) => `${it.kind} ${it.name}`)) {
      const isStuck = (list: readonly Explanation[]): boolean =>
        list.some((it) => it.reasons.length > 0);
      const known = bySubject.get(key);
      if (known === undefined || (!isStuck(known) && isStuck(found))) bySubject.set(key, found);
    }
  }
  return [...bySubject.values()].flat();
}

/** @throws {UserError} If the admin server refuses the request, as for a wrong password. */
async function askAdminServer(
  admin: string,
  name: string | undefined,
  user: string | undefined,
): Promise<AdminResult> {
  const query = name === undefined ? 'stuck=true' : `name=${encodeURIComponent(name)}`;
  const login = user === undefined ? null : parseUser(user, process.env);
  const headers =
    login === null
      ? {}
      : {
          authorization: `Basic ${Buffer.from(`${login.name}:${login.password}`).toString('base64')}`,
        };
  try {
    const signal = AbortSignal.timeout(ADMIN_TIMEOUT_MS);
    const response = await fetchFromAdmin(admin, `/inspect/why?${query}`, { headers, signal });
    const { status } = response;
    const text = await response.text();
    // The response for an unknown route has no list of unasked brokers.
    const isUnknownName = status === 404 && parseAdminBody(text, 'unasked') !== null;
    if (status === 200 || isUnknownName) {
      const body = parseAdminBody<WhyResponse>(text, isUnknownName ? 'error' : 'explanations');
      if (body === null) return failure(describeForeignResponse(admin, status));
      return { kind: 'response', response: body };
    }
    const message = adminErrorOf(text);
    if (message === null) return failure(describeForeignResponse(admin, status));
    const error = `${admin}: ${message}`;
    if (status === 503) return failure(error);
    throw new UserError(error);
  } catch (error) {
    if (error instanceof AdminUnreachableError) return failure(error.message);
    throw error;
  }
}

function failure(sentence: string): AdminResult {
  return { kind: 'failure', sentence };
}

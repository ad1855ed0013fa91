/** Reads the audit of a broker in another process, through its admin server. */

import { realFetch } from '../../http/real-fetch.ts';
import { isApplication } from '../chaos/application-clients.ts';
import { acceptedOf } from './audit-options.ts';
import type { AuditFinding, AuditOptions, AuditReport } from './core/report-types.ts';

const TIMEOUT_MS = 60_000;

export async function fetchAudit(adminUrl: string, options: AuditOptions): Promise<AuditReport> {
  const query = new URLSearchParams(
    acceptedOf(options).map((it): [string, string] => ['accept', it]),
  );
  return (await requestTesting(adminUrl, `audit?${query}`)) as AuditReport;
}

/** Calls a route under `/testing`, with POST if there is a body. Returns the response's JSON, or null if it has none. */
export async function requestTesting(
  adminUrl: string,
  path: string,
  body?: object,
  authorization?: string,
): Promise<unknown> {
  const headers = { 'content-type': 'application/json', ...(authorization && { authorization }) };
  const response = await realFetch(`${adminUrl}/testing/${path}`, {
    signal: AbortSignal.timeout(TIMEOUT_MS),
    ...(body && { method: 'POST', headers, body: JSON.stringify(body) }),
  });
  if (response.ok) return response.status === 204 ? null : response.json();
  throw new Error(`the admin server returned ${response.status}: ${await response.text()}`);
}

/** Returns the findings in the topics whose name contains `ending`. */
export async function sharedAudit(
  adminUrl: string,
  ending: string,
  options: AuditOptions,
): Promise<AuditReport> {
  const { losses, risks, accepted, ...rest } = await fetchAudit(adminUrl, options);
  const own = (findings: readonly AuditFinding[]): AuditFinding[] =>
    findings.filter(({ topic }) => topic.includes(ending));
  return { losses: own(losses), risks: own(risks), accepted: own(accepted), ...rest };
}

/** Returns whether a list under `/testing`, of requests or of faults, has an item of the application under test. */
export async function listsApplication(adminUrl: string, path: string): Promise<boolean> {
  const { items } = (await requestTesting(adminUrl, path)) as {
    items: { clientId: string | null }[];
  };
  return items.some(isApplication);
}

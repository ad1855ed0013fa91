import type { GuardPolicy } from '../../http/request-guard.ts';
import type { Parts } from '../parts.ts';

/**
 * Returns the Host check policy for routes of the admin server. It trusts `adminHost` and the brokers' advertised host
 * names.
 */
export function adminPolicy(
  audience: GuardPolicy['audience'],
  view: { readonly broker: Parts | null },
  adminHost: string = '',
): GuardPolicy {
  const isOwnName = (name: string): boolean =>
    name === adminHost.toLowerCase() ||
    [...(view.broker?.image.brokers.values() ?? [])].some(({ endPoints }) =>
      endPoints.some(({ host }) => host.toLowerCase() === name),
    );
  return { audience, isOwnName };
}

/**
 * Answers "which group has sent this Fetch request?". The request names no group, only a client id, and consumers of
 * different groups often share their library's default id. Each function here reads one sign, and says how certain it is.
 *
 * The callers resolve doubt in different directions on purpose. The audit accuses only a group that is `certain`, and
 * credits a delivery to every candidate. A fault hits every candidate. `ready()` waits for certainty, but not forever.
 */

export type Attribution<Candidate> = {
  readonly candidates: readonly Candidate[];
  /** `certain`: the sign leaves no other explanation. `ambiguous`: it fits any of the candidates. */
  readonly certainty: 'certain' | 'ambiguous' | 'none';
};

/** What an OffsetFetch response, and the ListOffsets responses since, have told a client. -1 stands for no offset. */
export type LookedUpOffsets = {
  readonly clientId: string;
  readonly committed: number;
  readonly earliest: number;
  readonly latest: number;
};

type Fetch = { readonly clientId: string; readonly offset: number };

/** A client's last fetch offset, or -1, and the offset after the records that it got for it. */
type Position = { readonly clientId: string; readonly position: number; readonly next: number };

/** The sign: a member with the request's client id is assigned the partition. `ownerOf` returns that member, if any. */
export function byAssignment<Candidate>(
  clientId: string,
  all: Iterable<Candidate>,
  ownerOf: (candidate: Candidate) => { readonly clientId: string } | null,
): Attribution<Candidate> {
  return among(all, (it) => ownerOf(it)?.clientId === clientId);
}

/** The sign: the request begins where a client that does not seek would, after its lookup for the group. */
export function byLookup<Candidate>(
  { clientId, offset }: Fetch,
  all: Iterable<Candidate>,
  lookupOf: (candidate: Candidate) => LookedUpOffsets | null,
): Attribution<Candidate> {
  return among(all, (it) => {
    const lookup = lookupOf(it);
    if (lookup?.clientId !== clientId || offset < 0) return false;
    const { committed, earliest, latest } = lookup;
    if (offset === committed) return true;
    return (committed < 0 || committed < earliest) && (offset === earliest || offset === latest);
  });
}

/** The sign: the request continues the group's last fetch, as after a disconnect or a move of the leader. */
export function byPosition<Candidate extends Position>(
  { clientId, offset }: Fetch,
  all: Iterable<Candidate>,
): Attribution<Candidate> {
  return among(
    all,
    (it) =>
      it.clientId === clientId && it.position !== -1 && offset >= it.position && offset <= it.next,
  );
}

/** The sign: as many connections have fetched as groups own the partition under one client id, so each group has. */
export function byConnections<Candidate>(
  candidates: readonly Candidate[],
  connectionsOf: (candidate: Candidate) => Iterable<object>,
): Attribution<Candidate> {
  if (candidates.length === 0) return { candidates, certainty: 'none' };
  const { size } = new Set(candidates.flatMap((it) => [...connectionsOf(it)]));
  return { candidates, certainty: size >= candidates.length ? 'certain' : 'ambiguous' };
}

function among<Candidate>(
  all: Iterable<Candidate>,
  fits: (candidate: Candidate) => boolean,
): Attribution<Candidate> {
  const candidates: Candidate[] = [];
  for (const it of all) if (fits(it)) candidates.push(it);
  if (candidates.length === 0) return { candidates, certainty: 'none' };
  return { candidates, certainty: candidates.length === 1 ? 'certain' : 'ambiguous' };
}

/** `/inspect/why`: explains why a client, group or transaction is not making progress. */
import type { ProcessView } from '../../broker/inspect/process-view.ts';
import {
  type Explanation,
  explanationsAbout,
  relatedSubjects,
  type Subject,
  whySubjects,
} from '../../broker/inspect/why.ts';
import type { Parts } from '../../broker/parts.ts';
import type { Request } from '../../http/fastify.ts';
import {
  BadRequestError,
  booleanParam,
  NotFoundError,
  pageOf,
  paginate,
  stringParam,
} from '../../http/query.ts';

/**
 * The time for which explanations are computed before yielding to the event loop, so that the broker keeps serving
 * clients.
 */
const SLICE_MS = 3;
/**
 * The maximum number of related names, such as a group's topics, that one explanation lists. A group may read ten
 * thousand topics.
 */
const NAMES_MAX = 100;
const KINDS: readonly string[] = ['group', 'client', 'transaction', 'topic'];

/**
 * Lists explanations. `?name=billing` selects a group, client, topic or transaction and those related to it.
 * `?stuck=true` omits healthy ones, and `?kind=group` omits all but groups.
 */
export async function inspectWhy(
  view: ProcessView,
  broker: Parts,
  request: Request,
): Promise<object> {
  const name = stringParam('name', request.query['name']);
  const isStuckOnly = booleanParam('stuck', request.query['stuck']);
  const page = pageOf(request);
  const kind = stringParam('kind', request.query['kind']);
  if (kind !== undefined && !KINDS.includes(kind)) {
    throw new BadRequestError(
      `kind must be one of ${KINDS.join(', ')}, not ${JSON.stringify(kind)}`,
    );
  }
  const all = whySubjects(broker, view.nowMs(), view.wallMs());
  const subjects = kind === undefined ? all : all.filter((it) => it.kind === kind);
  if (name === undefined && !isStuckOnly) {
    const { items, ...rest } = paginate(subjects, page);
    return { ...rest, explanations: (await explainAll(view, items)).map(summarize) };
  }
  const chosen =
    name === undefined
      ? await explainAll(view, subjects)
      : await explainAround(view, subjects, name);
  if (name !== undefined && chosen.length === 0) {
    throw new NotFoundError(`this broker has no group, client, topic or transaction named ${name}`);
  }
  const shown = isStuckOnly ? chosen.filter(({ reasons }) => reasons.length > 0) : chosen;
  const { items, ...rest } = paginate(shown, page);
  return { ...rest, explanations: items.map(summarize) };
}

async function explainAround(
  view: ProcessView,
  subjects: readonly Subject[],
  name: string,
): Promise<Explanation[]> {
  const own = await explainAll(
    view,
    subjects.filter((it) => it.name === name),
  );
  const others = await explainAll(view, relatedSubjects(subjects, own, name));
  return explanationsAbout([...own, ...others], name);
}

function summarize({ about, ...rest }: Explanation): Explanation {
  return { ...rest, about: about.slice(0, NAMES_MAX) };
}

async function explainAll(view: ProcessView, subjects: readonly Subject[]): Promise<Explanation[]> {
  const explanations: Explanation[] = [];
  let sliceEndMs = view.nowMs() + SLICE_MS;
  for (const subject of subjects) {
    if (view.nowMs() >= sliceEndMs) {
      await view.nextTurn();
      sliceEndMs = view.nowMs() + SLICE_MS;
    }
    const explanation = subject.explain();
    if (explanation !== null) explanations.push(explanation);
  }
  return explanations;
}

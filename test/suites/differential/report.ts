/** The texts with which the suite shows differences. */
import type { Exchange, Scene } from './accepted/entry.ts';
import { keyOf } from './compare.ts';

const SHOWN_DIFFERENCES = 4;
const SHOWN_CHARACTERS = 400;

function show(value: unknown): string {
  const text = value === undefined ? 'nothing' : JSON.stringify(value);
  return text.length > SHOWN_CHARACTERS ? `${text.slice(0, SHOWN_CHARACTERS)}…` : text;
}

/** Returns a text that is equal for the differences that probably have one cause. */
export function signatureOf({ exchange, difference }: Scene): string {
  const kindOf = (value: unknown): string =>
    /errorCode$|^outcome$/i.test(difference.path)
      ? String(value)
      : value === null
        ? 'null'
        : typeof value;
  return `${exchange.step.api} ${difference.path}: ${kindOf(difference.kafka)} / ${kindOf(difference.odradek)}`;
}

/** Describes the differences of one exchange. */
export function describeFailure(scenes: readonly Scene[]): string {
  const { step, index } = scenes[0]!.exchange;
  const lines = scenes
    .slice(0, SHOWN_DIFFERENCES)
    .flatMap(({ difference: { path, parents, kafka, odradek } }) => {
      const place = parents
        .slice(1)
        .map((it) => keyOf(it.kafka))
        .filter((key) => key !== '');
      const messageOf = (side: 'kafka' | 'odradek'): string => {
        const message = parents.at(-1)![side]['errorMessage'];
        return message ? ` (${show(message)})` : '';
      };
      return [
        `  ${path}${place.length > 0 ? ` at ${place.join(' ')}` : ''}`,
        `    Kafka:   ${show(kafka)}${messageOf('kafka')}`,
        `    Odradek: ${show(odradek)}${messageOf('odradek')}`,
      ];
    });
  if (scenes.length > SHOWN_DIFFERENCES)
    lines.push(`  and ${scenes.length - SHOWN_DIFFERENCES} more`);
  return [`step ${index + 1}, ${step.api} v${step.v}, differs`, ...lines].join('\n');
}

export function describeExchange({ step, index, kafka, odradek }: Exchange): string {
  const [first, second] = [JSON.stringify(kafka), JSON.stringify(odradek)];
  const responses =
    first === second ? [`  Both:    ${first}`] : [`  Kafka:   ${first}`, `  Odradek: ${second}`];
  return [
    `${index + 1}. ${JSON.stringify(step, ['api', 'v', 'actor', 'isMisrouted'])} ${JSON.stringify(step.request)}`,
    ...responses,
  ].join('\n');
}

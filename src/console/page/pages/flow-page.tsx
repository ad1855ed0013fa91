/** The flow page: a diagram of producers, topics and groups, and a table of the clients. */
import type { JSX } from 'preact';
import type { FlowClient, FlowView } from '../../api-types.ts';
import { get } from '../api-client.ts';
import { LoadStatus, PageHeader, Table } from '../components.tsx';
import { HAS_BROKER } from '../features.ts';
import { type Card, type FlowDiagram, type Line, layOutFlow } from '../flow-diagram.ts';
import { formatNumber } from '../format.ts';
import { useStuckReasons } from '../health/health.tsx';
import { linkTo } from '../location.ts';
import { useRates } from '../rates.ts';
import { usePolling } from '../use-polling.ts';

const EVERY_MS = 2000;
/** The height of a card including its margin. It must match the style sheet. */
const ROW_PX = 76;
const NO_PRODUCERS =
  'The broker tracks producers only while this page is open, so each appears with its next record.';

export function FlowPage(): JSX.Element {
  const rates = useRates();
  const load = async (): Promise<{
    readonly picture: FlowDiagram;
    readonly clients: readonly FlowClient[];
  }> => {
    const view = await get<FlowView>('/console/api/flow');
    return { picture: layOutFlow(view, rates), clients: view.clients };
  };
  const { answer, problem } = usePolling('flow', load, EVERY_MS);
  return (
    <>
      <PageHeader
        title="Flow"
        facts={
          HAS_BROKER
            ? 'Which clients produce to which topics on this broker, and which groups consume them'
            : 'Which groups consume which topics'
        }
      />
      <LoadStatus answer={answer} problem={problem} />
      {answer !== null && (
        <>
          <Drawing {...answer.picture} />
          <h2>Clients</h2>
          {HAS_BROKER ? (
            <Clients clients={answer.clients} />
          ) : (
            <p class="note gaps">
              Kafka's protocol does not list connections, so only the console of an Odradek broker
              shows producers and clients.
            </p>
          )}
        </>
      )}
    </>
  );
}

function Drawing({ writers, topics, readers, written, read }: FlowDiagram): JSX.Element {
  if (topics.length === 0) {
    return <p class="empty">No client is producing or consuming. {HAS_BROKER && NO_PRODUCERS}</p>;
  }
  const rows = Math.max(writers.length, topics.length, readers.length);
  return (
    <div class={HAS_BROKER ? 'flow' : 'flow short'}>
      {HAS_BROKER && <Column name="Producers" cards={writers} empty={NO_PRODUCERS} />}
      {HAS_BROKER && <Lines lines={written} rows={rows} />}
      <Column name="Topics" cards={topics} />
      <Lines lines={read} rows={rows} />
      <Column name="Consumers" cards={readers} />
    </div>
  );
}

type ColumnProps = {
  readonly name: string;
  readonly cards: readonly Card[];
  /** Shown when there are no cards. */
  readonly empty?: string;
};

function Column({ name, cards, empty }: ColumnProps): JSX.Element {
  const stuckReasonOf = useStuckReasons();
  return (
    <section aria-label={name}>
      <h2>{name}</h2>
      {cards.length === 0 && empty && <p class="dim">{empty}</p>}
      <ul>
        {cards.map(({ key, page, name: title, note, rate, lag }) => (
          <li key={key} title={title}>
            <a href={linkTo(page, title)}>{title}</a>
            <small>
              {rate !== null && <span>{formatNumber(rate)}/s</span>}
              {page === 'groups' && stuckReasonOf(title) !== null ? (
                <span class="bad">Stuck</span>
              ) : (
                note !== '' && <span>{note}</span>
              )}
              {lag ? <span class="late">lag {formatNumber(lag)}</span> : null}
            </small>
          </li>
        ))}
      </ul>
    </section>
  );
}

/**
 * Draws the connecting lines. Their width is logarithmic in the rate, so that both low and high rates stay readable.
 */
function Lines({
  lines,
  rows,
}: {
  readonly lines: readonly Line[];
  readonly rows: number;
}): JSX.Element {
  const middle = (row: number): number => (row + 0.5) * ROW_PX;
  return (
    <svg
      viewBox={`0 0 100 ${rows * ROW_PX}`}
      height={rows * ROW_PX}
      preserveAspectRatio="none"
      aria-hidden="true"
    >
      {lines.map(({ from, to, rate }) => {
        const [y1, y2] = [middle(from), middle(to)];
        return (
          <path
            key={`${from} ${to}`}
            class={rate ? 'flowing' : ''}
            d={`M0 ${y1} C50 ${y1} 50 ${y2} 100 ${y2}`}
            stroke-width={1.5 + Math.log10(1 + (rate ?? 0))}
          />
        );
      })}
    </svg>
  );
}

function Clients({ clients }: { readonly clients: readonly FlowClient[] }): JSX.Element {
  return (
    <Table
      label="Clients"
      columns={{
        Client: 'text',
        Software: 'text',
        Host: 'text',
        Connections: 'number',
        Writes: 'text',
        Compression: 'text',
        Reads: 'text',
      }}
      empty="No client is connected."
    >
      {clients.map((it) => (
        <tr key={`${it.clientId} ${it.host}`}>
          <td class="name">
            <a href={linkTo('why', it.clientId)}>{it.clientId}</a>
          </td>
          <td>{it.software}</td>
          <td>{it.host}</td>
          <td class="number">{it.connections}</td>
          <td>{it.writes.map(({ topic }) => topic).join(', ')}</td>
          <td>{[...new Set(it.writes.flatMap(({ codecs }) => codecs))].join(', ')}</td>
          <td>{it.reads.join(', ')}</td>
        </tr>
      ))}
    </Table>
  );
}

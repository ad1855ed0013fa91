/** What happened in a seed. A failure prints the part that concerns its partition, group or transaction. */

/** The subject of faults and operator commands, which concern everything. */
export const EVERYTHING = '*';
/** The subject of the brokers' log lines, which concern what they mention. */
export const LOGGED = '';

const CLIENT_LINES_MAX = 12;
const OTHER_LINES_MAX = 40;

type Event = { readonly atMs: number; readonly subject: string; readonly text: string };

export class History {
  private readonly events: Event[] = [];

  add(atMs: number, subject: string, text: string): void {
    this.events.push({ atMs, subject, text });
  }

  /** Returns every fault, and the last events that concern the subject. Without a subject, returns every event. */
  format(subject?: string): string {
    const last = (count: number, isShown: (event: Event) => boolean): Event[] =>
      this.events.filter(isShown).slice(-count);
    const shown = new Set([
      ...last(Infinity, (it) => subject === undefined || it.subject === EVERYTHING),
      ...last(CLIENT_LINES_MAX, (it) => it.subject === subject),
      ...last(OTHER_LINES_MAX, (it) => it.subject === LOGGED && it.text.includes(subject ?? '')),
    ]);
    return this.events
      .filter((it) => shown.has(it))
      .map(({ atMs, subject: own, text }) => {
        const prefix = own === LOGGED ? '  ' : `${own} `;
        return `${(atMs / 1000).toFixed(3).padStart(8)} s  ${prefix}${text}`;
      })
      .join('\n');
  }
}

/**
 * Finds the tables that DDL changes during a snapshot. InnoDB's read view covers rows, but not names and definitions: after
 * a swap, a query returns the other table's old rows without an error. Locking all tables ahead would prevent that, but a
 * waiting DDL statement blocks the application's queries. So the snapshot reads the binlog's statements as it goes.
 */
import type { TableName } from '../common/table-mapping.ts';
import { BinlogUnavailableError, scanBinlog } from './binlog/binlog-stream.ts';
import { type GtidSet, parseGtidSet } from './binlog/gtid-set.ts';
import type { Charsets } from './charsets.ts';
import { BinlogPosition } from './events/binlog-position.ts';
import { comparePositions } from './offsets.ts';
import type { ServerSchema } from './schema/server-schema.ts';
import { findLogEnd, type LogEnd, type OpenServer, readCharsets, readCodeTable } from './server.ts';

export class DdlWatch {
  private readonly server: OpenServer;
  private readonly schema: ServerSchema;
  private scanned: LogEnd;
  private charsets: Charsets | null = null;

  /** `schema` has the definitions at `start`. */
  constructor(server: OpenServer, schema: ServerSchema, start: LogEnd) {
    this.server = server;
    this.schema = schema.copy();
    this.scanned = start;
  }

  /** Returns the tables whose rows or columns the statements since the last call have changed. */
  async findChangedTables(): Promise<TableName[]> {
    const { sql, facts } = this.server;
    const end = await findLogEnd(sql, facts);
    const { gtids } = this.scanned;
    if (gtids === null ? comparePositions(this.scanned, end) >= 0 : gtids === end.gtids) return [];
    // The server must search for a set of GTIDs, so that is only for a file that has been purged.
    const changed =
      (await this.scan(null, end)) ??
      (gtids === null ? null : await this.scan(parseGtidSet(gtids, facts.isMariadb), end));
    this.scanned = end;
    // If the binlog is unavailable, the stream cannot follow this snapshot either, and reports that.
    return changed ?? [];
  }

  /** Returns null if the server no longer has that part of the binlog. */
  private async scan(gtids: GtidSet | null, end: LogEnd): Promise<TableName[] | null> {
    const { sql, facts, silenceMs, connect } = this.server;
    const { file, pos } = this.scanned;
    const at = new BinlogPosition({ file, pos }, null, null);
    const changed: TableName[] = [];
    this.charsets ??= await readCharsets(sql, facts);
    const { charsets, schema } = this;
    try {
      const options = { gtids, file, position: pos, silenceMs };
      for await (const event of scanBinlog(await connect(), options)) {
        const { body } = event;
        at.advance(event);
        if (body.type === 'QUERY' && !at.isTentative) {
          const charset = charsets.ofCollation(body.clientCollation) ?? 'utf8mb4';
          if (!charsets.has(charset)) charsets.add(charset, await readCodeTable(sql, charset));
          schema.session.hasBackslashEscapes = body.hasBackslashEscapes;
          const text = charsets.decoder(charset)(body.sql, 0, body.sql.length);
          for (const { id } of schema.apply(text, body.database).effects ?? []) changed.push(id);
        }
        if (comparePositions(at.current, end) >= 0) break;
      }
      return changed;
    } catch (error) {
      if (error instanceof BinlogUnavailableError) return null;
      throw error;
    }
  }
}

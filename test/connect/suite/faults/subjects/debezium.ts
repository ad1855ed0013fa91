/** The change capture connectors. */
import { connectorConfig } from '../../debezium/capture.ts';
import { startPostgres } from '../../servers/postgres.ts';
import { type Row, type Subject, subject } from '../subject.ts';
import { openTable } from './table.ts';

export const DEBEZIUM_SUBJECTS: readonly Subject[] = [
  subject({
    name: 'Debezium PostgreSQL source',
    connector: 'io.debezium.connector.postgresql.PostgresConnector',
    kind: 'source',
    start: () => startPostgres(),
    async open(run, server) {
      const { name } = run;
      const table = await openTable(server, run, 'text');
      const config = {
        ...connectorConfig({ ...server, port: table.peer.port }, 'postgres'),
        ...{ name, 'slot.name': name, 'table.include.list': `public.${name}` },
      };
      return {
        ...table,
        config,
        topic: `shop.public.${name}`,
        rowOf: (event: { after: Row }) => event.after,
      };
    },
  }),
];

/** A second user, who changes and inspects a cluster and its services without the console. */
import { runCommand } from '../../cli/run-command.ts';

type Addresses = {
  readonly bootstrapServers: string;
  readonly schemaRegistryUrl?: string | null | undefined;
  readonly connectUrl?: string | null | undefined;
  /** `name:password`, if the cluster requires a login. */
  readonly user?: string;
};

export function avroRecord(name: string, ...fields: string[]): string {
  const all = fields.map((it) => ({ name: it, type: 'int', default: 0 }));
  return JSON.stringify({ type: 'record', name, fields: all });
}

export class OtherClient {
  private readonly addresses: () => Addresses;

  constructor(addresses: () => Addresses) {
    this.addresses = addresses;
  }

  /** Runs an `odradek` command, and returns its output. */
  async run(line: string): Promise<string> {
    const { bootstrapServers, user } = this.addresses();
    const login = user === undefined ? [] : ['--user', user];
    return String(
      (await runCommand([...line.split(' '), '-b', bootstrapServers, ...login])).stdout,
    );
  }

  registry<Body>(method: string, path: string, body?: object): Promise<Body> {
    return send(method, this.addresses().schemaRegistryUrl + path, body);
  }

  connect<Body>(method: string, path: string, body?: object): Promise<Body> {
    return send(method, this.addresses().connectUrl + path, body);
  }

  /** Returns the schema's id. */
  async register(subject: string, schema: string, schemaType = 'AVRO'): Promise<number> {
    const path = `/subjects/${subject}/versions`;
    return (await this.registry<{ id: number }>('POST', path, { schema, schemaType })).id;
  }

  versions(subject: string): Promise<number[]> {
    return this.registry('GET', `/subjects/${subject}/versions`);
  }

  connectorConfig(name: string): Promise<Record<string, string>> {
    return this.connect('GET', `/connectors/${name}/config`);
  }

  async changeConnector(name: string, changes: Record<string, string>): Promise<void> {
    const config = { ...(await this.connectorConfig(name)), ...changes };
    await this.connect('PUT', `/connectors/${name}/config`, config);
  }
}

async function send<Body>(method: string, url: string, json?: object): Promise<Body> {
  const content = json && {
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(json),
  };
  const response = await fetch(url, { method, ...content });
  const text = await response.text();
  if (!response.ok) throw new Error(`${method} ${url}: ${text}`);
  return text === '' ? (null as Body) : JSON.parse(text);
}

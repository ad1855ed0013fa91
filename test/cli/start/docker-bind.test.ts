/** Where `--docker` listens, beside a fake `docker` command. On Linux, 127.0.0.2 stands for the bridge and 127.0.0.3 for the LAN. */
import { writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { planStart } from '../../../src/cli/start/plan-start.ts';
import { accepts } from '../../support/accepts.js';
import { freePorts } from '../../support/free-port.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { buildProgram, killAll, Odradek } from '../program-process.ts';

const BRIDGE = '127.0.0.2';
const ENGINE = { Name: hostname(), OperatingSystem: 'Debian', SecurityOptions: ['name=seccomp'] };

type Machine = { engine?: object; gateway?: string; docker0?: string; host?: string };

/** Returns a `PATH` with only the machine's `docker` and `ip`. */
function pathOf({ engine, gateway = BRIDGE, docker0 }: Machine): string {
  const directory = temporaryDirectory();
  const write = (name: string, script: string) =>
    writeFileSync(join(directory, name), `#!/bin/sh\n${script}`, { mode: 0o755 });
  const echo = (value: object) => `echo '${JSON.stringify(value)}'`;
  const network = { IPAM: { Config: [{ Gateway: 'fd00::1' }, { Gateway: gateway }] } };
  if (engine) write('docker', `if [ $1 = info ]; then ${echo(engine)}; else ${echo(network)}; fi`);
  if (docker0) write('ip', echo([{ addr_info: [{ local: docker0 }] }]));
  return directory;
}

async function bindOn(machine: Machine, options: object = {}): Promise<string> {
  vi.stubEnv('PATH', pathOf(machine));
  const docker = { host: machine.host ?? 'host.docker.internal', port: 29092 };
  return (await planStart({ docker, user: [], override: [], connectPlugin: [], ...options }, {}))
    .docker!.bind;
}

describe.runIf(process.platform === 'linux')('--docker', () => {
  beforeAll(buildProgram);
  afterEach(async () => {
    vi.unstubAllEnvs();
    await killAll();
  });

  it.each([1, 2])(
    '--docker opens %i brokers, the registry and the REST proxy on loopback and the bridge only, in silence',
    async (brokers) => {
      let [registry, rest, docker, next] = await freePorts(4);
      // The second broker takes the next port.
      while (next !== docker! + 1) [docker, next] = await freePorts(2);
      const cluster = brokers === 1 ? '' : ` --brokers ${brokers}`;
      const line = `start --memory --port 0 --json --docker ${docker}${cluster} --schema-registry ${registry} --rest ${rest}`;
      const env = { ...process.env, PATH: pathOf({ engine: ENGINE }) };
      const program = new Odradek(line.split(' '), { env });
      const [json] = await program.printed(/^\{"bootstrapServers.*\n/m);
      expect(JSON.parse(json).warnings).toEqual([]);
      for (const port of [docker! + brokers - 1, registry, rest]) {
        const hosts = ['127.0.0.1', BRIDGE, '127.0.0.3'];
        const found = await Promise.all(hosts.map((host) => accepts(`${host}:${port}`)));
        expect(found).toEqual([true, true, false]);
      }
    },
  );

  it.each<[string, Machine, string]>([
    ['Docker Engine', { engine: ENGINE }, BRIDGE],
    ['Docker Engine, addressed by its bridge', { engine: ENGINE, host: BRIDGE }, BRIDGE],
    ['a daemon that needs sudo', { engine: { Name: '' }, docker0: BRIDGE }, BRIDGE],
    ['a machine without the docker command', { docker0: BRIDGE }, BRIDGE],
    ['Docker Desktop', { engine: { Name: 'vm', OperatingSystem: 'Docker Desktop' } }, '127.0.0.1'],
    ['Colima', { engine: { ...ENGINE, Name: 'colima' } }, '127.0.0.1'],
  ])('--docker finds the address for %s', async (_, machine, address) => {
    expect(await bindOn(machine)).toBe(address);
  });

  it.each<[string, Machine]>([
    ['is rootless', { engine: { ...ENGINE, SecurityOptions: ['name=rootless'] }, docker0: BRIDGE }],
    ['runs on server', { engine: { ...ENGINE, Name: 'server' }, docker0: BRIDGE }],
    ['203.0.113.1, is outside', { engine: ENGINE, gateway: '203.0.113.1' }],
    ['bridge was not found', {}],
    ["Podman's", { engine: ENGINE, host: 'host.containers.internal' }],
    ['127.0.0.3 is another address', { engine: ENGINE, host: '127.0.0.3' }],
  ])('--docker fails with "%s", unless an option chooses the address', async (reason, machine) => {
    await expect(bindOn(machine)).rejects.toThrow(new RegExp(`${reason}.*--docker-bind`, 's'));
    expect(await bindOn(machine, { dockerBind: '127.0.0.3' })).toBe('127.0.0.3');
    expect(await bindOn(machine, { host: '0.0.0.0' })).toBe('0.0.0.0');
  });
});

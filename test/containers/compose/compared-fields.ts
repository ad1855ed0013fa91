/** Brings our reading of a project and the JSON of `docker compose config` into one form. */
import { posix, relative, resolve } from 'node:path';
import type { ComposeProject } from '../../../src/containers/compose/file/project.ts';

type Json = ReturnType<typeof JSON.parse>;

export function ourFields({ name, services, directory }: ComposeProject): object {
  const entries = services.map(({ name, where: _, writtenTargets: __, ...it }) => {
    const mounts = [...it.mounts].map(([target, mount]) => [
      target,
      'path' in mount ? { path: relative(directory, mount.path) } : mount,
    ]);
    const linked = it.links.map((link) => link.split(':')[0]);
    const fields = {
      environment: Object.fromEntries(it.environment),
      mounts: Object.fromEntries(mounts),
      dependsOn: [...new Set([...it.dependsOn, ...linked])].sort(),
    };
    return [name, { ...it, ...fields }];
  });
  return { name, services: Object.fromEntries(entries) };
}

export function composeFields(json: string, directory: string): object {
  // Compose escapes the dollar signs in its output.
  const config = JSON.parse(json.replaceAll('$$', '$'));
  const entries = Object.entries<Json>(config.services).map(([name, it]) => [
    name,
    {
      image: it.image ?? '',
      isBuilt: 'build' in it,
      hostName: it.hostname ?? '',
      containerName: it.container_name ?? '',
      aliases: ['aliases', 'ipv4_address'].flatMap((key) =>
        Object.values<Json>(it.networks ?? {}).flatMap((network) => network?.[key] ?? []),
      ),
      links: it.links ?? [],
      networkMode: it.network_mode ?? '',
      environment: Object.fromEntries(
        Object.entries(it.environment ?? {}).filter(([, value]) => value !== null),
      ),
      entrypoint: it.entrypoint ?? null,
      command: it.command ?? null,
      hooks: (it.post_start ?? []).map((hook: Json) => hook.command),
      healthCheck: (it.healthcheck?.test ?? []).flatMap((word: string, at: number) =>
        at > 0 ? word : word === 'CMD-SHELL' ? ['sh', '-c'] : [],
      ),
      user: it.user ?? '',
      workingDir: it.working_dir ?? '',
      ports: (it.ports ?? [])
        .filter((port: Json) => port.protocol === 'tcp')
        .map(({ target, published = '0' }: Json) => ({
          target,
          published: Number.parseInt(published, 10),
        })),
      mounts: mountsOf(it, config, directory),
      dependsOn: Object.keys(it.depends_on ?? {}).sort(),
      awaited: Object.keys(it.depends_on ?? {}).filter(
        (key) => it.depends_on[key].condition !== 'service_started',
      ),
      tmpfs: it.tmpfs ?? [],
      volumesFrom: it.volumes_from ?? [],
      profiles: it.profiles ?? [],
      replicas: it.scale ?? it.deploy?.replicas ?? 1,
      errors: [],
    },
  ]);
  return { name: config.name, services: Object.fromEntries(entries) };
}

function mountsOf(service: Json, config: Json, directory: string): object {
  const bind = (path: string): object => ({ path: relative(directory, resolve(directory, path)) });
  const mounts: Record<string, object> = {};
  for (const { type, source = '', target } of service.volumes ?? [])
    mounts[posix.resolve('/', target)] = type === 'bind' ? bind(source) : { volume: source };
  for (const [key, parent] of Object.entries({ configs: '/', secrets: '/run/secrets' }))
    for (const { source, target = source } of service[key] ?? []) {
      const { file, content } = config[key][source];
      mounts[posix.resolve(parent, target)] = file === undefined ? { content } : bind(file);
    }
  return mounts;
}

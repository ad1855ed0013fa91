/** Routes for config and mode (global, per context, per subject), contexts and server metadata. */
import { COMMIT, VERSION } from '../../base/version.ts';
import type { Request } from '../../http/fastify.ts';
import type { RegistryConfig } from '../../schema/core/registry/entities.ts';
import {
  compatibilityNotConfigured,
  invalidSubject,
  modeNotConfigured,
  RegistryError,
} from '../../schema/core/registry/registry-error.ts';
import {
  isValidSubject,
  normalizeContext,
  normalizeSubject,
} from '../../schema/core/subject-name.ts';
import { listContexts } from '../core/lookup.ts';
import { readConfigUpdate, readModeUpdate } from '../core/read-requests.ts';
import { configInScope, modeInScope, ownConfig, ownMode } from '../core/settings.ts';
import type { RegistryPort } from './registry-port.ts';
import { flagOf, pageOf, type ReadRoute, textOf, type WriteRoute } from './routes.ts';

export const settingReadRoutes: readonly ReadRoute[] = [
  { method: 'GET', path: '/', handle: () => ({}) },
  { method: 'GET', path: '/config', handle: getConfig },
  { method: 'GET', path: '/config/:subject', handle: getConfig },
  { method: 'GET', path: '/mode', handle: getMode },
  { method: 'GET', path: '/mode/:subject', handle: getMode },
  { method: 'GET', path: '/contexts', handle: getContexts },
  { method: 'GET', path: '/v1/metadata/id', handle: getClusterId },
  {
    method: 'GET',
    path: '/v1/metadata/version',
    handle: () => ({ version: VERSION, commitId: COMMIT ?? '' }),
  },
];

export const settingWriteRoutes: readonly WriteRoute[] = [
  { method: 'PUT', path: '/config', change: putConfig },
  { method: 'PUT', path: '/config/:subject', change: putConfig },
  { method: 'DELETE', path: '/config', change: deleteConfig },
  { method: 'DELETE', path: '/config/:subject', change: deleteConfig },
  { method: 'PUT', path: '/mode', change: putMode },
  { method: 'PUT', path: '/mode/:subject', change: putMode },
  { method: 'DELETE', path: '/mode', change: deleteMode },
  { method: 'DELETE', path: '/mode/:subject', change: deleteMode },
  { method: 'DELETE', path: '/contexts/:context', change: deleteContext },
];

/** Returns the subject in the path, or null for the global setting. */
function subjectOf({ params }: Request): string | null {
  const { subject } = params;
  return subject === undefined ? null : normalizeSubject(subject);
}

function getConfig({ view }: RegistryPort, request: Request): RegistryConfig {
  const subject = subjectOf(request);
  if (flagOf(request, 'defaultToGlobal')) return configInScope(view, subject);
  const config = ownConfig(view, subject);
  if (config === null) throw compatibilityNotConfigured(subject!);
  return config;
}

async function putConfig(registry: RegistryPort, request: Request): Promise<object> {
  const config = readConfigUpdate(request.body);
  const subject = subjectOf(request);
  if (subject !== null && !isValidSubject(subject)) throw invalidSubject(subject);
  const { compatibilityLevel, ...others } = await registry.submit({
    kind: 'setConfig',
    subject,
    config,
  });
  return {
    ...others,
    ...(compatibilityLevel !== undefined && { compatibility: compatibilityLevel }),
  };
}

function deleteConfig(registry: RegistryPort, request: Request): Promise<RegistryConfig> {
  return registry.submit({ kind: 'deleteConfig', subject: subjectOf(request) });
}

function getMode({ view }: RegistryPort, request: Request): object {
  const subject = subjectOf(request);
  if (flagOf(request, 'defaultToGlobal')) return { mode: modeInScope(view, subject) };
  const mode = ownMode(view, subject);
  if (mode === null) throw modeNotConfigured(subject!);
  return { mode };
}

async function putMode(registry: RegistryPort, request: Request): Promise<object> {
  const mode = readModeUpdate(request.body);
  const subject = subjectOf(request);
  if (subject !== null && !isValidSubject(subject)) throw invalidSubject(subject);
  const isForced = flagOf(request, 'force');
  return { mode: await registry.submit({ kind: 'setMode', subject, mode, isForced }) };
}

async function deleteMode(registry: RegistryPort, request: Request): Promise<object> {
  const subject = subjectOf(request);
  const isRecursive = flagOf(request, 'recursive');
  return { mode: await registry.submit({ kind: 'deleteMode', subject, isRecursive }) };
}

function getContexts({ view }: RegistryPort, request: Request): readonly string[] {
  const prefix = textOf(request, 'contextPrefix');
  return pageOf(
    request,
    listContexts(view).filter((context) => context.startsWith(prefix)),
  );
}

async function deleteContext(registry: RegistryPort, request: Request): Promise<null> {
  const context = normalizeContext(request.params['context']!);
  if (context === null) throw new RegistryError(400, 'Context name cannot contain a colon');
  return registry.submit({ kind: 'deleteContext', context });
}

function getClusterId({ clusterId, groupId }: RegistryPort): object {
  const clusters = { 'kafka-cluster': clusterId, 'schema-registry-cluster': groupId };
  return { scope: { path: [], clusters } };
}

/** Resolves config and mode: the subject's own, else its context's, else the global one. */

import type { Mode, RegistryConfig } from '../../schema/core/registry/entities.ts';
import type { RegistryView } from '../../schema/core/registry/registry-state.ts';
import { contextOf, contextPrefix, DEFAULT_CONTEXT } from '../../schema/core/subject-name.ts';

/** The context whose settings apply to all other contexts. */
const GLOBAL_CONTEXT = '.__GLOBAL';
const DEFAULT_MODE: Mode = 'READWRITE';

/**
 * Returns the config that is set on the subject itself, merged over the defaults, or null if it has none. The global
 * config (`subject` null) always exists.
 */
export function ownConfig(view: RegistryView, subject: string | null): RegistryConfig | null {
  const config = view.configBySubject.get(subject);
  if (config !== undefined) return { ...view.defaultConfig, ...config };
  return isGlobal(subject) ? view.defaultConfig : null;
}

/**
 * Returns the effective config of a subject. The most specific config applies as a whole: its unset fields take the
 * defaults, not the values of a broader scope.
 */
export function configInScope(view: RegistryView, subject: string | null): RegistryConfig {
  return { ...view.defaultConfig, ...inScope(view.configBySubject, subject) };
}

/** Returns true if new schemas must be validated. `validateNames` is an earlier name of `validateNewSchemas`. */
export function validatesNewSchemas(config: RegistryConfig): boolean {
  return config.validateNewSchemas ?? config.validateNames ?? true;
}

export function ownMode(view: RegistryView, subject: string | null): Mode | null {
  return view.modeBySubject.get(subject) ?? (isGlobal(subject) ? DEFAULT_MODE : null);
}

export function modeInScope(view: RegistryView, subject: string | null): Mode {
  const global = view.modeBySubject.get(null);
  if (global === 'READONLY_OVERRIDE') return global;
  return inScope(view.modeBySubject, subject) ?? DEFAULT_MODE;
}

function isGlobal(subject: string | null): boolean {
  return subject === null || contextOf(subject) === GLOBAL_CONTEXT;
}

function inScope<Setting>(
  settings: ReadonlyMap<string | null, Setting>,
  subject: string | null,
): Setting | undefined {
  const context = subject === null ? DEFAULT_CONTEXT : contextOf(subject);
  const ofContext = context === DEFAULT_CONTEXT ? null : contextPrefix(context);
  return (
    settings.get(subject) ?? settings.get(ofContext) ?? settings.get(contextPrefix(GLOBAL_CONTEXT))
  );
}

// Compares what the last release's Connect worker accepts with today's: REST routes, worker settings, the class names, aliases and
// versions of its plug-ins, and their settings.
import assert from 'node:assert/strict';
import { root } from '../../../support/run.js';
import { loadModules } from '../project.js';

const MODULES =
  /^src\/connect\/(?:http\/\w+-routes|worker\/plugins\/catalog|core\/(?:framework-config|plugin-version)|start\/worker-properties|data\/(?:config|setting-support))\.ts$/;

export async function compareConnectNames(folder) {
  const [before, now] = await Promise.all([folder, root].map((it) => loadModules(it, MODULES)));
  const outcomes = [];
  const add = (title, failure) => outcomes.push({ title, failure });
  for (const namesOf of [routesOf, workerSettingsOf]) {
    const [former, current] = [namesOf(before), namesOf(now)];
    assert.notEqual(former.size, 0);
    for (const name of former) add(name, current.has(name) ? null : 'is missing');
  }
  const [formerCatalog, catalog] = [new before.PluginCatalog(), new now.PluginCatalog()];
  for (const former of await formerCatalog.list()) {
    const find = (from, name) => from.find(kindOf(former), name).catch(() => null);
    for (const name of spellingsOf(former.className)) {
      if ((await find(formerCatalog, name)) !== former) continue;
      const isSame = (await find(catalog, name))?.className === former.className;
      add(`the class ${name}`, isSame ? null : 'is missing or ambiguous');
    }
    const plugin = await find(catalog, former.className);
    if (plugin === null) continue;
    add(
      `the version of ${former.className}`,
      now.checkPluginVersion(plugin, former.version) ?? null,
    );
    const [old, current] = [describe(before, former), describe(now, plugin)];
    for (const name of new Set([...old.names, ...current.names])) {
      const failure = findBreak(old.setting(name), current.setting(name));
      if (failure !== null) add(`${name} of ${former.className}`, failure);
    }
  }
  return outcomes;
}

function routesOf(connect) {
  const routes = Object.keys(connect).flatMap((it) => (it.endsWith('_ROUTES') ? connect[it] : []));
  return new Set(
    routes.map(({ method, path }) => `the route ${method} ${path.replace(/:\w+/g, ':name')}`),
  );
}

/** No table declares the worker's settings, so this function records the names and prefixes that each mode reads. */
function workerSettingsOf(connect) {
  const names = new Set();
  for (const mode of ['distributed', 'standalone']) {
    const properties = connect.connectProperties({ environment: {} });
    for (const method of ['text', 'list', 'integer', 'boolean', 'choice', 'withPrefix']) {
      const original = properties[method];
      properties[method] = (...args) => {
        for (const name of method === 'text' ? args : [args[0]])
          names.add(`the worker setting ${name}`);
        return original.apply(properties, args);
      };
    }
    connect.readWorkerBehavior(properties, { mode });
  }
  return names;
}

function kindOf({ kind }) {
  return kind === 'source' || kind === 'sink' ? 'connector' : kind;
}

function spellingsOf(className) {
  const simple = className.split('.').at(-1);
  return new Set([
    className,
    simple,
    simple.replace(/(?:Connector|(?:Header)?Converter|Transformation|Predicate)$/, ''),
  ]);
}

/** Returns the names and patterns that a plug-in declares, and a function that describes one of them. */
function describe(connect, plugin) {
  const { settings, others = {} } = plugin.config;
  const typed = {
    ...(kindOf(plugin) === 'connector' && connect.frameworkSettings(plugin)),
    ...settings,
  };
  // Its default is the plug-in's version, which has a check of its own.
  delete typed['connector.plugin.version'];
  const named = { ...typed, ...others.renamed, ...others.replaced, ...others.tuning };
  const setting = (name) => {
    const definition = typed[connect.currentName(others, name)];
    const status = definition
      ? (definition.support ?? 'implemented')
      : connect.pluginSettingStatus(plugin, name).status;
    return {
      definition,
      status,
      isRequired: name in typed && definition.default === undefined,
      accepts: (text) =>
        definition
          ? connect.validateSetting(name, definition, { [name]: text }).errors.length === 0
          : status !== 'unsupported' || text === '',
    };
  };
  return { names: [...Object.keys(named), ...(others.implemented ?? [])], setting };
}

/** Returns how a config that worked with the former setting would fail or behave differently, or null. */
function findBreak(former, current) {
  if (current.isRequired && !former.isRequired) return 'is now required';
  if (former.status === 'unknown') return null;
  if (current.status === 'unknown') return 'is missing';
  if (current.status === 'unsupported' && former.status !== 'unsupported') return 'is now refused';
  if (current.status === 'tuning' && former.status === 'implemented')
    return 'no longer has an effect';
  if (former.definition === undefined) return null;
  const refused = sampleValuesOf(former.definition).filter(
    (it) => former.accepts(it) && !current.accepts(it),
  );
  if (refused.length > 0) return `now refuses ${[...new Set(refused)].join(', ')}`;
  const [before, now] = [former, current].map((it) => it.definition?.default);
  const hadEffect =
    former.status === 'implemented' || (former.status === 'unsupported' && before !== null);
  if (!hadEffect || before === undefined || now === undefined || String(before) === String(now))
    return null;
  return `had the default ${before}, and has ${now}`;
}

/** Returns a setting's default and its choices, which only its message for an invalid value lists. */
function sampleValuesOf({ type, default: fallback, check, spellings = [] }) {
  const choices = [...spellings, ...(check?.ifNull?.split(/[:,] /).slice(1) ?? [])];
  return [String(fallback ?? ''), ...(type === 'BOOLEAN' ? ['true', 'false'] : choices)].filter(
    (it) => it !== '',
  );
}

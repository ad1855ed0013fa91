/** The form that creates or changes a connector. Connect validates the config while the user types. */
import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import {
  type ConnectorConfig,
  type ConnectorDraft,
  HIDDEN_VALUE,
  type PluginList,
  type SettingView,
  type Validation,
} from '../../connect/config-types.ts';
import { ask, callApi, get, pathOf } from '../api-client.ts';
import { type Outcome, useChange } from '../changes/use-change.ts';
import {
  Checkbox,
  ErrorMessage,
  Field,
  LoadStatus,
  PageHeader,
  Select,
  TextArea,
} from '../components.tsx';
import { linkTo } from '../location.ts';
import { useLoaded } from '../use-polling.ts';
import {
  CLASS_SETTING,
  configOfJson,
  pluginChoices,
  settingsToShow,
  withSetting,
} from './config-draft.ts';
import { SettingField } from './setting-field.tsx';

/** The pause in typing after which the config is validated. Validation may connect to a database. */
const VALIDATE_AFTER_MS = 600;

/** Shows the form for a new connector or, with `name`, for the config of an existing one. */
export function ConnectorForm({ name }: { readonly name: string | null }): JSX.Element {
  const load = async (): Promise<ConnectorDraft> =>
    name === null ? { config: {} } : get(pathOf('connector/config', name));
  const { answer: initial, problem } = useLoaded(name ?? '', load);
  const up = { name: name ?? 'Connect', link: linkTo('connect', name) };
  return (
    <>
      <PageHeader title={name === null ? 'New connector' : 'Edit the config'} up={up} />
      <LoadStatus answer={initial} problem={problem} />
      {initial !== null && <Editor name={name} initial={initial} />}
    </>
  );
}

function Editor({
  name,
  initial,
}: {
  readonly name: string | null;
  readonly initial: ConnectorDraft;
}): JSX.Element {
  const [config, setConfig] = useState(initial.config);
  /** The text of the JSON editor, or null while the fields are shown. */
  const [json, setJson] = useState<string | null>(null);
  const { isBusy, problem: refusal, run, clearProblem } = useChange();
  const draft = { config, base: initial.base };
  const { settings, problem, validate } = useValidation(name, draft);
  const parsed = json === null ? config : configOfJson(json);
  const editJson = (text: string): void => {
    setJson(text);
    const next = configOfJson(text);
    if (typeof next !== 'string') setConfig(next);
  };
  const save = (): Promise<Outcome> => saveConnector(name, draft, validate);
  // The form has no submit button, so that Enter in a field does not save a config that is half finished.
  return (
    <form class="settings" onSubmit={(event) => event.preventDefault()} onInput={clearProblem}>
      <div class="tools">
        <Identity
          isNew={name === null}
          isShown={json === null}
          config={config}
          onChange={setConfig}
        />
        <Checkbox
          label="Edit as JSON"
          isOn={json !== null}
          onChange={(isOn) => setJson(isOn ? JSON.stringify(config, null, 2) : null)}
        />
      </div>
      {json === null ? (
        <Settings
          settings={settings}
          stored={initial.config}
          config={config}
          onChange={setConfig}
        />
      ) : (
        <TextArea label="Config" rows={18} value={json} onChange={editJson} />
      )}
      {settings
        .filter((it) => json !== null || it.name === 'name' || it.name === CLASS_SETTING)
        .flatMap((it) =>
          it.errors.map((error) => (
            <p key={`${it.name} ${error}`} class="problem">
              <code>{it.name}</code>: {error}
            </p>
          )),
        )}
      <div class="actions">
        <button
          type="button"
          class="main"
          onClick={(event) => event.currentTarget.form!.reportValidity() && run(save)}
          disabled={isBusy || typeof parsed === 'string' || config[CLASS_SETTING] === undefined}
        >
          {name === null ? 'Create' : 'Save'}
        </button>
        <ErrorMessage text={typeof parsed === 'string' ? parsed : (refusal ?? problem)} />
      </div>
    </form>
  );
}

async function saveConnector(
  name: string | null,
  draft: ConnectorDraft,
  validate: Validated['validate'],
): Promise<Outcome> {
  const invalid = (await validate()).filter(({ errors }) => errors.length > 0);
  if (invalid.length > 0)
    throw new Error(`Correct ${invalid.map((it) => it.name).join(', ')} first.`);
  await (name === null
    ? callApi('POST', '/console/api/connector', draft)
    : callApi('PUT', pathOf('connector', name), draft));
  const saved = name ?? draft.config['name']!.trim();
  const text = `${name === null ? 'Created' : 'Saved'} the connector ${saved}`;
  return { text, link: linkTo('connect', saved) };
}

type DraftProps = {
  readonly config: ConnectorConfig;
  readonly onChange: (config: ConnectorConfig) => void;
};

/** The name and the plug-in of the connector. */
function Identity({
  isNew,
  isShown,
  config,
  onChange,
}: DraftProps & { readonly isNew: boolean; readonly isShown: boolean }): JSX.Element {
  const load = (): Promise<PluginList> => get('/console/api/connector/plugins');
  const { answer, problem } = useLoaded('plugins', load);
  const className = config[CLASS_SETTING] ?? '';
  const choices = pluginChoices(answer?.plugins ?? []);
  return (
    <>
      {isShown && isNew && (
        <Field
          label="Name"
          value={config['name'] ?? ''}
          onChange={(it) => onChange(withSetting(config, 'name', it))}
          isRequired
        />
      )}
      {isShown && (
        <Select
          label="Plug-in"
          value={className}
          choices={className === '' ? [['', 'Select a plug-in'], ...choices] : choices}
          onChange={(it) => onChange(withSetting(config, CLASS_SETTING, it))}
        />
      )}
      <ErrorMessage text={problem} />
    </>
  );
}

function Settings({
  settings,
  stored,
  config,
  onChange,
}: DraftProps & {
  readonly settings: readonly SettingView[];
  readonly stored: ConnectorConfig;
}): JSX.Element | null {
  const [isAll, setAll] = useState(false);
  const [search, setSearch] = useState('');
  // A field that has been shown stays, so that it does not vanish while the user corrects it.
  const [seen] = useState(() => new Set<string>());
  if (settings.length === 0) return null;
  const groups = settingsToShow(settings, config, { isAll, search, seen });
  return (
    <>
      <div class="tools">
        <Field label="Find a setting" type="search" value={search} onChange={setSearch} />
        <Checkbox label="Show all settings" isOn={isAll} onChange={setAll} />
      </div>
      {groups.map(([group, ofGroup]) => (
        <fieldset key={group}>
          <legend>{group || 'Settings'}</legend>
          {ofGroup.map((it) => (
            <SettingField
              key={it.name}
              setting={it}
              value={config[it.name] ?? ''}
              hasSecret={stored[it.name] === HIDDEN_VALUE}
              onChange={(value) => onChange(withSetting(config, it.name, value))}
            />
          ))}
        </fieldset>
      ))}
      {groups.length === 0 && (
        <p class="empty">
          No setting matches. Use the JSON editor for settings that the plug-in does not declare.
        </p>
      )}
    </>
  );
}

type Validated = {
  readonly settings: readonly SettingView[];
  readonly problem: string | null;
  /** Validates the config now, and returns its settings. */
  validate(): Promise<readonly SettingView[]>;
};

function useValidation(name: string | null, draft: ConnectorDraft): Validated {
  const { config } = draft;
  const [settings, setSettings] = useState<readonly SettingView[]>([]);
  const [problem, setProblem] = useState<string | null>(null);
  const path =
    name === null ? '/console/api/connector/validation' : pathOf('connector/validation', name);
  const validate = async (
    isCurrent: () => boolean = () => true,
  ): Promise<readonly SettingView[]> => {
    const found = await ask<Validation>(path, draft);
    if (isCurrent()) {
      setSettings(found.settings);
      setProblem(null);
    }
    return found.settings;
  };
  useEffect(() => {
    if (config[CLASS_SETTING] === undefined) return;
    let isCurrent = true;
    const run = (): void => {
      validate(() => isCurrent).catch((error: Error) => isCurrent && setProblem(error.message));
    };
    const timer = setTimeout(run, settings.length === 0 ? 0 : VALIDATE_AFTER_MS);
    return () => {
      isCurrent = false;
      clearTimeout(timer);
    };
  }, [config]);
  return { settings, problem, validate };
}

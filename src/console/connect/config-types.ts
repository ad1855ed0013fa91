/** The JSON types of the connector form, shared by the page and the server. */

/** Stands for a stored secret, which the page never receives. A config that is sent back with it keeps the secret. */
export const HIDDEN_VALUE = '[hidden]';

export type ConnectorConfig = Readonly<Record<string, string>>;

/** The body of the requests that validate, create and change a connector, and the response with its config. */
export type ConnectorDraft = {
  readonly config: ConnectorConfig;
  /** A digest of each stored value when the config was read. With it, only the settings that the user has changed are written. */
  readonly base?: ConnectorConfig | undefined;
};

export type PluginList = {
  readonly plugins: readonly { readonly className: string; readonly type: string }[];
};

export type SettingView = {
  readonly name: string;
  /** Connect's type, such as `STRING`, `INT` or `PASSWORD`. */
  readonly type: string;
  readonly isRequired: boolean;
  /** Whether the plug-in marks the setting as of high importance. */
  readonly isImportant: boolean;
  /** The heading under which the plug-in lists the setting. Empty if it has none. */
  readonly group: string;
  readonly defaultValue: string | null;
  readonly documentation: string;
  readonly choices: readonly string[];
  readonly errors: readonly string[];
};

export type Validation = { readonly settings: readonly SettingView[] };

/** The components that all pages share. */
import type { ComponentChildren, JSX } from 'preact';
import { useRef } from 'preact/hooks';
import type { ColumnKind } from '../api-types.ts';
import { withLineEndingsOf, withLineFeeds } from './line-endings.ts';
import type { LoadState } from './use-polling.ts';

export function ErrorMessage({ text }: { readonly text: string | null }): JSX.Element | null {
  return text === null ? null : (
    <p class="problem" role="alert">
      {text}
    </p>
  );
}

type LoadStatusProps = Pick<LoadState<unknown>, 'answer' | 'problem'>;

/** Shows the error of a load, or that its first result has not arrived yet. */
export function LoadStatus({ answer, problem }: LoadStatusProps): JSX.Element {
  if (answer !== null || problem !== null) return <ErrorMessage text={problem} />;
  return (
    <p class="empty" role="status">
      Loading …
    </p>
  );
}

/** Lets a name wrap between words that a dot or an underscore joins, but not inside a decimal number. */
export function Name({ text }: { readonly text: string }): JSX.Element {
  return (
    <>
      {text
        .split(/(?<=[._])(?!(?<=\d\.)\d)(?=[a-z\d])/i)
        .map((part, i) => [i > 0 && <wbr key={i} />, part])}
    </>
  );
}

type PageHeaderProps = {
  readonly title: string;
  /** The link to the parent list. */
  readonly up?: { readonly name: string; readonly link: string };
  /** A short summary below the title. */
  readonly facts?: ComponentChildren;
  /** The buttons next to the title. */
  readonly children?: ComponentChildren;
};

export function PageHeader({ title, up, facts, children }: PageHeaderProps): JSX.Element {
  return (
    <header class="head">
      <div>
        {up !== undefined && (
          <a class="up" href={up.link}>
            {up.name}
          </a>
        )}
        <h1>
          <Name text={title} />
        </h1>
        {facts !== undefined && <p class="facts">{facts}</p>}
      </div>
      <div class="buttons">{children}</div>
    </header>
  );
}

type Sort = {
  readonly column: string;
  readonly isDescending: boolean;
  readonly onSort: (column: string) => void;
};

type TableProps = {
  readonly label: string;
  /** An additional CSS class. */
  readonly kind?: string;
  /** The column headings, each with the kind of its values, which determines the alignment. */
  readonly columns: Readonly<Record<string, ColumnKind>>;
  /** Shown when there are no rows. */
  readonly empty?: ComponentChildren;
  /** If set, the headings are buttons that sort the table. */
  readonly sort?: Sort;
  readonly children: ComponentChildren;
};

/** A table that scrolls horizontally in a narrow window. */
export function Table(props: TableProps): JSX.Element {
  const { label, kind = '', columns, empty, sort, children } = props;
  const order = sort?.isDescending ? 'descending' : 'ascending';
  const hasRows = !Array.isArray(children) || children.length > 0;
  return (
    <section class={`table ${kind}`} aria-label={label}>
      <table>
        <thead>
          <tr>
            {Object.entries(columns).map(([name, kind]) => (
              <th
                key={name}
                scope="col"
                class={kind === 'text' ? '' : 'number'}
                aria-sort={sort?.column === name ? order : undefined}
              >
                {sort === undefined ? (
                  name
                ) : (
                  <button type="button" class="link" onClick={() => sort.onSort(name)}>
                    {name}
                  </button>
                )}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>{children}</tbody>
      </table>
      {!hasRows && empty !== undefined && <p class="empty">{empty}</p>}
    </section>
  );
}

type StateProps = {
  readonly name: string;
  readonly kind: 'good' | 'idle' | 'busy' | 'failed';
  readonly title?: string;
};

/** Shows a state with a coloured dot. The colour adds no information, so colour-blind users miss nothing. */
export function State({ name, kind, title }: StateProps): JSX.Element {
  return (
    <span class={`state ${kind}`} title={title}>
      {name}
    </span>
  );
}

type TabsProps = {
  readonly label: string;
  readonly current: string;
  readonly tabs: readonly (readonly [tab: string, name: string])[];
  readonly linkOf: (tab: string) => string;
};

export function Tabs({ label, current, tabs, linkOf }: TabsProps): JSX.Element {
  return (
    <nav class="tabs" aria-label={label}>
      {tabs.map(([tab, name]) => (
        <a key={tab} href={linkOf(tab)} aria-current={tab === current ? 'page' : undefined}>
          {name}
        </a>
      ))}
    </nav>
  );
}

type FieldProps = {
  readonly label: string;
  readonly value: string;
  readonly onChange: (value: string) => void;
  readonly type?: 'text' | 'search' | 'number' | 'datetime-local' | 'password';
  /** A CSS class. */
  readonly kind?: string;
  readonly placeholder?: string;
  readonly isRequired?: boolean;
};

export function Field({ label, kind, isRequired = false, ...input }: FieldProps): JSX.Element {
  return (
    // biome-ignore lint/a11y/noLabelWithoutControl: TextInput renders the control
    <label class={kind}>
      <span>{label}</span>
      <TextInput autocomplete="off" required={isRequired} {...input} />
    </label>
  );
}

type TextAreaProps = Pick<FieldProps, 'label' | 'value' | 'onChange'> & { readonly rows: number };

export function TextArea({ label, ...input }: TextAreaProps): JSX.Element {
  return (
    // biome-ignore lint/a11y/noLabelWithoutControl: TextInput renders the control
    <label>
      <span>{label}</span>
      <TextInput {...input} />
    </label>
  );
}

type TextInputProps = Pick<FieldProps, 'value' | 'onChange' | 'type' | 'placeholder'> & {
  /** If set, the control is a text area. */
  readonly rows?: number;
  readonly id?: string;
  readonly list?: string;
  readonly required?: boolean;
  readonly autocomplete?: string;
  readonly 'aria-invalid'?: boolean;
  readonly 'aria-describedby'?: string;
};

/** An input, or a text area once the value has had a line break, which an input would drop. Line endings are kept. */
export function TextInput(props: TextInputProps): JSX.Element {
  const { value, onChange, type = 'text', rows, list, ...attributes } = props;
  const hasLines = useRef(rows !== undefined);
  hasLines.current ||= /[\r\n]/.test(value);
  const shared = {
    ...attributes,
    value: withLineFeeds(value),
    spellcheck: false,
    onInput: (event: { readonly currentTarget: { readonly value: string } }) =>
      onChange(withLineEndingsOf(value, event.currentTarget.value)),
  };
  if (hasLines.current) return <textarea rows={rows ?? 3} {...shared} />;
  // The cast is needed because Preact's types declare different attributes for each input type.
  return <input type={type as 'text'} list={list} {...shared} />;
}

export type Pair<Value = string> = { readonly key: string; readonly value: Value };

type PairsProps<Value> = {
  /** What a pair is, in lower case, such as `header`. */
  readonly noun: string;
  readonly placeholder?: string;
  readonly pairs: readonly Pair<Value | string>[];
  readonly onChange: (pairs: readonly Pair<Value | string>[]) => void;
};

/** Edits a list of names with values. A pair whose name is empty is meant to be ignored. */
export function PairFields<Value extends string | null>(props: PairsProps<Value>): JSX.Element {
  const { noun, placeholder = '', pairs, onChange } = props;
  const label = noun.charAt(0).toUpperCase() + noun.slice(1);
  const change = (at: number, changed: Partial<Pair>): void =>
    onChange(pairs.map((it, i) => (i === at ? { ...it, ...changed } : it)));
  return (
    <>
      {pairs.map((pair, i) => (
        <div class="pair" key={i}>
          <Field
            label={label}
            placeholder={placeholder}
            value={pair.key}
            onChange={(key) => change(i, { key })}
          />
          <Field
            label={`${label} value${'isHex' in pair && pair.isHex ? ' (hex)' : ''}`}
            value={pair.value ?? ''}
            placeholder={pair.value === null ? 'null' : ''}
            onChange={(value) => change(i, { value })}
          />
        </div>
      ))}
      <p>
        <button
          type="button"
          class="link"
          onClick={() => onChange([...pairs, { key: '', value: '' }])}
        >
          Add a {noun}
        </button>
      </p>
    </>
  );
}

export type Choices = readonly (readonly [value: string, name: string])[];

/** Returns the choices for a partition. The first, whose value is empty, is named `unset`. */
export function partitionChoices(unset: string, count: number): Choices {
  return [['', unset], ...Array.from({ length: count }, (_, i) => [`${i}`, `${i}`] as const)];
}

type SelectProps = Pick<FieldProps, 'label' | 'value' | 'onChange' | 'isRequired'> & {
  readonly choices: Choices;
};

/** A value that is not among the choices gets a choice of its own, so that the field always shows what it holds. */
export function Select(props: SelectProps): JSX.Element {
  const { label, value, onChange, choices, isRequired = false } = props;
  const all = choices.some(([it]) => it === value) ? choices : [[value, value], ...choices];
  return (
    <label>
      <span>{label}</span>
      <select
        value={value}
        required={isRequired}
        onChange={(event) => onChange(event.currentTarget.value)}
      >
        {all.map(([it, name]) => (
          <option key={it} value={it}>
            {name}
          </option>
        ))}
      </select>
    </label>
  );
}

type ToolFormProps = { readonly onSend: () => void; readonly children: ComponentChildren };

/** A row of fields that is submitted with Enter or with its button. */
export function ToolForm({ onSend, children }: ToolFormProps): JSX.Element {
  const send = (event: Event): void => {
    event.preventDefault();
    onSend();
  };
  return (
    <form class="tools" onSubmit={send}>
      {children}
    </form>
  );
}

type CheckboxProps = {
  readonly label: string;
  readonly isOn: boolean;
  readonly onChange: (isOn: boolean) => void;
};

export function Checkbox({ label, isOn, onChange }: CheckboxProps): JSX.Element {
  return (
    <label class="check">
      <input type="checkbox" checked={isOn} onChange={() => onChange(!isOn)} />
      <span>{label}</span>
    </label>
  );
}

/** One setting of a connector: its name and documentation, its input, and its errors. */
import type { JSX } from 'preact';
import { useId } from 'preact/hooks';
import type { SettingView } from '../../connect/config-types.ts';

type Props = {
  readonly setting: SettingView;
  readonly value: string;
  readonly onChange: (value: string) => void;
};

export function SettingField({ setting, value, onChange }: Props): JSX.Element {
  const { name, type, isRequired, defaultValue, documentation, errors } = setting;
  const id = useId();
  const choices = type === 'BOOLEAN' ? ['true', 'false'] : setting.choices;
  const shared = {
    id,
    value,
    placeholder: defaultValue ?? '',
    spellcheck: false,
    'aria-invalid': errors.length > 0,
    'aria-describedby': `${id}-errors`,
    onInput: (event: { readonly currentTarget: { readonly value: string } }) =>
      onChange(event.currentTarget.value),
  };
  return (
    <div class="setting">
      <div>
        <label for={id}>
          <span>{name}</span>
        </label>
        {isRequired && <span class="tag">required</span>}
        <small title={documentation}>{documentation}</small>
      </div>
      <div>
        {/* An input would drop the line breaks of a query or a certificate. */}
        {value.includes('\n') ? (
          <textarea rows={4} {...shared} />
        ) : (
          <input
            // The cast is needed because Preact's types declare different attributes for each input type.
            type={(type === 'PASSWORD' ? 'password' : 'text') as 'text'}
            autocomplete={type === 'PASSWORD' ? 'new-password' : 'off'}
            list={`${id}-choices`}
            {...shared}
          />
        )}
        <datalist id={`${id}-choices`}>
          {choices.map((it) => (
            <option key={it} value={it} />
          ))}
        </datalist>
        <p id={`${id}-errors`} class="problem">
          {errors.join(' ')}
        </p>
      </div>
    </div>
  );
}

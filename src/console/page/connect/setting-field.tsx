/** One setting of a connector: its name and documentation, its input, and its errors. */
import type { JSX } from 'preact';
import { useId } from 'preact/hooks';
import { HIDDEN_VALUE, type SettingView } from '../../connect/config-types.ts';
import { TextInput } from '../components.tsx';

type Props = {
  readonly setting: SettingView;
  readonly value: string;
  /** Whether the server has a secret for this setting. Its placeholder is never in the input, where typing would extend it. */
  readonly hasSecret: boolean;
  readonly onChange: (value: string) => void;
};

export function SettingField({ setting, value, hasSecret, onChange }: Props): JSX.Element {
  const { name, type, isRequired, defaultValue, documentation, errors } = setting;
  const id = useId();
  const choices = type === 'BOOLEAN' ? ['true', 'false'] : setting.choices;
  const isKept = hasSecret && value === HIDDEN_VALUE;
  // An input that is emptied again keeps the secret. Only the button removes it.
  const edit = (text: string): void => onChange(hasSecret && text === '' ? HIDDEN_VALUE : text);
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
        <TextInput
          id={id}
          type={type === 'PASSWORD' ? 'password' : 'text'}
          autocomplete={type === 'PASSWORD' ? 'new-password' : 'off'}
          list={`${id}-choices`}
          value={isKept ? '' : value}
          placeholder={isKept ? 'hidden: type to replace it' : (defaultValue ?? '')}
          aria-invalid={errors.length > 0}
          aria-describedby={`${id}-errors`}
          onChange={edit}
        />
        {hasSecret && (
          <button type="button" class="link" onClick={() => onChange(isKept ? '' : HIDDEN_VALUE)}>
            {isKept ? 'Remove the stored value' : 'Keep the stored value'}
          </button>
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

/** The fields of the produce form that choose how a key or value is serialized. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { DisplayBytes, MessageList, SchemaSample } from '../../api-types.ts';
import { get, pathOf } from '../api-client.ts';
import { Checkbox, ErrorMessage, Select } from '../components.tsx';
import { type LoadState, useLoaded } from '../use-polling.ts';
import type { SchemaOffer } from './produce-target.ts';

type Chosen = { readonly isUsed: boolean; readonly message?: string | undefined };

type SchemaChoice = Chosen & {
  readonly subject: string | null;
  readonly messages: LoadState<MessageList>;
  /** False until the schema's message types are known. */
  readonly isReady: boolean;
  onChange(chosen: Chosen): void;
};

/** The user's choices apply only to the subject for which they were made. */
export function useSchemaChoice(
  { subject, isDefault }: SchemaOffer,
  edited: DisplayBytes | null | undefined,
): SchemaChoice {
  const [made, setMade] = useState<Chosen & Pick<SchemaOffer, 'subject'>>();
  const chosen = made?.subject === subject ? made : undefined;
  const isUsed = subject !== null && (chosen?.isUsed ?? isDefault);
  const messages = useLoaded(subject, () => get<MessageList>(pathOf('schema/messages', subject!)));
  const names = messages.answer?.messages ?? [];
  // If the schema lacks the type of the edited record, the user has to choose one.
  const own = edited?.decoded?.message;
  const preset =
    own === undefined || names.length === 0 ? names[0] : names.includes(own) ? own : '';
  return {
    subject,
    isUsed,
    message: chosen?.message ?? preset,
    messages,
    isReady: !isUsed || messages.answer !== null,
    onChange: (next) => setMade({ ...next, subject }),
  };
}

type Props = SchemaChoice & {
  readonly part: 'Key' | 'Value';
  readonly onSample: (json: string) => void;
};

export function SchemaFields(props: Props): JSX.Element | null {
  const { part, subject, isUsed, message, messages, isReady, onChange, onSample } = props;
  const [problem, setProblem] = useState<string | null>(null);
  if (subject === null) return null;
  const insertSample = (): void => {
    setProblem(null);
    get<SchemaSample>(pathOf('schema/sample', subject, message ? { message } : {})).then(
      ({ json }) => onSample(json),
      (error: Error) => setProblem(error.message),
    );
  };
  return (
    <>
      <div class="beside">
        <Checkbox
          label={`Serialize with the schema of ${subject}`}
          isOn={isUsed}
          onChange={(isOn) => onChange({ isUsed: isOn, message })}
        />
        {isUsed && isReady && (
          <button type="button" class="link" onClick={insertSample}>
            Insert a sample
          </button>
        )}
      </div>
      {isUsed && message !== undefined && (
        <Select
          label={`${part} message`}
          value={message}
          choices={(messages.answer?.messages ?? []).map((it) => [it, it] as const)}
          onChange={(it) => onChange({ isUsed, message: it })}
          isRequired
        />
      )}
      {isUsed && <ErrorMessage text={problem ?? messages.problem} />}
    </>
  );
}

/**
 * A modal form for a change. It is rendered outside the page that opens it, with the props of that moment, so polling can
 * neither change its target nor close it. Its component holds its fields, so each opening starts clean.
 */
import { type ComponentChildren, createContext, type JSX } from 'preact';
import { useContext, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { ErrorMessage } from '../components.tsx';
import { showResult } from './result.tsx';
import { checkTarget, type Target } from './target.ts';
import { type Outcome, useChange } from './use-change.ts';

type Opening = { readonly id: number; readonly dialog: JSX.Element };

const CloseContext = createContext<() => void>(() => {});
let show: (opening: Opening) => void = () => {};
let openingCount = 0;

/** Opens an element that renders a `Dialog`. */
export function openDialog(dialog: JSX.Element): void {
  showResult(null);
  show({ id: ++openingCount, dialog });
}

export function DialogHost(): JSX.Element | null {
  const [opening, setOpening] = useState<Opening | null>(null);
  show = setOpening;
  if (opening === null) return null;
  const close = (): void => setOpening((it) => (it === opening ? null : it));
  return (
    <CloseContext.Provider key={opening.id} value={close}>
      {opening.dialog}
    </CloseContext.Provider>
  );
}

type ButtonProps = {
  readonly name: string;
  readonly isMain?: boolean;
  /** The element that renders the `Dialog`. */
  readonly children: JSX.Element;
};

export function DialogButton({ name, isMain = false, children }: ButtonProps): JSX.Element {
  return (
    <button type="button" class={isMain ? 'main' : ''} onClick={() => openDialog(children)}>
      {name}
    </button>
  );
}

type Props = {
  readonly title: string;
  /** The label of the submit button. */
  readonly action: string;
  readonly isDangerous?: boolean;
  readonly isDisabled?: boolean;
  /** If this has gone or changed when the user confirms, the dialog says so instead of calling `work`. */
  readonly target?: Target | undefined;
  readonly work: () => Promise<Outcome>;
  readonly children: ComponentChildren;
};

export function Dialog(props: Props): JSX.Element {
  const { title, action, isDangerous = false, isDisabled = false, target, work, children } = props;
  const dialog = useRef<HTMLDialogElement>(null);
  const focused = useRef<Element | null>(null);
  const close = useContext(CloseContext);
  const { isBusy, problem, run, clearProblem } = useChange();
  useLayoutEffect(() => dialog.current?.showModal(), []);
  // Disabling the fields takes the focus away.
  useLayoutEffect(() => {
    if (!isBusy && focused.current instanceof HTMLElement) focused.current.focus();
  }, [isBusy]);
  const submit = async (event: Event): Promise<void> => {
    event.preventDefault();
    focused.current = document.activeElement;
    const isDone = await run(async () => {
      if (target !== undefined) await checkTarget(target);
      return work();
    });
    if (isDone) dismiss();
  };
  const dismiss = (): void => {
    dialog.current?.close();
    close();
  };
  // Escape closes a dialog, and browsers let a page prevent that only once.
  const onClose = (): void => (isBusy ? dialog.current?.showModal() : close());
  return (
    <dialog ref={dialog} aria-label={title} onClose={onClose}>
      <form onSubmit={submit} onInput={clearProblem}>
        <h2>{title}</h2>
        <fieldset class="entries" disabled={isBusy}>
          {children}
        </fieldset>
        <ErrorMessage text={problem} />
        <p class="buttons">
          {isBusy ? (
            <span class="dim" role="status">
              Working … This cannot be cancelled.
            </span>
          ) : (
            <button type="button" onClick={dismiss}>
              Cancel
            </button>
          )}
          <button
            type="submit"
            class={isDangerous ? 'danger' : 'main'}
            disabled={isBusy || isDisabled}
          >
            {action}
          </button>
        </p>
      </form>
    </dialog>
  );
}

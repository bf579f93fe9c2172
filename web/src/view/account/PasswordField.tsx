/** A password field with a button that reveals the text. The text stays in the input, and is not copied to a signal. */
import { createSignal, onMount, type JSX } from "solid-js";
import { useChat } from "../context";
import { Icon } from "../parts/icons";

interface PasswordFieldProps {
  /** The id of the input and its name in the form. */
  name: string;
  label: string;
  autocomplete: "current-password" | "new-password";
  isInvalid: boolean;
  /** The ids of the texts that explain the field. */
  describedBy: string;
  /** Whether the field gets the focus when it appears. */
  hasFocus: boolean;
}

/** A hidden field that tells password managers to which user name the form's password belongs. */
export function SavedName(): JSX.Element {
  const { state } = useChat();
  return (
    <input
      class="hidden"
      name="username"
      autocomplete="username"
      value={state.me?.name ?? ""}
      readonly
      tabindex="-1"
    />
  );
}

export function PasswordField(props: PasswordFieldProps): JSX.Element {
  const [isShown, setShown] = createSignal(false);
  let input!: HTMLInputElement;
  onMount(() => props.hasFocus && input.focus());
  return (
    <div class="min-w-0">
      <label for={props.name} class="mb-1.5 block text-sm font-medium">
        {props.label}
      </label>
      <div class="field flex items-center pr-1">
        <input
          ref={input}
          id={props.name}
          name={props.name}
          type={isShown() ? "text" : "password"}
          class="min-w-0 flex-1 rounded-xl bg-transparent py-2.5 pl-3.5 outline-none"
          autocomplete={props.autocomplete}
          // When a dialog opens, it focuses the field that has `autofocus`.
          autofocus={props.hasFocus}
          autocapitalize="none"
          spellcheck={false}
          aria-invalid={props.isInvalid}
          aria-describedby={props.describedBy}
        />
        <button
          type="button"
          class="icon-button"
          aria-label="Show what is typed"
          title="Show what is typed"
          aria-pressed={isShown()}
          onClick={() => setShown(!isShown())}
        >
          <Icon>
            <path d="M2.5 12C5 7.5 8 5.5 12 5.5s7 2 9.5 6.5c-2.5 4.5-5.5 6.5-9.5 6.5S5 16.5 2.5 12z" />
            <circle cx="12" cy="12" r="2.8" />
            {isShown() && <path d="M4 4l16 16" />}
          </Icon>
        </button>
      </div>
    </div>
  );
}

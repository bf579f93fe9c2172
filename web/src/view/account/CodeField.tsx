/** The field for a code of two-factor authentication, and the step of a sign-in that asks for one. */
import { createEffect, onMount, Show, type JSX } from "solid-js";
import type { CodeQuestion } from "../../machine/model/codeQuestion";
import { lazyView } from "../lazyView";
import { Problem } from "../parts/Problem";
import { MAIN_BUTTON, QUIET_BUTTON } from "../parts/buttonStyles";
import { CODE_FIELD } from "./typedCode";

const SetupSteps = lazyView(() => import("./SetupSteps").then((part) => part.SetupSteps));

interface CodeFieldProps {
  /** Whether the code confirms a setup. A recovery code does not count then, and the steps above come first. */
  isForSetup?: boolean;
  /** Whether the code was refused. The field then gets the focus, with its text selected. */
  isInvalid: boolean;
  /** The id of the text that says why. */
  describedBy: string;
}

export function CodeField(props: CodeFieldProps): JSX.Element {
  let input!: HTMLInputElement;
  onMount(() => props.isForSetup || input.focus());
  createEffect(() => {
    if (!props.isInvalid) return;
    input.focus();
    input.select();
    // The reason stands below the field, which may be at the end of a long form.
    input.scrollIntoView({ block: "center" });
  });
  return (
    <div>
      <label for={CODE_FIELD} class="mb-1.5 block text-sm font-medium">
        Code from your authenticator app
      </label>
      <input
        ref={input}
        id={CODE_FIELD}
        name={CODE_FIELD}
        class="field w-full px-3.5 py-2.5 font-mono tracking-wider"
        autocomplete="one-time-code"
        // Recovery codes have letters, which a phone's number pad lacks.
        inputmode={props.isForSetup ? "numeric" : "text"}
        autocapitalize="characters"
        spellcheck={false}
        required
        maxlength={64}
        aria-invalid={props.isInvalid}
        aria-describedby={`recovery-hint ${props.describedBy}`}
      />
      <Show when={!props.isForSetup}>
        <p id="recovery-hint" class="mt-1.5 text-sm text-muted">
          No phone at hand? Type one of your recovery codes.
        </p>
      </Show>
    </div>
  );
}

/** The form around this step hides its other fields but keeps them, so that it can send the password again. */
export function CodeQuestionStep(props: {
  question: CodeQuestion;
  problem: string | null;
  isBusy: boolean;
  back: () => void;
}): JSX.Element {
  return (
    <div class="space-y-4">
      <p role="status">
        {props.question.setup
          ? "This chat requires two-factor authentication. Set it up to continue."
          : "This account has two-factor authentication."}
      </p>
      <Show when={props.question.setup}>{(setup) => <SetupSteps setup={setup()} />}</Show>
      <CodeField
        isForSetup={props.question.setup !== undefined}
        isInvalid={props.problem !== null}
        describedBy="one-time-code-problem"
      />
      <Problem id="one-time-code-problem" text={props.problem} />
      <div class="flex flex-wrap gap-2">
        <button type="submit" class={MAIN_BUTTON} disabled={props.isBusy}>
          Continue
        </button>
        <button type="button" class={QUIET_BUTTON} onClick={() => props.back()}>
          Back
        </button>
      </div>
    </div>
  );
}

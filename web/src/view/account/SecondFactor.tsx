/** Shows whether a member has two-factor authentication, and turns it on and off. */
import { createEffect, createSignal, Match, onMount, Show, Switch, type JSX } from "solid-js";
import type { FactorSetup, FactorStatus } from "../../protocol/generated";
import { useChat } from "../context";
import { insecureText, LoadProblem, useRequests } from "../parts/accountParts";
import { Problem } from "../parts/Problem";
import { MAIN_BUTTON, QUIET_BUTTON, WARNING_BUTTON } from "../parts/buttonStyles";
import { CodeField } from "./CodeField";
import { typedCode } from "./typedCode";
import { PasswordField, SavedName } from "./PasswordField";
import { SetupSteps } from "./SetupSteps";
import { useRefresh } from "../parts/useRefresh";

/** `turn` skips the first click, unless that is the state already. */
export function SecondFactor(props: { turn: "on" | "off" | undefined }): JSX.Element {
  const { state } = useChat();
  const { request, problem, isBusy } = useRequests();
  const [status, setStatus] = createSignal<FactorStatus>();
  const [isTurningOff, setTurningOff] = createSignal(false);
  let summary: HTMLParagraphElement | undefined;
  const load = async (action?: "begin") => {
    const answer = await request("second_factor", { type: "second_factor", ...(action && { action }) });
    if (answer) setStatus(answer);
  };
  const start = async () => {
    await load();
    const found = status();
    if (!found || !state.connection.isSecure) return;
    if (props.turn === "on" && (!found.on || found.due)) await load("begin");
    if (props.turn === "off") setTurningOff(found.on);
  };
  onMount(start);
  /** Keeps an open form unless its change has been made, because the user may return from the authenticator app. */
  const refresh = async () => {
    const found = await request("second_factor", { type: "second_factor" });
    if (!found) return;
    const shown = status();
    const hasForm = shown?.setup !== undefined || isTurningOff();
    if (!hasForm) setStatus(found);
    else if (found.on !== shown?.on || found.due !== shown.due) show(found);
  };
  useRefresh(state, refresh, () => null);
  /** Asks for the state again, because the answer to the form may have been lost. */
  const cancel = async () => {
    setTurningOff(false);
    setStatus();
    await load();
    summary?.focus();
  };
  const show = ({ on, due, has_password, recovery_codes_left }: FactorStatus) => {
    setTurningOff(false);
    setStatus({ on, due, has_password, recovery_codes_left });
    // The form has disappeared, so the new state gets the focus.
    summary?.focus();
  };
  return (
    <>
      <Show when={status()} fallback={<LoadProblem text={problem()} retry={start} />}>
        {(now) => (
          <Switch>
            <Match when={now().setup}>
              {(setup) => <TurnOnForm status={now()} setup={setup()} show={show} cancel={cancel} />}
            </Match>
            <Match when={isTurningOff()}>
              <TurnOffForm show={show} cancel={cancel} />
            </Match>
            <Match when>
              <p ref={summary} tabindex="-1" class="text-sm outline-none">
                <strong>It is {now().on ? "on" : "off"}.</strong> {describe(now())}
              </p>
              <Show when={now().due}>
                <p role="status" class="mt-3 rounded-xl bg-warn-soft px-3.5 py-2.5 text-sm">
                  {now().on
                    ? "Your app's codes no longer work, because the chat has a new secret. Please set it up again."
                    : "This chat requires it. Please set it up now."}
                </p>
              </Show>
              <Show when={state.connection.isSecure} fallback={<p class="mt-3 text-sm">{insecureText()}</p>}>
                <div class="mt-4 flex flex-wrap gap-2">
                  <Show when={!now().on || now().due}>
                    <button class={MAIN_BUTTON} disabled={isBusy()} onClick={() => load("begin")}>
                      Set it up
                    </button>
                  </Show>
                  <Show when={now().on}>
                    <button class={QUIET_BUTTON} onClick={() => setTurningOff(true)}>
                      Turn it off…
                    </button>
                  </Show>
                </div>
              </Show>
              <Problem class="not-empty:mt-3" text={problem()} />
            </Match>
          </Switch>
        )}
      </Show>
    </>
  );
}

function describe({ on, has_password, recovery_codes_left: left }: FactorStatus): string {
  if (on)
    return `Signing in with your password also needs a code from your authenticator app. You have ${left === 1 ? "one recovery code" : `${left} recovery codes`} left. For new ones, or for another phone, turn it off and on again.`;
  return has_password
    ? "With it, signing in also needs a code from an authenticator app on your phone, so a stolen password is not enough."
    : "You use single sign-on, which asks for no code here: your provider has its own. A code would protect only a password or a reset link.";
}

interface FormProps {
  /** Leaves the form, and shows this state. */
  show: (status: FactorStatus) => void;
  cancel: () => void;
}

function TurnOnForm(props: FormProps & { status: FactorStatus; setup: FactorSetup }): JSX.Element {
  const { request, refusal, problem, isBusy } = useRequests();
  let form!: HTMLFormElement;
  const passwordInput = () => form.elements.namedItem("password") as HTMLInputElement | null;
  const isPasswordRefused = () => props.status.has_password && refusal()?.code === "bad_password";
  createEffect(() => {
    if (!isPasswordRefused()) return;
    passwordInput()?.focus();
    form.scrollIntoView({ block: "end" });
  });
  const submit = async (event: SubmitEvent) => {
    event.preventDefault();
    const password = passwordInput()?.value;
    if (password === "") return passwordInput()?.focus();
    const answer = await request("second_factor", {
      type: "second_factor",
      action: "on",
      setup: props.setup.id,
      code: typedCode(form),
      ...(password === undefined ? {} : { password }),
    });
    if (answer) props.show(answer);
  };
  return (
    <form ref={form} method="post" class="space-y-4" onSubmit={submit}>
      <SetupSteps setup={props.setup} />
      <Show when={props.status.has_password}>
        <SavedName />
        <PasswordField
          name="password"
          label="Your password"
          hasFocus={false}
          autocomplete="current-password"
          isInvalid={isPasswordRefused()}
          describedBy="factor-problem"
        />
      </Show>
      <CodeField
        isForSetup
        isInvalid={problem() !== null && !isPasswordRefused()}
        describedBy="factor-problem"
      />
      <Problem id="factor-problem" text={problem()} />
      <Buttons label="Turn it on" class={MAIN_BUTTON} isBusy={isBusy()} cancel={props.cancel} />
    </form>
  );
}

function TurnOffForm(props: FormProps): JSX.Element {
  const { request, problem, isBusy } = useRequests();
  let form!: HTMLFormElement;
  const submit = async (event: SubmitEvent) => {
    event.preventDefault();
    const answer = await request("second_factor", {
      type: "second_factor",
      action: "off",
      code: typedCode(form),
    });
    if (answer) props.show(answer);
  };
  return (
    <form ref={form} method="post" class="space-y-4" onSubmit={submit}>
      <p class="text-sm">If you turn it off, the app's codes and your recovery codes stop working.</p>
      <CodeField isInvalid={problem() !== null} describedBy="factor-problem" />
      <Problem id="factor-problem" text={problem()} />
      <Buttons label="Turn it off" class={WARNING_BUTTON} isBusy={isBusy()} cancel={props.cancel} />
    </form>
  );
}

function Buttons(props: { label: string; class: string; isBusy: boolean; cancel: () => void }): JSX.Element {
  return (
    <div class="flex flex-wrap gap-2">
      <button type="submit" class={props.class} disabled={props.isBusy}>
        {props.label}
      </button>
      <button type="button" class={QUIET_BUTTON} onClick={() => props.cancel()}>
        Cancel
      </button>
    </div>
  );
}

/**
 * Lets a guest choose a password, and lets a member change it. Guests are users without a password, members those with
 * one.
 */
import { createEffect, createSignal, Match, Show, Switch, type JSX } from "solid-js";
import { repairPush } from "../../browser/push";
import { codeFrame } from "../../machine/model/codeQuestion";
import { OUTCOME_UNKNOWN } from "../../machine/model/noAnswer";
import type { UpdateContext } from "../../machine/model/updateContext";
import { showFirstRoom } from "../../machine/session/team";
import { sanitizeLine } from "../../text/sanitize";
import {
  AccountDialog,
  FocusedButton,
  insecureText,
  PASSWORD_CHARS_MIN,
  PasswordNotes,
  useClose,
  useRequests,
} from "../parts/accountParts";
import { Problem } from "../parts/Problem";
import { MAIN_BUTTON, QUIET_BUTTON } from "../parts/buttonStyles";
import { useChat } from "../context";
import { SignOnLink } from "../signOn/SignOnLink";
import { CodeField } from "./CodeField";
import { typedCode } from "./typedCode";
import { PasswordField, SavedName } from "./PasswordField";

export function PasswordDialog(): JSX.Element {
  const chat = useChat();
  const { state, run } = chat;
  const [isAccepted, setAccepted] = createSignal(false);
  // Reads `isMember` only once, so that the dialog's title and text do not change when the server accepts the password
  // and the guest becomes a member.
  const hadPassword = state.isMember;
  const name = () => sanitizeLine(state.me?.name ?? "");
  const onAccepted = () => {
    setAccepted(true);
    if (!hadPassword) run(showFirstRoom);
    // A new password ends all targets, also this browser's.
    void repairPush(chat, true);
  };
  return (
    <AccountDialog title={hadPassword ? "Change your password" : "Set a password"}>
      <Switch
        fallback={
          <>
            <p class="text-sm">
              {hadPassword
                ? "Your other devices are signed out, and ask for the new password. Your invitations, sign-in codes and reset links are revoked."
                : `With a password, ${name()} stays your name, and you can sign in on other devices. Those that are signed in already will ask for it.`}
            </p>
            <Show when={state.alerts.targets.some(({ kind }) => kind !== "web")}>
              <p class="mt-2 text-sm">
                Notifications by ntfy and e-mail are removed too: add them again afterwards.
              </p>
            </Show>
            <PasswordForm
              hasPassword={hadPassword}
              label={hadPassword ? "Change password" : "Set password"}
              onAccepted={onAccepted}
            />
            <Show when={!hadPassword}>
              <SignOnLink class={`mt-3 inline-block ${QUIET_BUTTON}`} />
            </Show>
          </>
        }
      >
        <Match when={isAccepted()}>
          <Accepted name={name()} hadPassword={hadPassword} />
        </Match>
        <Match when={!state.connection.isSecure}>
          <p class="text-sm">{insecureText()}</p>
        </Match>
      </Switch>
    </AccountDialog>
  );
}

export function PasswordForm(props: {
  hasPassword: boolean;
  label: string;
  onAccepted: () => void;
}): JSX.Element {
  const { run } = useChat();
  const { request, refusal, isBusy } = useRequests();
  const [needsCode, setNeedsCode] = createSignal(false);
  const problem = () => refusal()?.message ?? null;
  const isCodeRefused = () => needsCode() && /\bcodes?\b/.test(problem() ?? "");
  const isPasswordRefused = () => problem() !== null && !isCodeRefused();
  let form!: HTMLFormElement;
  const field = (name: string) => form.elements.namedItem(name) as HTMLInputElement | null;
  const focus = () => (field("current-password") ?? field("new-password"))?.focus();
  createEffect(() => {
    if (!isPasswordRefused()) return;
    // The server's error does not say whether the current or the new password was at fault. If the new password is too
    // short, its field gets the focus; otherwise the form's first password field does.
    const isShort = (field("new-password")?.value.length ?? 0) < PASSWORD_CHARS_MIN;
    isShort ? field("new-password")?.focus() : focus();
  });
  /**
   * Gives the code that replacing a lost password needs, and returns whether to go on. The form asks for the state
   * first, because with polling the node's own question can arrive after its refusal.
   */
  const sendCode = async () => {
    if (needsCode()) return (await request("done", codeFrame({}, typedCode(form)))) !== null;
    const status = await request("second_factor", { type: "second_factor" });
    return status !== null && !setNeedsCode(status.on);
  };
  const submit = async (event: SubmitEvent) => {
    event.preventDefault();
    const password = field("new-password")?.value ?? "";
    const current = field("current-password")?.value ?? "";
    const old = current === "" ? {} : { old: current };
    if (current === "" && props.hasPassword && !(await sendCode())) return;
    if (await request("session", { type: "password", new: password, ...old })) props.onAccepted();
    else if (problem() === OUTCOME_UNKNOWN) run(expectNewPassword);
  };
  return (
    <form
      ref={form}
      method="post"
      class="mt-4 space-y-4"
      onSubmit={submit}
      onInput={() => field("current-password")?.value && setNeedsCode(false)}
    >
      <SavedName />
      <Show when={props.hasPassword}>
        <PasswordField
          name="current-password"
          label="Current password"
          hasFocus
          autocomplete="current-password"
          isInvalid={isPasswordRefused()}
          describedBy="password-lost password-problem"
        />
        <p id="password-lost" class="text-sm text-muted">
          Lost it? Leave it empty, on a device where you signed in more than a day ago.
        </p>
      </Show>
      <PasswordField
        name="new-password"
        label="New password"
        hasFocus={!props.hasPassword}
        autocomplete="new-password"
        isInvalid={isPasswordRefused()}
        describedBy="password-rule password-problem"
      />
      <Show when={needsCode()} fallback={<PasswordNotes problem={problem()} />}>
        <CodeField isInvalid={isCodeRefused()} describedBy="password-problem" />
        <Problem id="password-problem" text={problem()} />
      </Show>
      <button type="submit" class={MAIN_BUTTON} disabled={isBusy()}>
        {props.label}
      </button>
    </form>
  );
}

/** A new password ends this device's token, and the next one was in the lost answer. A new session drops the notice. */
function expectNewPassword({ state }: UpdateContext): void {
  state.signInForm.notice ??=
    "Your password has probably been changed: try the new one first. What you wrote is still here.";
}

function Accepted(props: { name: string; hadPassword: boolean }): JSX.Element {
  const close = useClose();
  return (
    <>
      <p role="status" class="text-sm">
        <Show when={!props.hadPassword} fallback="Your password is changed.">
          Done: <strong>{props.name}</strong> is yours.
        </Show>{" "}
        On other devices, sign in with your name and your new password.
      </p>
      <div class="mt-4">
        <FocusedButton label="Close" onClick={close} />
      </div>
    </>
  );
}

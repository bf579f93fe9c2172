/** The sign-in page. It asks for a name. If the name belongs to a member, it also asks for the password. */
import { createEffect, onMount, Show, type JSX } from "solid-js";
import { rememberFullName } from "../../browser/fullName";
import { changeName, chooseAnotherName, chooseName, leaveCodeQuestion } from "../../machine/session/session";
import { returnToKeptSignIn } from "../../machine/session/otherServer";
import { setOverlay } from "../../machine/panels/ui";
import { userNameFor } from "../../text/nameProposal";
import { sanitizeText } from "../../text/sanitize";
import { ConnectionStatus } from "../status/ConnectionStatus";
import { useChat } from "../context";
import { Logo } from "../parts/icons";
import { loadTeamName } from "../../browser/teamName";
import { typedCode } from "./typedCode";
import { lazyView } from "../lazyView";
import { SignOnSection } from "../signOn/SignOnSection";
import { PasswordField } from "./PasswordField";
import { NameProposal } from "./NameProposal";
import { ThemeButton } from "./ThemeButton";

const CodeQuestionStep = lazyView(() => import("./CodeField").then((part) => part.CodeQuestionStep));
const CodeForm = lazyView(() => import("./CodeForm").then((part) => part.CodeForm));

export function SignInPage(): JSX.Element {
  const { state, run } = useChat();
  void loadTeamName(run);
  return (
    <main class="flex h-full flex-col overflow-y-auto bg-shade">
      <div class="flex justify-end p-3">
        <ThemeButton />
      </div>
      <div class="m-auto w-full max-w-sm px-5 pb-24">
        <Logo class="mb-5 size-12" />
        <h1 class="remote text-2xl font-semibold tracking-tight">Welcome to {state.teamName ?? "chat"}</h1>
        <Show when={state.overlay.kind === "code"} fallback={<SignInMethods />}>
          <CodeForm />
        </Show>
        <Show when={state.keptSignIn}>
          <p class="mt-6 text-sm text-warn">
            Signing in as another account deletes your offline copy, drafts and unsent messages from this
            browser.
          </p>
          <button type="button" class="mt-1 text-sm underline" onClick={() => run(returnToKeptSignIn)}>
            Keep waiting for my chat
          </button>
        </Show>
      </div>
    </main>
  );
}

function SignInMethods(): JSX.Element {
  const { state } = useChat();
  return (
    <>
      <div hidden={state.signInForm.question !== null}>
        <SignOnSection />
      </div>
      <Show when={state.overlay.kind !== "sign_on"}>
        <NameForm />
      </Show>
    </>
  );
}

function NameForm(): JSX.Element {
  const { state, run } = useChat();
  let nameInput!: HTMLInputElement;
  let form!: HTMLFormElement;
  const isClosed = () => state.connection.isChatClosed;
  const hasMember = () => state.signInForm.member !== null;
  const asksPassword = () => hasMember() || (isClosed() && state.connection.isSecure);
  /**
   * Whether the form asks for the password of this browser's last user, and not of a member whose name was just typed.
   * `suggestion` tells the cases apart: only for a typed name does it hold a free name to use instead.
   */
  const knowsUser = () => hasMember() && state.signInForm.suggestion === null;
  const question = () => state.signInForm.question;
  const passwordInput = () => form.elements.namedItem("password") as HTMLInputElement | null;
  onMount(() => nameInput.focus());
  createEffect(() => {
    if (question()) return;
    if (state.signInForm.problem !== null || hasMember()) (passwordInput() ?? nameInput).focus();
  });
  const userName = () =>
    asksPassword() || isClosed() ? undefined : userNameFor(state.signInForm.name, state.limits.name);
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    const password = passwordInput()?.value ?? "";
    const name = userName();
    if (name) rememberFullName(name, state.signInForm.name);
    run(chooseName, name ?? state.signInForm.name, password, typedCode(form));
  };
  return (
    <>
      <p class="mt-1 text-muted" hidden={question() !== null}>
        {knowsUser()
          ? "Sign in with your password."
          : isClosed()
            ? "This chat is invite-only. Sign in with your account, or use an invitation."
            : "Choose a name to join, or type your user name to sign in."}
      </p>
      <form ref={form} method="post" class="mt-6" onSubmit={submit}>
        <Show when={question()}>
          {(asked) => (
            <CodeQuestionStep
              question={asked()}
              problem={state.signInForm.problem}
              isBusy={state.signInForm.busy}
              back={() => run(leaveCodeQuestion)}
            />
          )}
        </Show>
        <div hidden={question() !== null}>
          <label for="name" class="mb-1.5 block text-sm font-medium">
            Your name
          </label>
          <div class="grid grid-cols-[minmax(0,1fr)_auto] items-end gap-x-2 gap-y-3">
            <input
              ref={nameInput}
              id="name"
              name="username"
              class={`field min-w-0 px-3.5 py-2.5 ${asksPassword() ? "col-span-2" : ""}`}
              autocomplete="username"
              autocapitalize="none"
              spellcheck={false}
              maxlength={state.limits.name * 2}
              value={state.signInForm.name}
              aria-invalid={state.signInForm.problem !== null && !asksPassword()}
              aria-describedby="notice name-problem"
              onInput={(event) => run(changeName, event.currentTarget.value)}
            />
            <NameProposal
              class={`col-span-2 ${asksPassword() ? "" : "order-last"}`}
              typed={state.signInForm.name}
              taken={userName()}
              accept={(name) => run(asksPassword() ? changeName : chooseName, name)}
            />
            <Show when={state.signInForm.notice}>
              {(notice) => (
                <p id="notice" class={`remote col-span-2 text-sm ${asksPassword() ? "" : "order-last"}`}>
                  {sanitizeText(notice())}
                </p>
              )}
            </Show>
            <Show when={asksPassword()}>
              <PasswordField
                hasFocus={hasMember()}
                name="password"
                label="Password"
                autocomplete="current-password"
                isInvalid={state.signInForm.problem !== null}
                describedBy="notice name-problem"
              />
            </Show>
            <button
              type="submit"
              disabled={state.signInForm.busy}
              class="rounded-xl border border-transparent bg-accent px-5 py-2.5 font-semibold text-accent-ink transition-opacity hover:opacity-90 disabled:opacity-60 pointer-coarse:min-h-11.5"
            >
              {asksPassword() || isClosed() ? "Sign in" : "Join"}
            </button>
          </div>
          <div id="name-problem" role="alert" class="mt-3 min-h-6 text-sm">
            <Show when={!question() && state.signInForm.problem}>
              {(problem) => (
                <>
                  <p class="remote text-bad">{sanitizeText(problem())}</p>
                  <Show when={asksPassword()}>
                    Forgot your password? Use a code: from another device of yours, or from an administrator.
                  </Show>
                </>
              )}
            </Show>
          </div>
          <Show when={state.signInForm.suggestion}>
            {(suggestion) => (
              <button
                type="button"
                class="remote mt-1 rounded-lg border border-line-strong bg-paper px-3 py-1.5 text-sm hover:bg-hover"
                onClick={() => run(chooseName, suggestion())}
              >
                Use <strong>{sanitizeText(suggestion())}</strong>
              </button>
            )}
          </Show>
          <Show when={knowsUser()}>
            <button
              type="button"
              class="mt-1 text-sm text-muted underline hover:text-ink"
              onClick={() => {
                run(chooseAnotherName);
                nameInput.focus();
              }}
            >
              Use another name
            </button>
          </Show>
          <button
            type="button"
            class="mt-1 block text-sm text-muted underline hover:text-ink"
            onClick={() => run(setOverlay, { kind: "code", code: "" })}
          >
            I have a code or an invitation
          </button>
        </div>
        <Show when={state.signInForm.busy}>
          <ConnectionStatus />
        </Show>
      </form>
    </>
  );
}

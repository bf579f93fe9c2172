/**
 * Asks a person who has signed on for the first time who they are in this chat. An equal name proves nothing, so an
 * existing account needs its password, and a guest's name the token that this browser holds.
 */
import { createEffect, createSignal, Show, untrack, type JSX } from "solid-js";
import { cancel, choose, savedGuest } from "../../browser/signOn";
import type { Choice } from "../../browser/signOnRequests";
import type { Frame } from "../../protocol/frames";
import { fullNameIn } from "../../text/nameProposal";
import { sanitizeLine } from "../../text/sanitize";
import { CodeField } from "../account/CodeField";
import { typedCode } from "../account/typedCode";
import { NameProposal } from "../account/NameProposal";
import { PasswordField } from "../account/PasswordField";
import { useChat } from "../context";
import { SignOutLosses, useClose } from "../parts/accountParts";
import { Problem } from "../parts/Problem";
import { MAIN_BUTTON, QUIET_BUTTON } from "../parts/buttonStyles";

const TEXT_BUTTON = "block text-sm text-muted underline hover:text-ink pointer-coarse:min-h-11";

export function NewPersonForm(props: { name: string; isTaken: boolean }): JSX.Element {
  const chat = useChat();
  const { state } = chat;
  const close = useClose();
  const guest = savedGuest();
  const member = state.isMember ? (state.me?.name ?? state.signInForm.member) : null;
  const [hasAccount, setHasAccount] = createSignal(member !== null);
  const [name, setName] = createSignal(member ?? guest?.name ?? untrack(() => props.name));
  const [refusal, setRefusal] = createSignal<Frame<"error"> | null>(null);
  const [isBusy, setBusy] = createSignal(false);
  const [needsCode, setNeedsCode] = createSignal(false);
  const [isCodeRefused, setCodeRefused] = createSignal(false);
  let fullName: string | null = null;
  let form!: HTMLFormElement;
  const field = (id: string) => form.elements.namedItem(id) as HTMLInputElement | null;
  const isPasswordRefused = () => refusal()?.code === "bad_password" && !isCodeRefused();
  const isGuest = () => !hasAccount() && name().trim() === guest?.name;
  const nameNote = () => {
    if (isGuest())
      return "A guest has used this name in this browser. If that is you, you keep your conversations.";
    if (hasAccount() || !props.isTaken || name() !== props.name) return null;
    return "Somebody here has this name. If that is you, choose “I have an account already”. If not, type another name.";
  };

  const send = async (choice: Choice) => {
    setBusy(true);
    setRefusal(null);
    setCodeRefused(false);
    const refused = await choose(chat, choice, fullName);
    // The first question is the next step, and no mistake.
    if (refused?.needsCode && !needsCode()) setNeedsCode(true);
    else {
      setCodeRefused(needsCode() && (refused?.needsCode ?? refused?.code === "rate_limited"));
      setRefusal(refused);
    }
    setBusy(false);
  };
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    const typed = name().trim();
    const code = needsCode() ? { code: typedCode(form) } : {};
    if (hasAccount()) void send({ name: typed, password: field("password")?.value ?? "", ...code });
    else void send(typed === guest?.name ? { token: guest.token } : { name: typed });
  };
  createEffect(() => {
    if (refusal() !== null && !isCodeRefused()) field(isPasswordRefused() ? "password" : "username")?.focus();
  });

  return (
    <form ref={form} method="post" class="mt-1 space-y-4" onSubmit={submit}>
      <p role="status" class="text-muted">
        {hasAccount()
          ? "Give your account's name and password once. After that, single sign-on opens this account."
          : "This is your first time here with single sign-on. Choose the name that others will see."}
      </p>
      <div>
        <label for="username" class="mb-1.5 block text-sm font-medium">
          Your name
        </label>
        <input
          ref={(input) => queueMicrotask(() => member === null && input.focus())}
          id="username"
          name="username"
          class="field w-full px-3.5 py-2.5"
          autocomplete="username"
          autocapitalize="none"
          spellcheck={false}
          required
          maxlength={state.limits.name * 2}
          value={name()}
          aria-invalid={refusal() !== null && !isPasswordRefused() && !isCodeRefused()}
          aria-describedby="name-note sign-on-problem"
          onInput={(event) => {
            setName(event.currentTarget.value);
            setNeedsCode(false);
          }}
        />
        <NameProposal
          typed={name()}
          accept={(proposal) => {
            fullName = fullNameIn(name());
            setName(proposal);
          }}
        />
        <Show when={nameNote()}>
          <p id="name-note" class="mt-1.5 text-sm">
            {nameNote()}
          </p>
        </Show>
      </div>
      <Show when={hasAccount()}>
        <PasswordField
          name="password"
          label="Password"
          hasFocus
          autocomplete="current-password"
          isInvalid={isPasswordRefused()}
          describedBy="sign-on-problem"
        />
      </Show>
      <Show when={needsCode()}>
        <CodeField isInvalid={isCodeRefused()} describedBy="sign-on-problem" />
      </Show>
      <Show when={state.me !== null && state.me.name !== name().trim()}>
        <div class="space-y-2 rounded-xl bg-warn-soft px-3.5 py-2.5">
          <p class="remote text-sm">
            With this name, {sanitizeLine(state.me?.name ?? "")} is signed out in this browser.
          </p>
          <SignOutLosses />
        </div>
      </Show>
      <Problem id="sign-on-problem" text={refusal()?.message ?? null} />
      <div class="flex flex-wrap gap-2">
        <button type="submit" class={`remote ${MAIN_BUTTON}`} disabled={isBusy()}>
          {hasAccount() ? "Sign in" : isGuest() ? `I am ${sanitizeLine(name())}` : "Join"}
        </button>
        <button
          type="button"
          class={QUIET_BUTTON}
          onClick={() => {
            cancel();
            close();
          }}
        >
          Cancel
        </button>
      </div>
      <button
        type="button"
        class={TEXT_BUTTON}
        onClick={() => {
          setRefusal(null);
          setNeedsCode(false);
          setHasAccount(!hasAccount());
        }}
      >
        {hasAccount() ? "I am new here" : "I have an account already"}
      </button>
    </form>
  );
}

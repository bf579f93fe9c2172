/**
 * Signs in with a code. A code adds a device, invites somebody, makes the first owner, or lets somebody choose a new
 * password. The form first asks the server which kind the code is, and redeems it only after the user has confirmed.
 */
import { createEffect, createSignal, onCleanup, onMount, Show, type JSX } from "solid-js";
import { joinOrSignIn, lookUpCode, redeemCode, takeConversations } from "../../browser/codeRequests";
import { saveFormerUser } from "../../browser/formerUser";
import { saveCode } from "../../browser/savedCode";
import { whenConnected } from "../../browser/whenConnected";
import { codeFrame, nextQuestion, type CodeQuestion } from "../../machine/model/codeQuestion";
import { continueWithSession } from "../../machine/session/codeSession";
import { changeName } from "../../machine/session/session";
import { saveFullName } from "../../machine/session/team";
import type { Frame } from "../../protocol/frames";
import { fullNameIn, userNameFor } from "../../text/nameProposal";
import { sanitizeLine } from "../../text/sanitize";
import { insecureText, PasswordNotes, SignOutLosses, useClose, useRequests } from "../parts/accountParts";
import { Problem } from "../parts/Problem";
import { MAIN_BUTTON, QUIET_BUTTON } from "../parts/buttonStyles";
import { useChat } from "../context";
import { BecomeOwner } from "./BecomeOwner";
import { CodeQuestionStep } from "./CodeField";
import { typedCode } from "./typedCode";
import { NameProposal } from "./NameProposal";
import { PasswordField } from "./PasswordField";

type Ticket = Frame<"ticket">;
type Refusal = Frame<"error">;

interface StepProps {
  ticket: Ticket;
  /** The checkbox "Both are me": whether the current guest account and the code's account belong to one person. */
  isSamePerson: boolean;
  setSamePerson: (is: boolean) => void;
  problem: Refusal | null;
  isBusy: boolean;
  /** Set while the form asks for the code of two-factor authentication. */
  question: CodeQuestion | null;
  leaveQuestion: () => void;
  redeem: (
    choice: { name?: string; password?: string },
    fullName?: string | null,
    oneTimeCode?: string,
  ) => void;
}

export function CodeForm(): JSX.Element {
  const { state, run } = useChat();
  const [code, setCode] = createSignal("");
  const [ticket, setTicket] = createSignal<Ticket | null>(null);
  const { wait, refusal, forgetRefusal, isBusy } = useRequests();
  const [question, setQuestion] = createSignal<CodeQuestion | null>(null);
  // The checkbox "Both are me" gives the guest's conversations to the account that the code signs in to. It is checked
  // by default only for a typed code, which the user has read from another of their devices. A code in a link may come
  // from a stranger, who must not get the conversations through one careless click.
  const isTyped = state.overlay.kind === "code" && state.overlay.code === "";
  const [isSamePerson, setSamePerson] = createSignal(isTyped);

  const lookUp = async (typed: string) => {
    setCode(typed);
    setQuestion(null);
    setTicket(await wait(lookUpCode(typed)));
  };
  const redeem = async (
    choice: { name?: string; password?: string },
    fullName?: string | null,
    oneTimeCode = "",
  ) => {
    const { me, token, isMember } = state;
    const guest = me && token !== null && !isMember && isSamePerson() ? { name: me.name, token } : null;
    const { name = "", password = "" } = choice;
    const shown = question();
    const proof = shown && codeFrame(shown, oneTimeCode);
    const pending =
      ticket()?.for === "invite"
        ? joinOrSignIn(code(), name, password, proof)
        : redeemCode(code(), choice, proof);
    const session = await wait<Frame<"session">>(pending);
    const answer = await pending;
    if (answer.type === "error") {
      // The first question is the next step, and no mistake.
      if (answer.asked && !shown) forgetRefusal();
      setQuestion(nextQuestion(shown, answer.asked, answer));
    }
    if (session) {
      const isSame = guest !== null && session.uid !== me?.uid;
      const taken = isSame ? await takeConversations(session.token, guest.token) : null;
      continueWithSession({ state, run }, session, isSame);
      if (fullName) whenConnected(state, () => run(saveFullName, fullName));
      if (isSame) saveFormerUser(guest);
      if (taken?.type === "error") {
        const text = `${session.user} does not see the conversations of ${me?.name} yet: ${taken.message}`;
        run((context) => context.showToast(text, "warn"));
      }
    }
    // The code was used or has expired meanwhile, so the user needs another one.
    else if (refusal()?.code === "bad_token") setTicket(null);
  };
  createEffect(() => {
    const { overlay } = state;
    if (overlay.kind !== "code" || overlay.code === "") return;
    void lookUp(overlay.code);
  });
  onCleanup(() => state.overlay.kind !== "code" && saveCode(""));

  return (
    <Show
      when={ticket()}
      fallback={<CodeStep code={code()} problem={refusal()} isBusy={isBusy()} lookUp={lookUp} />}
    >
      {(found) => {
        const Step = found().for === "device" ? DeviceStep : PasswordStep;
        return (
          <Show when={found().for !== "owner" || state.me === null} fallback={<BecomeOwner code={code()} />}>
            <Step
              ticket={found()}
              isSamePerson={isSamePerson()}
              setSamePerson={setSamePerson}
              problem={refusal()}
              isBusy={isBusy()}
              question={question()}
              leaveQuestion={() => {
                forgetRefusal();
                setQuestion(null);
              }}
              redeem={redeem}
            />
          </Show>
        );
      }}
    </Show>
  );
}

function CodeStep(props: {
  code: string;
  problem: Refusal | null;
  isBusy: boolean;
  lookUp: (code: string) => void;
}): JSX.Element {
  let input!: HTMLInputElement;
  // Focuses the field only if it is empty. A code from a link needs no typing, and a phone would open its keyboard.
  onMount(() => props.code === "" && input.focus());
  createEffect(() => props.problem !== null && input.focus());
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    if (input.value.trim() !== "") props.lookUp(input.value.trim());
  };
  return (
    <form class="mt-1" onSubmit={submit}>
      <p id="code-source" class="text-sm text-muted">
        You find a code in the menu on your name, on a device where you are signed in. Administrators create
        invitations, and codes for a new password.
      </p>
      <label for="code" class="mt-4 mb-1.5 block text-sm font-medium">
        Code
      </label>
      <input
        ref={input}
        id="code"
        class="field w-full px-3.5 py-2.5 font-mono tracking-wider uppercase"
        autocomplete="off"
        autocapitalize="characters"
        spellcheck={false}
        maxlength={64}
        value={props.code}
        aria-invalid={props.problem !== null}
        aria-describedby="code-source code-problem"
      />
      <Problem id="code-problem" class="mt-3" text={props.problem?.message ?? null} />
      <Buttons label="Continue" isBusy={props.isBusy} />
    </form>
  );
}

/** Asks whether to sign in on this device to the account that created the code on another device. */
function DeviceStep(props: StepProps): JSX.Element {
  const { state } = useChat();
  const close = useClose();
  const name = () => sanitizeLine(props.ticket.user ?? "");
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    props.redeem({});
  };
  return (
    <Show
      when={state.me?.name !== props.ticket.user}
      fallback={
        <>
          <p role="status">
            You are <strong class="remote">{name()}</strong> in this browser already.
          </p>
          <button class={`mt-5 ${MAIN_BUTTON}`} onClick={close}>
            Close
          </button>
        </>
      }
    >
      <form class="mt-1" onSubmit={submit}>
        <p role="status" class="text-lg">
          Sign in as <strong class="remote">{name()}</strong>?
        </p>
        <FormerUser step={props} newName={props.ticket.user} />
        <Problem id="code-problem" class="mt-3" text={props.problem?.message ?? null} />
        <Buttons label="Sign in" isBusy={props.isBusy} hasFocus={state.me === null} />
      </form>
    </Show>
  );
}

/** Asks for a new password, and for a name if the code is an invitation or the owner's link. */
function PasswordStep(props: StepProps): JSX.Element {
  const { state } = useChat();
  const isOwnerLink = () => props.ticket.for === "owner";
  const isInvitation = () => props.ticket.for === "invite" || isOwnerLink();
  const user = () => sanitizeLine(props.ticket.user ?? "");
  const greeting = () => {
    const team = state.teamName ?? "this chat";
    if (isOwnerLink()) return `This link makes you the owner of ${team}.`;
    return user() === "" ? `You are invited to ${team}.` : `${user()} invites you to ${team}.`;
  };
  const [name, setName] = createSignal(isInvitation() ? state.signInForm.name : user());
  const userName = () => (isInvitation() ? userNameFor(name(), state.limits.name) : undefined);
  let form!: HTMLFormElement;
  const field = (name: string) => form.elements.namedItem(name) as HTMLInputElement;
  const isPasswordRefused = () => props.problem?.code === "bad_password";
  const isNameRefused = () => isInvitation() && props.problem !== null && !isPasswordRefused();
  createEffect(() => {
    if (props.problem !== null && !props.question)
      field(isNameRefused() ? "username" : "new-password").focus();
  });
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    const password = field("new-password").value;
    props.redeem(
      { password, ...(isInvitation() ? { name: userName() ?? name().trim() } : {}) },
      fullNameIn(name()),
      typedCode(form),
    );
  };
  return (
    <Show when={state.connection.isSecure} fallback={<p class="mt-1 text-sm">{insecureText()}</p>}>
      <form ref={form} method="post" class="mt-1" onSubmit={submit}>
        <Show when={props.question}>
          {(asked) => (
            <CodeQuestionStep
              question={asked()}
              problem={props.problem?.message ?? null}
              isBusy={props.isBusy}
              back={() => {
                props.leaveQuestion();
                field("new-password").focus();
              }}
            />
          )}
        </Show>
        <div class="space-y-4" hidden={props.question !== null}>
          <p role="status" class="remote">
            <Show when={isInvitation()} fallback={`Choose a new password, ${user()}.`}>
              {greeting()} Choose a name and a password.
            </Show>
          </p>
          <Show when={!isInvitation()}>
            <p class="text-sm">
              This signs out your devices, and removes your notification devices and addresses: add them again
              afterwards.
            </p>
          </Show>
          <FormerUser step={props} newName={isInvitation() ? undefined : props.ticket.user} />
          <div class={isInvitation() ? "" : "hidden"}>
            <label for="username" class="mb-1.5 block text-sm font-medium">
              Your name
            </label>
            <input
              ref={(input) => queueMicrotask(() => isInvitation() && input.focus())}
              id="username"
              name="username"
              class="field w-full px-3.5 py-2.5"
              autocomplete="username"
              autocapitalize="none"
              spellcheck={false}
              maxlength={state.limits.name * 2}
              value={name()}
              aria-invalid={isNameRefused()}
              aria-describedby="password-problem"
              onInput={(event) => setName(event.currentTarget.value)}
            />
            <NameProposal typed={isInvitation() ? name() : ""} taken={userName()} accept={setName} />
          </div>
          <PasswordField
            name="new-password"
            label="New password"
            hasFocus={!isInvitation()}
            autocomplete="new-password"
            isInvalid={isPasswordRefused()}
            describedBy="password-rule password-problem"
          />
          <PasswordNotes problem={props.question ? null : (props.problem?.message ?? null)} />
          <Buttons
            label={isOwnerLink() ? "Become the owner" : isInvitation() ? "Join" : "Sign in"}
            isBusy={props.isBusy}
          />
          <Show when={props.ticket.for === "invite" && state.me === null}>
            <SignInInstead name={name()} />
          </Show>
        </div>
      </form>
    </Show>
  );
}

/** Leads from an invitation to the sign-in page, which also has single sign-on, and keeps the typed name. */
function SignInInstead(props: { name: string }): JSX.Element {
  const { run } = useChat();
  const close = useClose();
  const signIn = () => {
    run(changeName, props.name);
    close();
  };
  return (
    <button
      type="button"
      class="text-sm text-muted underline hover:text-ink pointer-coarse:min-h-11"
      onClick={signIn}
    >
      I have an account
    </button>
  );
}

/** Warns that the browser's current user will be signed out, if the code is for a different user. */
function FormerUser(props: { step: StepProps; newName?: string | undefined }): JSX.Element {
  const { state } = useChat();
  const name = () => sanitizeLine(state.me?.name ?? "");
  const newName = () => (props.newName === undefined ? "the new user" : sanitizeLine(props.newName));
  return (
    <Show when={state.me !== null && state.me.name !== props.newName}>
      <div class="mt-3 space-y-2 rounded-xl bg-warn-soft px-3.5 py-2.5">
        <p class="text-sm">
          You are <strong class="remote">{name()}</strong> in this browser, and will be signed out here.
        </p>
        <Show when={!state.isMember}>
          <label class="flex items-start gap-2 text-sm">
            <input
              type="checkbox"
              class="mt-1"
              checked={props.step.isSamePerson}
              onChange={(event) => props.step.setSamePerson(event.currentTarget.checked)}
            />
            <span class="remote">
              Both are me: {newName()} may read the direct conversations of {name()}, and people who write to{" "}
              {name()} reach {newName()}. For 30 days, you can go back.
            </span>
          </label>
        </Show>
        <SignOutLosses keepsConversations={props.step.isSamePerson} />
      </div>
    </Show>
  );
}

function Buttons(props: { label: string; isBusy: boolean; hasFocus?: boolean }): JSX.Element {
  const close = useClose();
  let button!: HTMLButtonElement;
  onMount(() => props.hasFocus && button.focus());
  return (
    <div class="mt-4 flex flex-wrap gap-2">
      <button ref={button} type="submit" class={MAIN_BUTTON} disabled={props.isBusy}>
        {props.label}
      </button>
      <button type="button" class={QUIET_BUTTON} onClick={close}>
        Cancel
      </button>
    </div>
  );
}

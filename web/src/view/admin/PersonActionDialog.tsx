/** Explains what an action on a person does, performs it, and shows the result. */
import { createSignal, Show, type JSX } from "solid-js";
import type { Overlay, PersonAction } from "../../machine/model/state";
import { setOverlay } from "../../machine/panels/ui";
import type { ClientFrame, Frame } from "../../protocol/frames";
import { sanitizeLine } from "../../text/sanitize";
import {
  AccountDialog,
  FocusedButton,
  MAIN_BUTTON,
  Problem,
  QUIET_BUTTON,
  useClose,
  useRequests,
  WARNING_BUTTON,
} from "../parts/accountParts";
import { NewLink } from "../account/codeDialogs";
import { useChat } from "../context";
import { NameDialog } from "../account/NameDialog";
import { UnconfirmedNodes } from "../parts/UnconfirmedNodes";
import { BanEffects } from "./BanEffects";

type Answer = Frame<"banned"> | Frame<"removed"> | Frame<"ok">;

interface ActionTexts {
  title: (name: string) => string;
  /** `place` says where somebody is muted, such as "in &leads". */
  effect: (name: string, place: string) => string;
  button: string;
  done: (name: string) => string;
  /** Returns what still applies to the person on server nodes that have not received the change yet. */
  pending?: (name: string) => string;
}

const muteTexts = (time: string): ActionTexts => ({
  title: (name) => `Mute ${name} for ${time}`,
  effect: (name, place) => `${name} can read, but not write ${place}. You can end this earlier.`,
  button: "Mute",
  done: (name) => `${name} is muted for ${time}.`,
});

const TEXTS: Record<Exclude<PersonAction, "new_password" | "rename">, ActionTexts> = {
  mute_ten_minutes: muteTexts("ten minutes"),
  mute_hour: muteTexts("an hour"),
  mute_day: muteTexts("a day"),
  unmute: {
    title: (name) => `Unmute ${name}`,
    effect: (name, place) => `If ${name} is muted ${place}, that ends now.`,
    button: "Unmute",
    done: (name) => `${name} can write again.`,
  },
  remove: {
    title: (name) => `Remove ${name} from this chat`,
    effect: (name) =>
      `${name} is signed out on all devices, and cannot sign in again. Messages stay. Invitations that ${name} knows end, which can include the team's link.`,
    button: "Remove",
    done: (name) => `${name} is removed.`,
    pending: (name) => `${name} can still read and write there:`,
  },
  let_in: {
    title: (name) => `Let ${name} in again`,
    effect: (name) => `${name} can sign in as before.`,
    button: "Let in",
    done: (name) => `${name} can sign in again.`,
    pending: (name) => `${name} cannot sign in there yet:`,
  },
  appoint: {
    title: (name) => `Make ${name} an administrator`,
    effect: () =>
      "Administrators invite and remove people, let them choose a new password, and see who decided what.",
    button: "Make administrator",
    done: (name) => `${name} is an administrator now.`,
  },
  dismiss: {
    title: (name) => `Make ${name} a member again`,
    effect: (name) => `${name} is no longer an administrator, and keeps everything else.`,
    button: "Make member",
    done: (name) => `${name} is a member again.`,
  },
};

/** For how long each action mutes somebody. */
const MUTE_MINUTES: Partial<Record<PersonAction, number>> = {
  mute_ten_minutes: 10,
  mute_hour: 60,
  mute_day: 24 * 60,
  unmute: 0,
};

type PersonActionOverlay = Extract<Overlay, { kind: "person_action" }>;

export function PersonActionDialog(props: { overlay: PersonActionOverlay }): JSX.Element {
  const { action, person, room, why = "", back } = props.overlay;
  const name = sanitizeLine(person.name);
  if (action === "rename") return <NameDialog person={person} back={back} />;
  if (action !== "new_password") {
    const change = { action, user: `=${person.uid}`, name, room, why, back, texts: TEXTS[action] };
    return <ChangeDialog change={change} />;
  }
  return (
    <AccountDialog title={`A new password for ${name}`} back={back}>
      <NewLink
        ticket={{ for: "password", user: `=${person.uid}` }}
        text={`Send this link to ${name}, and to nobody else. Whoever opens it within a day chooses a new password, and signs in as ${name}.`}
      />
    </AccountDialog>
  );
}

interface Change {
  action: PersonAction;
  /** The person in the form that requests use: `=` and the user's id. */
  user: string;
  name: string;
  /** The private room in which somebody is muted; without it, they are muted in all rooms. */
  room: string | undefined;
  /** The initial text of the field for the reason. */
  why: string;
  back: Overlay;
  texts: ActionTexts;
}

function ChangeDialog(props: { change: Change }): JSX.Element {
  const [answer, setAnswer] = createSignal<Answer | null>(null);
  const { texts, name, back } = props.change;
  return (
    <AccountDialog
      title={texts.title(name)}
      back={back}
      class={props.change.action === "remove" ? "w-[32rem]" : "w-[26rem]"}
    >
      <Show when={answer()} fallback={<ChangeForm change={props.change} onAnswer={setAnswer} />}>
        {(answer) => <ChangeResult change={props.change} answer={answer()} />}
      </Show>
    </AccountDialog>
  );
}

/** Says what the change does, and asks for a reason if the person is to be removed or muted. */
function ChangeForm(props: { change: Change; onAnswer: (answer: Answer | null) => void }): JSX.Element {
  const { request, refusal, problem, isBusy } = useRequests();
  const { action, name, room, back, texts } = props.change;
  const close = useClose(back);
  const isSevere = action === "remove" || (MUTE_MINUTES[action] ?? 0) > 0;
  let reason: HTMLInputElement | undefined;
  const submit = async (event: SubmitEvent) => {
    event.preventDefault();
    const why = reason?.value.trim() ?? "";
    if (action === "remove") {
      const banned = await request("banned", { type: "ban", user: props.change.user, why });
      // An older node knows only `remove`.
      if (refusal()?.code !== "unknown_type") return props.onAnswer(banned);
    }
    const [type, frame] = requestFor(props.change, why);
    props.onAnswer(await request(type, frame));
  };
  return (
    <form onSubmit={submit}>
      <p class="remote text-sm">
        {texts.effect(name, room === undefined ? "in any room" : `in ${sanitizeLine(room)}`)}
      </p>
      <Show when={isSevere}>
        <label for="reason" class="mt-4 mb-1.5 block text-sm font-medium">
          Reason <span class="font-normal text-muted">for the audit log; may be empty</span>
        </label>
        <input
          ref={reason}
          id="reason"
          class="field w-full px-3.5 py-2.5"
          autofocus
          autocomplete="off"
          maxlength={200}
          value={props.change.why}
          // A sentence that was meant for the composer must not ban or mute anybody.
          onKeyDown={(event) => event.key === "Enter" && event.preventDefault()}
        />
      </Show>
      <Problem class="mt-3" text={problem()} />
      <div class="mt-3 flex flex-wrap gap-2">
        <button type="submit" class={isSevere ? WARNING_BUTTON : MAIN_BUTTON} disabled={isBusy()}>
          {texts.button}
        </button>
        <button type="button" class={QUIET_BUTTON} onClick={close}>
          Cancel
        </button>
      </div>
    </form>
  );
}

function ChangeResult(props: { change: Change; answer: Answer }): JSX.Element {
  const { state, run } = useChat();
  const { name, back, texts } = props.change;
  const { answer } = props;
  const apps = (answer.type === "removed" && answer.apps) || [];
  const close = useClose(back);
  return (
    <>
      <p role="status" class="remote text-sm">
        {texts.done(name)}
      </p>
      <UnconfirmedNodes
        nodes={answer.type === "ok" ? [] : answer.nodes}
        effect={texts.pending?.(name) ?? ""}
      />
      <Show when={answer.type === "banned" && answer}>{(ban) => <BanEffects name={name} ban={ban()} />}</Show>
      <Show when={answer.type === "removed" && answer.removed}>
        <p class="remote mt-2 text-sm">
          The server is too old to end the invitations that {name} knows. End them yourself, and replace the
          team's link.
        </p>
      </Show>
      <Show when={apps.length > 0}>
        <p class="remote mt-2 text-sm">
          Apps of {name} that can still write: {sanitizeLine(apps.join(", "))}. Remove them too if they should
          not.
        </p>
      </Show>
      <Show when={canReturn(answer)}>
        <p class="mt-2 text-sm">
          This chat is open, so the same person can come back under another name. Only an invite-only chat
          keeps people out.
        </p>
      </Show>
      <div class="mt-4 flex flex-wrap gap-2">
        <FocusedButton label="Close" onClick={close} />
        <Show when={state.rank === "owner" && canReturn(answer)}>
          <button class={QUIET_BUTTON} onClick={() => run(setOverlay, { kind: "access" })}>
            Access
          </button>
        </Show>
      </div>
    </>
  );
}

/** Returns whether the person was removed from a chat that is open to guests, and so can return under another name. */
function canReturn(answer: Answer): boolean {
  return (answer.type === "banned" || (answer.type === "removed" && answer.removed)) && answer.open;
}

/** Returns the type of the answer that the server will send, and the request for the action. */
function requestFor({ action, user, room }: Change, why: string): ["removed" | "ok", ClientFrame] {
  const minutes = MUTE_MINUTES[action];
  if (minutes !== undefined)
    return ["ok", { type: "mute", user, minutes, why, ...(room === undefined ? {} : { room }) }];
  if (action === "remove") return ["removed", { type: "remove", user, on: true, why }];
  if (action === "let_in") return ["removed", { type: "remove", user, on: false }];
  return ["ok", { type: "rank", user, rank: action === "appoint" ? "administrator" : "member" }];
}

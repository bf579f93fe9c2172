/** Asks for confirmation before a change of a private room's members, because such changes are hard to undo. */
import type { JSX } from "solid-js";
import { isOnlyManager } from "../../machine/people/personActions";
import type { Room, State } from "../../machine/model/state";
import type { MemberInfo } from "../../protocol/generated";
import { sanitizeLine } from "../../text/sanitize";
import { useRequests } from "../parts/accountParts";
import { Problem } from "../parts/Problem";
import { MAIN_BUTTON, QUIET_BUTTON, WARNING_BUTTON } from "../parts/buttonStyles";
import { useChat } from "../context";

/** A change that the user has to confirm. */
export type MemberChange =
  { kind: "expel" | "promote" | "step_down"; member: MemberInfo } | { kind: "leave" };

/** Returns the dialog's title: a question that confirms `change`, or the member list's title if `change` is null. */
export function titleFor(room: string, change: MemberChange | null): string {
  if (change === null) return `People in ${room}`;
  if (change.kind === "leave") return `Leave ${room} permanently?`;
  const name = sanitizeLine(change.member.name);
  return {
    expel: `Remove ${name} from ${room}?`,
    promote: `Make ${name} a moderator?`,
    step_down: `Stop moderating ${room}?`,
  }[change.kind];
}

interface QuestionTexts {
  text: string;
  button: string;
}

/** Explains the change, and performs it if the user agrees. */
export function MemberQuestion(props: {
  room: Room;
  change: MemberChange;
  close: (isDone: boolean) => void;
}): JSX.Element {
  const { state } = useChat();
  const { request, problem, isBusy } = useRequests();
  const { change } = props;
  const { text, button } = questionTexts(state, props.room, change);
  const submit = async (event: SubmitEvent) => {
    event.preventDefault();
    const uid = change.kind === "leave" ? state.me?.uid : change.member.uid;
    const done = await request("ok", {
      type: "member",
      room: props.room.name,
      user: `=${uid ?? ""}`,
      on: change.kind === "promote" || change.kind === "step_down",
      manager: change.kind === "promote",
    });
    if (done) props.close(true);
  };
  return (
    <form onSubmit={submit}>
      <p class="remote text-sm">{text}</p>
      <Problem class="mt-3" text={problem()} />
      <div class="mt-3 flex flex-wrap gap-2">
        <button
          type="submit"
          class={change.kind === "promote" ? MAIN_BUTTON : WARNING_BUTTON}
          disabled={isBusy()}
        >
          {button}
        </button>
        <button
          ref={(element) => queueMicrotask(() => element.focus())}
          type="button"
          class={QUIET_BUTTON}
          onClick={() => props.close(false)}
        >
          Cancel
        </button>
      </div>
    </form>
  );
}

function questionTexts(state: State, room: Room, change: MemberChange): QuestionTexts {
  const place = sanitizeLine(room.name);
  if (change.kind === "leave") {
    const isAlone = room.members.length === 1;
    const successor = isOnlyManager(state, room)
      ? " You are its only moderator, so the member who has been here longest becomes its moderator."
      : "";
    return {
      text: isAlone
        ? `You are the only one in ${place}. If you leave, nobody can read it any more.`
        : `If you leave ${place}, you cannot come back by yourself: a moderator would have to add you again.${successor}`,
      button: "Leave permanently",
    };
  }
  const name = sanitizeLine(change.member.name);
  switch (change.kind) {
    case "expel":
      return {
        text: `${name} will not see ${place} any more, nor what was said there. You can add ${name} again later.`,
        button: `Remove ${name}`,
      };
    case "promote":
      return {
        text: `Moderators add and remove people, and can delete what others write. Only ${name} will be able to change this back.`,
        button: `Make ${name} a moderator`,
      };
    case "step_down":
      return {
        text: `You stay in ${place}, but another moderator would have to make you a moderator again. If there is no other one, the person who has been here longest follows.`,
        button: "Stop moderating",
      };
  }
}

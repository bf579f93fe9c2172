/** Offers a valid name below a field whose text is none. */
import { createUniqueId, onCleanup, onMount, Show, type JSX } from "solid-js";
import { proposeRoomName, proposeUserName, type Proposal } from "../../text/nameProposal";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";

interface Props {
  typed: string;
  isRoom?: boolean;
  /** The user name that the form takes for a typed full name, without asking. */
  taken?: string | undefined;
  class?: string;
  accept: (name: string) => void;
}

/** While there is a proposal, submitting the form around it only moves the focus to the proposal. */
export function NameProposal(props: Props): JSX.Element {
  const { state } = useChat();
  const proposal = () =>
    props.isRoom
      ? proposeRoomName(props.typed, state.limits.room)
      : proposeUserName(props.typed, state.limits.name);
  return (
    <Show
      when={!props.taken && proposal()}
      fallback={
        props.taken && (
          <p class={`remote text-sm text-muted ${props.class ?? "mt-2"}`}>
            Your user name will be {sanitizeLine(props.taken)}.
          </p>
        )
      }
    >
      {(found) => <Offer {...props} proposal={found()} />}
    </Show>
  );
}

function Offer(props: Props & { proposal: Proposal }): JSX.Element {
  const id = createUniqueId();
  let button!: HTMLButtonElement;
  onMount(() => {
    const { form } = button;
    const hold = (event: Event) => {
      event.preventDefault();
      event.stopImmediatePropagation();
      button.focus();
    };
    form?.addEventListener("submit", hold, true);
    onCleanup(() => form?.removeEventListener("submit", hold, true));
  });
  const accept = () => {
    const { form } = button;
    props.accept(props.proposal.name);
    // The button disappears, so the next step gets the focus.
    form?.querySelector<HTMLElement>('input[autocomplete$="password"], [type="submit"]')?.focus();
  };
  return (
    <div class={`flex flex-wrap items-center gap-x-3 gap-y-1 text-sm ${props.class ?? "mt-2"}`}>
      <span id={id}>
        {props.isRoom ? "Room names" : "Names"} can't have {sanitizeLine(props.proposal.wrong)}.
      </span>
      <button
        ref={button}
        type="button"
        class="remote rounded-lg border border-line-strong bg-paper px-3 py-1.5 hover:bg-hover pointer-coarse:min-h-11"
        aria-describedby={id}
        onClick={accept}
      >
        Use <strong>{sanitizeLine(props.proposal.name)}</strong>
      </button>
    </div>
  );
}

/** Lets administrators make a public room private, and choose who stays. */
import { createSignal, onMount, Show, type JSX } from "solid-js";
import { hasName } from "../../machine/people/knownPeople";
import type { Frame } from "../../protocol/frames";
import type { PersonInfo } from "../../protocol/generated";
import { sanitizeLine } from "../../text/sanitize";
import { AccountDialog, FocusedButton, LoadProblem, useClose, useRequests } from "../parts/accountParts";
import { Problem } from "../parts/Problem";
import { WARNING_BUTTON } from "../parts/buttonStyles";
import { useChat } from "../context";
import { PersonChecks } from "../people/PersonChecks";
import { UnconfirmedNodes } from "../parts/UnconfirmedNodes";

export function CloseRoomDialog(props: { room: string; names: string[] | undefined }): JSX.Element {
  const { state } = useChat();
  const { request, problem, isBusy } = useRequests();
  const [answer, setAnswer] = createSignal<Frame<"access"> | null>(null);
  const [kept, setKept] = createSignal<string[]>([]);
  /** The names in `props.names` of people who are not in the room now. These people become members too. */
  const [absent, setAbsent] = createSignal<string[]>([]);
  const close = useClose();
  const name = sanitizeLine(props.room);
  /** The people in the room except the signed-in user, who always stays. */
  const others = (people: Frame<"access">) => people.keep.filter(({ uid }) => uid !== state.me?.uid);
  const load = async () => {
    const people = await request("access", { type: "access", room: props.room });
    if (people) {
      const { names } = props;
      const isNamed = (person: PersonInfo) => names?.some((name) => hasName(person, name)) ?? true;
      setKept(
        others(people)
          .filter(isNamed)
          .map(({ uid }) => uid),
      );
      setAbsent(names?.filter((name) => !people.keep.some((person) => hasName(person, name))) ?? []);
    }
    setAnswer(people);
  };
  onMount(load);
  const submit = async (event: SubmitEvent) => {
    event.preventDefault();
    const keep = [...kept().map((uid) => `=${uid}`), ...absent()];
    const closed = await request("access", { type: "access", room: props.room, access: "closed", keep });
    if (closed?.nodes.length === 0) close();
    else if (closed) setAnswer(closed);
  };
  return (
    <AccountDialog title={`Make #${name} private`}>
      <Show when={answer()} keyed fallback={<LoadProblem text={problem()} retry={load} />}>
        {(current) => (
          <Show
            when={current.access === "open"}
            fallback={
              <>
                <UnconfirmedNodes
                  nodes={current.nodes}
                  effect={`#${name} is private. Some servers do not know it yet, and people can still read it there:`}
                />
                <div class="mt-4">
                  <FocusedButton label="Close" onClick={close} />
                </div>
              </>
            }
          >
            <form onSubmit={submit}>
              <p class="text-sm">
                Only those who stay can read and write here from now on. The room is called &amp;{name} then,
                and keeps everything that was said. It cannot be opened again.
              </p>
              <div class="mt-4">
                <Show
                  when={others(current).length > 0}
                  fallback={<p class="text-sm">Nobody else is here now.</p>}
                >
                  <PersonChecks
                    legend="Who stays?"
                    people={others(current)}
                    checked={kept()}
                    setChecked={setKept}
                  />
                </Show>
              </div>
              <Show when={absent().length > 0}>
                <p class="remote mt-3 text-sm">
                  Not here now, but staying too: {sanitizeLine(absent().join(", "))}.
                </p>
              </Show>
              <p class="mt-3 text-sm">
                For everybody else, also those who are not here now, the room is gone. You can add people
                later.
              </p>
              <Problem class="mt-3" text={problem()} />
              <button type="submit" class={`mt-3 ${WARNING_BUTTON}`} disabled={isBusy()}>
                Make private
              </button>
            </form>
          </Show>
        )}
      </Show>
    </AccountDialog>
  );
}

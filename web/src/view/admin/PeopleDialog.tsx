/**
 * Lists all users of the chat for administrators. Each person has a menu with the actions that the administrator may
 * perform.
 */
import { createMemo, createSignal, For, onMount, Show, type JSX } from "solid-js";
import { setOverlay } from "../../machine/panels/ui";
import type { PersonInfo } from "../../protocol/generated";
import { foldText } from "../../text/fuzzy";
import { AccountDialog, formatEnd, LoadProblem, QUIET_BUTTON, useRequests } from "../parts/accountParts";
import { useChat } from "../context";
import { describeSeen, PersonLine } from "../people/PersonLine";
import { PersonMenu } from "../people/PersonMenu";

/** How many people to show at most. Nobody would scroll through a longer list instead of using the filter. */
const SHOWN_MAX = 100;

export function PeopleDialog(props: { filter: string }): JSX.Element {
  const { state, run } = useChat();
  const { request, problem } = useRequests();
  const [people, setPeople] = createSignal<PersonInfo[]>([]);
  const [filter, setFilter] = createSignal(props.filter);
  const load = async () => setPeople((await request("people", { type: "people" }))?.people ?? []);
  onMount(load);
  const found = createMemo(() =>
    people().filter((person) =>
      foldText(
        `${person.name} ${describeRank(person)} ${state.directory.isExternal(person.uid) ? "external" : ""}`,
      ).includes(foldText(filter().trim())),
    ),
  );
  // `seen` is the time at which a person was last online. The user of this page is online now, so the greatest `seen`
  // is the server's current time.
  const now = createMemo(() => Math.max(...people().map((person) => person.seen)));
  return (
    <AccountDialog title="People">
      <div class="flex gap-2">
        <input
          class="field min-w-0 flex-1 px-3 py-2 text-sm"
          aria-label="Find people by name or rank"
          placeholder="Name or rank"
          // The field gets no focus on a phone, because the phone's keyboard would cover the list.
          autofocus={matchMedia("(hover: hover)").matches}
          autocomplete="off"
          spellcheck={false}
          value={filter()}
          onInput={(event) => setFilter(event.currentTarget.value)}
        />
        <button class={`text-sm ${QUIET_BUTTON}`} onClick={() => run(setOverlay, { kind: "invite" })}>
          Invite
        </button>
      </div>
      <div class="mt-3">
        <LoadProblem text={problem()} retry={load} />
      </div>
      <ul aria-label="People" class="-mx-2 h-[min(26rem,55vh)] overflow-y-auto">
        <For each={found().slice(0, SHOWN_MAX)}>
          {(person) => (
            <li class="flex items-center gap-3 rounded-lg px-2 py-1.5 hover:bg-hover">
              <PersonLine
                person={person}
                isFaded={Boolean(person.removed)}
                description={`${describeRank(person)}, ${describeSeen(person.seen, now())}${describeMuted(person)}`}
              />
              <PersonButton person={person} filter={filter()} />
            </li>
          )}
        </For>
      </ul>
      <div class="flex items-center gap-2 pt-2 text-[13px]">
        <p role="status" class="flex-1 text-muted">
          <Show when={people().length > 0}>{describeCount(found().length)}</Show>
        </p>
        <button
          class="text-button flex-none"
          onClick={() =>
            run(setOverlay, { kind: "external", words: [], back: { kind: "people", filter: filter() } })
          }
        >
          External members
        </button>
      </div>
    </AccountDialog>
  );
}

function PersonButton(props: { person: PersonInfo; filter: string }): JSX.Element {
  const { state } = useChat();
  if (props.person.uid === state.me?.uid) return null;
  return (
    <PersonMenu
      person={props.person}
      info={props.person}
      back={{ kind: "people", filter: props.filter }}
      class="icon-button"
    />
  );
}

function describeRank({ rank = "guest", app, removed }: PersonInfo): string {
  return `${removed ? "removed " : ""}${app ? "app" : rank}`;
}

function describeMuted({ muted }: PersonInfo): string {
  return muted === undefined ? "" : `, muted until ${formatEnd(muted)}`;
}

function describeCount(count: number): string {
  if (count > SHOWN_MAX)
    return `The first ${SHOWN_MAX} of ${count} people. Type a part of a name to find others.`;
  return count === 1 ? "One person" : `${count === 0 ? "No" : count} people`;
}

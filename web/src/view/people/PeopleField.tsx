/** An input for selecting several people. The user types a few letters of each name, and picks from a list. */
import { createMemo, createSignal, For, on, Show, type JSX } from "solid-js";
import { findPeople, hasName, knownPeople, type KnownPerson } from "../../machine/people/knownPeople";
import type { State } from "../../machine/model/state";
import { sanitizeLine } from "../../text/sanitize";
import { Avatar } from "../parts/Avatar";
import { createForm, type FormModel } from "../parts/form";
import { Close } from "../parts/icons";
import { useChat } from "../context";
import { ExternalMark } from "./ExternalMark";
import { useMatches } from "../parts/useOnDemand";

const SHOWN_MAX = 5;

export interface PeopleChoice {
  form: FormModel<{ chosen: KnownPerson[]; typed: string }>;
  chosen: () => KnownPerson[];
  setChosen: (people: KnownPerson[]) => void;
  typed: () => string;
  setTyped: (text: string) => void;
  /** The people who match what the user has typed. */
  matches: () => KnownPerson[];
  exactMatch: () => KnownPerson | undefined;
  /** Returns the chosen people, plus the person whose name is typed in the input but not yet picked from the list. */
  all: () => KnownPerson[];
}

/**
 * Creates the state of a `PeopleField`, as the form with this `id`. The people in `names` are preselected. The list of
 * suggestions omits people for whom `isExcluded` returns true. With `listsAll`, it suggests people before the user has
 * typed anything.
 */
export function createPeopleChoice(
  state: State,
  id: string,
  names: string[],
  isExcluded: (person: KnownPerson) => boolean = () => false,
  listsAll = false,
): PeopleChoice {
  // The suggestions keep their order while people come and go, but a large chat adds those who are found.
  const found = createMemo(() => state.onDemand.lacksPeople && state.directory.size);
  const people = createMemo(on(found, () => knownPeople(state)));
  const byName = (name: string) => findPeople(people(), name).find((person) => hasName(person, name));
  const preselected = names.flatMap((name) => byName(name) ?? []);
  const form = createForm(state, [id, ...names].join(" "), () => ({ chosen: preselected, typed: "" }));
  const chosen = () => form.values().chosen;
  const setChosen = (people: KnownPerson[]) => form.set("chosen", people);
  const typed = () => form.values().typed;
  const setTyped = (text: string) => form.set("typed", text);
  const isChosen = (person: KnownPerson) => chosen().some((other) => other.name === person.name);
  const matches = createMemo(() =>
    (listsAll && typed().trim() === "" ? people() : findPeople(people(), typed()))
      .filter((person) => !isChosen(person) && !isExcluded(person))
      .slice(0, SHOWN_MAX),
  );
  const exactMatch = () => {
    const person = byName(typed());
    return person && !isChosen(person) ? person : undefined;
  };
  const all = () => chosen().concat(exactMatch() ?? []);
  return { form, chosen, setChosen, typed, setTyped, matches, exactMatch, all };
}

interface PeopleFieldProps {
  id: string;
  label: string;
  choice: PeopleChoice;
  hasFocus: boolean;
  /** The ids of the texts that explain the field. */
  describedBy: string;
}

export function PeopleField(props: PeopleFieldProps): JSX.Element {
  const { state } = useChat();
  const { choice } = props;
  const [picked, setPicked] = createSignal(0);
  const isSearching = useMatches(() => choice.typed().replace(/^@?/, "@"));
  let input!: HTMLInputElement;
  const add = (person: KnownPerson | undefined) => {
    if (!person) return;
    choice.setChosen([...choice.chosen(), person]);
    choice.setTyped("");
    setPicked(0);
    input.focus();
  };
  const remove = (person: KnownPerson) => {
    choice.setChosen(choice.chosen().filter((other) => other !== person));
    input.focus();
  };
  /** The list lacks those who are chosen or in the room already. Their names must not pick somebody with a similar one. */
  const needsExactName = () =>
    isSearching() || knownPeople(state).some((person) => hasName(person, choice.typed()));
  const onKeyDown = (event: KeyboardEvent) => {
    const found = choice.matches();
    const last = choice.chosen().at(-1);
    if (event.key === "Backspace" && input.value === "" && last) return remove(last);
    if (found.length === 0) return;
    if (event.key === "ArrowDown") setPicked((picked() + 1) % found.length);
    else if (event.key === "ArrowUp") setPicked((picked() + found.length - 1) % found.length);
    // With nothing typed, Enter submits the form once somebody is chosen.
    else if (event.key === "Enter" && input.value === "" && last && picked() === 0) return;
    else if (["Enter", ",", " "].includes(event.key) && (input.value !== "" || event.key === "Enter"))
      add(picked() === 0 && input.value !== "" && needsExactName() ? choice.exactMatch() : found[picked()]);
    else return;
    event.preventDefault();
  };
  return (
    <div>
      <label for={props.id} class="mb-1.5 block text-sm font-medium">
        {props.label}
      </label>
      <div class="field flex flex-wrap items-center gap-1 px-2 py-1.5">
        <For each={choice.chosen()}>
          {(person) => (
            <span class="flex items-center rounded-lg bg-accent-soft py-0.5 pl-2 text-sm">
              <span class="remote">{sanitizeLine(state.directory.markedName(person.name, person.uid))}</span>
              <button
                type="button"
                class="flex size-6 items-center justify-center rounded-lg hover:bg-hover pointer-coarse:size-9"
                aria-label={`Do not add ${sanitizeLine(person.name)}`}
                onClick={() => remove(person)}
              >
                <Close class="size-3.5" />
              </button>
            </span>
          )}
        </For>
        <input
          ref={input}
          id={props.id}
          class="min-w-24 flex-1 bg-transparent px-1.5 py-1 outline-none placeholder:text-muted"
          role="combobox"
          aria-expanded={choice.matches().length > 0}
          aria-controls={`${props.id}-list`}
          aria-autocomplete="list"
          aria-activedescendant={choice.matches().length > 0 ? `${props.id}-${picked()}` : undefined}
          aria-describedby={props.describedBy}
          placeholder={choice.chosen().length === 0 ? "A few letters of a name" : ""}
          // When a dialog opens, it focuses the field that has `autofocus`.
          autofocus={props.hasFocus}
          autocapitalize="none"
          autocomplete="off"
          spellcheck={false}
          value={choice.typed()}
          onInput={(event) => {
            choice.setTyped(event.currentTarget.value);
            setPicked(0);
          }}
          onKeyDown={onKeyDown}
        />
      </div>
      <ul
        id={`${props.id}-list`}
        role="listbox"
        aria-label="People whom you can add"
        class="mt-1 empty:hidden"
      >
        <For each={choice.matches()}>
          {(person, index) => (
            <li
              id={`${props.id}-${index()}`}
              role="option"
              aria-selected={picked() === index()}
              class={`flex min-h-9 cursor-pointer items-center gap-2.5 rounded-lg px-2 py-1 text-sm pointer-coarse:min-h-11 ${picked() === index() ? "bg-accent-soft" : "hover:bg-hover"}`}
              // Keeps the focus in the text field.
              onPointerDown={(event) => event.preventDefault()}
              onClick={() => add(person)}
            >
              <PersonOption person={person} />
            </li>
          )}
        </For>
      </ul>
    </div>
  );
}

function PersonOption(props: { person: KnownPerson }): JSX.Element {
  const { state } = useChat();
  const { name, uid, isHere } = props.person;
  return (
    <>
      <Avatar uid={uid} name={name} class="size-6 text-2xs leading-6" />
      <span class="remote min-w-0 truncate">{sanitizeLine(name)}</span>
      <ExternalMark uid={uid} />
      <span class="remote min-w-0 truncate text-xs text-muted">
        {sanitizeLine(state.directory.byUid(uid ?? "")?.full_name ?? "")}
      </span>
      <Show when={!isHere}>
        <span class="flex-1 text-right text-xs text-muted">
          {uid === null ? "exactly this name" : "offline"}
        </span>
      </Show>
    </>
  );
}

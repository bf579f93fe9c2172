/** One field of a form that the node has described. */
import { createSignal, For, Match, Show, Switch, untrack, type JSX } from "solid-js";
import { isConversation } from "../../machine/model/state";
import { knownPeople } from "../../machine/people/knownPeople";
import type { FormField, FormValue } from "../../protocol/generated";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";
import { useMatches } from "../parts/useOnDemand";

const SUGGESTIONS_MAX = 6;

interface FieldProps {
  field: FormField;
  value: FormValue | undefined;
  set: (value: FormValue) => void;
}

const idOf = (field: FormField) => `field-${field.key}`;
const namesIn = (value: FormValue | undefined) => (Array.isArray(value) ? value : []);

export function Field(props: FieldProps): JSX.Element {
  const toggle = (name: string, on: boolean) =>
    props.set([...namesIn(props.value).filter((other) => other !== name), ...(on ? [name] : [])]);
  return (
    <div class="mb-4">
      <Switch
        fallback={
          <TextField
            field={props.field}
            text={typeof props.value === "string" ? props.value : ""}
            set={props.set}
          />
        }
      >
        <Match when={props.field.kind === "rooms" || props.field.kind === "people"}>
          <NamesField {...props} />
        </Match>
        <Match when={props.field.kind === "flag"}>
          <Check label={props.field.label} isOn={props.value === true} set={props.set} />
          <Hint field={props.field} />
        </Match>
        <Match when={props.field.kind === "some_of"}>
          <fieldset class="max-h-64 overflow-y-auto">
            <legend class="font-medium">{sanitizeLine(props.field.label)}</legend>
            <For each={props.field.choices}>
              {(name) => (
                <Check
                  label={name}
                  isOn={namesIn(props.value).includes(name)}
                  set={(on) => toggle(name, on)}
                />
              )}
            </For>
          </fieldset>
        </Match>
      </Switch>
    </div>
  );
}

function Hint(props: { field: FormField }): JSX.Element {
  return (
    <p id={`${idOf(props.field)}-hint`} class="text-xs text-muted">
      {sanitizeLine(props.field.hint)}
    </p>
  );
}

function Check(props: { label: string; isOn: boolean; set: (on: boolean) => void }): JSX.Element {
  return (
    <label class="remote flex items-center gap-2.5 py-1 pointer-coarse:min-h-11">
      <input
        type="checkbox"
        class="size-4.5 flex-none accent-accent"
        checked={props.isOn}
        onChange={(event) => props.set(event.currentTarget.checked)}
      />
      {sanitizeLine(props.label)}
    </label>
  );
}

function TextField(props: { field: FormField; text: string; set: (text: string) => void }): JSX.Element {
  return (
    <>
      <label for={idOf(props.field)} class="block font-medium">
        {sanitizeLine(props.field.label)}
      </label>
      <Hint field={props.field} />
      <input
        id={idOf(props.field)}
        class="field mt-1 w-full px-3 py-2"
        aria-describedby={`${idOf(props.field)}-hint`}
        autocomplete="off"
        autocapitalize="none"
        spellcheck={false}
        value={props.text}
        onInput={(event) => props.set(event.currentTarget.value)}
      />
    </>
  );
}

/** Takes any names, which the node checks, and suggests the known ones that fit the last word. */
function NamesField(props: FieldProps): JSX.Element {
  const { state } = useChat();
  const [text, setText] = createSignal(
    untrack(() =>
      namesIn(props.value)
        .map((name) => `${name}, `)
        .join(""),
    ),
  );
  const isRooms = () => props.field.kind === "rooms";
  const word = () => text().split(/[\s,]/).at(-1) ?? "";
  const start = () => word().replace(/^[#@]/, "").toLowerCase();
  useMatches(() => (isRooms() ? "#" : "@") + start());
  const change = (typed: string) =>
    props.set(
      setText(typed)
        .split(/[\s,]+/)
        .filter(Boolean),
    );
  const suggestions = () => {
    const known = isRooms()
      ? [...state.rooms.filter((room) => !isConversation(room)), ...state.otherRooms]
      : [...knownPeople(state), ...(state.me ? [state.me] : [])];
    const names = [...new Set(known.map(({ name }) => name))];
    return names
      .filter((name) => name.toLowerCase().includes(start()) && !namesIn(props.value).includes(name))
      .slice(0, SUGGESTIONS_MAX);
  };
  const pick = (name: string) => {
    change(`${text().slice(0, text().length - word().length)}${name}, `);
    document.getElementById(idOf(props.field))?.focus();
  };
  return (
    <>
      <TextField field={props.field} text={text()} set={change} />
      <Show when={suggestions().length > 0}>
        <div class="mt-1.5 flex flex-wrap gap-1.5">
          <For each={suggestions()}>
            {(name) => (
              <button
                type="button"
                tabindex="-1"
                class="remote rounded-full border border-dashed border-line-strong px-2.5 py-1 text-muted hover:bg-hover pointer-coarse:min-h-11"
                onClick={() => pick(name)}
              >
                + {sanitizeLine(name)}
              </button>
            )}
          </For>
        </div>
      </Show>
    </>
  );
}

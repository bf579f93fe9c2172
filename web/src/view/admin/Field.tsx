/** One field of a form that the node has described. */
import { createSignal, For, Index, Match, onMount, Switch, untrack, type JSX } from "solid-js";
import { type State } from "../../machine/model/state";
import { knownPeople } from "../../machine/people/knownPeople";
import type { FormField, FormValue, FormValues } from "../../protocol/generated";
import { sanitizeLine } from "../../text/sanitize";
import { localZone } from "../../text/zones";
import { useChat } from "../context";
import { useMatches } from "../parts/useOnDemand";
import { pickerType, selectOptions } from "./pickers";
import {
  roomCandidates,
  splitNames,
  suggestChoices,
  suggestNext,
  suggestOne,
  type Candidate,
  type Suggestion,
} from "./suggestions";

const CONTROL = "field mt-1 px-3 py-2 pointer-coarse:min-h-11";

interface FieldProps {
  field: FormField;
  /** The change that the form describes. */
  change: FormValues;
  value: FormValue | undefined;
  set: (value: FormValue) => void;
}

interface TextProps {
  field: FormField;
  text: string;
  set: (text: string) => void;
}

const idOf = (field: FormField) => `field-${field.key}`;
const namesIn = (value: FormValue | undefined) => (Array.isArray(value) ? value : []);

export function Field(props: FieldProps): JSX.Element {
  const text = () => (typeof props.value === "string" ? props.value : "");
  const picker = untrack(() => pickerType(props.field, text()));
  const toggle = (name: string, on: boolean) =>
    props.set([...namesIn(props.value).filter((other) => other !== name), ...(on ? [name] : [])]);
  return (
    <div class="mb-4">
      <Switch
        fallback={
          <TextField
            field={props.field}
            text={text()}
            set={props.set}
            suggestions={suggestChoices(props.field.choices, text())}
          />
        }
      >
        <Match when={picker}>
          {(type) => <DateField field={props.field} type={type()} text={text()} set={props.set} />}
        </Match>
        <Match when={props.field.kind === "one_of"}>
          <SelectField field={props.field} text={text()} set={props.set} />
        </Match>
        <Match when={props.field.kind === "zone"}>
          <ZoneField field={props.field} text={text()} set={props.set} />
        </Match>
        <Match when={props.field.kind === "person"}>
          <PersonField field={props.field} text={text()} set={props.set} />
        </Match>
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

function Label(props: { field: FormField }): JSX.Element {
  return (
    <>
      <label id={`${idOf(props.field)}-label`} for={idOf(props.field)} class="block font-medium">
        {sanitizeLine(props.field.label)}
      </label>
      <Hint field={props.field} />
    </>
  );
}

function TextField(
  props: TextProps & { list?: string; suggestions?: Suggestion[]; sign?: string },
): JSX.Element {
  let input: HTMLInputElement | undefined;
  const pick = (text: string) => {
    props.set(text);
    input?.focus();
  };
  return (
    <>
      <Label field={props.field} />
      <input
        ref={(element) => (input = element)}
        id={idOf(props.field)}
        class={`${CONTROL} w-full`}
        aria-describedby={`${idOf(props.field)}-hint`}
        list={props.list}
        autocomplete="off"
        autocapitalize="none"
        spellcheck={false}
        value={props.text}
        onInput={(event) => props.set(event.currentTarget.value)}
      />
      <div class="flex flex-wrap gap-1.5 not-empty:mt-1.5">
        <Index each={props.suggestions}>
          {(suggestion) => (
            <button
              type="button"
              tabindex="-1"
              class="remote max-w-full truncate rounded-full border border-dashed border-line-strong px-2.5 py-1 text-muted hover:bg-hover pointer-coarse:min-h-11"
              onClick={() => pick(suggestion().text)}
            >
              {props.sign}
              {sanitizeLine(suggestion().name)}
              {suggestion().fullName && ` (${sanitizeLine(suggestion().fullName ?? "")})`}
            </button>
          )}
        </Index>
      </div>
    </>
  );
}

/** The field's choices, such as `never`, take the place of a date. The browser submits no form with half a date. */
function DateField(props: TextProps & { type: string }): JSX.Element {
  let input!: HTMLInputElement;
  const isChoice = () => props.field.choices.includes(props.text);
  // A half-filled picker has an empty value. Writing that back would erase what the user has typed.
  onMount(() => (input.value = isChoice() ? "" : props.text.replace(" ", "T")));
  const clear = () => {
    input.value = "";
    props.set("");
  };
  return (
    <>
      <Label field={props.field} />
      <div class="flex flex-wrap items-baseline gap-x-2">
        <input
          ref={input}
          id={idOf(props.field)}
          type={props.type}
          max={props.type === "date" ? "9999-12-31" : "9999-12-31T23:59"}
          class={`${CONTROL} max-w-full disabled:opacity-50`}
          aria-describedby={`${idOf(props.field)}-hint`}
          disabled={isChoice()}
          onInput={() => props.set(input.value)}
        />
        <button
          type="button"
          class="rounded px-1 py-1 text-accent pointer-coarse:min-h-11"
          aria-describedby={`${idOf(props.field)}-label`}
          onClick={clear}
        >
          Clear
        </button>
      </div>
      <For each={props.field.choices}>
        {(choice) => (
          <Check
            label={choice}
            isOn={props.text === choice}
            set={(on) => props.set(on ? choice : input.value)}
          />
        )}
      </For>
    </>
  );
}

function SelectField(props: TextProps): JSX.Element {
  const options = untrack(() => selectOptions(props.field, props.text));
  return (
    <>
      <Label field={props.field} />
      <select
        id={idOf(props.field)}
        class={`${CONTROL} w-full`}
        aria-describedby={`${idOf(props.field)}-hint`}
        onChange={(event) => props.set(event.currentTarget.value)}
      >
        <For each={options}>
          {(option) => (
            <option value={option} selected={option === props.text}>
              {sanitizeLine(option)}
            </option>
          )}
        </For>
      </select>
    </>
  );
}

function ZoneField(props: TextProps): JSX.Element {
  const list = () => `${idOf(props.field)}-zones`;
  const zones = () =>
    new Set([...props.field.choices, localZone(), "UTC", ...Intl.supportedValuesOf("timeZone")]);
  return (
    <>
      <TextField {...props} list={list()} />
      <datalist id={list()}>
        <For each={[...zones()]}>{(zone) => <option value={sanitizeLine(zone)} />}</For>
      </datalist>
    </>
  );
}

function PersonField(props: TextProps): JSX.Element {
  const { state } = useChat();
  useMatches(() => `@${props.text.replace(/^@/, "").toLowerCase()}`);
  return <TextField {...props} suggestions={suggestOne(people(state, props.field), props.text)} />;
}

/** The suggestions for a list's filter that takes a person. The browser shows them below the input that names `id`. */
export function PeopleList(props: { id: string; field: FormField; text: string }): JSX.Element {
  const { state } = useChat();
  useMatches(() => `@${props.text.replace(/^@/, "").toLowerCase()}`);
  return (
    <datalist id={props.id}>
      <Index each={suggestOne(people(state, props.field), props.text)}>
        {(person) => (
          <option value={sanitizeLine(person().name)}>{sanitizeLine(person().fullName ?? "")}</option>
        )}
      </Index>
    </datalist>
  );
}

/** Takes any names, which the node checks, and suggests the known ones. */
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
  useMatches(() => (isRooms() ? "#" : "@") + word().replace(/^[#@]/, "").toLowerCase());
  return (
    <TextField
      field={props.field}
      text={text()}
      set={(typed) => props.set(splitNames(setText(typed)))}
      suggestions={suggestNext(
        isRooms() ? roomCandidates(state, props.change) : people(state, props.field),
        text(),
      )}
      sign="+ "
    />
  );
}

/** The people whom the node suggests come first. */
function people(state: State, { choices }: FormField): Candidate[] {
  // A conversation's partner without an id may be no person, such as `alarms`.
  const others = knownPeople(state).filter(({ uid }) => uid !== null);
  const known = [...others, ...(state.me ? [state.me] : [])].map(({ name }) => name);
  return [...choices, ...known].map((name) => ({ name, fullName: state.directory.byName(name)?.full_name }));
}

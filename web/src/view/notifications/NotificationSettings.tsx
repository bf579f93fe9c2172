/** The settings for which messages notify the user, when, and where. */
import { createEffect, createMemo, For, onMount, Show, type JSX } from "solid-js";
import { levelOf, quietHours } from "../../machine/attention/alertRules";
import { requestPreferences } from "../../machine/attention/preferences";
import { hasNode, placeName } from "../../machine/model/state";
import { isPaused, pauseText, setLevel, setPause, setQuiet } from "../../machine/panels/notifyChanges";
import { setOverlay } from "../../machine/panels/ui";
import type { NotifyLevel } from "../../protocol/generated";
import { parseQuietHours } from "../../text/quietHours";
import { localZone } from "../../text/zones";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";
import { createForm } from "../parts/form";
import { RestoredNote } from "../parts/RestoredNote";
import { FIELD, HINT, LINK, Section, SMALL_BUTTON, useOutcome } from "./parts";
import { Targets } from "./Targets";
import { ThisDevice } from "./ThisDevice";
import { setAlarmsWhenQuiet, setNotifyPreference } from "../../machine/panels/settings";
import { Option } from "../parts/Option";

const PAUSES = [
  { label: "30 minutes", minutes: 30 },
  { label: "1 hour", minutes: 60 },
  { label: "8 hours", minutes: 480 },
  { label: "1 day", minutes: 1440 },
];

export function NotificationSettings(): JSX.Element {
  const { state, run } = useChat();
  // The request at the start of the session may have failed.
  onMount(() => hasNode(state) && !state.attention.hasPreferences && run(requestPreferences));
  return (
    <>
      <Section title="On this device">
        <ThisDevice />
      </Section>
      <Levels />
      <Pause />
      <QuietHours />
      <Targets />
    </>
  );
}

/** The level of the current room, and of each room in which the user has chosen one. */
function Levels(): JSX.Element {
  const { state, run } = useChat();
  const { report, Outcome } = useOutcome();
  // A room stays in the list when it returns to its default, so that its field keeps the focus.
  const rooms = createMemo<string[]>((listed) => {
    const chosen = Object.keys({ ...state.alerts.stored.levels, ...state.alerts.local.levels }).sort();
    return [...new Set([state.current, ...listed, ...chosen])].filter((name) => name !== "");
  }, []);
  const onFailure = (_context: unknown, text: string) => report({ text, tone: "warn" });
  const toggle = (name: "bare_names" | "urgent_when_quiet", isOn: boolean) => {
    report({ text: "", tone: "info" });
    run(setNotifyPreference, name, !isOn, "", onFailure);
  };
  const toggleAlarms = () => {
    report({ text: "", tone: "info" });
    run(setAlarmsWhenQuiet, !state.attention.alarmsWhenQuiet, onFailure);
  };
  const choose = (room: string, field: HTMLSelectElement) =>
    run(setLevel, room, field.value as NotifyLevel, (note) => {
      if (note.tone === "warn") field.value = levelOf(state, room);
      report(note);
    });
  return (
    <Section title="What notifies you">
      <For each={rooms()}>
        {(room) => (
          <label class="flex items-center justify-between gap-3 py-1">
            <span class="remote min-w-0 truncate font-medium">{sanitizeLine(placeName(state, room))}</span>
            <select
              class={FIELD}
              value={levelOf(state, room)}
              onChange={(event) => choose(room, event.currentTarget)}
            >
              <option value="all">Every message</option>
              <option value="mentions">Mentions</option>
              <option value="none">Nothing</option>
            </select>
          </label>
        )}
      </For>
      <p class={`remote mt-1 ${HINT}`}>
        Elsewhere: direct messages, mentions, threads that you follow and{" "}
        <button class="rounded text-accent underline" onClick={() => run(setOverlay, { kind: "account" })}>
          your keywords
        </button>
        {state.lists.keywords.length > 0 ? ` (${sanitizeLine(state.lists.keywords.join(", "))}).` : "."}
      </p>
      <Show when={state.isMember && state.attention.hasPreferences}>
        <Option
          id="bare-names"
          label="Your name without @"
          hint="Also notifies you in the middle of a sentence"
          isOn={state.attention.bareNames}
          toggle={() => toggle("bare_names", state.attention.bareNames)}
        />
        <Option
          id="urgent-when-quiet"
          label="Pages at any time"
          hint="They notify you even while notifications are paused"
          isOn={state.attention.urgentWhenQuiet}
          toggle={() => toggle("urgent_when_quiet", state.attention.urgentWhenQuiet)}
        />
        <Show when={state.rank === "owner"}>
          <Option
            id="alarms-when-quiet"
            label="Alarms at any time"
            hint="A failed machine notifies you even in quiet hours"
            isOn={state.attention.alarmsWhenQuiet}
            toggle={toggleAlarms}
          />
        </Show>
      </Show>
      <Outcome />
    </Section>
  );
}

function Pause(): JSX.Element {
  const { state, run } = useChat();
  const { reportBriefly, Outcome } = useOutcome();
  let buttons!: HTMLDivElement;
  const pause = (minutes: number) => run(setPause, minutes, reportBriefly);
  const end = () => {
    buttons.querySelector("button")?.focus();
    pause(0);
  };
  return (
    <Section title="Do not disturb">
      <div ref={buttons} role="group" aria-label="Do not disturb for" class="flex flex-wrap gap-2">
        <For each={PAUSES}>
          {({ label, minutes }) => (
            <button class={SMALL_BUTTON} onClick={() => pause(minutes)}>
              {label}
            </button>
          )}
        </For>
      </div>
      <p role="status" class="mt-1.5">
        <Show when={isPaused(state)} fallback={<span class={HINT}>Pauses sounds and notifications.</span>}>
          {pauseText(state)}.{" "}
          <button class={LINK} onClick={end}>
            Resume now
          </button>
        </Show>
      </p>
      <Outcome />
    </Section>
  );
}

function QuietHours(): JSX.Element {
  const { state, run } = useChat();
  const { report, reportBriefly, Outcome } = useOutcome();
  const hours = createMemo(() => quietHours(state)?.hours ?? "22:00-07:00");
  const form = createForm(state, "quiet hours", () => ({
    from: hours().slice(0, 5),
    until: hours().slice(6),
  }));
  let setButton!: HTMLButtonElement;
  const save = (event: SubmitEvent) => {
    event.preventDefault();
    const values = form.values();
    const typed = parseQuietHours(`${values.from}-${values.until}`);
    if (typed === null) return report({ text: "Choose two different times.", tone: "warn" });
    run(setQuiet, typed, (note) => {
      if (note.tone !== "warn") form.markSaved(values);
      reportBriefly(note);
    });
  };
  const end = () => {
    setButton.focus();
    run(setQuiet, "", reportBriefly);
  };
  return (
    <Section title="Quiet hours">
      <form class="flex flex-wrap items-center gap-2" onSubmit={save}>
        <TimeField label="From" time={form.values().from} set={(time) => form.set("from", time)} />
        to
        <TimeField label="Until" time={form.values().until} set={(time) => form.set("until", time)} />
        <button ref={setButton} class={SMALL_BUTTON} aria-label="Set quiet hours">
          Set
        </button>
        <RestoredNote form={form} />
      </form>
      <p role="status" class="remote mt-1.5">
        <Show
          when={quietHours(state)}
          fallback={<span class={HINT}>Off. The times are those of {localZone()}.</span>}
        >
          {(quiet) => (
            <>
              Every day {sanitizeLine(`${quiet().hours} (${quiet().zone})`)}.{" "}
              <button class={LINK} onClick={end}>
                Turn off
              </button>
            </>
          )}
        </Show>
      </p>
      <Outcome />
    </Section>
  );
}

function TimeField(props: { label: string; time: string; set: (time: string) => void }): JSX.Element {
  let input!: HTMLInputElement;
  // A half-filled field has an empty value. Writing that back would erase what the user has typed.
  createEffect(() => {
    if (input.value !== props.time) input.value = props.time;
  });
  return (
    <input
      ref={input}
      type="time"
      aria-label={props.label}
      class={FIELD}
      onInput={() => props.set(input.value)}
    />
  );
}

/** Shows whether the chat is well: its alarms with their fixes, its nodes and bridges, and what has happened. */
import { createSignal, Index, onCleanup, onMount, Show, type JSX } from "solid-js";
import { ask } from "../../machine/people/accountRequests";
import type { Alarm, Health, HealthEvent, Presence } from "../../protocol/generated";
import { bridgeDetails, nodeDetails, troubleText, verdictOf } from "../../text/health";
import { sanitizeLine, sanitizeText } from "../../text/sanitize";
import { fullTime, isoTime } from "../../text/time";
import { useChat } from "../context";
import { formatEnd } from "../parts/accountParts";
import { Problem } from "../parts/Problem";

const REFRESH_EVERY_MS = 3000;
const EVENTS_MAX = 20;

const TONES = {
  alarm: "bg-bad-soft text-bad",
  warning: "bg-warn-soft text-warn",
  advice: "bg-accent-soft text-accent",
  well: "bg-shade text-good",
};

const STATE_COLOURS = { up: "text-good", stopped: "text-warn", awaited: "text-warn", down: "text-bad" };

export function Status(): JSX.Element {
  const { run } = useChat();
  const [health, setHealth] = createSignal<Health>();
  const [problem, setProblem] = createSignal<string | null>(null);
  let timer: ReturnType<typeof setTimeout> | undefined;
  let isClosed = false;
  const refresh = async () => {
    const answer = await ask(run, "health", { type: "health" });
    if (isClosed) return;
    // An old answer must not pass for the present state.
    setHealth(answer.type === "health" ? answer : undefined);
    setProblem(answer.type === "error" ? answer.message : null);
    timer = setTimeout(refresh, REFRESH_EVERY_MS);
  };
  onMount(refresh);
  onCleanup(() => {
    isClosed = true;
    clearTimeout(timer);
  });
  return (
    <div tabindex="0" role="group" aria-label="Status">
      <Problem text={problem()} />
      <Show when={health()} fallback={problem() === null && <p class="text-sm text-muted">Loading…</p>}>
        {(known) => <Report health={known()} />}
      </Show>
    </div>
  );
}

function Report(props: { health: Health }): JSX.Element {
  const verdict = () => verdictOf(props.health.alarms);
  const events = () => props.health.events.slice(-EVENTS_MAX).reverse();
  return (
    <>
      <p role="status" class={`rounded-xl px-4 py-3 font-semibold ${TONES[verdict().level]}`}>
        {verdict().text}
      </p>
      <ul aria-label="Alarms" class="empty:hidden">
        <Index each={props.health.alarms}>{(alarm) => <AlarmRow alarm={alarm()} />}</Index>
      </ul>
      <Section title="Nodes">
        <Index each={props.health.nodes}>
          {(node) => <MachineRow {...node()} details={nodeDetails(node(), formatEnd)} />}
        </Index>
      </Section>
      <Section title="Bridges">
        <Index each={props.health.bridges}>
          {(bridge) => <MachineRow {...bridge()} details={bridgeDetails(bridge(), props.health.time)} />}
        </Index>
      </Section>
      <Show when={events().length > 0}>
        <Section title="Recent events">
          <Index each={events()}>{(event) => <EventRow event={event()} />}</Index>
        </Section>
      </Show>
    </>
  );
}

function Section(props: { title: string; children: JSX.Element }): JSX.Element {
  return (
    <>
      <h3 class="mt-5 text-xs font-semibold text-muted">{props.title}</h3>
      <ul aria-label={props.title} class="divide-y divide-line text-sm">
        {props.children}
      </ul>
    </>
  );
}

function AlarmRow(props: { alarm: Alarm }): JSX.Element {
  return (
    <li class="mt-4 text-sm">
      <p class="text-xs text-muted">
        <span class={`mr-1 rounded px-1.5 py-0.5 font-semibold capitalize ${TONES[props.alarm.level]}`}>
          {sanitizeLine(props.alarm.level)}
        </span>{" "}
        since <Time ts={props.alarm.since} />
      </p>
      <p class="remote mt-1">{troubleText(props.alarm)}</p>
      <Show when={props.alarm.fix}>
        <div class="mt-1.5 space-y-1 rounded-lg bg-shade px-3 py-2 font-mono text-xs wrap-anywhere">
          <Index each={sanitizeText(props.alarm.fix).split("\n")}>
            {(line) => <FixLine line={line()} />}
          </Index>
        </div>
      </Show>
    </li>
  );
}

/** On a narrow screen, a command's comment goes below it. */
function FixLine(props: { line: string }): JSX.Element {
  const parts = () => props.line.split(/ +(?=# )/);
  return (
    <p class="flex flex-wrap gap-x-4">
      <span>{parts()[0]}</span> <span class="text-muted">{parts().slice(1).join(" ")}</span>
    </p>
  );
}

function MachineRow(props: { name: string; state: Presence; since: number; details: string }): JSX.Element {
  return (
    <li class="py-2">
      <p class="flex flex-wrap items-baseline justify-between gap-x-3">
        <span class="remote min-w-0 font-semibold">{sanitizeLine(props.name)}</span>{" "}
        <span class="text-xs text-muted">
          <span class={`font-semibold ${STATE_COLOURS[props.state]}`}>{sanitizeLine(props.state)}</span> since{" "}
          <Time ts={props.since} />
        </span>
      </p>
      <p class="remote text-xs text-muted">{props.details}</p>
    </li>
  );
}

function EventRow(props: { event: HealthEvent }): JSX.Element {
  return (
    <li class="remote py-1.5 text-xs">
      <span class="mr-1 text-muted">
        <Time ts={props.event.at} />
      </span>{" "}
      <span class={`font-semibold ${props.event.is_over ? "text-good" : ""}`}>
        {props.event.is_over ? "Ended" : "Began"}
      </span>{" "}
      {troubleText(props.event)}
    </li>
  );
}

function Time(props: { ts: number }): JSX.Element {
  return (
    <time dateTime={isoTime(props.ts)} title={fullTime(props.ts)}>
      {formatEnd(props.ts)}
    </time>
  );
}

/** The dialogs that invite an external member, list them, and change the rooms and the end date of one. */
import { createMemo, createSignal, For, onMount, Show, untrack, type JSX } from "solid-js";
import { isArchived, presentName } from "../../machine/model/roomStates";
import { isConversation, isPrivate, signedName, type Overlay } from "../../machine/model/state";
import { setOverlay } from "../../machine/panels/ui";
import { hasName } from "../../machine/people/knownPeople";
import { isManager } from "../../machine/people/personActions";
import type { Frame } from "../../protocol/frames";
import type { ExternalMember } from "../../protocol/generated";
import { dayOf, endOfDay, parseTerms } from "../../text/externalTerms";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";
import {
  AccountDialog,
  LoadProblem,
  MAIN_BUTTON,
  Problem,
  QUIET_BUTTON,
  useClose,
  useRequests,
} from "../parts/accountParts";
import { PersonLine } from "../people/PersonLine";
import { useMatches } from "../parts/useOnDemand";

/** With more rooms than this, the list gets a filter. */
const UNFILTERED_MAX = 8;

const roomsText = (rooms: string[]) => sanitizeLine(rooms.map(signedName).join(", "));

/** The rooms and the last day of an external member, as a form holds them. */
function createTerms(rooms: string[], day: string) {
  const [chosen, setChosen] = createSignal(rooms);
  const [lastDay, setLastDay] = createSignal(day);
  return { offered: rooms, chosen, setChosen, lastDay, setLastDay };
}

function TermsFields(props: { terms: ReturnType<typeof createTerms>; also?: string[] }): JSX.Element {
  const { state } = useChat();
  const [filter, setFilter] = createSignal("");
  useMatches(() => `#${filter()}`);
  const rooms = createMemo(() => {
    const own = state.rooms.filter(
      (room) => !isConversation(room) && (!isPrivate(room.name) || isManager(state, room)),
    );
    const others = [...own, ...state.otherRooms.filter(({ name }) => !isPrivate(name))].map(
      ({ name }) => name,
    );
    const inUse = others.filter((name) => !isArchived(state, name)).sort();
    return [...new Set([...props.terms.offered, ...(props.also ?? []), ...inUse])];
  });
  const toggle = (room: string, on: boolean) =>
    props.terms.setChosen((chosen) => (on ? [...chosen, room] : chosen.filter((other) => other !== room)));
  return (
    <>
      <fieldset>
        <legend class="text-sm font-medium">Rooms that they see, with all earlier messages</legend>
        <Show when={rooms().length > UNFILTERED_MAX}>
          <input
            class="field mt-2 w-full px-3 py-2 text-sm"
            aria-label="Find a room"
            placeholder="Find a room"
            autocomplete="off"
            spellcheck={false}
            onKeyDown={(event) => event.key === "Enter" && event.preventDefault()}
            onInput={(event) => setFilter(event.currentTarget.value.trim().toLowerCase())}
          />
        </Show>
        <ul class="-mx-2 mt-1 max-h-[min(14rem,28vh)] overflow-y-auto">
          <For each={rooms().filter((room) => signedName(room).includes(filter()))}>
            {(room) => (
              <li>
                <label class="flex items-center gap-3 rounded-lg px-2 py-1.5 hover:bg-hover pointer-coarse:min-h-11">
                  <input
                    type="checkbox"
                    class="size-4.5 flex-none accent-accent"
                    checked={props.terms.chosen().includes(room)}
                    onChange={(event) => toggle(room, event.currentTarget.checked)}
                  />
                  <span class="remote truncate">{roomsText([room])}</span>
                </label>
              </li>
            )}
          </For>
        </ul>
      </fieldset>
      <label class="mt-3 flex flex-wrap items-center gap-x-3 gap-y-1 text-sm font-medium">
        Last day (optional)
        <input
          type="date"
          class="field px-3 py-1.5 font-normal"
          value={props.terms.lastDay()}
          onInput={(event) => props.terms.setLastDay(event.currentTarget.value)}
        />
      </label>
    </>
  );
}

/** `children` shows the link, with the sentence that explains it. */
export function ExternalInvitationForm(props: {
  words: string[];
  children: (code: string, text: string) => JSX.Element;
}): JSX.Element {
  const { state } = useChat();
  const { request, problem, isBusy } = useRequests();
  const typed = parseTerms(untrack(() => props.words));
  const terms = createTerms(
    typed.add.map((room) => presentName(state, room)),
    typed.until ?? "",
  );
  const [made, setMade] = createSignal<Frame<"external_invitation">>();
  const submit = async (event: SubmitEvent) => {
    event.preventDefault();
    const until = endOfDay(terms.lastDay());
    const frame = { type: "invite_external", rooms: terms.chosen(), ...(until ? { until } : {}) } as const;
    setMade((await request("external_invitation", frame)) ?? undefined);
  };
  const describe = ({ rooms, until }: Frame<"external_invitation">) =>
    `Send this link to one person. It lets them in once, within 7 days. They see only ${roomsText(rooms)}${until ? `, until ${dayOf(until)}` : ""}.`;
  return (
    <Show
      when={made()}
      keyed
      fallback={
        <form class="mb-4" onSubmit={submit}>
          <TermsFields terms={terms} />
          <Problem class="mt-3" text={problem() ?? (terms.lastDay() ? null : typed.problem)} />
          <button
            type="submit"
            class={`mt-3 ${MAIN_BUTTON}`}
            autofocus
            disabled={isBusy() || terms.chosen().length === 0}
          >
            Create the link
          </button>
        </form>
      }
    >
      {(invitation) => props.children(invitation.ticket.ticket ?? "", describe(invitation))}
    </Show>
  );
}

/** Lists the external members. If the first of the `words` names somebody, the dialog changes that person instead. */
export function ExternalDialog(props: { words: string[]; back: Overlay }): JSX.Element {
  const { state } = useChat();
  const { request, problem } = useRequests();
  const [members, setMembers] = createSignal<ExternalMember[]>();
  const load = async (soFar: ExternalMember[] = [], after?: string): Promise<void> => {
    const page = await request("external_members", { type: "external_members", ...(after ? { after } : {}) });
    if (page?.next !== undefined) return load([...soFar, ...page.people], page.next);
    if (page) setMembers([...soFar, ...page.people].sort((a, b) => a.name.localeCompare(b.name)));
  };
  onMount(() => load());
  const name = () => props.words[0]?.replace(/^@/, "");
  const title = () => (name() ? `External access for ${sanitizeLine(name() ?? "")}` : "External members");
  const content = (all: ExternalMember[], typed = name()) => {
    if (typed === undefined) return <ExternalList members={all} />;
    const member = all.find((one) => hasName(one, typed));
    const uid = member?.uid ?? state.directory.byName(typed)?.uid;
    if (uid === undefined) return <Problem text={`Nobody is called ${typed}.`} />;
    return <ExternalForm uid={uid} member={member} words={props.words.slice(1)} back={props.back} />;
  };
  return (
    <AccountDialog title={title()} back={props.back}>
      <Show when={members()} keyed fallback={<LoadProblem text={problem()} retry={() => load()} />}>
        {(all) => untrack(() => content(all))}
      </Show>
    </AccountDialog>
  );
}

function ExternalList(props: { members: ExternalMember[] }): JSX.Element {
  const { run } = useChat();
  const describe = ({ rooms, until, removed }: ExternalMember) =>
    [roomsText(rooms) || "no open room", until && `until ${dayOf(until)}`, removed && "has no access"]
      .filter(Boolean)
      .join(" · ");
  const change = (name: string) =>
    run(setOverlay, {
      kind: "external",
      words: [name],
      back: { kind: "external", words: [], back: { kind: "none" } },
    });
  return (
    <>
      <p class="text-sm text-muted">
        {props.members.length === 0 && "Nobody is external. "}
        An external member sees only the rooms to which they were added, and the people in them.
      </p>
      <ul aria-label="External members" class="-mx-2 mt-2 max-h-[50vh] overflow-y-auto empty:hidden">
        <For each={props.members}>
          {(member) => (
            <li>
              <button
                class="flex w-full items-center gap-3 rounded-lg px-2 py-1.5 text-left hover:bg-hover"
                onClick={() => change(member.name)}
              >
                <PersonLine
                  person={member}
                  description={describe(member)}
                  isFaded={Boolean(member.removed)}
                />
              </button>
            </li>
          )}
        </For>
      </ul>
      <button class={`mt-3 ${MAIN_BUTTON}`} onClick={() => run(setOverlay, { kind: "invite", words: [] })}>
        Invite an external member
      </button>
    </>
  );
}

/** `member` is absent for somebody who is a full member so far. */
function ExternalForm(props: {
  uid: string;
  member: ExternalMember | undefined;
  words: string[];
  back: Overlay;
}): JSX.Element {
  const { state, run } = useChat();
  const { request, problem, isBusy } = useRequests();
  const { uid, member, words, back } = untrack(() => ({ ...props }));
  const close = useClose(back);
  const typed = parseTerms(words);
  const present = (rooms: string[]) => rooms.map((room) => presentName(state, room));
  const [before, dayBefore] = [member?.rooms ?? [], member?.until ? dayOf(member.until) : ""];
  const kept = before.filter((room) => !present(typed.remove).includes(room));
  const terms = createTerms([...new Set([...kept, ...present(typed.add)])], typed.until ?? dayBefore);
  const [isPromoting, setPromoting] = createSignal(typed.off && member !== undefined);
  const submit = async (event: SubmitEvent) => {
    event.preventDefault();
    const change = {
      add: terms.chosen().filter((room) => !before.includes(room)),
      remove: before.filter((room) => !terms.chosen().includes(room)),
      ...(terms.lastDay() === dayBefore ? {} : { until: endOfDay(terms.lastDay()) ?? 0 }),
    };
    const frame = {
      type: "set_external",
      user: `=${uid}`,
      ...(isPromoting() ? { on: false } : change),
    } as const;
    const answer = await request("external_set", frame);
    if (!answer) return;
    const { user, external, invitations } = answer;
    const rooms = external?.rooms.length ? `sees only ${roomsText(external.rooms)}` : "is in no open room";
    const result = external ? rooms : "is a full member";
    const ended =
      invitations.team_link || invitations.others > 0 ? " The invitations that they knew have ended." : "";
    const { stopped_apps: stopped, no_longer_moderates: moderated } = answer;
    const apps = stopped ? ` Their apps that have stopped: ${stopped.join(", ")}.` : "";
    const roles = moderated ? ` They no longer moderate ${moderated.join(", ")}.` : "";
    close();
    run((context) => context.showToast(`${user} ${result} now.${ended}${apps}${roles}`));
  };
  return (
    <form
      ref={(form) => queueMicrotask(() => form.focus())}
      tabindex="-1"
      class="outline-none"
      onSubmit={submit}
    >
      <Show when={!member}>
        <p class="mb-3 text-sm text-warn">
          This is a full member. As an external member, they lose all other open rooms, also the lobby.
        </p>
      </Show>
      <Show
        when={!isPromoting()}
        fallback={
          <p class="text-sm">A full member can read all open rooms and see everybody, and has no last day.</p>
        }
      >
        <TermsFields terms={terms} also={before} />
      </Show>
      <Problem class="mt-3" text={problem() ?? typed.problem} />
      <div class="mt-3 flex flex-wrap gap-2">
        <button type="submit" class={MAIN_BUTTON} aria-disabled={isBusy()}>
          {isPromoting() ? "Make full member" : member ? "Save" : "Make external"}
        </button>
        <Show when={member}>
          <button type="button" class={QUIET_BUTTON} onClick={() => setPromoting(!isPromoting())}>
            {isPromoting() ? "Keep external" : "Make full member…"}
          </button>
        </Show>
      </div>
    </form>
  );
}

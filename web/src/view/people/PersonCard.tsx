/** A person's card: who they are, whether they are here, and the ways to reach them. */
import { Show, type JSX } from "solid-js";
import { presenceText } from "../../machine/model/state";
import { setOverlay } from "../../machine/panels/ui";
import { onCallFor } from "../../machine/people/onCall";
import { openRoom } from "../../machine/rooms/rooms";
import { sanitizeLine } from "../../text/sanitize";
import { momentText } from "../../text/time";
import { useChat } from "../context";
import { AccountDialog, useClose } from "../parts/accountParts";
import { MAIN_BUTTON, QUIET_BUTTON } from "../parts/buttonStyles";
import { Avatar } from "../parts/Avatar";
import { PresenceDot } from "../parts/PresenceDot";

export function PersonCard(props: { name: string; uid: string }): JSX.Element {
  const { state, run } = useChat();
  const close = useClose();
  const person = () => state.directory.byUid(props.uid);
  const name = () => person()?.name ?? props.name;
  const isSelf = () => props.uid === state.me?.uid;
  const isApp = () => state.directory.isApp(props.uid);
  const isInRoom = () => state.rooms.some(({ users }) => users.byUid(props.uid));
  const presence = () => (!person() && isInRoom() ? "online" : presenceText(state, person()));
  // The name of somebody who has gone may be another person's now.
  const canWrite = () => !isApp() && (state.directory.byName(name())?.uid ?? props.uid) === props.uid;
  const groups = () =>
    state.attention.groups
      .filter(({ members, rotates }) => !rotates && members.some(({ uid }) => uid === props.uid))
      .map((group) => `@${group.name}`);
  const rotations = () => onCallFor(state, props.uid);
  const write = () => {
    const room = `@${name()}`;
    close();
    run(openRoom, room);
  };
  return (
    <AccountDialog title={sanitizeLine(name())}>
      <div class="flex items-center gap-4">
        <Avatar uid={props.uid} name={name()} class="size-24 text-4xl leading-24" />
        <div class="remote min-w-0 space-y-0.5 text-sm">
          <p class="text-lg leading-tight font-semibold">{sanitizeLine(person()?.full_name ?? name())}</p>
          <Show when={!isApp()} fallback={<p class="text-muted">An app</p>}>
            <p class="flex items-center gap-1.5 text-muted">
              <PresenceDot presence={presence()} />
              {presence()}
              {person()?.guest && " · guest"}
            </p>
          </Show>
          <Show when={state.directory.isExternal(props.uid)}>
            <p class="text-muted">External: sees only the rooms to which they were added</p>
          </Show>
          <Show when={person()?.status}>
            {(status) => (
              <p>
                <bdi>{sanitizeLine(status())}</bdi>
                <Show when={person()?.status_until}>
                  {(end) => <span class="text-muted"> until {momentText(end() / 1000, Date.now())}</span>}
                </Show>
              </p>
            )}
          </Show>
          <Show when={rotations().length > 0}>
            <p class="font-medium text-good">On call now for {sanitizeLine(rotations().join(", "))}</p>
          </Show>
          <Show when={groups().length > 0}>
            <p class="text-muted">In {sanitizeLine(groups().join(", "))}</p>
          </Show>
        </div>
      </div>
      <div class="mt-5 flex flex-wrap gap-2 text-sm">
        <Show when={canWrite()}>
          <button class={MAIN_BUTTON} autofocus onClick={write}>
            {isSelf() ? "Notes to yourself" : "Write a message"}
          </button>
        </Show>
        <button
          class={QUIET_BUTTON}
          onClick={() => run(setOverlay, { kind: "search", query: `from:${name()}` })}
        >
          Find {isSelf() ? "your" : "their"} messages
        </button>
        <Show when={isSelf() && state.isMember}>
          <button class={QUIET_BUTTON} onClick={() => run(setOverlay, { kind: "picture" })}>
            Change your picture
          </button>
        </Show>
      </div>
    </AccountDialog>
  );
}

/** The general settings: those of the account, which follow the user, and those of this device. */
import { createSignal, For, Show, type JSX } from "solid-js";
import { ignoredName } from "../../machine/attention/ignoring";
import { changeNotifySetting, nodeKeepsSettings } from "../../machine/attention/notifySettings";
import type { Theme } from "../../machine/model/state";
import { keywordsProblem, setTheme, toggleSound } from "../../machine/panels/settings";
import { setOverlay } from "../../machine/panels/ui";
import { onDirectoryChanged } from "../../machine/session/directory";
import { setFolding } from "../../machine/threads/threads";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";
import { ThisDevice } from "../notifications/ThisDevice";
import { Option } from "../parts/Option";
import { MAIN_BUTTON, Problem, useRequests } from "../parts/accountParts";
import { Avatar } from "../parts/Avatar";

const HEADING = "text-xs font-semibold text-muted";
const LINK = "rounded text-accent underline pointer-coarse:min-h-11";

export function GeneralSettings(): JSX.Element {
  const { run } = useChat();
  return (
    <>
      <DeviceSettings />
      <AccountSettings />
      <IgnoredPeople />
      <p class="mt-4 flex gap-4 border-t border-line pt-3 text-sm">
        <button class={LINK} onClick={() => run(setOverlay, { kind: "keys" })}>
          Keys and formats
        </button>
        <button class={LINK} onClick={() => run(setOverlay, { kind: "commands" })}>
          Commands
        </button>
      </p>
    </>
  );
}

function DeviceSettings(): JSX.Element {
  const { state, run } = useChat();
  return (
    <section>
      <h3 class={HEADING}>On this device</h3>
      <div class="flex items-center justify-between py-1.5 text-sm">
        <label for="theme" class="font-medium">
          Theme
        </label>
        <select
          id="theme"
          class="field px-2 py-1 pointer-coarse:min-h-11"
          value={state.theme}
          onChange={(event) => run(setTheme, event.currentTarget.value as Theme)}
        >
          <option value="system">As the system</option>
          <option value="light">Light</option>
          <option value="dark">Dark</option>
        </select>
      </div>
      <ThisDevice />
      <button class={`text-sm ${LINK}`} onClick={() => run(setOverlay, { kind: "notifications" })}>
        Rooms, quiet hours and phones…
      </button>
      <Option
        id="sound"
        label="Sound"
        hint="For new messages that you do not see"
        isOn={state.sound}
        toggle={() => run(toggleSound)}
      />
      <Option
        id="fold"
        label="Fold replies"
        hint="Show replies only in their threads, unless they name or answer you"
        isOn={state.foldsReplies}
        toggle={() => run(setFolding, !state.foldsReplies)}
      />
    </section>
  );
}

function AccountSettings(): JSX.Element {
  const { state, run } = useChat();
  const { request, problem, isBusy } = useRequests();
  const own = state.directory.byUid(state.me?.uid ?? "");
  const [wordsProblem, setWordsProblem] = createSignal<string | null>(null);
  const [isSaved, setSaved] = createSignal(false);
  const hasProfile = () => state.isMember && state.counts.source !== "list";
  const save = async (event: SubmitEvent & { currentTarget: HTMLFormElement }) => {
    event.preventDefault();
    const form = new FormData(event.currentTarget);
    const field = (name: string) => (form.get(name) as string).trim();
    const words = [
      ...new Set(
        field("keywords")
          .split(",")
          .map((word) => word.trim()),
      ),
    ].filter((word) => word !== "");
    if (setWordsProblem(keywordsProblem(words)) !== null) return;
    if (words.join() !== state.lists.keywords.join()) run(changeNotifySetting, "keywords", words);
    if (hasProfile()) {
      const answer = await request("directory", {
        type: "profile",
        full_name: field("full-name"),
        status: field("status"),
      });
      if (!answer) return;
      run(onDirectoryChanged, answer);
    }
    setSaved(true);
  };
  return (
    <form class="mt-3 border-t border-line pt-4" onSubmit={save} onInput={() => setSaved(false)}>
      <h3 class={HEADING}>{nodeKeepsSettings(state) ? "Your account, on all devices" : "You"}</h3>
      <Show when={hasProfile() && state.calls.isSupported}>
        <div class="mt-2 flex items-center gap-3 text-sm">
          <Avatar uid={state.me?.uid ?? ""} name={state.me?.name ?? ""} class="size-9 leading-9" />
          <button
            type="button"
            class={LINK}
            onClick={() => run(setOverlay, { kind: "picture", back: { kind: "settings" } })}
          >
            Change your picture…
          </button>
        </div>
      </Show>
      <Show when={hasProfile()}>
        <TextField
          id="full-name"
          label="Full name"
          value={own?.full_name ?? ""}
          example="Shown beside your name"
        />
        <TextField id="status" label="Status" value={own?.status ?? ""} example="For example: on call" />
      </Show>
      <Show when={!state.isMember}>
        <p class="mt-2 text-sm">
          <button type="button" class={LINK} onClick={() => run(setOverlay, { kind: "password" })}>
            Set a password
          </button>{" "}
          to have a full name and a status.
        </p>
      </Show>
      <TextField
        id="keywords"
        label="Keywords that count as mentions"
        value={state.lists.keywords.join(", ")}
        example="For example: deploy, on call"
      />
      <Problem class="mt-2" text={wordsProblem() ?? problem()} />
      <div class="mt-1 flex items-center gap-3">
        <button type="submit" class={`text-sm ${MAIN_BUTTON}`} aria-disabled={isBusy()}>
          Save
        </button>
        <p role="status" class="text-sm text-muted">
          {isSaved() ? "Saved." : ""}
        </p>
      </div>
    </form>
  );
}

function TextField(props: { id: string; label: string; value: string; example: string }): JSX.Element {
  return (
    <>
      <label for={props.id} class="mt-2 mb-1 block text-sm font-medium">
        {props.label}
      </label>
      <input
        id={props.id}
        name={props.id}
        class="field w-full px-3 py-1.5 placeholder:text-muted"
        autocomplete="off"
        dir="auto"
        placeholder={props.example}
        value={props.value}
      />
    </>
  );
}

function IgnoredPeople(): JSX.Element {
  const { state, run } = useChat();
  const showAgain = (entry: string) =>
    run(
      changeNotifySetting,
      "ignored",
      state.lists.ignored.filter((other) => other !== entry),
    );
  return (
    <Show when={state.lists.ignored.length > 0}>
      <section class="mt-4 border-t border-line pt-4">
        <h3 class={HEADING}>Ignored people</h3>
        <ul>
          <For each={state.lists.ignored}>
            {(entry) => (
              <li class="flex items-center justify-between gap-3 py-1 text-sm">
                <span class="remote min-w-0 truncate">{sanitizeLine(ignoredName(state, entry))}</span>
                <button class={LINK} onClick={() => showAgain(entry)}>
                  Show again
                </button>
              </li>
            )}
          </For>
        </ul>
      </section>
    </Show>
  );
}

/** The general settings: those of this device, and the ignored people. */
import { For, Show, type JSX } from "solid-js";
import { askForPersistence, browserAsksUser } from "../../browser/persistence";
import { ignoredName } from "../../machine/attention/ignoring";
import { changeNotifySetting } from "../../machine/attention/notifySettings";
import type { Theme } from "../../machine/model/state";
import { describeStoring, onPersistenceDecided, setCopyWanted } from "../../machine/offline/storing";
import { setTheme, toggleSound } from "../../machine/panels/settings";
import { setOverlay } from "../../machine/panels/ui";
import { setFolding } from "../../machine/threads/threads";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";
import { ThisDevice } from "../notifications/ThisDevice";
import { Option } from "../parts/Option";

export const HEADING = "text-xs font-semibold text-muted";
export const LINK = "rounded text-accent underline pointer-coarse:min-h-11";

export function GeneralSettings(): JSX.Element {
  const { run } = useChat();
  return (
    <>
      <DeviceSettings />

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
          <option value="system">System</option>
          <option value="light">Light</option>
          <option value="dark">Dark</option>
        </select>
      </div>
      <ThisDevice />

      <Option
        id="sound"
        label="Sound"
        hint="For new messages that you do not see. Pages always make a sound."
        isOn={state.sound}
        toggle={() => run(toggleSound)}
      />
      <Option
        id="fold"
        label="Fold replies"
        hint="In rooms, show replies only in their threads."
        isOn={state.foldsReplies}
        toggle={() => run(setFolding, !state.foldsReplies)}
      />
      <Option
        id="offline"
        label="Offline copy"
        hint={describeStoring(state)}
        isOn={state.offline.isWanted}
        toggle={() => run(setCopyWanted, !state.offline.isWanted)}
      />
      <ProtectCopyButton />
    </section>
  );
}

/** Brings the browser's question about persistent storage back, which the web app asks only once by itself. */
function ProtectCopyButton(): JSX.Element {
  const { state, run } = useChat();
  const canAsk = isSecureContext && browserAsksUser();
  const ask = async () => run(onPersistenceDecided, await askForPersistence());
  return (
    <Show when={canAsk && state.offline.isWanted && state.offline.isAllowed && state.offline.isEvictable}>
      <button class={`text-sm ${LINK}`} onClick={() => void ask()}>
        Protect the offline copy
      </button>
    </Show>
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

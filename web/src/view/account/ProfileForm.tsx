/** The user's picture, full name, status and keywords. */
import { createSignal, type JSX, Show } from "solid-js";
import { changeNotifySetting, nodeKeepsSettings } from "../../machine/attention/notifySettings";
import { keywordsProblem } from "../../machine/panels/settings";
import { setOverlay } from "../../machine/panels/ui";
import { statusEnd } from "../../machine/people/status";
import { onDirectoryChanged } from "../../machine/session/directory";
import { parseFutureTime } from "../../text/times";
import { momentText } from "../../text/time";
import { useChat } from "../context";
import { MAIN_BUTTON, Problem, useRequests } from "../parts/accountParts";
import { Avatar } from "../parts/Avatar";
import { HEADING, LINK } from "./GeneralSettings";

export function ProfileForm(): JSX.Element {
  const { state, run } = useChat();
  const { request, problem, isBusy } = useRequests();
  const own = state.directory.byUid(state.me?.uid ?? "");
  const [wordsProblem, setWordsProblem] = createSignal<string | null>(null);
  const [isSaved, setSaved] = createSignal(false);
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
    if (state.isMember) {
      const when = field("status") === "" ? "" : field("status-end");
      const kept = when === "keep" ? own?.status_until : undefined;
      // The status can end while the form is open.
      const hasEnded = (kept ?? Infinity) <= (statusEnd(state, Date.now()).status_until ?? 0);
      const end =
        kept && !hasEnded ? { status_until: kept } : statusEnd(state, parseFutureTime(when, Date.now()));
      const answer = await request("directory", {
        type: "profile",
        full_name: field("full-name"),
        status: hasEnded && field("status") === own?.status ? "" : field("status"),
        ...end,
      });
      if (!answer) return;
      run(onDirectoryChanged, answer);
    }
    setSaved(true);
  };
  return (
    <form class="border-b border-line pb-4" onSubmit={save} onInput={() => setSaved(false)}>
      <h3 class={HEADING}>{nodeKeepsSettings(state) ? "Your account, on all devices" : "You"}</h3>
      <Show when={state.isMember}>
        <div class="mt-2 flex items-center gap-3 text-sm">
          <Avatar uid={state.me?.uid ?? ""} name={state.me?.name ?? ""} class="size-9 leading-9" />
          <button
            type="button"
            class={LINK}
            onClick={() => run(setOverlay, { kind: "picture", back: { kind: "account" } })}
          >
            Change your picture…
          </button>
        </div>
        <TextField
          id="full-name"
          label="Full name"
          value={own?.full_name ?? ""}
          example="Shown in place of your user name"
        />
        <TextField id="status" label="Status" value={own?.status ?? ""} example="For example: on call" />
        <label class="mt-2 flex items-center gap-2 text-sm">
          Clear it
          <select name="status-end" class="field px-2 py-1.5 pointer-coarse:min-h-11">
            {own?.status_until && (
              <option value="keep" selected>
                {momentText(own.status_until / 1000, Date.now())}
              </option>
            )}
            <option value="">never</option>
            <option value="30m">in 30 minutes</option>
            <option value="1h">in 1 hour</option>
            <option value="4h">in 4 hours</option>
            <option value="tomorrow 0:00">at midnight</option>
            <option value="1w">in a week</option>
          </select>
        </label>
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

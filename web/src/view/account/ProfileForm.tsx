/** The user's picture, full name, status and keywords. */
import { createEffect, createSignal, For, type JSX, Show } from "solid-js";
import { changesOf } from "../../machine/attention/listChanges";
import { changeNotifySetting, nodeKeepsSettings } from "../../machine/attention/notifySettings";
import { hasNode } from "../../machine/model/state";
import { keywordsProblem } from "../../machine/panels/settings";
import { setOverlay } from "../../machine/panels/ui";
import { statusEnd } from "../../machine/people/status";
import { onDirectoryChanged } from "../../machine/session/directory";
import { parseFutureTime } from "../../text/times";
import { momentText } from "../../text/time";
import { useChat } from "../context";
import { useRequests } from "../parts/accountParts";
import { Problem } from "../parts/Problem";
import { MAIN_BUTTON } from "../parts/buttonStyles";
import { Avatar } from "../parts/Avatar";
import { createForm } from "../parts/form";
import { RestoredNote } from "../parts/RestoredNote";
import { HEADING, LINK } from "./GeneralSettings";

const STATUS_ENDS = [
  { value: "", label: "never" },
  { value: "30m", label: "in 30 minutes" },
  { value: "1h", label: "in 1 hour" },
  { value: "4h", label: "in 4 hours" },
  { value: "tomorrow 0:00", label: "at midnight" },
  { value: "1w", label: "in a week" },
];

export function ProfileForm(): JSX.Element {
  const { state, run } = useChat();
  const { request, refusal, forgetRefusal, problem, isBusy } = useRequests();
  const own = () => state.directory.byUid(state.me?.uid ?? "");
  const form = createForm(state, "profile", () => ({
    fullName: own()?.full_name ?? "",
    status: own()?.status ?? "",
    statusEnd: own()?.status_until ? "keep" : "",
    keywords: state.lists.keywords.join(", "),
  }));
  const [wordsProblem, setWordsProblem] = createSignal<string | null>(null);
  const [isSaved, setSaved] = createSignal(false);
  /** The node takes a status only together with its end. */
  const statusFields = () => {
    const status = form.values().status.trim();
    const when = status === "" ? "" : form.values().statusEnd;
    if (when !== "keep") return { status, ...statusEnd(state, parseFutureTime(when, Date.now())) };
    // The status can end while the form is open.
    const until = own()?.status_until ?? 0;
    const hasEnded = until <= (statusEnd(state, Date.now()).status_until ?? 0);
    return hasEnded ? { status } : { status, status_until: until };
  };
  /** The last request, and the changes of the form that it has. */
  let sent: { profile: object; changes: ReturnType<typeof form.changes> } | undefined;
  // A request whose answer was lost may still have reached the node.
  createEffect(() => {
    const stored: Record<string, unknown> = { full_name: "", status: "", ...own() };
    if (refusal()?.code !== "unavailable" || !sent) return;
    if (Object.entries(sent.profile).some(([field, value]) => stored[field] !== value)) return;
    forgetRefusal();
    form.markSaved(sent.changes);
    setSaved(true);
  });
  const outcome = () => {
    if (!hasNode(state) && changesOf(state, "keywords").length > 0)
      return "Your keywords are waiting to be sent.";
    return isSaved() ? "Saved." : "";
  };
  const save = async (event: SubmitEvent) => {
    event.preventDefault();
    const changes = form.changes();
    const words = splitKeywords(form.values().keywords);
    if (setWordsProblem(keywordsProblem(words)) !== null) return;
    if (changes.keywords !== undefined) run(changeNotifySetting, "keywords", words);
    const profile = {
      ...(changes.fullName !== undefined && { full_name: changes.fullName.trim() }),
      ...((changes.status ?? changes.statusEnd) !== undefined && statusFields()),
    };
    if (Object.keys(profile).length > 0) {
      sent = { profile, changes };
      const answer = await request("directory", { type: "profile", ...profile });
      if (!answer) return;
      run(onDirectoryChanged, answer);
    }
    form.markSaved(changes);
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
          value={form.values().fullName}
          set={(text) => form.set("fullName", text)}
          example="Shown in place of your user name"
        />
        <TextField
          id="status"
          label="Status"
          value={form.values().status}
          set={(text) => form.set("status", text)}
          example="For example: on call"
        />
        <label class="mt-2 flex items-center gap-2 text-sm">
          Clear it
          <select
            class="field px-2 py-1.5 pointer-coarse:min-h-11"
            onChange={(event) => form.set("statusEnd", event.currentTarget.value)}
          >
            <Show when={own()?.status_until}>
              {(until) => (
                <option value="keep" selected={form.values().statusEnd === "keep"}>
                  {momentText(until() / 1000, Date.now())}
                </option>
              )}
            </Show>
            <For each={STATUS_ENDS}>
              {({ value, label }) => (
                <option value={value} selected={form.values().statusEnd === value}>
                  {label}
                </option>
              )}
            </For>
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
        value={form.values().keywords}
        set={(text) => form.set("keywords", text)}
        example="For example: deploy, on call"
      />
      <RestoredNote form={form} />
      <Problem class="mt-2" text={wordsProblem() ?? problem()} />
      <div class="mt-1 flex items-center gap-3">
        <button type="submit" class={`text-sm ${MAIN_BUTTON}`} aria-disabled={isBusy()}>
          Save
        </button>
        <p role="status" class="text-sm text-muted">
          {outcome()}
        </p>
      </div>
    </form>
  );
}

function splitKeywords(text: string): string[] {
  const words = text.split(",").map((word) => word.trim());
  return [...new Set(words)].filter((word) => word !== "");
}

function TextField(props: {
  id: string;
  label: string;
  value: string;
  set: (text: string) => void;
  example: string;
}): JSX.Element {
  return (
    <>
      <label for={props.id} class="mt-2 mb-1 block text-sm font-medium">
        {props.label}
      </label>
      <input
        id={props.id}
        class="field w-full px-3 py-1.5 placeholder:text-muted"
        autocomplete="off"
        dir="auto"
        placeholder={props.example}
        value={props.value}
        onInput={(event) => props.set(event.currentTarget.value)}
      />
    </>
  );
}

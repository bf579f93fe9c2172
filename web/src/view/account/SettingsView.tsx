/** All personal settings in one view. Each section is an overlay, so that commands and links can open it. */
import { For, Show, type JSX } from "solid-js";
import { isExternal } from "../../machine/model/state";
import type { Overlay } from "../../machine/model/state";
import { setOverlay } from "../../machine/panels/ui";
import { sanitizeLine } from "../../text/sanitize";
import { List } from "../admin/List";
import { useChat } from "../context";
import { NotificationSettings } from "../notifications/NotificationSettings";
import { QUIET_BUTTON } from "../parts/buttonStyles";
import { SectionsView } from "../parts/SectionsView";
import { Devices } from "./Devices";
import { GeneralSettings } from "./GeneralSettings";
import { ProfileForm } from "./ProfileForm";
import { SecondFactor } from "./SecondFactor";

const TITLES = {
  settings: "General",
  account: "Account",
  notifications: "Notifications",
  devices: "Devices",
  second_factor: "Two-factor authentication",
  own_apps: "Your apps",
};

export function isSettings(overlay: Overlay): boolean {
  return overlay.kind in TITLES;
}

export function SettingsView(): JSX.Element {
  const { state } = useChat();
  const sections = () => {
    const kinds: (keyof typeof TITLES)[] = ["settings", "account", "notifications"];
    if (state.isMember) kinds.push("devices", "second_factor");
    if (state.isMember && !isExternal(state)) kinds.push("own_apps");
    return kinds.map((kind) => ({
      title: TITLES[kind],
      overlay: { kind },
      isShown: kind === state.overlay.kind,
    }));
  };
  const content = (overlay: Overlay): JSX.Element => {
    if (overlay.kind === "account")
      return (
        <>
          <ProfileForm />
          <Account />
        </>
      );
    if (overlay.kind === "notifications") return <NotificationSettings />;
    if (overlay.kind === "devices") return <Devices />;
    if (overlay.kind === "second_factor") return <SecondFactor turn={overlay.turn} />;
    if (overlay.kind === "own_apps")
      return <List list="apps" title={TITLES.own_apps} scope={`creator:=${state.me?.uid}`} />;
    return <GeneralSettings />;
  };
  return (
    <SectionsView title="Settings" sections={sections()} class="w-[54rem]">
      <div class={state.overlay.kind === "own_apps" ? "" : "max-w-xl"}>
        <Show when={state.overlay} keyed>
          {content}
        </Show>
      </div>
    </SectionsView>
  );
}

function Account(): JSX.Element {
  const { state, run } = useChat();
  const rows = (): [string, string, "name" | "password" | "device"][] => [
    [`You are ${sanitizeLine(state.me?.name ?? "")}.`, "Change your name", "name"],

    state.isMember
      ? ["A new password signs out your other devices.", "Change your password", "password"]
      : ["With a password, your name stays yours.", "Set a password", "password"],
    ["Get a code for your phone or a terminal.", "Sign in another device", "device"],
  ];
  return (
    <For each={rows()}>
      {([text, label, kind]) => (
        <div class="flex flex-wrap items-center justify-between gap-x-4 gap-y-2 border-b border-line py-3 text-sm last:border-none">
          <p class="remote flex-1 basis-40">{text}</p>
          <button
            class={`flex-none ${QUIET_BUTTON}`}
            onClick={() => run(setOverlay, { kind, back: { kind: "account" } })}
          >
            {label}
          </button>
        </div>
      )}
    </For>
  );
}

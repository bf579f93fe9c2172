/** The buttons for theme, sound and notifications. */
import { Match, Switch, type JSX } from "solid-js";
import { toggleNotify } from "../../machine/attention/notifications";
import { cycleTheme, toggleSound } from "../../machine/panels/settings";
import { useChat } from "../context";
import { Icon, pathIcon, type IconProps } from "../parts/icons";

const THEMES = { system: "as the system", light: "light", dark: "dark" };

/** All settings buttons, shown below the user's name. */
export function SettingsButtons(): JSX.Element {
  return (
    <>
      <ThemeButton />
      <SoundButton />
      <NotifyButton />
    </>
  );
}

export function ThemeButton(): JSX.Element {
  const { state, run, systemDark } = useChat();
  return (
    <button
      class="icon-button"
      aria-label="Theme"
      title={`Theme: ${THEMES[state.theme]}`}
      onClick={() => run(cycleTheme, systemDark())}
    >
      <Switch>
        <Match when={state.theme === "system"}>
          <Screen />
        </Match>
        <Match when={state.theme === "light"}>
          <Sun />
        </Match>
        <Match when={state.theme === "dark"}>
          <Moon />
        </Match>
      </Switch>
    </button>
  );
}

function SoundButton(): JSX.Element {
  const { state, run } = useChat();
  return (
    <button
      class="icon-button"
      aria-label="Sound"
      aria-pressed={state.sound}
      title={state.sound ? "Sound: on" : "Sound: off"}
      onClick={() => run(toggleSound)}
    >
      {state.sound ? <Bell /> : <BellOff />}
    </button>
  );
}

/** Turns notifications on or off. The browser asks for permission at the first click, never earlier. */
function NotifyButton(): JSX.Element {
  const { state, run } = useChat();
  const titles = {
    unavailable: "Notifications: this browser has none here",
    off: "Notifications for mentions and direct messages: off",
    on: "Notifications for mentions and direct messages: on",
    blocked: "Notifications are blocked by the browser",
  };
  return (
    <button
      class="icon-button"
      aria-label="Notifications"
      aria-pressed={state.notify === "on"}
      title={titles[state.notify]}
      onClick={() => run(toggleNotify)}
    >
      {state.notify === "on" ? <NotifyOn /> : <NotifyOff />}
    </button>
  );
}

const Sun = (p: IconProps) => (
  <Icon class={p.class}>
    <circle cx="12" cy="12" r="4" />
    <path d="M12 3v2M12 19v2M3 12h2M19 12h2M5.6 5.6L7 7M17 17l1.4 1.4M18.4 5.6L17 7M7 17l-1.4 1.4" />
  </Icon>
);
const Moon = pathIcon("M20 14.5A8.5 8.5 0 0 1 9.5 4a8.5 8.5 0 1 0 10.5 10.5z");
const Screen = (p: IconProps) => (
  <Icon class={p.class}>
    <rect x="3" y="5" width="18" height="12" rx="2" />
    <path d="M9 21h6M12 17v4" />
  </Icon>
);
const Bell = pathIcon("M6 16V11a6 6 0 0 1 12 0v5l1.5 2h-15zM10 20.5h4");
const BellOff = pathIcon("M8 6.5A6 6 0 0 1 18 11v4M6 10v6l-1.5 2H17M10 20.5h4M4 4l16 16");
const NotifyOn = (p: IconProps) => (
  <Icon class={p.class}>
    <path d="M13 5H6a2 2 0 0 0-2 2v8a2 2 0 0 0 2 2h1v3l4-3h7a2 2 0 0 0 2-2v-3" />
    <circle cx="18.5" cy="6" r="2.5" />
  </Icon>
);
const NotifyOff = pathIcon("M9 5h9a2 2 0 0 1 2 2v8M17 17h-6l-4 3v-3H6a2 2 0 0 1-2-2V7M4 4l16 16");

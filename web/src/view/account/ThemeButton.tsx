/** The sign-in page's button for the theme. */
import { Match, Switch, type JSX } from "solid-js";
import { cycleTheme } from "../../machine/panels/settings";
import { useChat } from "../context";
import { Icon, pathIcon, type IconProps } from "../parts/icons";

const THEMES = { system: "as the system", light: "light", dark: "dark" };

export function ThemeButton(): JSX.Element {
  const { state, run, systemDark } = useChat();
  return (
    <button
      class="icon-button"
      aria-label="Theme"
      data-repeats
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

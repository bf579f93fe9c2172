/**
 * The dialogs and panels that appear over the chat or beside it. At most one is open. The web app loads the code of
 * each when the user first opens it.
 */
import { Match, Switch, type JSX } from "solid-js";
import { useChat } from "./context";
import { lazyView } from "./lazyView";

const Switcher = lazyView(() => import("./search/Switcher").then((part) => part.Switcher));
const ShortcutsHelp = lazyView(() => import("./ShortcutsHelp").then((part) => part.ShortcutsHelp));
const EmojiPicker = lazyView(() => import("./composer/EmojiPicker").then((part) => part.EmojiPicker));
const Dialogs = lazyView(() => import("./Dialogs").then((part) => part.Dialogs));
const SearchPanel = lazyView(() => import("./search/SearchPanel").then((part) => part.SearchPanel));

export function Overlays(): JSX.Element {
  const { state } = useChat();
  return (
    <Switch>
      <Match when={state.overlay.kind === "switcher"}>
        <Switcher />
      </Match>
      <Match when={state.overlay.kind === "keys"}>
        <ShortcutsHelp />
      </Match>
      <Match when={state.overlay.kind === "search"}>
        <SearchPanel />
      </Match>
      <Match when={state.overlay.kind === "emoji"}>
        <EmojiPicker />
      </Match>
      <Match when={state.overlay.kind !== "none"}>
        <Dialogs />
      </Match>
    </Switch>
  );
}

/** Shows the sign-in page until the user has signed in, and then the chat. */
import { createEffect, createSignal, on, onCleanup, Show, type JSX } from "solid-js";
import { saveFullNameWithPassword } from "../browser/fullName";
import type { Chat } from "../browser/runtime";
import { unseenCount } from "../machine/attention/mentions";
import { findRoom, isDirect, titleOf, unreadCount, type State } from "../machine/model/state";
import { sanitizeLine } from "../text/sanitize";
import { ChatPage } from "./ChatPage";
import { ChatContext } from "./context";
import { SignInPage } from "./account/SignInPage";
import { TopBars } from "./attention/TopBars";
import { ignoreSecondClicks, ignoreSecondEnters } from "./parts/presses";
import { Toasts } from "./parts/Toasts";
import { keepHistory } from "./history";
import { showAppName } from "../browser/appName";
import { showAppBadge, showUnreadBadge } from "./status/badge";

/**
 * The web app's background colours, as in `--color-paper` in `styles.css`. The browser's toolbar gets the same colour.
 */
const THEME_COLOURS = { light: "#ffffff", dark: "#17181b" };

export function App(props: { chat: Chat }): JSX.Element {
  const { state } = props.chat;
  const systemDark = watchSystemDark();
  createEffect(() => {
    const dark = state.theme === "dark" || (state.theme === "system" && systemDark());
    document.documentElement.dataset["theme"] = dark ? "dark" : "light";
    // Sets the colour of the browser's toolbar to match the web app, whose theme may differ from the OS theme.
    document
      .querySelectorAll('meta[name="theme-color"]')
      .forEach((meta) => meta.setAttribute("content", dark ? THEME_COLOURS.dark : THEME_COLOURS.light));
  });
  createEffect(() => {
    document.title = documentTitle(props.chat);
  });
  createEffect(() =>
    showUnreadBadge(
      unseenCount(state),
      state.rooms.some((room) => unreadCount(state, room) > 0),
    ),
  );
  // The worker sets this badge too. Its number stays while the web app has no connection, and each return corrects it.
  createEffect(
    on([() => unseenCount(state), () => state.connection.phase, () => state.visible], ([count, phase]) => {
      if (phase === "up" || !isSignedIn(state)) showAppBadge(count);
    }),
  );
  createEffect(() => showAppName(state.teamName));
  keepHistory(props.chat);
  ignoreSecondClicks();
  ignoreSecondEnters();
  saveFullNameWithPassword(props.chat);
  return (
    <ChatContext.Provider value={{ ...props.chat, systemDark }}>
      <TopBars isSignedIn={isSignedIn(state)} />
      <Show
        when={isSignedIn(state)}
        fallback={
          <>
            <SignInPage />
            <div class="fixed inset-x-0 bottom-(--view-bottom) mb-2">
              <Toasts />
            </div>
          </>
        }
      >
        <ChatPage />
      </Show>
    </ChatContext.Provider>
  );
}

/**
 * Returns whether the web app shows the chat instead of the sign-in page. If the browser has kept a token from an
 * earlier visit, the web app shows the chat while it signs in again with this token.
 */
const isSignedIn = (state: State) => state.me !== null || state.token !== null;

function documentTitle(chat: Chat): string {
  const { state } = chat;
  const team = state.teamName ?? "chat";
  if (!isSignedIn(state)) return team;
  const room = findRoom(state, state.current);
  const sign = isDirect(state.current) ? "@" : "";
  const name = room ? `${sign}${sanitizeLine(titleOf(room))} · ${team}` : team;
  const count = unseenCount(state);
  if (count > 0) return `(${count}) ${name}`;
  return state.rooms.some((room) => unreadCount(state, room) > 0) ? `• ${name}` : name;
}

function watchSystemDark(): () => boolean {
  const query = matchMedia("(prefers-color-scheme: dark)");
  const [dark, setDark] = createSignal(query.matches);
  const changed = () => setDark(query.matches);
  query.addEventListener("change", changed);
  onCleanup(() => query.removeEventListener("change", changed));
  return dark;
}

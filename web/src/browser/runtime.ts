/**
 * Connects the state machine with the browser. It runs the effects that the state machine returns, such as sending a
 * frame, saving a draft or playing a sound. It passes the browser's events to the state machine as actions.
 */
import { batch } from "solid-js";
import { createStore, produce } from "solid-js/store";
import { onEmojiNamesLoaded } from "../machine/messages/outbox";
import type { Effect, Action, Run } from "../machine/model/actionTypes";
import { onPinnedFile, onPinnedFileFailed } from "../machine/offline/pinnedFiles";
import { onCopyLoaded, onCopyStored, onPersistenceDecided } from "../machine/offline/storing";
import { goToRoom } from "../machine/rooms/typedNames";
import { findRoom, initialState, type State } from "../machine/model/state";
import { onCopied, setOverlay } from "../machine/panels/ui";
import { update } from "../machine/update";
import { CONNECT_TIMEOUT_MS, UNATTENDED_MS } from "../protocol/limits";
import type { ConnectionEvents, ServerConnection } from "../transport/connection";
import { learnBridges } from "../transport/bridges";
import { probeWebSocket } from "../transport/websocket";
import { takeAckToken } from "./ackLink";
import { copyText } from "./clipboard";
import { connect, connectedBridge, lookForBridge } from "./connect";
import { saveFilesFromOtherBridges } from "./files/fetchFile";
import { fetchWholeText } from "./files/firstLines";
import { newNonce } from "./nonce";
import { loadCopy, storeCopy } from "./offlineStore";
import { askForPersistenceOnce } from "./persistence";
import { loadCode, saveCode } from "./savedCode";
import * as storage from "./storage";
import { lockTab, listOpenTabs } from "./openTabs";
import { openMessageLink } from "../machine/rooms/jump";
import type { ServerFrame } from "../protocol/frames";
import { linkedMessage, messageLink } from "../text/messageLink";
import { asSentence } from "../text/sentence";
import { runAlertEffect } from "./alerts";
import { followLink } from "./signOn";

const TICK_MS = 500;

type Dispatch = (action: Action) => void;

export interface Chat {
  state: State;
  run: Run;
}

export function startChat(): Chat {
  const [state, setState] = createStore<State>(initialState());
  const connections = new Map<number, ServerConnection>();
  const queue: Action[] = [];
  let isDispatching = false;
  let persistence: Promise<void> | undefined;

  const dispatch: Dispatch = (action) => {
    queue.push(action);
    if (isDispatching) return;
    isDispatching = true;
    try {
      for (let next = queue.shift(); next; next = queue.shift()) {
        // `batch` delays the rendering until all effects have run. So the web app first sends its frames, and renders
        // while the server answers.
        const pending = next;
        batch(() => runUpdate(pending).forEach(runEffect));
      }
    } finally {
      isDispatching = false;
    }
  };

  const run: Run = (handler, ...args) =>
    dispatch({ type: "run_handler", handler: (context) => handler(context, ...args) });

  const chat: Chat = { state, run };

  const runUpdate = (action: Action): Effect[] => {
    let effects: Effect[] = [];
    const moment = { now: Date.now(), random: Math.random() };
    setState(
      produce((draft) => {
        effects = update(draft, action, moment);
      }),
    );
    return effects;
  };

  const open = (effect: Extract<Effect, { type: "open" }>) => {
    const { serial } = effect;
    const events: ConnectionEvents = {
      opened: () => dispatch({ type: "connection_opened", serial }),
      received: () => dispatch({ type: "connection_data", serial }),
      progressed: () => dispatch({ type: "connection_progress", serial }),
      frame: (frame) => dispatch({ type: "connection_frame", serial, frame: withSentence(frame, state) }),
      closed: () => {
        connections.delete(serial);
        dispatch({ type: "connection_closed", serial });
      },
    };
    connections.set(serial, connect(chat, effect, events));
  };

  const listTabs = () => void listOpenTabs().then((tabs) => dispatch({ type: "open_tabs_listed", tabs }));

  const runEffect = (effect: Effect): void => {
    switch (effect.type) {
      case "open":
        return open(effect);
      case "look_for_bridge":
        return void lookForBridge(chat, effect).then((found) =>
          dispatch({ type: "look_ended", serial: effect.serial, found }),
        );
      case "close":
        connections.get(effect.serial)?.close();
        connections.delete(effect.serial);
        return;
      case "send":
        return connections.get(effect.serial)?.send(effect.frame);
      case "retry_after":
        setTimeout(() => dispatch({ type: "retry_due", serial: effect.serial }), effect.ms);
        return;
      case "list_tabs":
        return listTabs();
      case "probe_socket":
        return void probeWebSocket(
          connectedBridge(),
          (greeting) => dispatch({ type: "socket_probe_succeeded", greeting }),
          CONNECT_TIMEOUT_MS,
        );
      case "save_value":
        return storage.saveValue(effect.key, effect.value);
      case "store_copy":
        if (effect.copy) persistence ??= askForPersistenceOnce().then((on) => run(onPersistenceDecided, on));
        return storeCopy(effect.copy, (hasWorked) => run(onCopyStored, hasWorked));
      case "fetch_pinned_file":
        return void fetchWholeText(state, effect.path).then(
          (text) => run(onPinnedFile, effect.path, text),
          () => run(onPinnedFileFailed, effect.path),
        );
      case "load_emoji_names":
        return void import("../text/emojiNames").then(
          ({ withEmoji }) => run(onEmojiNamesLoaded, withEmoji),
          () => run(onEmojiNamesLoaded, null),
        );
      case "page_down":
        return pageDown(effect.inThread);
      case "forget_token":
        return storage.forgetToken(effect.token);
      case "save_draft":
        return storage.saveDraft(effect.room, effect.text);
      case "save_outbox_entry":
        return storage.saveOutboxEntry(effect.entry);
      case "delete_outbox_entry":
        return storage.deleteOutboxEntry(effect.nonce);
      case "copy":
        void copyText(effect.text).then((done) => run(onCopied, done));
        return;
      case "copy_link":
        return runEffect({ type: "copy", text: messageLink(location.origin + location.pathname, effect.id) });
      case "focus_composer":
        return focusComposer(effect.evenOnPhones, effect.inThread);
      default:
        return runAlertEffect(chat, effect);
    }
  };

  const pollOnly = new URLSearchParams(location.search).get("transport") === "poll";
  const tab = newNonce();
  lockTab(tab);
  learnBridges(document);
  saveFilesFromOtherBridges(chat);
  listenToBrowser(dispatch, run, state, tab);
  watchInput(dispatch, state);
  const code = loadCode();
  if (code !== "") openCode(run, code);
  dispatch({
    type: "started",
    tab,
    savedState: storage.loadSavedState(),
    pollOnly,
    room: readHash(run, state),
    isSecure: isSecureContext,
  });
  // A tab that opens in the background gets no `visibilitychange`.
  if (document.visibilityState === "hidden") dispatch({ type: "visible", on: false });
  listTabs();
  void loadCopy().then((copy) => copy && run(onCopyLoaded, copy));
  return chat;
}

function withSentence(frame: ServerFrame, { directory }: State): ServerFrame {
  const isName = (word: string) => directory.byName(word) !== undefined;
  return frame.type === "error" || frame.type === "disconnect"
    ? { ...frame, message: asSentence(frame.message, isName) }
    : frame;
}

function listenToBrowser(dispatch: Dispatch, run: Run, state: State, tab: string): void {
  setInterval(() => dispatch({ type: "tick" }), TICK_MS);
  storage.watchOtherTabs((change) => dispatch({ type: "tab_changed", change }));
  const onUse = () => state.activeTab !== tab && dispatch({ type: "tab_used" });
  for (const eventType of ["focus", "pointerdown", "keydown"])
    addEventListener(eventType, onUse, { capture: true });
  addEventListener("pagehide", () => state.activeTab === tab && storage.saveValue("used", null));
  const onVisibilityChange = () => dispatch({ type: "visible", on: document.visibilityState === "visible" });
  document.addEventListener("visibilitychange", onVisibilityChange);
  const onFocusChange = () => dispatch({ type: "focused", on: document.hasFocus() });
  addEventListener("focus", onFocusChange);
  addEventListener("blur", onFocusChange);
  onFocusChange();
  addEventListener("online", () => dispatch({ type: "network", on: true }));
  addEventListener("offline", () => dispatch({ type: "network", on: false }));
  addEventListener("hashchange", () => {
    const room = readHash(run, state);
    // Back has restored the place in this room already.
    if (room === state.current) return;
    if (room) run(goToRoom, room);
    // The address names the room again, so that the same link works a second time.
    else if (linkedMessage(location.hash) !== null && state.current !== "")
      history.replaceState(history.state, "", `#${encodeURIComponent(state.current)}`);
  });
}

/** Notices whether somebody is at the window. Only a key, a click or a touch also proves that they look at it. */
function watchInput(dispatch: Dispatch, state: State): void {
  let usedAt = Date.now();
  const onInput = ({ type }: Event) => {
    // A window is also hidden when the screen locks, and its messages must then stay unread.
    if (document.visibilityState === "hidden") return;
    usedAt = Date.now();
    if (!state.attended) dispatch({ type: "attended", on: true });
    if (type.endsWith("down") && state.alerts.shown.length > 0) dispatch({ type: "pressed" });
  };
  for (const type of ["keydown", "pointerdown", "pointermove", "wheel", "input", "visibilitychange"])
    addEventListener(type, onInput, { capture: true, passive: true });
  addEventListener("focus", onInput);
  setInterval(() => {
    if (state.attended && Date.now() - usedAt > UNATTENDED_MS) dispatch({ type: "attended", on: false });
  }, TICK_MS);
}

/**
 * Returns the room in the URL's hash, such as `#ops` or `#@bob`. For a hash with a sign-in code, such as
 * `#code=K7QF2M4Z`, opens the form for that code instead, and removes the code from the address bar and the browser's
 * history. For a link to a message, opens that message. `#signon` and `#terminal` belong to single sign-on.
 * A notification's token leaves the address bar too.
 */
function readHash(run: Run, state: State): string | null {
  const { pathname, search } = location;
  const hash = takeAckToken(location.hash);
  if (hash !== location.hash) history.replaceState(history.state, "", pathname + search + hash);
  if (hash.startsWith("#code=")) {
    history.replaceState(history.state, "", pathname + search);
    openCode(run, hash.slice(6));
    return null;
  }
  if (/^#(signon|terminal)$/.test(hash) && !findRoom(state, hash.slice(1))) {
    history.replaceState(history.state, "", pathname + search);
    void followLink({ state, run }, hash.slice(1));
    return null;
  }
  const message = linkedMessage(hash);
  if (message !== null) {
    run(openMessageLink, message);
    return null;
  }
  try {
    return decodeURIComponent(hash.slice(1)) || null;
  } catch {
    return null;
  }
}

/**
 * Opens the form for a sign-in code that came from a link, such as an invitation link. Also saves the code, so that a
 * reload does not lose it.
 */
function openCode(run: Run, code: string): void {
  saveCode(code);
  run(setOverlay, { kind: "code", code });
}

/**
 * Focuses the composer. On phones the focus opens the on-screen keyboard, so on phones the function does nothing unless
 * `evenOnPhones` is true.
 */
function focusComposer(evenOnPhones = false, inThread = false): void {
  if (!evenOnPhones && !matchMedia("(hover: hover)").matches) return;
  const composer = inThread ? "[data-thread-composer]" : "[data-composer]";
  queueMicrotask(() => document.querySelector<HTMLElement>(composer)?.focus());
}

/** Scrolls by a little less than a screen, so that no line is cut off on both. */
function pageDown(inThread: boolean): void {
  const view = document.querySelector(inThread ? "aside [data-messages]" : "[role=log]");
  view?.scrollBy(0, view.clientHeight * 0.85);
}

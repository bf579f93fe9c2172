import { render } from "solid-js/web";
import { listenForAckTokens } from "./browser/ackLink";
import { watchErrorPages } from "./browser/errorPage";
import { startChat } from "./browser/runtime";
import { startAudioAtGesture } from "./browser/sound";
import { isSupportedBrowser } from "./browser/supported";
import { reloadAfterUpgrades } from "./browser/upgrade";
import { followVisibleArea } from "./browser/visibleArea";
import "./styles.css";
import { App } from "./view/App";

const root = document.getElementById("app");
if (root && isSupportedBrowser()) {
  document.getElementById("old-browser")?.remove();
  followVisibleArea();
  const chat = startChat();
  reloadAfterUpgrades(chat);
  watchErrorPages(chat);
  startAudioAtGesture();
  listenForAckTokens();
  render(() => <App chat={chat} />, root);
}

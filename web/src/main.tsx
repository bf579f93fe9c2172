import { render } from "solid-js/web";
import { listenForAckTokens } from "./browser/ackLink";
import { watchErrorPages } from "./browser/errorPage";
import { startChat } from "./browser/runtime";
import { startAudioAtGesture } from "./browser/sound";
import { reloadAfterUpgrades } from "./browser/upgrade";
import "./styles.css";
import { App } from "./view/App";

const root = document.getElementById("app");
if (root) {
  const chat = startChat();
  reloadAfterUpgrades(chat);
  watchErrorPages(chat);
  startAudioAtGesture();
  listenForAckTokens();
  render(() => <App chat={chat} />, root);
}

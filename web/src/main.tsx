import { render } from "solid-js/web";
import { watchErrorPages } from "./browser/errorPage";
import { startChat } from "./browser/runtime";
import { reloadAfterUpgrades } from "./browser/upgrade";
import "./styles.css";
import { App } from "./view/App";

const root = document.getElementById("app");
if (root) {
  const chat = startChat();
  reloadAfterUpgrades(chat);
  watchErrorPages(chat);
  render(() => <App chat={chat} />, root);
}

/** Asks the browser not to evict the offline copy when space is short. */
import * as check from "../protocol/checks";
import { loadObject, saveValue } from "./storage";

const ASKED = "persistence-asked";

/**
 * Firefox passes the question on to the user, and forgets a refusal. Other browsers decide silently, and may decide
 * otherwise after the user has installed the web app.
 */
export function browserAsksUser(): boolean {
  return navigator.userAgent.includes("Firefox/");
}

/** Resolves to whether the browser keeps the copy. This may show a question, even if the user has refused before. */
export async function askForPersistence(): Promise<boolean> {
  return (await navigator.storage?.persist?.().catch(() => false)) === true;
}

/** Does the same, but shows a question at most once on this device. */
export async function askForPersistenceOnce(): Promise<boolean> {
  if (!browserAsksUser() || isFirstQuestion()) return askForPersistence();
  return (await navigator.storage?.persisted?.().catch(() => false)) === true;
}

/** Notes the question before it appears, because the user may never answer. Without a note, it would come again. */
function isFirstQuestion(): boolean {
  const isNoted = () => loadObject<boolean>(ASKED, check.boolean) === true;
  if (isNoted()) return false;
  saveValue(ASKED, "true");
  return isNoted();
}

/** Fetches profile pictures, one at a time, and keeps them by the time of their last change. */
import { createStore } from "solid-js/store";
import type { Run } from "../machine/model/actionTypes";
import { TRANSIENT_ERRORS } from "../machine/messages/outbox";
import { ask } from "../machine/people/accountRequests";
import * as check from "../protocol/checks";
import { loadObject, saveValue } from "./storage";

type Pictures = Record<string, { changedAt: number; data: string }>;

/** So many take less than a fifth of the browser's local storage, which drafts and unsent messages need too. */
const SAVED_MAX = 40;

/** The pause before a second attempt, for a node that limits the rate of requests. */
const RETRY_MS = 2000;

const isPictures = check.recordOf(check.objectOf({ changedAt: check.number, data: check.text }));

const [pictures, setPictures] = createStore(loadObject<Pictures>("pictures", isPictures) ?? {});
const asked = new Set<string>();
let queue = Promise.resolve();

/** Returns a JPEG in base64, if the web app has it. */
export function pictureOf(uid: string, changedAt: number): string | undefined {
  return pictures[uid]?.changedAt === changedAt ? pictures[uid].data : undefined;
}

export function loadPicture(run: Run, uid: string, changedAt: number): void {
  const key = `${uid} ${changedAt}`;
  if (pictureOf(uid, changedAt) !== undefined || asked.has(key)) return;
  asked.add(key);
  queue = queue.then(async () => {
    const request = () => ask(run, "picture", { type: "picture", user: `=${uid}` });
    let answer = await request();
    if (answer.type === "error" && TRANSIENT_ERRORS.has(answer.code)) {
      await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
      answer = await request();
    }
    if (answer.type === "error") return void asked.delete(key);
    if (answer.data === undefined) return;
    setPictures(uid, { changedAt, data: answer.data });
    saveValue("pictures", JSON.stringify(Object.fromEntries(Object.entries(pictures).slice(-SAVED_MAX))));
  });
}

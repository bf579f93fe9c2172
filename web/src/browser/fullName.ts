/** Only members have a full name on the server. So the browser keeps the one that a guest has typed until they set a password. */

import { createEffect, on } from "solid-js";
import { saveFullName } from "../machine/session/team";
import * as check from "../protocol/checks";
import { fullNameIn } from "../text/nameProposal";
import type { Chat } from "./runtime";
import { loadObject, saveValue } from "./storage";

const KEY = "full-name";

export function rememberFullName(user: string, typed: string): void {
  saveValue(KEY, JSON.stringify([user, fullNameIn(typed)]));
}

export function saveFullNameWithPassword({ state, run }: Chat): void {
  createEffect(
    on(
      () => (state.me === null ? "nobody" : state.isMember ? "member" : "guest"),
      (now, before) => {
        // Another tab learns of the password by losing its connection, and leaves the saving to the first.
        if (now === "guest" || now === before || (now === "member" && state.connection.phase !== "up"))
          return;
        const [user, fullName] = loadObject<string[]>(KEY, check.arrayOf(check.text)) ?? [];
        if (fullName && before === "guest" && user === state.me?.name) run(saveFullName, fullName);
        saveValue(KEY, null);
      },
    ),
  );
}

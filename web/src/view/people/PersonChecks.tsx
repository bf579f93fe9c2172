/** A list of people with checkboxes. */
import { For, type JSX } from "solid-js";
import type { PersonInfo } from "../../protocol/generated";
import { describeSeen, PersonLine } from "./PersonLine";

/**
 * A person counts as online if their last-seen time is at most this old. The tolerance is needed because the browser's
 * and the server's clocks can differ.
 */
const CLOCK_ERROR_MS = 10_000;

interface PersonChecksProps {
  legend: string;
  people: PersonInfo[];
  /** The ids of the people whose boxes are checked. */
  checked: string[];
  setChecked: (uids: string[]) => void;
}

export function PersonChecks(props: PersonChecksProps): JSX.Element {
  const now = (Date.now() - CLOCK_ERROR_MS) * 1000;
  const describe = (person: PersonInfo) => {
    const seen = describeSeen(person.seen, now);
    return person.script ? `script, ${seen}` : seen;
  };
  const toggle = (uid: string, on: boolean) =>
    props.setChecked(on ? [...props.checked, uid] : props.checked.filter((other) => other !== uid));
  return (
    <fieldset>
      <legend class="text-sm">{props.legend}</legend>
      <ul class="-mx-2 mt-2 max-h-[min(20rem,40vh)] overflow-y-auto low:max-h-none">
        <For each={props.people}>
          {(person) => (
            <li>
              <label class="flex items-center gap-3 rounded-lg px-2 py-1.5 hover:bg-hover">
                <input
                  type="checkbox"
                  class="size-4.5 accent-accent"
                  checked={props.checked.includes(person.uid)}
                  onChange={(event) => toggle(person.uid, event.currentTarget.checked)}
                />
                <PersonLine
                  person={person}
                  description={describe(person)}
                  isFaded={Boolean(person.removed)}
                />
              </label>
            </li>
          )}
        </For>
      </ul>
    </fieldset>
  );
}

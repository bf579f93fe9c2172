/**
 * The model of a form. It stores only what the user has changed, and that has three results:
 * - The other fields follow the present values, so an open form cannot undo a change from elsewhere.
 * - An emptied field is a change to an empty value, and a field that the user has left alone is no change.
 * - The changes outlast the form, so Escape, Back or a click beside a dialog loses nothing.
 *
 * They stay in this tab's memory until they are saved or discarded, and no other user of the tab gets them. Passwords
 * and codes do not belong here.
 */
import { createSignal, untrack } from "solid-js";
import type { State } from "../../machine/model/state";

export interface FormModel<Values> {
  values: () => Values;
  set: <Key extends keyof Values>(key: Key, value: Values[Key]) => void;
  changes: () => Partial<Values>;
  /** Whether the form still has changes with which it has opened. */
  isRestored: () => boolean;
  /** Whether saving would replace a value from elsewhere that has arrived since the user began to change that field. */
  isOutdated: () => boolean;
  /** Notes that the user has seen the present values. */
  markSeen: () => void;
  /** Drops these changes, but not what the user has typed since they were sent. */
  markSaved: (saved: Partial<Values>) => void;
  discard: () => void;
}

/** The changes of each form by its id, and the values that they replace, for one user. */
let kept = { uid: "", forms: new Map<string, object>(), originals: new Map<string, object>() };

/** `id` names the form and what it is about, such as a room. `initial` returns the values without any change. */
export function createForm<Values extends object>(
  state: State,
  id: string,
  initial: () => Values,
): FormModel<Values> {
  const uid = untrack(() => state.me?.uid ?? "");
  if (kept.uid !== uid) kept = { uid, forms: new Map(), originals: new Map() };
  const { forms, originals } = kept;
  const [changes, setChanges] = createSignal<Partial<Values>>(forms.get(id) ?? {});
  const [isRestored, setRestored] = createSignal(forms.has(id));
  /** Stores the `edited` fields that differ from `base`. */
  const keepDifferent = (edited: Partial<Values>, base: Partial<Values>) => {
    const different = Object.entries(edited).filter(
      ([key, value]) => !isSame(value, base[key as keyof Values]),
    );
    const next = Object.fromEntries(different) as Partial<Values>;
    setChanges(() => next);
    if (different.length > 0) forms.set(id, next);
    else {
      forms.delete(id);
      setRestored(false);
    }
  };
  return {
    values: () => ({ ...initial(), ...changes() }),
    set: (key, value) => {
      if (!(key in changes())) originals.set(id, { ...originals.get(id), [key]: initial()[key] });
      keepDifferent({ ...changes(), [key]: value }, initial());
    },
    changes,
    isRestored,
    isOutdated: () => {
      const original: Partial<Values> = originals.get(id) ?? {};
      const keys = Object.keys(changes()) as (keyof Values)[];
      return keys.some((key) => ![original[key], changes()[key]].some((one) => isSame(one, initial()[key])));
    },
    markSeen: () => originals.set(id, { ...initial() }),
    markSaved: (saved) => {
      originals.set(id, { ...originals.get(id), ...saved });
      keepDifferent(changes(), saved);
    },
    discard: () => keepDifferent({}, {}),
  };
}

function isSame(one: unknown, other: unknown): boolean {
  return JSON.stringify(one) === JSON.stringify(other);
}

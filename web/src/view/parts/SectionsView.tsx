/**
 * A large dialog with a list of sections, as Administration and Settings have. On a phone it fills the screen. In a
 * low window it scrolls as a whole, because a fixed title and list would leave no room for the section.
 */
import { Index, type JSX } from "solid-js";
import type { Overlay } from "../../machine/model/state";
import { setOverlay } from "../../machine/panels/ui";
import { useChat } from "../context";
import { useClose } from "./accountParts";
import { Close } from "./icons";
import { Modal } from "./Modal";

export interface Section {
  title: string;
  overlay: Overlay;
  isShown: boolean;
}

export function SectionsView(props: {
  title: string;
  sections: Section[];
  class: string;
  children: JSX.Element;
}): JSX.Element {
  const { run } = useChat();
  const close = useClose();
  const shown = () => props.sections.find((section) => section.isShown)?.title ?? "";
  return (
    <Modal
      label={`${props.title}: ${shown()}`}
      class={`h-[46rem] max-sm:h-(--below-top-bars) max-sm:max-h-none max-sm:w-screen max-sm:max-w-none max-sm:rounded-none max-sm:border-0 ${props.class}`}
    >
      <div class="flex h-full flex-col low:h-auto low:min-h-full">
        <div class="flex items-center border-b border-line py-2 pr-2 pl-5 low:py-0.5">
          <h2 class="flex-1 font-semibold">{props.title}</h2>
          <button class="icon-button" aria-label="Close" onClick={close}>
            <Close class="size-4.5" />
          </button>
        </div>
        <div class="flex min-h-0 flex-1 max-md:flex-col max-md:overflow-y-auto">
          <nav
            aria-label={props.title}
            class="flex flex-none gap-0.5 border-line bg-shade p-2 max-md:flex-wrap max-md:border-b md:w-52 md:flex-col md:overflow-y-auto md:border-r very-low:py-1"
          >
            <Index each={props.sections}>
              {(section) => (
                <button
                  // Screen readers announce a dialog when a control in it gets the focus, but may ignore a heading.
                  autofocus={section().isShown}
                  aria-current={section().isShown ? "page" : undefined}
                  class={`flex-none rounded-lg px-2.5 py-2 text-left text-sm pointer-coarse:min-h-11 very-low:px-1.5 very-low:py-1 very-low:text-xs ${section().isShown ? "bg-accent-soft font-semibold text-accent" : "hover:bg-hover"}`}
                  onClick={() => run(setOverlay, { ...section().overlay })}
                >
                  {section().title}
                </button>
              )}
            </Index>
          </nav>
          <div class="min-w-0 flex-1 p-5 max-sm:p-4 md:overflow-y-auto very-low:py-2">{props.children}</div>
        </div>
      </div>
    </Modal>
  );
}

/** The icons for files. */
import type { JSX } from "solid-js";
import { kindOfName } from "../../text/fileNames";
import { pathIcon } from "../parts/icons";

export const Paperclip = pathIcon(
  "M19.5 11.5l-7.4 7.4a4.7 4.7 0 0 1-6.7-6.7l7.8-7.8a3.2 3.2 0 0 1 4.5 4.5l-7.7 7.7a1.6 1.6 0 0 1-2.3-2.3l7-7",
);
const Sheet = pathIcon("M13.5 3H7a2 2 0 0 0-2 2v14a2 2 0 0 0 2 2h10a2 2 0 0 0 2-2V8.5zM13.5 3v5.5H19");
export const Download = pathIcon("M12 4v11M7.5 10.5L12 15l4.5-4.5M5 19.5h14");

const Film = pathIcon("M5 5h14a2 2 0 0 1 2 2v10a2 2 0 0 1-2 2H5a2 2 0 0 1-2-2V7a2 2 0 0 1 2-2M10 9l5 3-5 3z");
const Note = pathIcon(
  "M9 17.5V6l10-2v11.5M9 17.5a2.5 2.5 0 1 1-5 0 2.5 2.5 0 0 1 5 0M19 15.5a2.5 2.5 0 1 1-5 0 2.5 2.5 0 0 1 5 0",
);
const BY_KIND = { video: Film, audio: Note, image: Sheet, text: Sheet, other: Sheet };

export function FileIcon(props: { name: string }): JSX.Element {
  return <>{BY_KIND[kindOfName(props.name)]({ class: "size-6 flex-none text-muted" })}</>;
}

/** The web app's icons. They are decorative: the text or label next to them carries the meaning. */
import type { JSX } from "solid-js";
import { isDirect, isPrivate } from "../../machine/model/state";

export function Icon(props: { children: JSX.Element; class?: string | undefined }): JSX.Element {
  return (
    <svg
      viewBox="0 0 24 24"
      fill="none"
      stroke="currentColor"
      stroke-width="1.8"
      stroke-linecap="round"
      stroke-linejoin="round"
      aria-hidden="true"
      class={props.class ?? "size-5"}
    >
      {props.children}
    </svg>
  );
}

export interface IconProps {
  class?: string;
}

/** Returns an icon that consists of one SVG path. */
export function pathIcon(path: string): (props: IconProps) => JSX.Element {
  return (props) => (
    <Icon class={props.class}>
      <path d={path} />
    </Icon>
  );
}

/** The sign before a room's name: a lock for a private room, `@` for a direct conversation, and `#` for other rooms. */
export const RoomSign = (props: { room: string }) => (
  <>
    {isPrivate(props.room) ? (
      <Icon class="mr-0.5 inline size-[0.95em] align-[-0.1em]">
        <path d="M5 11h14v9H5zM8 11V8a4 4 0 0 1 8 0v3" />
      </Icon>
    ) : isDirect(props.room) ? (
      "@"
    ) : (
      "#"
    )}
  </>
);

export const Logo = (props: IconProps) => (
  <svg viewBox="0 0 32 32" aria-hidden="true" class={props.class ?? "size-7"}>
    <path
      class="fill-accent"
      d="M6 4h20a4 4 0 0 1 4 4v12a4 4 0 0 1-4 4H14l-7 5.2A.6.6 0 0 1 6 28.7V24a4 4 0 0 1-4-4V8a4 4 0 0 1 4-4z"
    />
    <g class="fill-accent-ink">
      <circle cx="10" cy="14" r="2.2" />
      <circle cx="16" cy="14" r="2.2" />
      <circle cx="22" cy="14" r="2.2" />
    </g>
  </svg>
);
export const Menu = pathIcon("M4 7h16M4 12h16M4 17h16");
export const People = (p: IconProps) => (
  <Icon class={p.class}>
    <circle cx="9" cy="8" r="3.2" />
    <path d="M3 19c.6-3.2 3-5 6-5s5.4 1.8 6 5M16 5.2a3 3 0 0 1 0 5.6M18 14.3c1.7.8 2.7 2.5 3 4.7" />
  </Icon>
);
export const Close = pathIcon("M6 6l12 12M18 6L6 18");
export const Plus = pathIcon("M12 5v14M5 12h14");
export const Send = pathIcon("M5 12h13M12.5 5.5L19 12l-6.5 6.5");
export const Reply = pathIcon("M10 6L4 12l6 6M4 12h9a7 7 0 0 1 7 7");
export const Smile = (p: IconProps) => (
  <Icon class={p.class}>
    <circle cx="12" cy="12" r="8.5" />
    <path d="M8.5 14.5a4.2 4.2 0 0 0 7 0M9 9.5v.01M15 9.5v.01" />
  </Icon>
);
export const Magnifier = (p: IconProps) => (
  <Icon class={p.class}>
    <circle cx="11" cy="11" r="6.5" />
    <path d="M16 16l4.5 4.5" />
  </Icon>
);
export const Pin = pathIcon("M9 4h6l-.7 6 3.2 4h-11l3.2-4zM12 14v6");
export const At = pathIcon(
  "M15.5 12a3.5 3.5 0 1 1-7 0 3.5 3.5 0 0 1 7 0v1.2a2.5 2.5 0 0 0 5 0V12a8.5 8.5 0 1 0-3.5 6.9",
);
export const Sliders = pathIcon(
  "M4 7h9m4 0h3M4 17h3m4 0h9M17 7a2 2 0 1 1-4 0 2 2 0 0 1 4 0M11 17a2 2 0 1 1-4 0 2 2 0 0 1 4 0",
);
export const Check = pathIcon("M5 12.5l4.5 4.5L19 7.5");
export const Clock = (p: IconProps) => (
  <Icon class={p.class}>
    <circle cx="12" cy="12" r="8" />
    <path d="M12 8v4l3 2" />
  </Icon>
);
export const Down = pathIcon("M12 5v14M6 13l6 6 6-6");
export const Pencil = pathIcon("M4 20l1-4L16 5l3 3L8 19zM14 7l3 3");
export const Copy = (p: IconProps) => (
  <Icon class={p.class}>
    <rect x="9" y="9" width="11" height="11" rx="2" />
    <path d="M5 15H4V6a2 2 0 0 1 2-2h9v1" />
  </Icon>
);
export const Up = pathIcon("M12 19V5M6 11l6-6 6 6");
export const Warning = pathIcon("M12 4L2.8 19.5h18.4zM12 10v4.5M12 17v.01");
export const Bubble = pathIcon(
  "M6 5h12a2 2 0 0 1 2 2v8a2 2 0 0 1-2 2h-7l-4 3v-3H6a2 2 0 0 1-2-2V7a2 2 0 0 1 2-2M8 9.5h8M8 13h5",
);
export const Person = pathIcon(
  "M15.5 8a3.5 3.5 0 1 1-7 0 3.5 3.5 0 0 1 7 0M5 20c.7-3.6 3.5-5.5 7-5.5s6.3 1.9 7 5.5",
);
export const Bookmark = pathIcon("M7 4h10v16l-5-4-5 4z");
export const Filter = pathIcon("M4 7h16M7 12h10M10 17h4");
export const Chevron = pathIcon("M7 10l5 5 5-5");

/** The styles of the buttons in dialogs and forms. */

export const MAIN_BUTTON =
  "rounded-lg bg-accent px-4 py-2 font-semibold text-accent-ink hover:opacity-90 disabled:opacity-60 pointer-coarse:min-h-11";

/** The style of buttons for actions that cannot be undone or that take away somebody's access. */
export const WARNING_BUTTON =
  "rounded-lg bg-bad-soft px-4 py-2 font-semibold text-bad hover:opacity-90 disabled:opacity-60 pointer-coarse:min-h-11";

export const QUIET_BUTTON =
  "rounded-lg border border-line-strong px-4 py-2 font-semibold hover:bg-hover pointer-coarse:min-h-11";

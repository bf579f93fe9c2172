/**
 * Copies text. `navigator.clipboard` does not exist if another machine serves the web app over plain http, so the
 * fallback is `document.execCommand`.
 */

export async function copyText(text: string): Promise<boolean> {
  // There must be no `await` before this line, because the fallback works only shortly after a click or a key press.
  if (!("clipboard" in navigator)) return copyBySelection(text);
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    return copyBySelection(text);
  }
}

function copyBySelection(text: string): boolean {
  const focused = document.activeElement;
  const area = document.createElement("textarea");
  area.value = text;
  area.readOnly = true;
  area.setAttribute("aria-hidden", "true");
  area.style.position = "fixed";
  area.style.opacity = "0";
  // While a modal dialog is open, the browser selects text only inside the dialog, so the text area must be a child of
  // the dialog.
  (focused?.closest("dialog") ?? document.body).append(area);
  area.select();
  let done = false;
  try {
    done = document.execCommand("copy");
  } catch {
    done = false;
  }
  area.remove();
  if (focused instanceof HTMLElement) focused.focus({ preventScroll: true });
  return done;
}

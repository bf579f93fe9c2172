/** Opens and closes the web app's panels and dialogs, and removes old toasts. */
import { refreshRooms } from "../model/roomListAge";
import { refreshDirectory } from "../session/directory";
import { closePanel, type Overlay, type Panel } from "../model/state";
import type { UpdateContext } from "../model/updateContext";

export function toggleDrawer(context: UpdateContext, which: "none" | "rooms" | "people"): void {
  context.state.drawer = context.state.drawer === which ? "none" : which;
  if (context.state.drawer === "people") closePanel(context.state);
  if (context.state.drawer === "rooms") refreshRooms(context);
}

export function setOverlay(context: UpdateContext, overlay: Overlay): void {
  context.state.overlay = overlay;
  if (overlay.kind === "switcher" || overlay.kind === "join_room") refreshRooms(context);
  if (overlay.kind === "switcher" || overlay.kind === "conversation") refreshDirectory(context);
  if (overlay.kind !== "none") context.state.drawer = "none";
}

/** Returns the overlay that appears when the open one closes. */
export function overlayBelow({ overlay }: { overlay: Overlay }): Overlay {
  return ("back" in overlay && overlay.back) || { kind: "none" };
}

/** Shows a list, such as the pins or the mentions, beside the room, or closes the panel. */
export function setPanel({ state }: UpdateContext, panel: Exclude<Panel, "thread">): void {
  closePanel(state);
  state.panel = panel;
  if (panel === "none") return;
  state.drawer = "none";
  if (state.overlay.kind === "search") state.overlay = { kind: "none" };
}

export function onPartLoadFailed(context: UpdateContext): void {
  closePanel(context.state);
  context.state.overlay = { kind: "none" };
  const isUp = context.state.connection.phase === "up";
  const advice = isUp ? "The web app may be out of date: reload it." : "Is there a connection?";
  context.showToast(`This part of the app could not be loaded. ${advice}`, "warn");
}

export function requestCopy(context: UpdateContext, text: string): void {
  context.addEffect({ type: "copy", text });
}

export function onCopied(context: UpdateContext, done: boolean): void {
  if (done) context.showToast("Copied.");
  else context.showToast("The browser has blocked copying. Select the text and copy it yourself.", "warn");
}

export function closeToast({ state }: UpdateContext, id: number): void {
  state.toasts = state.toasts.filter((toast) => toast.id !== id);
}

export function undoToast(context: UpdateContext, id: number): void {
  const undo = context.state.toasts.find((toast) => toast.id === id)?.undo;
  closeToast(context, id);
  undo?.(context);
}

export function expireToasts(context: UpdateContext): void {
  const { state } = context;
  if (state.toasts.some((toast) => toast.until <= context.now)) {
    state.toasts = state.toasts.filter((toast) => toast.until > context.now);
  }
}

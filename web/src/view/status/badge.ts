/** Shows an unread badge on the tab's icon and on the installed app's icon. */

/** Returns the icon with the number of mentions and direct messages. Above 9 it shows "9+", for lack of space. */
function badgeIcon(unseenCount: number): string {
  const number = unseenCount > 9 ? "9+" : `${unseenCount}`;
  const svg = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 32 32"><path fill="#4f5bd5" d="M6 4h20a4 4 0 0 1 4 4v12a4 4 0 0 1-4 4H14l-7 5.2A.6.6 0 0 1 6 28.7V24a4 4 0 0 1-4-4V8a4 4 0 0 1 4-4z"/><circle cx="20" cy="12" r="12" fill="#d92d20"/><text x="20" y="18" fill="#fff" font-family="sans-serif" font-weight="700" font-size="17" text-anchor="middle">${number}</text></svg>`;
  return `data:image/svg+xml,${encodeURIComponent(svg)}`;
}

interface BadgeNavigator {
  setAppBadge?: (count: number) => Promise<void>;
  clearAppBadge?: () => Promise<void>;
}

/** The URL of the icon without a badge. */
let plainIcon: string | undefined;

/** Shows the number of mentions and direct messages, or a dot if there are only other unread messages. */
export function showUnreadBadge(unseenCount: number, unread: boolean): void {
  const icon = document.querySelector<HTMLLinkElement>('link[rel="icon"]');
  plainIcon ??= icon?.getAttribute("href") ?? "";
  const wanted =
    unseenCount > 0
      ? badgeIcon(unseenCount)
      : unread
        ? plainIcon.replace("favicon", "favicon-unread")
        : plainIcon;
  // Sets the icon only if it differs, because every change makes the browser fetch it again.
  if (icon && icon.getAttribute("href") !== wanted) icon.setAttribute("href", wanted);
}

/** Shows the number of mentions and direct messages on the installed app's icon. */
export function showAppBadge(unseenCount: number): void {
  const badging: BadgeNavigator = navigator;
  const badged = unseenCount > 0 ? badging.setAppBadge?.(unseenCount) : badging.clearAppBadge?.();
  badged?.catch(() => undefined);
}

/**
 * Gives the installed app the team's name. The bridge writes the name from the manifest's address into the manifest.
 * The link has `crossorigin="use-credentials"`, without which browsers leave out a proxy's password and cookies.
 */
export function showAppName(name: string | null): void {
  const link = document.querySelector('link[rel="manifest"]');
  const [path] = (link?.getAttribute("href") ?? "").split("?");
  const wanted = name === null ? `${path}` : `${path}?${new URLSearchParams({ name })}`;
  if (link?.getAttribute("href") !== wanted) link?.setAttribute("href", wanted);
}

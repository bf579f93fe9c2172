/** Decides whether the browser is new enough. If it is not, the notice in `index.html` stays on the screen. */

/**
 * The styles need these features, which came last with Chrome 111, Safari 16.4 and Firefox 121, in this order. Those
 * versions also have all that the scripts need. `styles.css` has the same condition, because an older browser may not
 * even parse this script.
 */
export const REQUIRED_CSS = "(color: color-mix(in srgb, red, blue)) and (height: 1lh) and selector(:has(a))";

export function isSupportedBrowser(): boolean {
  return CSS.supports(REQUIRED_CSS);
}

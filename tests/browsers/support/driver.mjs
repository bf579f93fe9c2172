// The interface that hides a browser's protocol from the tour. Debian has no driver that gives Firefox classic
// WebDriver, and its WebKit has no WebDriver BiDi, so each needs an adapter.
// @ts-check

/**
 * @typedef {{ x: number, y: number }} Point A position in the viewport, in CSS pixels.
 * @typedef {"ArrowUp" | "Control" | "Enter" | "Escape" | "Shift" | "f" | "k" | "u"} Key
 *
 * @typedef {object} Driver One tab of a browser. The web app gets its input as trusted events.
 * @property {(url: string) => Promise<unknown>} open
 * @property {<T>(script: (...args: any[]) => T, ...args: unknown[]) => Promise<Awaited<T>>} evaluate Runs a function
 *   in the tab. Its arguments and its result must be JSON.
 * @property {(point: Point) => Promise<unknown>} move_mouse
 * @property {(point: Point) => Promise<unknown>} click
 * @property {(text: string) => Promise<unknown>} type
 * @property {(...keys: Key[]) => Promise<unknown>} press Holds the keys down together, and releases them.
 * @property {(selector: string, path: string) => Promise<unknown>} choose_file Fills a file input.
 * @property {(size: { width: number, height: number }) => Promise<unknown>} resize
 * @property {() => Promise<Uint8Array>} screenshot Returns a PNG.
 *
 * @typedef {object} Surroundings
 * @property {string} folder A temporary folder, which is the browser's home.
 * @property {NodeJS.ProcessEnv} env
 * @property {string} log_file The file for the browser's output.
 * @property {(close: () => unknown) => void} on_end Registers a function for the end of the test. The last runs first.
 */

/** The deadline of every wait. It is long because the tour runs beside compilers and other tests. */
export const DEADLINE_MS = 90_000;

// Delays everything between a page and its server. On loopback an answer nearly always arrives before the test looks, so
// a test that does not wait for it fails only rarely, on a busy machine. With a lag it fails often.

/** Makes the pages of `browser` send and receive late. Each page draws its own lag, of at most `most_ms`. */
export function add_lag(browser, most_ms) {
  const new_context = browser.newContext.bind(browser);
  browser.newContext = async (options) => {
    const context = await new_context(options);
    await context.addInitScript(delay_connections, most_ms);
    // Delays the parts of the web app that load on demand. The page may have closed by then.
    const load_late = (route) => setTimeout(() => route.fallback().catch(() => {}), Math.random() * most_ms);
    await context.route("**/assets/*.js", load_late);
    return context;
  };
  return browser;
}

/** Runs in the page. Timers of equal length fire in the order in which they were set, so frames keep their order. */
function delay_connections(most_ms) {
  const lag_ms = Math.random() * most_ms;
  const { setTimeout, fetch, WebSocket } = window;
  const pause = () => new Promise((resolve) => setTimeout(resolve, lag_ms));
  window.fetch = async (address, options) => {
    // A request with `keepalive` must leave at once, because it is meant to outlive the page.
    if (!options?.keepalive) await pause();
    const response = await fetch(address, options);
    await pause();
    return response;
  };
  for (const name of ["onopen", "onmessage", "onerror", "onclose"]) {
    const { set } = Object.getOwnPropertyDescriptor(WebSocket.prototype, name);
    const handlers = new WeakMap();
    Object.defineProperty(WebSocket.prototype, name, {
      set(handler) {
        handlers.set(this, handler);
        set.call(this, (event) => setTimeout(() => handlers.get(this)?.(event), lag_ms));
      },
    });
  }
  for (const name of ["send", "close"]) {
    const method = WebSocket.prototype[name];
    WebSocket.prototype[name] = function (...values) {
      setTimeout(() => this.readyState <= WebSocket.OPEN && method.apply(this, values), lag_ms);
    };
  }
}

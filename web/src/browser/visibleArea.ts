/**
 * Tells the styles which part of the window the user sees. An iPhone's keyboard does not resize the window: it covers
 * the lower part and pushes the upper part off the screen, and neither `dvh` nor a media query notices that.
 */

/** Below these heights, the variants `low:` and `very-low:` of `styles.css` apply. */
const LOW_PX = 480;
const VERY_LOW_PX = 260;

/** Browsers report a scale slightly above 1 after a pinch has ended. */
const UNZOOMED_SCALE_MAX = 1.01;

export interface VisibleArea {
  top: number;
  height: number;
}

/** Returns the part of the window that no keyboard covers. A pinch zoom only magnifies, so it does not count. */
export function visibleArea(): VisibleArea {
  if (!visualViewport || visualViewport.scale > UNZOOMED_SCALE_MAX) return { top: 0, height: innerHeight };
  return { top: visualViewport.offsetTop, height: visualViewport.height };
}

export function followVisibleArea(): void {
  const root = document.documentElement;
  const update = () => {
    const { top, height } = visibleArea();
    // Without a keyboard, the styles' own `100dvh` applies, which follows a resize without the delay of an event.
    const isCovered = root.clientHeight - height > 1;
    root.style.setProperty("--view-top", isCovered ? `${top}px` : "");
    root.style.setProperty("--view-height", isCovered ? `${height}px` : "");
    root.toggleAttribute("data-low", height < LOW_PX);
    root.toggleAttribute("data-very-low", height < VERY_LOW_PX);
  };
  addEventListener("resize", update);
  visualViewport?.addEventListener("resize", update);
  visualViewport?.addEventListener("scroll", update);
  update();
}

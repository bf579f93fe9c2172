/**
 * Converts a text to a QR code: the outline of its dark squares, as an SVG path. The web app loads this file and its
 * library only when it shows a QR code.
 */
import { encode } from "uqr";

/** The empty margin that cameras need, in modules. A module is one small square of a QR code, and one SVG unit wide. */
const MARGIN = 4;

export interface QrCode {
  /** The length of a side in modules, with the margins. */
  size: number;
  /** The dark modules, as the `d` attribute of an SVG `<path>`. */
  path: string;
}

export function qrCode(text: string): QrCode {
  const { data, size } = encode(text, { ecc: "M", border: MARGIN });
  const path = data
    .flatMap((row, y) => row.map((isDark, x) => (isDark ? `M${x} ${y}h1v1h-1z` : "")))
    .join("");
  return { size, path };
}

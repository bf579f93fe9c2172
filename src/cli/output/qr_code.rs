//! Draws a QR code with characters, for standard output.

use std::io::IsTerminal;

use qrcodegen::{QrCode, QrCodeEcc};

/// The light margin in modules, which are the small squares.
const MARGIN: i32 = 2;

/// Returns the lines of a QR code with this text. The characters are the light modules: a terminal is told to show them
/// white on black, and logs are mostly read on a dark ground.
pub(crate) fn draw(text: &str) -> String {
    let Ok(code) = QrCode::encode_text(text, QrCodeEcc::Low) else {
        return String::new();
    };
    let has_colours = std::io::stdout().is_terminal()
        && std::env::var_os("NO_COLOR").is_none_or(|value| value.is_empty());
    let (start, end) = if has_colours {
        ("\x1b[97;40m", "\x1b[0m")
    } else {
        ("", "")
    };
    let modules = -MARGIN..code.size() + MARGIN;
    let line = |y: i32| {
        let cell = |x: i32| match (code.get_module(x, y), code.get_module(x, y + 1)) {
            (false, false) => '█',
            (false, true) => '▀',
            (true, false) => '▄',
            (true, true) => ' ',
        };
        let cells: String = modules.clone().map(cell).collect();
        format!("  {start}{cells}{end}\n")
    };
    modules.clone().step_by(2).map(line).collect()
}

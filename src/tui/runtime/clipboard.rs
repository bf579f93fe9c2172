//! Uses the desktop's clipboard where the terminal cannot: no terminal passes an image on, and Apple's Terminal lets no
//! program copy.

use std::io::{self, Read};
use std::process::{Command, Stdio};
use std::sync::mpsc::sync_channel;
use std::time::Duration;

use data_encoding::HEXUPPER_PERMISSIVE;

use crate::tty::pipe::pipe_into;

/// How long the program that owns the clipboard may take. Keys wait meanwhile, so that Enter cannot overtake the image.
const READ_TIMEOUT: Duration = Duration::from_secs(5);

/// Maximum bytes of an image.
const IMAGE_BYTES_MAX: u64 = 256 << 20;

const MEDIA_TYPES: [&str; 2] = ["image/png", "image/jpeg"];

const NO_IMAGE: &str = "the clipboard has no image; your terminal's own key pastes text";

/// The variable that shows that a desktop is there, and the command that takes a media type.
const READERS: [(&str, &str, &[&str]); 2] = [
    ("WAYLAND_DISPLAY", "wl-paste", &["--no-newline", "--type"]),
    (
        "DISPLAY",
        "xclip",
        &["-selection", "clipboard", "-out", "-target"],
    ),
];

/// Returns the ending of the image's file, and its bytes.
pub(super) fn read_image() -> Result<(&'static str, Vec<u8>), String> {
    if is_at_a_mac() {
        let script = "the clipboard as «class PNGf»";
        let printed = output_of(Command::new("osascript").args(["-e", script]));
        let printed = printed.map_err(|error| format!("osascript: {error}"))?;
        return Ok(("png", decode_applescript_png(&printed).ok_or(NO_IMAGE)?));
    }
    let mut why = if is_behind_ssh() {
        "ssh does not pass the clipboard's images on: copy the file here, then /file PATH"
    } else {
        "no clipboard can be read here: /file PATH attaches a file"
    };
    for (_, program, arguments) in READERS.iter().filter(|(variable, ..)| is_set(variable)) {
        match read_with(program, arguments) {
            Ok(Some(image)) => return Ok(image),
            Ok(None) => return Err(NO_IMAGE.to_owned()),
            Err(error) if error.kind() == io::ErrorKind::NotFound => {
                why =
                    "images from the clipboard need wl-paste or xclip; /file PATH attaches a file";
            }
            Err(error) => return Err(format!("{program}: {error}")),
        }
    }
    Err(why.to_owned())
}

/// Returns whether the user sits at a Mac, and its clipboard has taken the text.
pub(super) fn copy_on_mac(text: &str) -> bool {
    // `pbcopy` takes its input's encoding from the locale.
    is_at_a_mac() && pipe_into(Command::new("pbcopy").env("LC_ALL", "en_US.UTF-8"), text)
}

pub(super) fn is_behind_ssh() -> bool {
    is_set("SSH_CONNECTION")
}

fn is_at_a_mac() -> bool {
    cfg!(target_os = "macos") && !is_behind_ssh()
}

/// AppleScript prints binary data as hexadecimal digits: `«data PNGf89504E47…»`.
fn decode_applescript_png(printed: &[u8]) -> Option<Vec<u8>> {
    let printed = str::from_utf8(printed).ok()?.trim_end();
    let digits = printed.strip_prefix("«data PNGf")?.strip_suffix('»')?;
    HEXUPPER_PERMISSIVE.decode(digits.as_bytes()).ok()
}

pub(super) fn is_set(variable: &str) -> bool {
    std::env::var_os(variable).is_some_and(|value| !value.is_empty())
}

fn read_with(program: &str, arguments: &[&str]) -> io::Result<Option<(&'static str, Vec<u8>)>> {
    for media_type in MEDIA_TYPES {
        let bytes = output_of(Command::new(program).args(arguments).arg(media_type))?;
        // Some owners of the clipboard give their text for any type.
        match image::guess_format(&bytes) {
            Ok(image::ImageFormat::Png) => return Ok(Some(("png", bytes))),
            Ok(image::ImageFormat::Jpeg) => return Ok(Some(("jpg", bytes))),
            Ok(_) | Err(_) => {}
        }
    }
    Ok(None)
}

fn output_of(command: &mut Command) -> io::Result<Vec<u8>> {
    let command = command.stdin(Stdio::null()).stderr(Stdio::null());
    let mut child = command.stdout(Stdio::piped()).spawn()?;
    let output = child.stdout.take().ok_or(io::ErrorKind::BrokenPipe)?;
    let (sender, result) = sync_channel(1);
    // The thread ends when the program does.
    std::thread::spawn(move || {
        let mut bytes = Vec::new();
        let read = output.take(IMAGE_BYTES_MAX + 1).read_to_end(&mut bytes);
        let _ = sender.send(read.map(|_| bytes));
    });
    let bytes = result.recv_timeout(READ_TIMEOUT);
    let _ = child.kill();
    child.wait()?;
    match bytes.map_err(|_| io::Error::other("the clipboard does not answer"))?? {
        bytes if bytes.len() as u64 <= IMAGE_BYTES_MAX => Ok(bytes),
        _ => Err(io::Error::other("the image is too large")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_image_from_applescript_is_read_whole_or_not_at_all() {
        let decode = |printed: &str| decode_applescript_png(printed.as_bytes());
        assert_eq!(decode("«data PNGf89504E470D0A»\n").unwrap(), b"\x89PNG\r\n");
        for printed in ["", "some text\n", "«data PNGf8950", "«data PNGf895»\n"] {
            assert_eq!(decode(printed), None, "{printed}");
        }
    }
}

//! Lists an attached text file. Each of its lines begins with a bar, so that none can pass for anything else.

use chat_client::file_transfer::BytesDone;
use chat_protocol::files::FileLink;
use chat_protocol::text::clean_to_edit;
use encoding_rs::UTF_8;

use super::listing::LINE_OF_TEXT;
use super::{Listing, Reader, Rest};
use crate::cli::connection::file_servers::find_servers;
use crate::cli::connection::requests::find_message;
use crate::cli::process::exit_error::{ExitError, failure};
use crate::cli::settings::shared_options::Person;

/// Each call fetches the whole file, because only that can be checked against its link.
const FILE_BYTES_MAX: u64 = 1 << 20;

/// A log may have some stray bytes. A file is binary if more than one of this many characters is one.
const CHARS_PER_STRAY_BYTE: usize = 10;

impl Reader<'_> {
    /// Lists the file from the position `start` on, which is 0 or the cursor of an earlier listing.
    pub(crate) async fn text_file(
        &mut self,
        person: &Person,
        link: &FileLink,
        start: i64,
    ) -> Result<Listing, ExitError> {
        let (room, message) = find_message(self.script, link.key.message.id()).await?;
        self.check_readable(&message.room)?;
        let size = link.key.file.size;
        if size > FILE_BYTES_MAX {
            return Err(failure(format!(
                "that file has {size} bytes, and only a file of up to {FILE_BYTES_MAX} can be opened; ask for an excerpt"
            )));
        }
        let servers = find_servers(self.script, person).await?;
        let mut bytes = Vec::new();
        let done = BytesDone::default();
        let download = servers.download(link, &mut bytes, &done);
        let downloaded = self.script.stop.run_until_cancelled(download).await;
        downloaded
            .ok_or_else(|| failure("interrupted"))?
            .map_err(failure)?;
        let text = decode(&bytes).ok_or_else(|| {
            failure("that file is binary, and only text in UTF-8 or UTF-16 can be opened")
        })?;
        let rest = usize::try_from(start).ok().and_then(|at| text.get(at..));
        let rest = rest.ok_or_else(|| failure("that cursor is not from this file"))?;
        let (lines, taken) = first_lines(rest, self.bytes_max);

        let mut listing = Listing::default();
        listing.add_heading(&format!("{room} · file of {}: {}", message.from, link.name));
        listing.transcript += &lines;
        listing.rest = (taken < rest.len()).then(|| Rest {
            what: "Later lines".to_owned(),
            cursor: start + taken as i64,
        });
        Ok(listing)
    }
}

/// Returns `None` for a binary file. UTF-16 needs a byte order mark.
fn decode(bytes: &[u8]) -> Option<String> {
    let (text, ..) = UTF_8.decode(bytes);
    let stray_bytes = text.matches(char::REPLACEMENT_CHARACTER).count();
    let is_binary =
        text.contains('\0') || stray_bytes * CHARS_PER_STRAY_BYTE > text.chars().count();
    (!is_binary).then(|| clean_to_edit(&text))
}

/// Returns as many printed lines as fit, and how many bytes of `text` they have. Only a line that is too long alone is cut.
fn first_lines(text: &str, bytes_max: usize) -> (String, usize) {
    let mut printed = String::new();
    let mut taken = 0;
    for line in text.split_inclusive('\n') {
        if taken > 0 && printed.len() + LINE_OF_TEXT.len() + line.len() > bytes_max {
            break;
        }
        let part = &line[..line.floor_char_boundary(bytes_max)];
        printed += &format!("{LINE_OF_TEXT}{}\n", part.trim_end_matches('\n'));
        taken += part.len();
    }
    (printed, taken)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_listing_ends_between_lines_unless_one_line_is_too_long() {
        let printed = "    | one\n    | two\n".to_owned();
        assert_eq!(first_lines("one\ntwo\nthree\n", 20), (printed, 8));
        assert_eq!(first_lines("äää\nb", 5), ("    | ää\n".to_owned(), 4));
    }

    #[test]
    fn text_may_have_a_stray_byte_or_be_utf_16() {
        assert_eq!(
            decode(b"the caf\xe9 is open").unwrap(),
            "the caf\u{fffd} is open"
        );
        assert_eq!(decode(b"\xff\xfeo\0k\0").unwrap(), "ok");
        assert_eq!(decode(b"\x7fELF\x02\0\0"), None);
        assert_eq!(decode(b"\x89\xa7\xf3\x90JFIF"), None);
    }
}

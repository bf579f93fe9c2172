//! The files that the desktop may show. An opener runs some files, such as `.desktop`, `.jar` or `.command`, and may go by
//! the name or by the content. So both have to be those of an image, a PDF, a sound or a video.

/// The number of first bytes that [`has_viewable_content`] needs.
pub(crate) const START_BYTES: u64 = 8;

/// Each kind's endings, and the bytes with which such a file begins.
const KINDS: &[(&str, &[u8])] = &[
    ("pdf", b"%PDF-"),
    ("png", b"\x89PNG\r\n\x1a\n"),
    ("jpg jpeg", b"\xff\xd8\xff"),
    ("gif", b"GIF8"),
    ("webp wav", b"RIFF"),
    ("mp4 m4a mov heic", b"\0\0\0"),
    ("webm mkv", b"\x1a\x45\xdf\xa3"),
    ("mp3", b"ID3"),
    ("ogg opus", b"OggS"),
];

pub(crate) fn has_viewable_name(name: &str) -> bool {
    signature(name).is_some()
}

pub(crate) fn has_viewable_content(name: &str, start: &[u8]) -> bool {
    signature(name).is_some_and(|signature| start.starts_with(signature))
}

fn signature(name: &str) -> Option<&'static [u8]> {
    let (_, ending) = name.rsplit_once('.')?;
    let has_ending = |endings: &str| {
        endings
            .split(' ')
            .any(|known| known.eq_ignore_ascii_case(ending))
    };
    let kind = KINDS.iter().find(|(endings, _)| has_ending(endings));
    kind.map(|(_, signature)| *signature)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_that_could_run_is_not_viewable_under_any_name() {
        assert!(has_viewable_content("Plan.PDF", b"%PDF-1.7"));
        for name in [
            "a.desktop",
            "a.sh",
            "a.jar",
            "a.html",
            "a.svg",
            "a.pdf.exe",
            "a.pdf ",
            "pdf",
        ] {
            assert!(!has_viewable_content(name, b"%PDF-1.7"), "{name}");
        }
        for start in [
            "#!/bin/sh",
            "[Desktop Entry]",
            "\x7fELF",
            "PK\x03\x04",
            "<html>",
            "",
        ] {
            for ending in KINDS.iter().flat_map(|(endings, _)| endings.split(' ')) {
                assert!(!has_viewable_content(
                    &format!("a.{ending}"),
                    start.as_bytes()
                ));
            }
        }
    }
}

//! Finds the cluster's secret: either one that the user provides, or a generated one that all programs of an OS user
//! share.

use std::io::{self, Write};
use std::os::unix::fs::{OpenOptionsExt, PermissionsExt};
use std::path::Path;

use chat_common::private_file;
use chat_common::text_file::{self, DecodeError};
use chat_protocol::cluster_secret::{SECRET_BYTES_MIN, Secret};
use data_encoding::HEXLOWER;

use super::dirs;
use crate::cli::process::exit_error::{ExitError, failure, usage_error};

pub const SECRET_VARIABLE: &str = "CHAT_SECRET_KEY";

/// Takes the secret from `file`, else from `$CHAT_SECRET_KEY`, else uses the generated secret that the OS user's
/// programs share. `far` is the first command line option that points to another machine, such as
/// `--node 10.0.0.5:9001`. If there is such an option, the generated secret is not used, because the other machine does
/// not have it.
///
/// # Errors
/// When the secret is too short, cannot be read or created, or is missing although other machines take part.
pub(crate) fn find(file: Option<&Path>, far: Option<&str>) -> Result<Secret, ExitError> {
    if let Some(path) = file {
        return read("--secret-file", path);
    }
    if let Some(given) = std::env::var_os(SECRET_VARIABLE).filter(|value| !value.is_empty()) {
        let variable = format!("${SECRET_VARIABLE}");
        return parse(given.as_encoded_bytes(), &variable).map_err(usage_error);
    }
    match far {
        Some(address) => Err(usage_error(format!(
            "{address} is not on this machine, so the cluster needs a secret: set ${SECRET_VARIABLE} \
             or --secret-file, the same on all machines"
        ))),
        None => shared_secret(),
    }
}

/// Finds the secret in `file`, in `$CHAT_SECRET_KEY`, or in the file that the OS user's programs share. Returns `None`
/// if there is none.
///
/// # Errors
/// When the secret is too short or cannot be read.
pub(crate) fn find_existing(file: Option<&Path>) -> Result<Option<Secret>, ExitError> {
    let is_given =
        file.is_some() || std::env::var_os(SECRET_VARIABLE).is_some_and(|v| !v.is_empty());
    let is_generated = || dirs::data_dir().is_ok_and(|data| data.join("secret").exists());
    if is_given || is_generated() {
        find(file, None).map(Some)
    } else {
        Ok(None)
    }
}

/// Returns the fingerprint of the secret in a file, if it has one.
pub(crate) fn fingerprint_of_file(path: &Path) -> Option<String> {
    let secret = parse(&std::fs::read(path).ok()?, &path.display().to_string());
    Some(secret.ok()?.fingerprint())
}

/// Warns if `chat restore` has left another secret in the node's data folder than the one with which the node starts.
pub(crate) fn warn_if_restored_with_another(data: &Path, used: &Secret) {
    let file = data.join("secret");
    let restored = std::fs::read(&file)
        .ok()
        .and_then(|bytes| Secret::new(&bytes));
    if restored.is_some_and(|restored| restored.fingerprint() != used.fingerprint()) {
        let file = file.display();
        tracing::warn!(
            "this node starts with a different secret than its backup had, so everybody is signed out and the webhook URLs stop working. To keep them, start it with --secret-file {file}, or for `chat up` copy that file over \
             ~/.local/share/chat/secret; if the change is wanted, remove that file"
        );
    }
}

/// Returns the name under which a restore keeps the secret that it replaces.
pub(crate) fn before_restore(file: &Path) -> std::path::PathBuf {
    file.with_extension(format!(
        "before-restore-{}",
        jiff::Timestamp::now().as_second()
    ))
}

/// Writes a secret into a new file, which only its owner may read.
pub(crate) fn write_new(path: &Path, secret: &[u8]) -> Result<(), ExitError> {
    let written = std::fs::OpenOptions::new()
        .write(true)
        .create_new(true)
        .mode(0o600)
        .open(path)
        .and_then(|mut file| {
            file.write_all(secret)?;
            file.sync_all()
        });
    written.map_err(|error| failure(format!("{}: {error}", path.display())))
}

/// Reads the secret that the cluster had before a rotation.
///
/// # Errors
/// When the secret is too short or cannot be read.
pub(crate) fn read_former(path: &Path) -> Result<Secret, ExitError> {
    read("--former-secret-file", path)
}

fn read(option: &str, path: &Path) -> Result<Secret, ExitError> {
    let place = format!("{option} {}", path.display());
    let bytes = std::fs::read(path)
        .map_err(|error| usage_error(format!("{place}: cannot be read: {error}")))?;
    let secret = parse(&bytes, &place).map_err(usage_error)?;
    warn_if_others_may_read(path);
    Ok(secret)
}

/// Parses a secret. For text, neither the encoding (UTF-8, or UTF-16 with a byte order mark) nor the line ending affects
/// the result. All other content is used byte for byte.
///
/// A file must give the same secret in every version, or an error. With another secret, a node would sign everybody out.
fn parse(bytes: &[u8], place: &str) -> Result<Secret, String> {
    let is_typed = |text: &str| !text.contains(|c: char| c.is_control() && !c.is_whitespace());
    let is_typed_in_utf16 = || {
        text_file::unmarked_utf16(bytes)
            .and_then(|utf16| utf16.decode_without_bom_handling_and_without_replacement(bytes))
            .is_some_and(|text| is_typed(&text))
    };
    let content = match text_file::decode(bytes) {
        Ok(text) if is_typed(&text) => text.into_bytes(),
        // Only this text is the same secret in UTF-8. For other content, the error's advice would change the secret.
        Err(error @ DecodeError::UnmarkedUtf16) if is_typed_in_utf16() => {
            return Err(format!("{place}: {error}"));
        }
        Ok(_) | Err(_) => bytes.to_vec(),
    };
    if has_stray_bytes(&content) {
        tracing::warn!(
            "{place} has invisible characters or others beyond ASCII, and their bytes are part of the secret: \
             copy it unchanged to the other machines, and do not save it again in an editor"
        );
    }
    Secret::new(&content).ok_or_else(|| {
        let has = content.trim_ascii().len();
        format!(
            "{place}: a secret needs at least {SECRET_BYTES_MIN} bytes, and this one has {has}; \
             `openssl rand -hex 32` generates one"
        )
    })
}

/// Returns whether a secret looks like plain text to people, but is not. Most bytes of a random secret are not plain.
fn has_stray_bytes(secret: &[u8]) -> bool {
    let is_plain = |byte: &&u8| byte.is_ascii_graphic() || byte.is_ascii_whitespace();
    let plain = secret.iter().filter(is_plain).count();
    let nonzero = secret.iter().filter(|byte| **byte != 0).count();
    plain < secret.len() && 4 * plain > 3 * nonzero
}

fn warn_if_others_may_read(path: &Path) {
    let mode = std::fs::metadata(path).map_or(0, |file| file.permissions().mode());
    if mode & 0o077 != 0 {
        let path = path.display();
        tracing::warn!("other users may read the secret: chmod 600 {path}");
    }
}

/// Returns the secret from the file beside the nodes' data folders, and creates the file if it is missing.
fn shared_secret() -> Result<Secret, ExitError> {
    let path = dirs::data_dir()
        .map_err(|_| {
            usage_error(format!(
                "there is no home folder to keep the cluster's secret in: set ${SECRET_VARIABLE}; \
                 `openssl rand -hex 32` generates one"
            ))
        })?
        .join("secret");
    let bytes = match std::fs::read(&path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => random_secret()
            .and_then(|new| private_file::create_or_read(&path, &new))
            .map(String::into_bytes),
        read => read,
    };
    let bytes = bytes.map_err(|error| {
        failure(format!(
            "the secret {} cannot be read or created: {error}; set ${SECRET_VARIABLE} instead",
            path.display()
        ))
    })?;
    parse(&bytes, &path.display().to_string()).map_err(failure)
}

/// Returns 32 random bytes in hexadecimal.
fn random_secret() -> io::Result<String> {
    let mut bytes = [0u8; 32];
    getrandom::fill(&mut bytes).map_err(io::Error::other)?;
    Ok(HEXLOWER.encode(&bytes) + "\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEXT: &str = "3TJyMFMsVEZOBdrZwuboXZmklf8un2UrdFbZ69NDlT4=";

    fn utf16_le(text: &str) -> Vec<u8> {
        text.encode_utf16().flat_map(u16::to_le_bytes).collect()
    }

    fn utf16_be(text: &str) -> Vec<u8> {
        text.encode_utf16().flat_map(u16::to_be_bytes).collect()
    }

    #[test]
    fn a_text_gives_the_same_secret_however_it_was_saved() {
        let two_lines = format!("{TEXT}\n{TEXT}");
        let umlaut = format!("{TEXT}ü");
        for (saved, expected) in [
            (TEXT.into(), TEXT),
            (format!("\n {TEXT} \n\n").into(), TEXT),
            (format!("{TEXT}\r").into(), TEXT),
            (format!("\u{feff}{TEXT}\r\n").into(), TEXT),
            (utf16_le(&format!("\u{feff}{TEXT}\r\n")), TEXT),
            (utf16_be(&format!("\u{feff}{TEXT}")), TEXT),
            (utf16_le(&format!("\u{feff}\u{feff}{TEXT}")), TEXT),
            (utf16_le(&format!("\u{feff}{umlaut}")), umlaut.as_str()),
            (
                format!("{TEXT}\r\n\u{feff}{TEXT}\r\n").into(),
                two_lines.as_str(),
            ),
        ] {
            let expected = Secret::new(expected.as_bytes()).unwrap();
            assert!(parse(&saved, "") == Ok(expected), "{saved:?}");
        }
    }

    #[test]
    fn stray_bytes_stay_part_of_a_secret_and_cause_a_warning() {
        let marked = format!("\u{feff}{TEXT}");
        let utf32 =
            |text: &str| Vec::from_iter(text.chars().flat_map(|c| u32::from(c).to_le_bytes()));
        for saved in [
            format!("{TEXT}\u{a0}").into_bytes(),
            format!("{TEXT}\0").into_bytes(),
            format!("{marked}\r\n\x1a").into_bytes(),
            format!("\u{200b}{TEXT}").into_bytes(),
            [TEXT.as_bytes(), b"\xfc"].concat(),
            [utf16_le(&marked), vec![b'\n']].concat(),
            [utf16_le(TEXT), vec![b'\n']].concat(),
            utf16_le(&format!("{TEXT}\0")),
            utf32(&marked),
            utf32(TEXT),
        ] {
            assert!(parse(&saved, "").ok() == Secret::new(&saved), "{saved:?}");
            assert!(has_stray_bytes(&saved), "{saved:?}");
        }
        let marked_twice = format!("\u{feff}{marked}");
        assert!(parse(marked_twice.as_bytes(), "").ok() == Secret::new(marked.as_bytes()));
        assert!(!has_stray_bytes(format!("{TEXT}\n").as_bytes()));
    }

    #[test]
    fn a_random_secret_is_used_unchanged() {
        for number in 0..1000_u32 {
            let random = *blake3::hash(&number.to_le_bytes()).as_bytes();
            assert!(parse(&random, "").ok() == Secret::new(&random), "{number}");
            assert!(!has_stray_bytes(&random), "{number}");
        }
    }

    #[test]
    fn a_secret_in_utf16_without_a_mark_is_refused() {
        for saved in [
            utf16_le(TEXT),
            utf16_be(TEXT),
            utf16_le(&format!("ü{TEXT}\r\n")),
        ] {
            assert_eq!(
                parse(&saved, "--secret-file s").unwrap_err(),
                "--secret-file s: it looks like UTF-16 without a byte order mark: save the file as UTF-8"
            );
        }
    }

    #[test]
    fn a_short_secret_is_refused() {
        let short = parse(b"short\n", "--secret-file s").unwrap_err();
        assert!(
            short.starts_with(
                "--secret-file s: a secret needs at least 32 bytes, and this one has 5"
            )
        );
    }
}

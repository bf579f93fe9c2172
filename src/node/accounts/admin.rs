//! The administrator's token: a file in the data folder that only the person who runs the node can
//! read. A client that sends the file's content becomes an administrator.

use std::fs;
use std::io;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::time::Duration;

use chat_common::private_file;
use data_encoding::HEXLOWER;

/// The name of the file with the administrator's token, in the node's data folder.
pub const FILE_NAME: &str = "admin-token";

/// The file beside it with the fingerprint of the secret that the node had at its last start. A second line has that of
/// the secret before.
const FINGERPRINT_FILE: &str = "admin-token-for";

const TOKEN_BYTES: usize = 32;

/// The administrator's token as text. The node compares it in constant time and never prints or logs it.
pub struct AdminToken(String);

/// Replaces the token if the cluster's secret has changed, because whoever knew that may know the token too.
pub(crate) fn end_with_former_secret(folder: &Path, fingerprint: &str) {
    let path = folder.join(FINGERPRINT_FILE);
    let text = fs::read_to_string(&path).unwrap_or_default();
    let before = text.lines().next().unwrap_or_default();
    if before != fingerprint && (before.is_empty() || AdminToken::make(folder).is_ok()) {
        // A node must start on a full disk, and the next start tries again.
        let _ = private_file::replace(&path, &format!("{fingerprint}\n{before}"));
    }
}

/// Returns how long ago the node first started with its secret, if it is known to have had another before.
pub(crate) fn since_secret_changed(folder: &Path) -> Option<Duration> {
    let path = folder.join(FINGERPRINT_FILE);
    fs::read_to_string(&path).ok()?.lines().nth(1)?;
    let written = fs::metadata(path).ok()?.modified().ok()?;
    Some(written.elapsed().unwrap_or_default())
}

impl AdminToken {
    /// Reads the token from the node's data folder, or creates one.
    ///
    /// # Errors
    /// When the file cannot be read or written.
    pub fn load_or_make(folder: &Path) -> io::Result<AdminToken> {
        let path = folder.join(FILE_NAME);
        match fs::read_to_string(&path) {
            Ok(text) if text.trim().len() >= TOKEN_BYTES => {
                fs::set_permissions(&path, fs::Permissions::from_mode(0o600))?;
                Ok(AdminToken(text.trim().to_owned()))
            }
            Ok(_) => AdminToken::make(folder),
            Err(error) if error.kind() == io::ErrorKind::NotFound => AdminToken::make(folder),
            Err(error) => Err(error),
        }
    }

    /// Returns whether the given text is the administrator's token.
    pub fn is(&self, said: &str) -> bool {
        // Compares hashes, so that the duration of the comparison does not reveal where the texts
        // differ.
        blake3::hash(said.as_bytes()) == blake3::hash(self.0.as_bytes())
    }

    /// Creates a token and its file.
    fn make(folder: &Path) -> io::Result<AdminToken> {
        let mut bytes = [0u8; TOKEN_BYTES];
        getrandom::fill(&mut bytes).map_err(io::Error::other)?;
        let token = HEXLOWER.encode(&bytes);
        private_file::replace_as_only_writer(&folder.join(FILE_NAME), &format!("{token}\n"))?;
        Ok(AdminToken(token))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_administrator_token_is_kept_and_readable_only_by_its_owner() {
        let folder = tempfile::tempdir().unwrap();
        let first = AdminToken::load_or_make(folder.path()).unwrap();
        let again = AdminToken::load_or_make(folder.path()).unwrap();
        assert!(again.is(&first.0) && !again.is("") && !again.is("x"));
        let file = fs::metadata(folder.path().join(FILE_NAME)).unwrap();
        assert_eq!(file.permissions().mode() & 0o777, 0o600);
    }
}

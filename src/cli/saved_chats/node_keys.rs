//! The file with the TLS keys of the nodes to which the OS user's programs have connected. Programs compare a node's
//! key with this file at each connection, as `ssh` does.

use std::io;

use chat_client::KnownKeys;
use chat_common::{private_file, text_file};

use crate::cli::settings::dirs;

/// The file's name in the state folder.
const FILE_NAME: &str = "known_keys";

/// Passes the known keys to `change`, and writes the file if `change` has changed the keys.
///
/// # Errors
/// If the file cannot be read or written. A missing home folder is no error, but the keys are then not saved.
pub(crate) fn change(change: &mut dyn FnMut(&mut KnownKeys)) -> io::Result<()> {
    let Ok(state) = dirs::state_dir() else {
        change(&mut KnownKeys::default());
        return Ok(());
    };
    let path = state.join(FILE_NAME);
    let text = match text_file::read(&path) {
        Ok(text) => text,
        Err(error) if error.kind() == io::ErrorKind::NotFound => String::new(),
        Err(error) => {
            let text = format!(
                "the nodes' keys in {} cannot be read: {error}",
                path.display()
            );
            return Err(io::Error::new(error.kind(), text));
        }
    };
    let mut known = KnownKeys::parse(&text);
    known.file = Some(path.clone());
    let before = known.clone();
    change(&mut known);
    if known == before {
        return Ok(());
    }
    private_file::replace(&path, &known.to_text())
}

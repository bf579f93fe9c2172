//! Keeps a token or a backup from the machine's other users, if the shell has redirected it into a file.

use std::io;

use rustix::fs::{FileType, Mode, fchmod, fstat};
use rustix::process::geteuid;

/// Gives standard output the mode 0600, if it is an empty regular file of this user. Call it before the first byte.
///
/// A file with content may be a log that others have to read, so it keeps its mode.
pub(crate) fn keep_output_private() {
    let stdout = io::stdout();
    let is_new_file = fstat(&stdout).is_ok_and(|file| {
        FileType::from_raw_mode(file.st_mode) == FileType::RegularFile
            && file.st_size == 0
            && file.st_uid == geteuid().as_raw()
    });
    if is_new_file {
        // Some file systems have no modes, and a token that was created must still be printed.
        let _ = fchmod(&stdout, Mode::RUSR | Mode::WUSR);
    }
}

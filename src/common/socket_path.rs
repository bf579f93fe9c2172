//! Paths for Unix sockets in deep folders. A socket's address holds 108 bytes, on macOS 104.

use std::fs::Permissions;
use std::io;
use std::os::unix::fs::{PermissionsExt, symlink};
use std::os::unix::net::SocketAddr;
use std::path::{self, Path, PathBuf};

use tempfile::TempDir;

/// A path that fits into a socket's address. Keep it until `bind` or `connect` has returned.
#[derive(Debug)]
pub struct SocketPath {
    path: PathBuf,
    /// Holds the symbolic link through which `path` leads, if the real path is too long.
    _shortcut: Option<TempDir>,
}

impl SocketPath {
    /// Returns a path to the socket `name` in `folder`.
    ///
    /// # Errors
    /// When the real path is too long, and the system's temporary folder cannot be written to.
    pub fn new(folder: &Path, name: &str) -> io::Result<SocketPath> {
        let path = folder.join(name);
        if SocketAddr::from_pathname(&path).is_ok() {
            return Ok(SocketPath {
                path,
                _shortcut: None,
            });
        }
        let shortcut = tempfile::Builder::new()
            .permissions(Permissions::from_mode(0o700))
            .tempdir()
            .map_err(|error| {
                io::Error::other(format!(
                    "a path of this length needs a temporary folder: {error}"
                ))
            })?;
        let link = shortcut.path().join("to");
        symlink(path::absolute(folder)?, &link)?;
        Ok(SocketPath {
            path: link.join(name),
            _shortcut: Some(shortcut),
        })
    }

    pub fn as_path(&self) -> &Path {
        &self.path
    }
}

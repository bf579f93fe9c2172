//! Backups on standard input and output. SQLite needs a file, so they pass through a private folder in `$TMPDIR`.

use std::fs::{self, File, Permissions};
use std::io::{self, IsTerminal, Write};
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::path::{Path, PathBuf};

use tempfile::TempDir;

use crate::cli::output::private_output::keep_output_private;
use crate::cli::process::exit_error::{ExitError, failure, usage_error};

const PREFIX: &str = "chat-backup-pipe-";

/// The folder is removed when this is dropped.
pub(crate) struct PipedBackup {
    folder: TempDir,
    /// Tells other commands that the folder is in use.
    _lock: File,
}

/// Returns the file that a command works with: that of the pipe, or else the one that the user has named.
pub(crate) fn file(piped: Option<&PipedBackup>, named: Option<&Path>) -> PathBuf {
    let file = piped.map(PipedBackup::file).or(named.map(Path::to_owned));
    file.expect("clap requires FILE or a pipe")
}

impl PipedBackup {
    pub fn for_stdout() -> Result<PipedBackup, ExitError> {
        if io::stdout().is_terminal() {
            return Err(usage_error(
                "a backup is no text: add > FILE, or a pipe. With docker or kubectl, leave out -t",
            ));
        }
        keep_output_private();
        PipedBackup::create()
    }

    pub fn from_stdin() -> Result<PipedBackup, ExitError> {
        if io::stdin().is_terminal() {
            return Err(usage_error(
                "--stdin needs < FILE, or a pipe. With docker or kubectl, give -i without -t",
            ));
        }
        let piped = PipedBackup::create()?;
        let copied = File::create(piped.file())
            .and_then(|mut file| io::copy(&mut io::stdin().lock(), &mut file));
        match copied.map_err(without_space)? {
            0 => Err(failure(
                "standard input is empty; with docker or kubectl, add -i",
            )),
            _ => Ok(piped),
        }
    }

    pub fn file(&self) -> PathBuf {
        self.folder.path().join("backup")
    }

    pub fn write_to_stdout(&self) -> Result<(), ExitError> {
        let mut stdout = io::stdout().lock();
        let copied = File::open(self.file()).and_then(|mut file| io::copy(&mut file, &mut stdout));
        copied.and_then(|_| stdout.flush()).map_err(|error| {
            failure(format!(
                "the backup on standard output is incomplete: {error}"
            ))
        })
    }

    fn create() -> Result<PipedBackup, ExitError> {
        let entries = fs::read_dir(std::env::temp_dir())
            .into_iter()
            .flatten()
            .flatten();
        for entry in entries.filter(|entry| entry.file_name().to_string_lossy().starts_with(PREFIX))
        {
            let _ = remove_if_abandoned(&entry.path());
        }
        let create = || {
            let private = Permissions::from_mode(0o700);
            let folder = tempfile::Builder::new()
                .prefix(PREFIX)
                .permissions(private)
                .tempdir()?;
            let _lock = File::open(folder.path())?;
            _lock.lock()?;
            Ok(PipedBackup { folder, _lock })
        };
        create().map_err(without_space)
    }
}

/// A killed command leaves its folder behind, and a container has no `rm`.
fn remove_if_abandoned(folder: &Path) -> io::Result<()> {
    let metadata = folder.symlink_metadata()?;
    let is_own = metadata.is_dir() && metadata.uid() == nix::unistd::geteuid().as_raw();
    // An empty folder may be that of a command which has yet to lock it.
    if is_own && fs::read_dir(folder)?.next().is_some() && File::open(folder)?.try_lock().is_ok() {
        fs::remove_dir_all(folder)?;
    }
    Ok(())
}

fn without_space(error: io::Error) -> ExitError {
    let folder = std::env::temp_dir();
    failure(format!(
        "cannot keep the backup in {}: {error}; name another folder in $TMPDIR",
        folder.display()
    ))
}

//! Restores a backup as the node that a package has installed: into its data folder, with its secret, for its OS user.

use std::fs;
use std::os::unix::fs::{MetadataExt, lchown};
use std::path::{Path, PathBuf};

use chat_common::text_file;
use chat_node::store::backup::{self, BackupError, BackupInfo, LOG_FILE};
use chat_node::store::file_folder::FileFolder;
use chat_node::store::provenance::PROVENANCE_FILE;

use super::backup::write_secret;
use crate::cli::process::exit_error::{ExitError, failure};
use crate::cli::settings::{dirs, path_expansion};

/// Returns whether root runs this program on a machine where a package has installed the node.
pub(super) fn is_for_service() -> bool {
    let is_installed = [dirs::SERVICE_CONFIG, dirs::SERVICE_DIR]
        .iter()
        .all(|path| Path::new(path).exists());
    is_installed && nix::unistd::geteuid().is_root()
}

pub(crate) fn restore(file: &Path, info: &BackupInfo) -> Result<(), ExitError> {
    let (folder, secret_file) = (path_setting("data")?, path_setting("secret-file")?);
    backup::restore(file, &folder).map_err(|error| match error {
        BackupError::FolderInUse(_) => failure(format!(
            "this machine's node has data already: type systemctl stop chat-web chat-node, and move {} away",
            folder.display()
        )),
        error => failure(error),
    })?;
    give_to_service(&folder.join(LOG_FILE))?;
    give_to_service(&folder.join(PROVENANCE_FILE))?;
    give_all_to_service(FileFolder::in_data(&folder).root())?;
    give_to_service(&folder)?;
    match &info.secret {
        Some(secret) => replace_secret(&secret_file, secret)?,
        None => println!(
            "the backup has no secret: put yours into {} now",
            secret_file.display()
        ),
    }
    println!(
        "the chat is in {} again; start it with: systemctl enable --now chat-node chat-web",
        folder.display()
    );
    Ok(())
}

/// Returns the path that the service's settings give for `key` in their table `[node]`.
fn path_setting(key: &str) -> Result<PathBuf, ExitError> {
    let config = Path::new(dirs::SERVICE_CONFIG);
    let text = text_file::read(config).map_err(about(config))?;
    let settings: toml::Table = text
        .parse()
        .map_err(|error: toml::de::Error| about(config)(error.message()))?;
    let written = settings
        .get("node")
        .and_then(|node| node.get(key)?.as_str());
    let written =
        written.ok_or_else(|| about(config)(format!("[node] needs a line {key} = \"PATH\"")))?;
    Ok(path_expansion::expand(written.as_ref())
        .map_err(about(config))?
        .path)
}

/// Replaces the secret in `file` in one step. The former secret stays in a file whose name ends in `.before-restore-`
/// and the time.
fn replace_secret(file: &Path, secret: &[u8]) -> Result<(), ExitError> {
    let draft = file.with_extension("new");
    let _ = fs::remove_file(&draft);
    write_secret(&draft, secret)?;
    give_to_service(&draft)?;
    if fs::read(file).is_ok_and(|former| former.trim_ascii() != secret) {
        let kept = file.with_extension(format!(
            "before-restore-{}",
            jiff::Timestamp::now().as_second()
        ));
        fs::hard_link(file, &kept).map_err(about(&kept))?;
    }
    fs::rename(&draft, file).map_err(about(file))
}

/// A folder comes after its content, so that the service cannot change what root is still working through.
fn give_all_to_service(path: &Path) -> Result<(), ExitError> {
    let Ok(metadata) = path.symlink_metadata() else {
        return Ok(());
    };
    if metadata.is_dir() {
        for entry in fs::read_dir(path).map_err(about(path))? {
            give_all_to_service(&entry.map_err(about(path))?.path())?;
        }
    }
    give_to_service(path)
}

fn give_to_service(path: &Path) -> Result<(), ExitError> {
    let owner = fs::metadata(dirs::SERVICE_DIR).map_err(about(path))?;
    lchown(path, Some(owner.uid()), Some(owner.gid())).map_err(about(path))
}

/// Returns a function that puts `path` before an error.
fn about<E: std::fmt::Display>(path: &Path) -> impl Fn(E) -> ExitError {
    move |error| failure(format!("{}: {error}", path.display()))
}

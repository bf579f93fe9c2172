//! The files of the services that a package has installed: their settings, their secret and their data folder.

use std::fs::{self, Permissions};
use std::os::unix::fs::{MetadataExt, PermissionsExt, lchown};
use std::path::{Path, PathBuf};

use crate::cli::process::exit_error::{ExitError, failure};
use crate::cli::settings::bundle::{Settings, SettingsBundle};
use crate::cli::settings::{dirs, path_expansion, secret};

/// Where this machine keeps things. Another machine's settings never change these.
const OWN_KEYS: [(&str, &str); 3] = [
    ("node", "data"),
    ("node", "secret-file"),
    ("web", "secret-file"),
];

pub(crate) struct Service {
    pub settings: Settings,
    pub data: PathBuf,
    pub secret_file: PathBuf,
}

/// Returns whether root runs this program on a machine where a package has installed the node.
pub(crate) fn is_root_with_package() -> bool {
    Path::new(dirs::SERVICE_CONFIG).exists()
        && Path::new(dirs::SERVICE_DIR).exists()
        && nix::unistd::geteuid().is_root()
}

impl Service {
    pub fn read() -> Result<Service, ExitError> {
        let config = Path::new(dirs::SERVICE_CONFIG);
        let settings = Settings::read(config).map_err(failure)?;
        let path = |key: &str| {
            let missing = || about(config)(format!("[node] needs a line {key} = \"PATH\""));
            let written = settings.get("node", key).ok_or_else(missing)?;
            let expanded = path_expansion::expand(written.as_ref()).map_err(about(config))?;
            Ok::<_, ExitError>(expanded.path)
        };
        let data = path("data")?;
        let secret_file = path("secret-file")?;
        Ok(Service {
            settings,
            data,
            secret_file,
        })
    }

    /// Creates the files that the bundle brings, and returns its settings with this machine's own paths.
    pub fn unpack(&self, bundle: &SettingsBundle) -> Result<Settings, ExitError> {
        let folder = Path::new(dirs::SERVICE_CONFIG).with_file_name("");
        let (mut settings, files) = bundle.unpack(&folder).map_err(failure)?;
        for (path, content) in files {
            write_setting(&path, content)?;
        }
        for (table, key) in OWN_KEYS {
            settings.copy_from(&self.settings, table, key);
        }
        Ok(settings)
    }

    /// Replaces the secret in one step. The former secret stays in a file whose name ends in `.before-restore-` and the
    /// time.
    pub fn replace_secret(&self, secret: &[u8]) -> Result<(), ExitError> {
        let file = &self.secret_file;
        let draft = self.secret_file.with_extension("new");
        let _ = fs::remove_file(&draft);
        secret::write_new(&draft, secret)?;
        give_to_service(&draft)?;
        if fs::read(file).is_ok_and(|former| former.trim_ascii() != secret) {
            let kept = secret::before_restore(file);
            fs::hard_link(file, &kept).map_err(about(&kept))?;
        }
        fs::rename(&draft, file).map_err(about(file))
    }
}

/// Replaces a file in one step by one that root can write, and the services can read.
pub(crate) fn write_setting(path: &Path, content: &str) -> Result<(), ExitError> {
    let draft = path.with_added_extension("new");
    let _ = fs::remove_file(&draft);
    secret::write_new(&draft, content.as_bytes())?;
    let group = fs::metadata(dirs::SERVICE_DIR).map_err(about(path))?.gid();
    lchown(&draft, None, Some(group))
        .and_then(|()| fs::set_permissions(&draft, Permissions::from_mode(0o640)))
        .and_then(|()| fs::rename(&draft, path))
        .map_err(about(path))
}

/// A folder comes after its content, so that the new owner cannot change what root is still working through.
pub(crate) fn give_all(path: &Path, owner: &fs::Metadata) -> Result<(), ExitError> {
    if path.symlink_metadata().map_err(about(path))?.is_dir() {
        for entry in fs::read_dir(path).map_err(about(path))? {
            give_all(&entry.map_err(about(path))?.path(), owner)?;
        }
    }
    lchown(path, Some(owner.uid()), Some(owner.gid())).map_err(about(path))
}

pub(crate) fn give_to_service(path: &Path) -> Result<(), ExitError> {
    let owner = fs::metadata(dirs::SERVICE_DIR).map_err(about(path))?;
    lchown(path, Some(owner.uid()), Some(owner.gid())).map_err(about(path))
}

/// Returns a function that puts `path` before an error.
fn about<E: std::fmt::Display>(path: &Path) -> impl Fn(E) -> ExitError {
    move |error| failure(format!("{}: {error}", path.display()))
}

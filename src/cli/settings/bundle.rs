//! A chat's settings with the files that they name, as a backup and `chat machine export` carry them to another machine.

use std::collections::BTreeMap;
use std::io::Read;
use std::os::unix::fs::{MetadataExt, OpenOptionsExt};
use std::path::{Path, PathBuf};

use chat_common::{private_file, text_file};
use nix::fcntl::OFlag;
use nix::unistd::{Group, Uid, User};
use serde::{Deserialize, Serialize};
use toml_edit::{Array, DocumentMut, Item, Value};

/// The settings that name a file without which a program does not start. `secret-file` travels by itself.
const FILE_KEYS: [&str; 6] = [
    "tls-cert",
    "tls-key",
    "oidc-secret-file",
    "signon-proxy-secret-file",
    "nats-credentials",
    "former-secret-file",
];

/// The settings whose URLs may have a login.
const LOGIN_KEYS: [&str; 2] = ["smtp", "nats"];

/// The tables of the programs that run a chat.
const TABLES: [&str; 3] = ["node", "web", "chat"];

/// The file in a node's data folder that has its [`SettingsSource`].
const SOURCE_FILE: &str = "settings-source.json";

/// Settings, keys and certificates are far smaller than this many bytes.
const FILE_BYTES_MAX: u64 = 1024 * 1024;

/// The settings file as the package installs it.
const TEMPLATE: &str = include_str!("../../../packaging/config.toml");

/// From where a running node has its settings.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct SettingsSource {
    pub file: Option<PathBuf>,
    /// Where relative paths begin.
    pub working_folder: PathBuf,
    /// The program's table in that file.
    pub table: String,
    /// The settings from the command line and the environment.
    pub overrides: BTreeMap<String, Override>,
    /// The user who has written this, if the present process is another's.
    #[serde(skip)]
    pub author: Option<User>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(untagged)]
pub(crate) enum Override {
    Flag(bool),
    Values(Vec<String>),
    Numbers(Vec<i64>),
}

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct SettingsBundle {
    /// In TOML.
    pub config: String,
    /// The content of each file, by its path as `config` has it.
    pub files: BTreeMap<String, String>,
    /// True if the node was run by `chat up`.
    pub is_of_chat_up: bool,
    /// True if passwords or files were left out.
    pub lacks_secrets: bool,
    /// The files that could not be read, each with the reason.
    pub unread: Vec<String>,
}

/// A settings file that keeps its comments when it is changed.
#[derive(Clone, Default)]
pub(crate) struct Settings(DocumentMut);

impl SettingsSource {
    pub(crate) fn save(&self, data: &Path) {
        let text = serde_json::to_string(self).map_err(std::io::Error::other);
        if let Err(error) =
            text.and_then(|text| private_file::replace(&data.join(SOURCE_FILE), &text))
        {
            tracing::warn!(%error, "backups may lack the present settings");
        }
    }

    /// Returns `None` if no program has saved it in this folder, as after a start by the library.
    pub(crate) fn load(data: &Path) -> Option<SettingsSource> {
        let owner = Uid::from_raw(std::fs::metadata(data).ok()?.uid());
        let author = if owner == Uid::effective() {
            None
        } else {
            Some(User::from_uid(owner).ok()??)
        };
        let text = read_for(author.as_ref(), &data.join(SOURCE_FILE)).ok()?;
        Some(SettingsSource {
            author,
            ..serde_json::from_str(&text).ok()?
        })
    }

    pub(crate) fn is_of_chat_up(&self) -> bool {
        self.table == "chat"
    }

    /// Returns whether the node has this setting, from any source.
    pub(crate) fn has(&self, key: &str) -> bool {
        self.settings().is_ok_and(|settings| {
            let table = settings.0.get(&self.table);
            table.is_some_and(|table| table.get(key).is_some())
        })
    }

    /// Reads the settings as they are now.
    fn settings(&self) -> Result<Settings, String> {
        let mut settings = match &self.file {
            Some(file) => read_for(self.author.as_ref(), file)
                .and_then(|text| Settings::parse(&text))
                .map_err(|why| format!("{}: {why}", file.display()))?,
            None => Settings(DocumentMut::new()),
        };
        for (key, value) in &self.overrides {
            match value {
                Override::Flag(is_on) => settings.set(&self.table, key, *is_on),
                Override::Numbers(numbers) => settings.set_all(&self.table, key, numbers),
                Override::Values(values) => settings.set_all(&self.table, key, values),
            }
        }
        Ok(settings)
    }

    pub(crate) fn bundle(&self, with_secrets: bool) -> Result<SettingsBundle, String> {
        let mut settings = self.settings()?;
        let mut bundle = SettingsBundle::default();
        for (_, _, written) in settings.named_files() {
            let path = super::path_expansion::expand(written.as_ref());
            let text = path.and_then(|expanded| {
                read_for(
                    self.author.as_ref(),
                    &self.working_folder.join(expanded.path),
                )
            });
            match text {
                _ if !with_secrets => bundle.lacks_secrets = true,
                Ok(text) => drop(bundle.files.insert(written, text)),
                Err(error) => bundle.unread.push(format!("{written}: {error}")),
            }
        }
        bundle.is_of_chat_up = self.is_of_chat_up();
        bundle.config = if with_secrets {
            settings.text()
        } else {
            bundle.lacks_secrets |= settings.remove_logins();
            // A comment may have a former password.
            settings.values().to_string()
        };
        Ok(bundle)
    }
}

/// Reads a small, plain file. A service may name any path, so root reads for it only what it may read itself.
fn read_for(user: Option<&User>, path: &Path) -> Result<String, String> {
    let mut options = std::fs::OpenOptions::new();
    options.read(true).custom_flags(OFlag::O_NONBLOCK.bits());
    let read = options
        .open(path)
        .and_then(|file| Ok((file.metadata()?, file)));
    let (about, mut file) = read.map_err(|error| error.to_string())?;
    let is_in_group = |user: &User| {
        let group = Group::from_gid(about.gid().into()).ok().flatten();
        user.gid.as_raw() == about.gid()
            || group.is_some_and(|group| group.mem.contains(&user.name))
    };
    let may_read = |user: &User| {
        let allows = |bit: u32| about.mode() & bit != 0;
        user.uid.as_raw() == about.uid() || allows(0o004) || (allows(0o040) && is_in_group(user))
    };
    if !about.is_file() || about.len() > FILE_BYTES_MAX || !user.is_none_or(may_read) {
        return Err("it must be a small file that the node's user can read".to_owned());
    }
    let mut bytes = Vec::new();
    file.read_to_end(&mut bytes)
        .map_err(|error| error.to_string())?;
    text_file::decode(&bytes).map_err(|error| error.to_string())
}

/// A path, and the content that belongs there.
type NewFile<'a> = (PathBuf, &'a str);

impl SettingsBundle {
    /// Returns the settings for use on this machine, and the files that must be created for them. A file that is not here
    /// goes into `folder`, whatever its path was, so a bundle writes nowhere else.
    pub(crate) fn unpack(&self, folder: &Path) -> Result<(Settings, Vec<NewFile<'_>>), String> {
        self.unpack_beside(folder, &Path::exists)
    }

    /// The same for a folder whose present files are about to be replaced.
    pub(crate) fn unpack_anew(
        &self,
        folder: &Path,
    ) -> Result<(Settings, Vec<NewFile<'_>>), String> {
        self.unpack_beside(folder, &|path| path.exists() && !path.starts_with(folder))
    }

    fn unpack_beside(
        &self,
        folder: &Path,
        stays: &dyn Fn(&Path) -> bool,
    ) -> Result<(Settings, Vec<NewFile<'_>>), String> {
        let mut settings = Settings::parse(&self.config)?;
        let mut files: Vec<NewFile<'_>> = Vec::new();
        for (table, key, written) in settings.named_files() {
            let path = Path::new(&written);
            let has_content = |path: &Path, content: &str| {
                stays(path) && text_file::read(path).is_ok_and(|existing| existing == content)
            };
            let Some(content) = self
                .files
                .get(&written)
                .filter(|content| !has_content(path, content))
            else {
                continue;
            };
            let is_usable = |path: &PathBuf| !stays(path) || has_content(path, content);
            let as_before = path
                .file_name()
                .map(|name| folder.join(name))
                .filter(|candidate| candidate == path);
            let numbered = (1..).map(|number| folder.join(format!("{table}-{key}-{number}")));
            let path = as_before
                .into_iter()
                .chain(numbered)
                .find(is_usable)
                .unwrap_or_default();
            settings.set(table, key, path.to_string_lossy().as_ref());
            if !stays(&path) && files.iter().all(|(other, _)| *other != path) {
                files.push((path, content));
            }
        }
        Ok((settings, files))
    }
}

impl Settings {
    pub(crate) fn read(file: &Path) -> Result<Settings, String> {
        let text = text_file::read(file).map_err(|error| error.to_string());
        let settings = text.and_then(|text| Settings::parse(&text));
        settings.map_err(|why| format!("{}: {why}", file.display()))
    }

    fn parse(text: &str) -> Result<Settings, String> {
        let parsed = text.parse().map(Settings);
        parsed.map_err(|error: toml_edit::TomlError| format!("not TOML: {}", error.message()))
    }

    pub(crate) fn text(&self) -> String {
        self.0.to_string()
    }

    /// Returns whether the operator has set nothing in the package's file. An upgrade keeps that file, so it may be the
    /// template of an earlier version.
    pub(crate) fn is_as_installed(&self) -> bool {
        let present = Settings::parse(TEMPLATE).expect("the template is TOML");
        let mut without_backups = present.clone();
        without_backups.remove("node", "backup-dir");
        let mut oldest = without_backups.clone();
        oldest.set("web", "listen", "127.0.0.1:8080");
        [present, without_backups, oldest]
            .iter()
            .any(|template| self.has_same_values(template))
    }

    pub(crate) fn has_same_values(&self, other: &Settings) -> bool {
        self.values() == other.values()
    }

    pub(crate) fn get(&self, table: &str, key: &str) -> Option<&str> {
        self.0.get(table)?.get(key)?.as_str()
    }

    pub(crate) fn set(&mut self, table: &str, key: &str, value: impl Into<Value>) {
        let table = self.0.entry(table).or_insert_with(toml_edit::table);
        if table.is_table_like() {
            table[key] = Item::Value(value.into());
        }
    }

    pub(crate) fn set_all<T: Clone + Into<Value>>(&mut self, table: &str, key: &str, values: &[T]) {
        match values {
            [] => self.remove(table, key),
            [one] => self.set(table, key, one.clone()),
            several => self.set(table, key, Array::from_iter(several.iter().cloned())),
        }
    }

    pub(crate) fn remove(&mut self, table: &str, key: &str) {
        if let Some(table) = self.0.get_mut(table).and_then(Item::as_table_like_mut) {
            table.remove(key);
        }
    }

    /// Takes a setting from `other`, or removes it if that lacks it.
    pub(crate) fn copy_from(&mut self, other: &Settings, table: &str, key: &str) {
        match other.get(table, key) {
            Some(value) => self.set(table, key, value),
            None => self.remove(table, key),
        }
    }

    fn values(&self) -> toml::Table {
        self.text().parse().unwrap_or_default()
    }

    /// Returns the table, the key and the path of each.
    fn named_files(&self) -> Vec<(&'static str, &'static str, String)> {
        let keys = TABLES
            .into_iter()
            .flat_map(|table| FILE_KEYS.map(|key| (table, key)));
        let named = |(table, key)| Some((table, key, self.get(table, key)?.to_owned()));
        keys.filter_map(named).collect()
    }

    /// Returns whether there was one.
    fn remove_logins(&mut self) -> bool {
        let mut has_removed = false;
        for (table, key) in TABLES
            .into_iter()
            .flat_map(|table| LOGIN_KEYS.map(|key| (table, key)))
        {
            let Some(value) = self.0.get(table).and_then(|table| table.get(key)) else {
                continue;
            };
            let listed = value
                .as_array()
                .into_iter()
                .flatten()
                .filter_map(Value::as_str);
            let urls = Vec::from_iter(listed.chain(value.as_str()));
            if urls.iter().any(|url| url.contains('@')) {
                let bare = Vec::from_iter(urls.into_iter().map(without_logins));
                self.set_all(table, key, &bare);
                has_removed = true;
            }
        }
        has_removed
    }
}

/// Removes the logins from a list of URLs. A password may have commas, spaces and `@`, so each ends at its last `@`.
fn without_logins(urls: &str) -> String {
    let parts = urls
        .split("://")
        .map(|part| part.rsplit('@').next().unwrap_or_default());
    Vec::from_iter(parts).join("://")
}

#[cfg(test)]
mod tests {
    use super::super::option_values::is_path;
    use super::*;

    #[test]
    fn no_part_of_a_password_stays() {
        for (urls, bare) in [
            ("smtp://ann@example.org:p@s,s@mail:587", "smtp://mail:587"),
            (
                "nats://TOKEN@a, nats://b,nats://u:p@c",
                "nats://a, nats://b,nats://c",
            ),
            ("u:p@a", "a"),
        ] {
            assert_eq!(without_logins(urls), bare);
        }
    }

    #[test]
    fn the_untouched_settings_of_every_version_count_as_installed() {
        let is_as_installed = |text: &str| Settings::parse(text).unwrap().is_as_installed();
        let earlier = r#"
            [node]
            name = "$HOSTNAME"
            listen = "127.0.0.1:9001"
            peer = "0.0.0.0:9999"
            secret-file = "/etc/chat/secret"
            data = "/var/lib/chat/data"
            [web]
            node = "127.0.0.1:9001"
            secret-file = "/etc/chat/secret"
        "#;
        assert!(is_as_installed(TEMPLATE) && is_as_installed(earlier));
        assert!(is_as_installed(&format!(
            "{earlier}listen = '127.0.0.1:8080'"
        )));
        assert!(!is_as_installed(&format!(
            "{earlier}listen = '0.0.0.0:8080'"
        )));
        assert!(!is_as_installed(&TEMPLATE.replace("/var/backups", "/mnt")));
    }

    #[test]
    fn a_bundle_writes_only_into_the_folder_of_the_settings() {
        let folder = tempfile::tempdir().unwrap();
        let bundle = SettingsBundle {
            config: "[web]\ntls-key = \"/nowhere/cron.d/job\"\n".to_owned(),
            files: [("/nowhere/cron.d/job".to_owned(), "KEY".to_owned())].into(),
            ..SettingsBundle::default()
        };
        let (settings, files) = bundle.unpack(folder.path()).unwrap();
        let path = folder.path().join("web-tls-key-1");
        assert_eq!(settings.get("web", "tls-key"), path.to_str());
        assert_eq!(files, [(path, "KEY")]);
    }

    #[test]
    fn every_file_that_a_setting_of_a_server_names_travels_with_the_settings() {
        let stays = ["config", "data", "secret-file", "backup-dir"];
        let chat = crate::cli::command_line::help::definition();
        for name in ["up", "node", "web"] {
            let options = chat.find_subcommand(name).unwrap().get_arguments();
            for key in options
                .filter(|it| is_path(it))
                .filter_map(clap::Arg::get_long)
            {
                assert!(FILE_KEYS.contains(&key) || stays.contains(&key), "{key}");
            }
        }
    }
}

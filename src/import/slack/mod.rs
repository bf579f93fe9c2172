//! Reads exports of Slack: the users, the listings of channels and conversations, and a folder for each of them with one
//! file a day. An Enterprise export has all this again for each workspace, in `teams/NAME/`.

mod directory;
mod download;
mod listing;
mod message;
pub(super) mod own_fields;
mod shared_file;
mod survey;
#[cfg(test)]
mod tests;

use std::cmp::Reverse;
use std::collections::{BTreeMap, HashMap};
use std::fs::File;
use std::path::PathBuf;

use jiff::civil::Date;

use self::directory::Directory;
pub(super) use self::download::Downloader;
use self::download::Failure;
use self::listing::{LISTINGS, Workspace};
use self::message::MessageReader;
use self::shared_file::SharedFile;
use self::survey::Survey;
use super::archive::Archive;
use super::attachments::Attachments;
use super::files::{self, Bundle, BundledFile, JsonFormat, MIB, ReadError};
use super::limits;
use super::skipped::Skipped;
use crate::host::{Host, ImportError, failure};
use chat_protocol::files::count;

const USER_FILES: [&str; 2] = ["users.json", "org_users.json"];

const DOCUMENT_FILES: [&str; 3] = ["canvases.json", "lists.json", "huddle_transcripts.json"];

/// These files of an export hold nothing that people have written.
const UNUSED_FILES: [&str; 3] = [
    "integration_logs.json",
    "file_conversations.json",
    "content_flags.json",
];

/// The folder in which slackdump keeps people's pictures.
const PICTURES_FOLDER: &str = "__avatars/";

/// A message has 40,000 characters at most. As a JSON value it takes many times its size.
const MESSAGES: JsonFormat = JsonFormat {
    name: "an export of Slack",
    object_bytes_max: 4 * MIB,
};

/// The entry of a channel lists all its members.
const LISTS: JsonFormat = JsonFormat {
    object_bytes_max: 16 * MIB,
    ..MESSAGES
};

/// The files of a bundle, by their part in an export.
struct Export {
    bundle: Bundle,
    users: Vec<BundledFile>,
    listings: Vec<BundledFile>,
    /// Files such as `ops/2024-03-01.json`, by their folder.
    days: BTreeMap<String, Vec<BundledFile>>,
    survey: Survey,
}

/// All exports are read together, because a message can name people and channels that only another export knows.
pub(super) struct Exports {
    /// The newest first, so that its names count.
    exports: Vec<Export>,
    /// By the ids of the files. A dry run has `None` for those that it would download.
    failures: HashMap<String, Option<Failure>>,
}

impl Exports {
    /// Reads the exports a first time, and the files that they have.
    pub(super) fn open(
        paths: &[PathBuf],
        archive: &mut Archive,
        attachments: &mut Attachments,
    ) -> Result<Exports, ReadError> {
        let mut exports = Vec::new();
        for path in paths {
            let earlier = exports.len();
            files::for_each_bundle(path, &mut |bundle| {
                exports.push(Export::sort_files(bundle, archive));
                Ok(())
            })?;
            if exports[earlier..]
                .iter()
                .all(|export| export.users.is_empty())
            {
                let problem = "has no users.json: name the ZIP file of Slack's export, or its unpacked folder";
                return Err(ReadError::new(path, problem));
            }
        }
        let mut messages = 0;
        for export in &mut exports {
            export.survey(&mut messages)?;
        }
        exports.sort_by_key(|export| Reverse(export.survey.as_of));
        for at in 0..exports.len() {
            let mut wanted = Vec::new();
            let mut entries = HashMap::new();
            for file in exports[at].bundle.attached() {
                let mut own_first = std::iter::once(&exports[at]).chain(&exports);
                match files::slack_file_id(&file.name)
                    .and_then(|id| own_first.find_map(|export| export.survey.files.get(id)))
                {
                    Some(entry) if attachments.has(&entry.id) => {}
                    Some(entry) => {
                        entries.insert(entry.id.clone(), entry.clone());
                        wanted.push((entry.id.clone(), file));
                    }
                    None => {
                        let place = || exports[at].bundle.path_of(&file.name).display().to_string();
                        archive.skipped.add_at(Skipped::OtherFiles, 1, place);
                    }
                }
            }
            attachments.measure(&mut exports[at].bundle, at, wanted, |id, copy| {
                entries[id].matches(copy)
            })?;
        }
        let failures = HashMap::new();
        Ok(Exports { exports, failures })
    }

    /// Fetches the files that neither the exports nor the folder of downloads have.
    pub(super) async fn download(
        &mut self,
        downloader: &Downloader,
        attachments: &mut Attachments,
        dry_run: bool,
        host: &impl Host,
    ) -> Result<(), ImportError> {
        // An entry of a newer export replaces that of an older one, whose token may have ended.
        let all = self
            .exports
            .iter()
            .rev()
            .flat_map(|export| &export.survey.files);
        let mut wanted: BTreeMap<&String, &SharedFile> =
            all.filter(|(_, file)| file.download.is_some()).collect();
        wanted.retain(|id, _| !attachments.has(id));
        let missing = wanted.values().copied().filter(|file| {
            !File::open(downloader.path_of(file)).is_ok_and(|copy| file.matches(&copy))
        });
        let fits = |file: &&SharedFile| file.size.unwrap_or(0).max(1) <= attachments.bytes_max;
        let (missing, large): (Vec<&SharedFile>, Vec<_>) = missing.partition(fits);
        self.failures.extend(
            large
                .iter()
                .map(|file| (file.id.clone(), Some(Failure::TooLarge))),
        );
        if dry_run {
            let bytes = missing
                .iter()
                .filter_map(|file| file.size)
                .fold(0, u64::saturating_add);
            host.print(&format!(
                "Will be downloaded: {}\n",
                count(missing.len(), bytes)
            ))?;
            self.failures
                .extend(missing.iter().map(|file| (file.id.clone(), None)));
        } else {
            let failures = downloader
                .fetch_all(&missing, attachments.bytes_max, host)
                .await?;
            self.failures
                .extend(failures.into_iter().map(|(id, why)| (id, Some(why))));
        }
        for (id, file) in wanted
            .iter()
            .filter(|(id, _)| !self.failures.contains_key(**id))
        {
            attachments
                .measure_downloaded(id, downloader.path_of(file))
                .map_err(failure)?;
        }
        Ok(())
    }

    pub(super) fn read(
        mut self,
        archive: &mut Archive,
        attachments: &mut Attachments,
    ) -> Result<(), ReadError> {
        let mut directory = Directory::default();
        // Display names are not unique, so the active people choose first.
        for only_active in [true, false] {
            for export in &mut self.exports {
                for file in &export.users {
                    let users = export.bundle.text(file)?;
                    users.for_each_object(LISTS, |json, _| {
                        directory.add_listed(json, only_active, archive)
                    })?;
                }
            }
        }
        for export in &self.exports {
            for (id, name) in &export.survey.authors {
                let added = directory.add_stranger(id, name, archive);
                added.map_err(|problem| ReadError::new(&export.bundle.path_of(""), problem))?;
            }
        }
        let mut listed = Vec::new();
        for export in &mut self.exports {
            listed.push(export.read_listings(&mut directory, archive)?);
        }
        for (export, workspaces) in self.exports.iter_mut().zip(&listed) {
            export.read_days(workspaces, &directory, archive, attachments, &self.failures)?;
        }
        archive.mark_unlisted_people();
        self.exports
            .into_iter()
            .for_each(|export| attachments.keep(export.bundle));
        Ok(())
    }
}

impl Export {
    fn sort_files(bundle: Bundle, archive: &mut Archive) -> Export {
        archive.skip_links(&bundle);
        let mut export = Export {
            bundle,
            users: Vec::new(),
            listings: Vec::new(),
            days: BTreeMap::new(),
            survey: Survey::default(),
        };
        for file in export.bundle.files() {
            let (folder, name) = split_path(&file.name);
            let day = name.strip_suffix(".json").map(str::parse::<Date>);
            if USER_FILES.contains(&name) {
                export.users.push(file);
            } else if LISTINGS.iter().any(|(listing, _)| *listing == name) {
                export.listings.push(file);
            } else if day.is_some_and(|day| day.is_ok()) {
                export.days.entry(folder.to_owned()).or_default().push(file);
            } else if DOCUMENT_FILES.contains(&name)
                && let Ok(documents) = count_objects(&mut export.bundle, &file)
            {
                archive.skipped.add(Skipped::Documents, documents);
            } else if !UNUSED_FILES.contains(&name) && !file.name.contains(PICTURES_FOLDER) {
                let place = || export.bundle.path_of(&file.name).display().to_string();
                archive.skipped.add_at(Skipped::OtherFiles, 1, place);
            }
        }
        export
    }

    fn survey(&mut self, messages: &mut usize) -> Result<(), ReadError> {
        for file in &self.users {
            self.bundle.text(file)?.for_each_object(LISTS, |json, _| {
                self.survey.add_user(json);
                Ok(())
            })?;
        }
        for day in self.days.values().flatten() {
            self.bundle
                .text(day)?
                .for_each_object(MESSAGES, |json, _| {
                    *messages += 1;
                    limits::MESSAGES.check(*messages)?;
                    self.survey.add_message(json)
                })?;
        }
        Ok(())
    }

    /// Returns the workspaces, by their folders.
    fn read_listings(
        &mut self,
        directory: &mut Directory,
        archive: &mut Archive,
    ) -> Result<BTreeMap<String, Workspace>, ReadError> {
        let mut workspaces: BTreeMap<String, Workspace> = BTreeMap::new();
        for file in &self.listings {
            let (root, name) = split_path(&file.name);
            let workspace = workspaces.entry(root.to_owned()).or_default();
            for (_, access) in LISTINGS.iter().filter(|(listing, _)| *listing == name) {
                self.bundle.text(file)?.for_each_object(LISTS, |json, _| {
                    workspace.add_entry(
                        &LISTS.parse(json)?,
                        *access,
                        self.survey.as_of,
                        directory,
                        archive,
                    );
                    archive.check_limits()
                })?;
            }
        }
        Ok(workspaces)
    }

    fn read_days(
        &mut self,
        workspaces: &BTreeMap<String, Workspace>,
        directory: &Directory,
        archive: &mut Archive,
        attachments: &mut Attachments,
        failures: &HashMap<String, Option<Failure>>,
    ) -> Result<(), ReadError> {
        for workspace in workspaces.values() {
            workspace.set_topics(directory, archive);
        }
        for (folder, days) in &self.days {
            let (root, name) = split_path(folder);
            let workspace = workspaces.get(root);
            let channel = workspace.and_then(|workspace| workspace.channel_in(name));
            for day in days {
                let Some(channel) = channel else {
                    let count = count_objects(&mut self.bundle, day)?;
                    let place = || folder.clone();
                    archive
                        .skipped
                        .add_at(Skipped::UnlistedMessages, count, place);
                    continue;
                };
                let mut reader = MessageReader {
                    directory,
                    channel,
                    archive,
                    attachments,
                    failures,
                    path: self.bundle.path_of(&day.name),
                };
                let messages = self.bundle.text(day)?;
                messages.for_each_object(MESSAGES, |json, line| {
                    reader.add(MESSAGES.parse(json)?, line)
                })?;
            }
        }
        Ok(())
    }
}

/// Returns the folder and the last name of a path within a bundle.
fn split_path(path: &str) -> (&str, &str) {
    path.rsplit_once('/').unwrap_or(("", path))
}

fn count_objects(bundle: &mut Bundle, file: &BundledFile) -> Result<usize, ReadError> {
    let mut count = 0;
    bundle.text(file)?.for_each_object(LISTS, |_, _| {
        count += 1;
        Ok(())
    })?;
    Ok(count)
}

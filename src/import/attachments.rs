//! The files that are attached to posts. A link contains the file's hash, so each file is read before the posts, and again
//! when the node has them. That needs no space for a copy of all files.

use std::collections::{BTreeSet, HashMap, HashSet};
use std::fs::File;
use std::path::{Path, PathBuf};

use chat_node::features::files::{PreparedFile, prepare_import};
use chat_protocol::control::request;
use chat_protocol::files::{FileId, FileKey, FileLink, FileMessage, FileName, MESSAGE_FILES_MAX};
use chat_protocol::limits::TEXT_CHARS_MAX;

use super::archive::{Archive, ImportedPost};
use super::files::{Bundle, BundledFile, ReadError, temporary_file_problem};
use super::ids;
use super::skipped::Skipped;
use super::upload::ProgressLine;
use crate::file_upload;
use crate::host::{Host, ImportError, Node, failure};
use crate::options::Import;

#[derive(Default)]
pub(super) struct Attachments {
    /// The size of the largest file that the node takes. 0 turns files off.
    pub bytes_max: u64,
    /// The base of links.
    web_url: String,
    /// The bundles that have been read; `None` for one to which no post links.
    bundles: Vec<Option<Bundle>>,
    /// By the keys under which posts name them. A file that is too large has no id.
    measured: HashMap<String, (Source, Option<FileId>)>,
    /// The keys of which a bundle has a wrong copy.
    damaged: HashSet<String>,
    linked: Vec<(FileKey, Source)>,
    /// The keys of the files whose location cannot be removed.
    located: HashSet<String>,
    /// The names under which posts link to those files.
    located_names: BTreeSet<String>,
}

#[derive(Clone)]
enum Source {
    /// The number is the bundle's index.
    Bundled(usize, BundledFile),
    Downloaded(PathBuf),
}

/// A file that can be imported.
pub(super) struct AttachedFile {
    source: Source,
    id: FileId,
    name: FileName,
    has_location: bool,
}

impl Attachments {
    pub(super) fn new(bytes_max: u64, web_url: String) -> Attachments {
        Attachments {
            bytes_max,
            web_url,
            ..Attachments::default()
        }
    }

    pub(super) async fn for_node(host: &impl Host) -> Result<Attachments, ImportError> {
        let mut node = host.connect().await?;
        let rules = node.control(request::FileRules {}).await?;
        Ok(Attachments::new(rules.max, rules.page))
    }

    /// Reads files of a bundle, each with its key. `ahead` is the number of bundles that will be kept before this one.
    pub(super) fn measure(
        &mut self,
        bundle: &mut Bundle,
        ahead: usize,
        files: Vec<(String, BundledFile)>,
        is_intact: impl Fn(&str, &File) -> bool,
    ) -> Result<(), ReadError> {
        let total = files.len();
        let progress = ProgressLine;
        for (done, (key, file)) in files.into_iter().enumerate() {
            progress.show(&format!("reading attached files: {done} of {total}"));
            let unpacked = bundle
                .unpack(&file, self.bytes_max)?
                .filter(|_| self.bytes_max > 0);
            if unpacked.as_ref().is_some_and(|copy| !is_intact(&key, copy)) {
                self.damaged.insert(key);
                continue;
            }
            let failed =
                |error| ReadError::new(&bundle.path_of(&file.name), temporary_file_problem(error));
            let prepared = unpacked.map(prepare_import).transpose().map_err(failed)?;
            let source = Source::Bundled(self.bundles.len() + ahead, file);
            self.add_measured(key, source, prepared);
        }
        Ok(())
    }

    pub(super) fn measure_downloaded(&mut self, key: &str, path: PathBuf) -> Result<(), ReadError> {
        let prepared = prepare_downloaded(&path, self.bytes_max)?;
        self.add_measured(key.to_owned(), Source::Downloaded(path), prepared);
        Ok(())
    }

    fn add_measured(&mut self, key: String, source: Source, prepared: Option<PreparedFile>) {
        if prepared.as_ref().is_some_and(|file| file.has_location) {
            self.located.insert(key.clone());
        }
        self.measured
            .insert(key, (source, prepared.map(|file| file.id)));
    }

    pub(super) fn has(&self, key: &str) -> bool {
        self.measured.contains_key(key)
    }

    /// Takes the next bundle, once all posts that can link to its files are read.
    pub(super) fn keep(&mut self, bundle: Bundle) {
        self.measured.clear();
        let is_its =
            |source: &Source| matches!(source, Source::Bundled(at, _) if *at == self.bundles.len());
        let is_needed = self.linked.iter().any(|(_, source)| is_its(source));
        self.bundles.push(is_needed.then_some(bundle));
    }

    pub(super) fn find(&self, key: &str, name: &str) -> Result<AttachedFile, Skipped> {
        let missing = if self.damaged.contains(key) {
            Skipped::DamagedFiles
        } else {
            Skipped::MissingFiles
        };
        let (source, id) = self.measured.get(key).ok_or(missing)?.clone();
        let id = id.ok_or(Skipped::LargeFiles)?;
        let name = FileName::nearest(name);
        Ok(AttachedFile {
            source,
            id,
            name,
            has_location: self.located.contains(key),
        })
    }

    /// Adds the post with links to its files. Those that do not fit go into further messages. Returns whether the post can
    /// be imported.
    pub(super) fn add_post(
        &mut self,
        archive: &mut Archive,
        mut post: ImportedPost,
        mut files: Vec<AttachedFile>,
    ) -> Result<bool, String> {
        if files.is_empty() {
            return archive.add_post(post);
        }
        // A link always fits into an empty message, because names and the web app's address are short.
        while !files.is_empty() {
            let message =
                FileMessage::new(&post.author, post.nonce.as_str()).expect("hex digits suit files");
            let mut linked = 0;
            for file in files.iter().take(MESSAGE_FILES_MAX) {
                let separator = if post.markdown.is_empty() { "" } else { "\n" };
                let key = message.key(file.id);
                let name = file.name.clone();
                let line = format!(
                    "{separator}{}",
                    FileLink { key, name }.markdown(&self.web_url)
                );
                if post.markdown.chars().chain(line.chars()).count() > TEXT_CHARS_MAX {
                    break;
                }
                post.markdown += &line;
                linked += 1;
            }
            let next = post.continuation(ids::nonce(&["files", post.nonce.as_str()]));
            if !archive.add_post(std::mem::replace(&mut post, next))? {
                return Ok(false);
            }
            for file in files.drain(..linked) {
                if file.has_location {
                    self.located_names.insert(file.name.as_str().to_owned());
                }
                self.linked.push((message.key(file.id), file.source));
            }
        }
        Ok(true)
    }

    /// Returns a note for the summary, if files keep their location.
    pub(super) fn location_note(&self) -> Option<String> {
        let names = Vec::from_iter(self.located_names.iter().map(String::as_str));
        (!names.is_empty()).then(|| {
            format!(
                "these files may reveal where they were recorded, because the chat cannot remove that: {}",
                names.join(", ")
            )
        })
    }

    pub(super) async fn send(mut self, args: &Import, host: &impl Host) -> Result<(), ImportError> {
        let keys: Vec<&FileKey> = self.linked.iter().map(|(key, _)| key).collect();
        let open = |at: usize| {
            let (prepared, name) = match &self.linked[at].1 {
                Source::Bundled(bundle, file) => {
                    let bundle = self.bundles[*bundle].as_mut();
                    let prepared =
                        bundle.map(|bundle| prepare_bundled(bundle, file, self.bytes_max));
                    (prepared.unwrap_or(Ok(None)), file.name.clone())
                }
                Source::Downloaded(path) => (
                    prepare_downloaded(path, self.bytes_max),
                    path.display().to_string(),
                ),
            };
            let unreadable =
                || file_upload::incomplete(failure(format!("{name} cannot be read again")));
            Ok(prepared.ok().flatten().ok_or_else(unreadable)?.file)
        };
        file_upload::send_all(args, &keys, open, host).await
    }
}

/// Returns the bytes to store; `None` if the file is too large.
fn prepare_bundled(
    bundle: &mut Bundle,
    file: &BundledFile,
    bytes_max: u64,
) -> Result<Option<PreparedFile>, ReadError> {
    let unpacked = bundle.unpack(file, bytes_max)?.filter(|_| bytes_max > 0);
    let failed = |error| ReadError::new(&bundle.path_of(&file.name), temporary_file_problem(error));
    unpacked.map(prepare_import).transpose().map_err(failed)
}

fn prepare_downloaded(path: &Path, bytes_max: u64) -> Result<Option<PreparedFile>, ReadError> {
    let prepare = || {
        let file = File::open(path)?;
        let fits = bytes_max > 0 && file.metadata()?.len() <= bytes_max;
        fits.then(|| prepare_import(file)).transpose()
    };
    prepare().map_err(|error| ReadError::new(path, error))
}

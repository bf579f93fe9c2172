//! The files that are attached to Mattermost's posts. A link contains the file's hash, so each file is read before the
//! posts, and again when the node has them. That needs no space for a copy of all files.

use std::collections::HashMap;
use std::fs::File;

use chat_node::files::prepare_import;
use chat_protocol::control::{ControlAnswer, ControlRequest};
use chat_protocol::files::{FileId, FileKey, FileLink, FileMessage, FileName};

use crate::cli::admin::control_client::ControlClient;
use crate::cli::admin::import::files::{
    Bundle, BundledFile, ReadError, inner_name, temporary_file_problem,
};
use crate::cli::admin::import::skipped::Skipped;
use crate::cli::admin::import::upload::{ProgressLine, other_version};
use crate::cli::admin::import_files;
use crate::cli::args::Import;
use crate::cli::process::exit_error::{ExitError, failure};

#[derive(Default)]
pub(in crate::cli::admin::import) struct Attachments {
    /// The size of the largest file that the node takes.
    bytes_max: u64,
    /// The base of links.
    page: String,
    /// The bundles that have been read, and that posts link to.
    bundles: Vec<Bundle>,
    /// The files of the bundle that is being read, by their names. One that is too large has no id.
    measured: HashMap<String, (BundledFile, Option<FileId>)>,
    /// The files that posts link to, each with the index of its bundle.
    linked: Vec<(FileKey, usize, BundledFile)>,
}

/// A file that can be imported.
pub(super) struct AttachedFile {
    file: BundledFile,
    id: FileId,
}

impl Attachments {
    pub(super) fn new(bytes_max: u64, page: String) -> Attachments {
        Attachments {
            bytes_max,
            page,
            ..Attachments::default()
        }
    }

    pub(in crate::cli::admin::import) async fn for_node(
        args: &Import,
    ) -> Result<Attachments, ExitError> {
        let mut node = ControlClient::connect(args.data.as_ref()).await?;
        match node.ask(&ControlRequest::FileRules).await? {
            ControlAnswer::FileRules { max, page } => Ok(Attachments::new(max, page)),
            _ => Err(other_version()),
        }
    }

    /// Reads the attached files of a bundle. Call it before its posts are read, and [`Attachments::keep`] afterwards.
    pub(super) fn measure(&mut self, bundle: &mut Bundle) -> Result<(), ReadError> {
        let (files, progress) = (bundle.attached(), ProgressLine);
        let total = files.len();
        for (done, file) in files.into_iter().enumerate() {
            progress.show(&format!("reading attached files: {done} of {total}"));
            let id = prepare(bundle, &file, self.bytes_max)?.map(|(_, id)| id);
            self.measured.insert(file.name.clone(), (file, id));
        }
        Ok(())
    }

    pub(super) fn keep(&mut self, bundle: Bundle) {
        self.measured.clear();
        if self
            .linked
            .last()
            .is_some_and(|(_, at, _)| *at == self.bundles.len())
        {
            self.bundles.push(bundle);
        }
    }

    /// Finds the file that a post names by `path`. `export` is the name of the file with the post.
    pub(super) fn find(&self, export: &str, path: &str) -> Result<AttachedFile, Skipped> {
        let folder = export.trim_end_matches(|c| c != '/');
        let name = format!("{folder}data/{}", inner_name(path.as_bytes()));
        let (file, id) = self
            .measured
            .get(&name)
            .ok_or(Skipped::MissingFiles)?
            .clone();
        let id = id.ok_or(Skipped::LargeFiles)?;
        Ok(AttachedFile { file, id })
    }

    /// Returns the line that makes the file an attachment of the message.
    pub(super) fn link(&self, message: &FileMessage, attached: &AttachedFile) -> String {
        let name = FileName::nearest(file_name(&attached.file.name));
        let key = message.key(attached.id);
        FileLink { key, name }.markdown(&self.page)
    }

    /// Notes that the node is to get the file.
    pub(super) fn add(&mut self, message: &FileMessage, attached: AttachedFile) {
        let key = message.key(attached.id);
        self.linked.push((key, self.bundles.len(), attached.file));
    }

    pub(in crate::cli::admin::import) async fn send(
        mut self,
        args: &Import,
    ) -> Result<(), ExitError> {
        let keys: Vec<&FileKey> = self.linked.iter().map(|(key, ..)| key).collect();
        let open = |at: usize| {
            let (_, bundle, file) = &self.linked[at];
            let prepared = prepare(&mut self.bundles[*bundle], file, self.bytes_max);
            let unreadable = || failure(format!("{} cannot be read again", file.name));
            let (file, _) = prepared
                .ok()
                .flatten()
                .ok_or_else(unreadable)
                .map_err(import_files::incomplete)?;
            Ok(file)
        };
        import_files::send_all(args, &keys, open).await
    }
}

pub(super) fn file_name(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}

/// Returns the bytes to store; `None` if the file is too large. A limit of 0 turns files off.
fn prepare(
    bundle: &mut Bundle,
    file: &BundledFile,
    bytes_max: u64,
) -> Result<Option<(File, FileId)>, ReadError> {
    let unpacked = bundle.unpack(file, bytes_max)?.filter(|_| bytes_max > 0);
    let failed = |error| ReadError::new(&bundle.path_of(&file.name), temporary_file_problem(error));
    unpacked.map(prepare_import).transpose().map_err(failed)
}

//! Does the work on files that the handlers ask for, and shows the images that are escape sequences.

mod local;
mod portraits;
mod servers;
mod transfers;

use std::collections::HashMap;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::Ordering;

use chat_client::file_transfer::BytesDone;
use crossterm::cursor::{MoveTo, RestorePosition, SavePosition};
use crossterm::execute;
use crossterm::style::Print;
use ratatui::layout::Size;
use tokio::task::{AbortHandle, JoinSet};

pub(super) use self::servers::KnownServers;
use self::transfers::Finished;
use super::editor::Editor;
use super::state_files::SavedItems;
use super::{Runtime, desktop};
use crate::files::{reading, uploading};
use crate::model::files::previews::{Graphics, Preview, Shape};
use crate::model::files::uploads::MessageFiles;
use crate::model::files::{FileEvent, FileJob, TransferId};
use crate::model::panel::Panel;
use crate::model::state::{Overlay, State};
use crate::tty::graphics::ImageSupport;
use crate::tty::pictures::Encoder;
use crate::tty::terminal;
use crate::update;

pub(super) struct FileWork {
    pub servers: KnownServers,
    /// Dropping the set ends its tasks.
    pub tasks: JoinSet<Finished>,
    transfers: HashMap<TransferId, (AbortHandle, BytesDone)>,
    support: ImageSupport,
    list: SavedItems<MessageFiles>,
    /// The list as it is in its file.
    saved: Vec<MessageFiles>,
    /// The folder for attachments that are no files of the user: long pastes, and images from the clipboard.
    copies: PathBuf,
    /// The sixel or iTerm2 image on the screen. ratatui does not know of it.
    drawn: Option<Arc<str>>,
    /// Whether kitty was sent an image while the window had no focus. tmux drops that in a hidden window.
    has_sent_unseen: bool,
}

impl FileWork {
    /// Loads the attachments of the last run into the state. Also returns a warning if their file is damaged.
    pub(super) fn open(
        state: &mut State,
        list: PathBuf,
        servers: KnownServers,
        support: ImageSupport,
    ) -> (FileWork, Option<String>) {
        let copies = copies_folder(&list);
        let (list, saved, warning) = SavedItems::open(&list);
        uploading::restore(state, saved.clone());
        state.files.previews.graphics = support.graphics;
        state.files.previews.cell = cell_pixels();
        let work = FileWork {
            servers,
            tasks: JoinSet::new(),
            transfers: HashMap::new(),
            support,
            list,
            saved,
            copies,
            drawn: None,
            has_sent_unseen: false,
        };
        (work, warning)
    }

    fn encoder(&self, shape: Shape, cell: Size, slot: u8) -> Encoder {
        let mut support = self.support;
        let size = match shape {
            Shape::FirstLines(_) => Size::default(),
            Shape::Timeline(size) | Shape::Viewer(size) => size,
        };
        if matches!(shape, Shape::Timeline(_)) && support.graphics != Graphics::Kitty {
            support.graphics = Graphics::Blocks;
        }
        Encoder {
            support,
            cell,
            size,
            slot,
        }
    }
}

impl Runtime {
    /// Saves the list of attachments if it has changed, and removes the copies that have left it.
    pub(super) fn save_attachments(&mut self) {
        let work = &mut self.files;
        let unsent = &self.state.files.unsent;
        if work.saved == *unsent {
            return;
        }
        let kept = work.list.save(unsent);
        let before = std::mem::replace(&mut work.saved, unsent.clone());
        for file in before.iter().flat_map(|message| &message.files) {
            let mut files = unsent.iter().flat_map(|message| &message.files);
            if files.all(|other| other.path != file.path) {
                local::remove_copy(&work.copies, &file.path);
            }
        }
        self.report_save_error("the list of attached files", kept);
    }

    pub(super) fn reload_attachments(&mut self) {
        (self.files.list, self.files.saved, _) = SavedItems::open(&self.config.kept.attachments());
        self.state.files.unsent.clear();
        uploading::restore(&mut self.state, self.files.saved.clone());
    }

    pub(super) fn run_file_jobs(&mut self) {
        let files = &self.state.files;
        self.files.transfers.retain(|id, (task, _)| {
            if !files.wants(*id) {
                task.abort();
            }
            files.wants(*id)
        });
        while let Some(job) = self.state.files.jobs.pop_front() {
            let event = match self.config.confinement.admit(job) {
                Ok(job) => self.run_file_job(job),
                Err(refusal) => refusal.map(|event| *event),
            };
            if let Some(event) = event {
                self.handle_file_event(event);
            }
        }
    }

    /// Returns the result, unless a task brings it later.
    fn run_file_job(&mut self, job: FileJob) -> Option<FileEvent> {
        let work = &mut self.files;
        let done = BytesDone::default();
        let (id, task) = match job {
            FileJob::Open(source, trigger) => {
                let name = self.state.format_time(self.state.now, "%Y-%m-%d-%H%M%S");
                let files = local::open(source, &work.copies, &name);
                return Some(FileEvent::Opened(trigger, files));
            }
            FileJob::Look(paths) => {
                let are_files = paths.iter().all(|path| local::describe(path).is_ok());
                return are_files.then_some(FileEvent::Found(paths.len()));
            }
            FileJob::Complete(typed) => {
                let paths = local::complete(&typed);
                return Some(FileEvent::Completed(typed, paths));
            }
            FileJob::Upload {
                id,
                file,
                room,
                nonce,
            } => {
                let servers = work.servers.clone();
                let done = Arc::clone(&done);
                let upload = transfers::upload(servers, id, file, (room, nonce), done);
                (id, work.tasks.spawn(upload))
            }
            FileJob::Save(id, link) => {
                let save = transfers::save(work.servers.clone(), id, link, Arc::clone(&done));
                (id, work.tasks.spawn(save))
            }
            FileJob::Read(id, link) => {
                let read = transfers::read(work.servers.clone(), id, link, Arc::clone(&done));
                (id, work.tasks.spawn(read))
            }
            FileJob::Launch(what) => {
                work.tasks.spawn(async move {
                    let result = desktop::launch(&what).await;
                    FileEvent::Launched(what, result).into()
                });
                return None;
            }
            FileJob::Edit(text) => {
                self.editor = Editor::Wanted(text);
                return None;
            }
            FileJob::CheckLinks(links, room) => {
                work.tasks
                    .spawn(transfers::check_links(work.servers.clone(), links, room));
                return None;
            }
            FileJob::OwnPicture(path) => {
                work.tasks.spawn_blocking(move || portraits::scale(&path));
                return None;
            }
            FileJob::Portrait(uid, jpeg) => {
                let support = work.support;
                let cell = self.state.files.previews.cell();
                work.tasks
                    .spawn_blocking(move || portraits::encode(uid, &jpeg, support, cell));
                return None;
            }
            FileJob::Preview { link, shape, slot } => {
                let encoder = work.encoder(shape, self.state.files.previews.cell(), slot);
                let preview = transfers::preview(work.servers.clone(), link, shape, encoder);
                work.tasks.spawn(preview);
                return None;
            }
        };
        work.transfers.insert(id, (task, done));
        None
    }

    pub(super) fn handle_finished(&mut self, finished: Finished) {
        if let Some(transmission) = finished.transmission {
            self.write_sequence(&transmission);
            self.files.has_sent_unseen |= !self.state.window.has_focus;
        }
        self.handle_file_event(finished.event);
    }

    pub(super) fn handle_file_event(&mut self, event: FileEvent) {
        let effects = update::update_with_file_event(&mut self.state, event);
        self.needs_draw = true;
        self.run_effects(effects);
    }

    pub(super) fn update_progress(&mut self) {
        let transfers = self.files.transfers.iter();
        let progress = transfers.map(|(id, (_, done))| (*id, done.load(Ordering::Relaxed)));
        let progress: HashMap<TransferId, u64> = progress.collect();
        self.needs_draw |= progress != self.state.files.progress;
        self.state.files.progress = progress;
    }

    /// Has the images and a bare text sent again, after the terminal was cleared or has got another size.
    pub(super) fn reload_images(&mut self) {
        self.state.files.previews.cell = cell_pixels();
        self.state.files.previews.clear();
        self.files.has_sent_unseen = false;
        self.bare_page.iter_mut().for_each(String::clear);
    }

    /// Call this when the window has gained the focus.
    pub(super) fn check_images(&mut self) {
        if self.files.support.is_in_tmux && self.files.has_sent_unseen {
            self.reload_images();
        }
    }

    /// Wipes the screen if it has an image that must go. Call this before a draw.
    pub(super) fn before_draw(&mut self) -> io::Result<()> {
        let wanted = viewed_sequence(&self.state);
        let is_gone =
            |drawn: &mut Arc<str>| wanted.is_none_or(|sequence| !Arc::ptr_eq(drawn, &sequence));
        if self.files.drawn.take_if(is_gone).is_some() {
            terminal::wipe(&mut self.screen)?;
        }
        self.state.files.previews.wanted.take();
        Ok(())
    }

    /// Draws the viewer's image into the cells that the draw has left empty, and fetches what the screen lacks.
    pub(super) fn after_draw(&mut self) -> io::Result<()> {
        if self.files.drawn.is_none()
            && let Some(image) = viewed_sequence(&self.state)
        {
            let out = self.screen.backend_mut();
            execute!(
                out,
                SavePosition,
                MoveTo(0, 1),
                Print(&image),
                RestorePosition
            )?;
            self.files.drawn = Some(image);
        }
        reading::request_previews(&mut self.state);
        self.run_file_jobs();
        Ok(())
    }
}

fn viewed_sequence(state: &State) -> Option<Arc<str>> {
    let (Some(Panel::Image(viewer)), Overlay::None) = (&state.panel, &state.overlay) else {
        return None;
    };
    let previews = &state.files.previews;
    let link = viewer.image();
    match previews.get(
        link,
        Shape::Viewer(previews.in_viewer(link, state.window.size)),
    ) {
        Preview::Sequence(sequence) => Some(Arc::clone(sequence)),
        _ => None,
    }
}

/// Returns the pixels of a cell as the terminal's driver knows them, which ssh and tmux pass on.
fn cell_pixels() -> Option<Size> {
    let window = crossterm::terminal::window_size().ok()?;
    let width = window.width.checked_div(window.columns)?;
    let height = window.height.checked_div(window.rows)?;
    (width > 0 && height > 0).then_some(Size::new(width, height))
}

/// Deletes the client's own copies of the files in a list of attachments, such as pasted texts.
pub(super) fn remove_copies(list: &Path) {
    let (_, messages, _) = SavedItems::<MessageFiles>::open(list);
    for file in messages.iter().flat_map(|message| &message.files) {
        local::remove_copy(&copies_folder(list), &file.path);
    }
}

fn copies_folder(list: &Path) -> PathBuf {
    let mut folder = list.as_os_str().to_owned();
    folder.push(" copies");
    folder.into()
}

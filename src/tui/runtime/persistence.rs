//! Saves unsent messages, drafts, settings and the shown room for the next start.

use std::io;
use std::path::Path;

use crate::text::theme::Ground;
use chat_common::private_file::{self, OnDisk};
use chat_common::text_file;
use chat_protocol::RoomRef;

use super::{KeptFiles, Runtime};
use crate::model::event::OutboxEntry;
use crate::model::state::State;
use crate::reading::read_marker;
use crate::writing::drafts;

impl Runtime {
    pub(super) fn save_unsent(&mut self, unsent: &[OutboxEntry]) {
        self.outbox_file_is_stale = false;
        if self.notice_sign_out() {
            return;
        }
        let kept = self.unsent.save(unsent);
        let kept = with_path(&self.config.kept.unsent, kept);
        self.report_save_error("unsent messages", kept);
    }

    /// Saves the name of the shown room for the next start, if it has changed.
    pub(super) fn save_shown_room(&mut self) {
        let shown = self.state.room().map(|room| room.name.clone());
        if shown.is_none() || self.saved_active_room == shown {
            return;
        }
        self.saved_active_room = shown;
        let shown = self.saved_active_room.as_deref().map(RoomRef::parse);
        if let Some(Ok(shown)) = shown {
            let kept = (self.config.keep_shown)(&shown);
            self.report_save_error("the room that was shown", kept);
        }
    }

    pub(super) fn save_chat(&mut self) {
        let team = &self.state.directory.team.name;
        if let Some(keep_chat) = &mut self.config.keep_chat
            && self.state.me.is_some()
            && self.kept_team.as_ref() != Some(team)
        {
            self.kept_team = Some(team.clone());
            let kept = keep_chat(team.as_deref());
            self.report_save_error("the name of this chat", kept);
        }
    }

    /// Reports a failed save on the screen, and remembers it until a later save of the same thing succeeds.
    pub(super) fn report_save_error(&mut self, what: &'static str, kept: io::Result<()>) {
        self.save_errors.remove(what);
        if let Err(error) = kept {
            let word = format!("cannot save {what}: {error}");
            self.state.flash_news(word.clone());
            self.save_errors.insert(what, word);
        }
    }

    /// Saves the drafts. This call blocks the UI, so while the user is typing, callers pass
    /// `OnDisk::Later` to skip the flush to disk.
    pub(super) fn save_drafts(&mut self, on_disk: OnDisk) {
        if self.notice_sign_out() {
            return;
        }
        let drafts = drafts::collect(&mut self.state);
        let kept = self.drafts.save_shared(drafts, on_disk);
        let kept = with_path(&self.config.kept.drafts, kept);
        self.report_save_error("drafts", kept);
    }

    /// Saves the settings of this device, if they have changed.
    pub(super) fn save_settings(&mut self) {
        if self.saved_settings == self.state.device {
            return;
        }
        self.saved_settings = self.state.device.clone();
        let path = self.config.kept.settings();
        let json = serde_json::to_string(&self.saved_settings).map_err(io::Error::other);
        let kept = json.and_then(|json| private_file::replace(&path, &json));
        self.report_save_error("the settings", with_path(&path, kept));
    }

    /// Saves everything when the program exits, whether normally or with an error: read markers, unsent messages,
    /// drafts and the shown room.
    ///
    /// # Errors
    /// Returns what could not be saved, and why, so that the caller can report it after the screen has closed.
    pub(super) fn save_all(&mut self) -> Result<(), String> {
        read_marker::mark_before_hiding(&mut self.state);
        self.run_effects(Vec::new());
        self.save_unsent(&self.state.outbox.entries.clone());
        self.save_drafts(OnDisk::Now);
        self.save_settings();
        self.save_chat();
        self.saved_active_room = None;
        self.save_shown_room();
        let errors: Vec<&str> = self.save_errors.values().map(String::as_str).collect();
        if errors.is_empty() {
            Ok(())
        } else {
            Err(errors.join("; "))
        }
    }
}

/// Loads the settings of this device. Returns a warning if their file is damaged.
pub(super) fn load_settings(state: &mut State, kept: &KeptFiles) -> Option<String> {
    let path = kept.settings();
    match serde_json::from_str(&text_file::read(&path).ok()?) {
        Ok(settings) => state.device = settings,
        Err(error) => return Some(format!("{} cannot be read: {error}", path.display())),
    }
    if let Some(Ok(ground)) = state.device.theme.as_deref().map(Ground::parse) {
        state.theme.ground = ground;
    }
    state.display.is_plain |= state.device.plain;
    // The file of ignored names decides, because the user may have edited it.
    for (uid, name) in &state.device.ignored {
        if state.filters.ignored.contains(name) {
            state.filters.ignored.insert(uid, name);
        }
    }
    None
}

/// Adds the file's path to the error.
fn with_path(path: &Path, kept: io::Result<()>) -> io::Result<()> {
    kept.map_err(|error| io::Error::other(format!("{}: {error}", path.display())))
}

//! The runtime of the terminal client: keyboard, clock, random seed, network and files. It runs the effects that
//! [`update`] returns, and draws the screen.

use std::collections::{BTreeMap, VecDeque};
use std::io::Write;
use std::time::Duration;

use chat_client::token_verdict::TokenOwner;
use chat_client::{Client, ClientEvent, Command, Handle, Options};
use chat_protocol::{Ts, Uid};
use crossterm::event::{Event as TerminalEvent, EventStream, KeyEventKind};
use futures_util::StreamExt;
use jiff::Timestamp;
use jiff::tz::TimeZone;
use nix::sys::signal::Signal;
use nix::unistd::Pid;
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::mpsc;
use tokio::time::{Instant, MissedTickBehavior, interval, sleep_until};

use self::editor::Editor;
use self::files::{FileWork, KnownServers};
use self::state_files::SavedItems;
use super::dialogs::key_question;
use super::model::event::{Effect, OutboxEntry, TuiEvent};
use super::model::state::State;
use super::rooms::membership;
use super::text::sanitize::{Emoji, set_emoji_mode};
use super::text::theme::Theme;
use super::tty::aligned_backend::AmbiguousRows;
use super::tty::hyperlinks;
use super::tty::keyboard::Keyboard;
use super::tty::terminal::{self, Guard, Screen, Speaks, TerminalError};
use super::update;
use crate::dialogs::former_user;
use crate::model::device_settings::DeviceSettings;
use crate::model::draft::Draft;
use crate::model::former_user::FormerUsers;

mod account_change;
mod account_files;
mod clipboard;
mod config;
mod confinement;
mod desktop;
mod drawing;
mod editor;
mod files;
mod offline_file;
mod own_chat;
mod persistence;
mod saved_items;
mod start;
mod state_files;
mod suspending;
mod zone;

pub use self::account_files::AccountFiles;
pub use self::config::{Config, KeepChat, KeptFiles};
pub use self::confinement::{Confinement, KeyEvent, KeyNotice};
use self::offline_file::OfflineFile;
pub use self::offline_file::{OFFLINE_FOLDER, prune_offline_copies};
pub use self::start::run;
pub use self::zone::LocalZone;
pub use crate::model::state::account::Ending;

/// The interval between two clock ticks.
const TICK: Duration = Duration::from_millis(250);

/// The shortest interval between two draws during a flood of messages. A key press is always drawn at once.
const DRAW_INTERVAL: Duration = Duration::from_millis(16);

/// The longest time to handle events from the network before keys and the screen get their turn.
const CLIENT_EVENTS_BUDGET: Duration = Duration::from_millis(8);

/// Maximum number of commands, such as messages to send, that wait here until the network task has space in its own
/// queue. At startup, the unsent messages of an earlier run can overflow the network task's queue.
const COMMANDS_MAX: usize = state_files::LINES_MAX + 1024;

struct Runtime {
    config: Config,
    screen: Screen,
    ambiguous_rows: AmbiguousRows,
    /// The length of the longest address that becomes a hyperlink.
    address_bytes_max: usize,
    /// The text that fills the screen, as it was last printed.
    bare_page: Option<String>,
    editor: Editor,
    /// The argument of the last call of `keep_chat`.
    kept_team: Option<Option<String>>,
    zone: LocalZone,
    state: State,
    unsent: SavedItems<OutboxEntry>,
    /// Whether the file of unsent messages still lists messages that a node has acknowledged in the meantime. If so,
    /// the client rewrites the file at the next clock tick.
    outbox_file_is_stale: bool,
    /// The room that the client has saved as the one to show at the next start.
    saved_active_room: Option<String>,
    /// The error of each thing whose latest save has failed. The program reports these errors when it exits.
    save_errors: BTreeMap<&'static str, String>,
    drafts: SavedItems<Draft>,
    /// The member whose drafts and unsent messages are loaded.
    files_owner: Option<Uid>,
    last_sign_out: Option<String>,
    files: FileWork,
    /// `None` over SSH, where the offline copy stays in memory.
    offline_file: Option<OfflineFile>,
    /// The settings as they are in their file.
    saved_settings: DeviceSettings,
    terminal_features: Speaks,
    client: Handle,
    client_events: mpsc::Receiver<ClientEvent>,
    /// Commands that wait because the queue of the network task is full.
    commands: VecDeque<Command>,
    drawn_at: Instant,
    /// Whether others do not see the user, who has started with the monitoring pane and has not gone to the chat yet.
    is_hidden: bool,
    /// The user whose chat a hidden client expects once it appears.
    monitor_user: Option<TokenOwner>,
    needs_draw: bool,
    quit: bool,
}

impl Runtime {
    fn new(mut config: Config, screen: Screen) -> Result<Runtime, TerminalError> {
        let theme = Theme::new(config.ground, config.colour);
        set_emoji_mode(config.emoji.unwrap_or(if Speaks::supports_joined_emoji() {
            Emoji::Full
        } else {
            Emoji::Simple
        }));
        let size = screen.size()?;
        let seed = getrandom::u64().unwrap_or_else(|_| u64::from(std::process::id()));
        let mut zone = LocalZone::new();
        let here = zone.take_change().unwrap_or(TimeZone::UTC);
        let mut state = State::new(now(), here, theme, (size.width, size.height), seed);
        state.keys.clone_from(&config.keys);

        state.ssh.is_in_use = config.confinement.is_ssh();
        state.bell.quiet_hours = config.quiet;
        state.filters.muted.clone_from(&config.muted);
        state.filters.ignored = config.ignored.iter().cloned().collect();
        state.filters.keywords = config.words.clone().into();
        state.display.is_plain = config.plain;
        state.display.hides_joins = config.hides_joins;
        state.sign_in.former = FormerUsers::load(&config.kept.former_user());
        let (unsent, messages, wrong) = SavedItems::open(&config.kept.unsent);
        let (drafts, written, wrong_too) = SavedItems::open(&config.kept.drafts);
        let wrong_again = persistence::load_settings(&mut state, &config.kept);
        let saved_settings = state.device.clone();
        state.outbox.entries = messages;
        state.drafts.unopened = written;
        let servers = KnownServers::watch(&mut config);
        let support = config
            .confinement
            .image_support(config.images, config.colour);
        let (files, wrong_files) =
            FileWork::open(&mut state, config.kept.attachments(), servers, support);
        let words = [wrong, wrong_too, wrong_again, wrong_files]
            .into_iter()
            .flatten();
        let words: Vec<String> = words.collect();
        if !words.is_empty() {
            state.flash_news(words.join("; "));
        }
        state.sign_in.is_new_device = config.token.is_none();
        state.window.focus_reports = config.confinement.focus_reports();
        let (client, heard) = connect(&mut config);
        // The command queue of a new client is empty, so this call cannot fail.
        let _ = client.command(Command::StayAfterRemoval);
        let mut runtime = Runtime {
            is_hidden: config.monitor,
            monitor_user: None,
            config,
            screen,
            ambiguous_rows: AmbiguousRows::default(),
            address_bytes_max: hyperlinks::address_bytes_max(),
            bare_page: None,
            editor: Editor::Closed,
            kept_team: None,
            offline_file: None,
            files_owner: None,
            last_sign_out: None,
            zone,
            state,
            unsent,
            outbox_file_is_stale: false,
            saved_active_room: None,
            save_errors: BTreeMap::new(),
            drafts,
            files,
            saved_settings,
            terminal_features: Speaks::detect(),
            client,
            client_events: heard,
            commands: VecDeque::new(),
            drawn_at: Instant::now(),
            needs_draw: true,
            quit: false,
        };
        runtime.start();
        Ok(runtime)
    }

    fn start(&mut self) {
        self.state.monitor.open = self.config.monitor;
        self.state.monitor.is_whole_program = self.config.monitor;
        membership::open_initial(
            &mut self.state,
            &self.config.rooms,
            self.config.shown.as_ref(),
        );
        let effects = self.state.take_effects();
        self.run_effects(effects);
    }

    async fn run(&mut self, guard: &Guard) -> Result<(), TerminalError> {
        let mut keys = EventStream::new();
        let keyboard = Keyboard::watch(&keys)?;
        let mut ticks = interval(TICK);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let mut terminate = signal(SignalKind::terminate())?;
        let mut hang_up = signal(SignalKind::hangup())?;
        let mut interrupt = signal(SignalKind::interrupt())?;
        let mut stop = signal(SignalKind::from_raw(Signal::SIGTSTP as i32))?;
        let mut goes_on = signal(SignalKind::from_raw(Signal::SIGCONT as i32))?;
        self.draw()?;
        while !self.quit && guard.holds() {
            self.start_editor(guard, &keyboard)?;
            self.suspend_if_wanted(guard, &keyboard).await?;
            if self.needs_draw && self.drawn_at.elapsed() >= DRAW_INTERVAL {
                self.draw()?;
            }
            let draw_at = self.drawn_at + DRAW_INTERVAL;
            tokio::select! {
                key = keys.next() => match key {
                    Some(Ok(event)) => self.handle_input(event)?,
                    // The terminal has closed.
                    Some(Err(_)) | None => self.quit = true,
                },
                status = self.editor.ended() => self.close_editor(status, guard, &keyboard)?,
                () = keyboard.closed() => self.quit = true,
                Some(event) = self.client_events.recv() => self.handle_client_events(event),
                Some(Ok(finished)) = self.files.tasks.join_next() => self.handle_finished(finished),
                Some(notice) = self.config.confinement.next_notice() => self.show_key_notice(notice),
                _ = ticks.tick() => {
                    self.notice_sign_out();
                    if self.quit {
                        break;
                    }
                    self.update_progress();
                    self.save_shown_room();
                    self.save_settings();
                    self.save_chat();
                    if let Some(file) = &mut self.offline_file {
                        self.needs_draw |= file.save_if_due(&mut self.state);
                    }
                    if self.outbox_file_is_stale {
                        self.save_unsent(&self.state.outbox.entries.clone());
                    }
                    if let Some(zone) = self.zone.take_change() {
                        self.handle_event(TuiEvent::Zone(zone));
                        self.needs_draw = true;
                    }
                    self.needs_draw |= update::changes_with_time(&self.state);
                    self.handle_event(TuiEvent::Tick(now()));
                }
                () = sleep_until(draw_at), if self.needs_draw => {}
                _ = goes_on.recv() => if !self.editor.is_running() {
                    self.take_terminal_again(guard)?;
                },
                _ = stop.recv() => self.suspend(Pid::this(), guard, &keyboard).await?,
                _ = terminate.recv() => self.quit = true,
                _ = hang_up.recv() => self.quit = true,
                // The terminal sends the editor's Ctrl+C to the client too.
                _ = interrupt.recv() => self.quit = !self.editor.is_running(),
            }
        }
        if !guard.holds() {
            return Err(TerminalError::Panicked);
        }
        Ok(())
    }

    /// Handles terminal input and draws at once.
    fn handle_input(&mut self, event: TerminalEvent) -> Result<(), TerminalError> {
        #[cfg(debug_assertions)]
        panic_if_asked(&event);
        // Keys that were typed ahead are meant for the editor, and must not send anything.
        if !matches!(self.editor, Editor::Closed) {
            return Ok(());
        }
        match event {
            TerminalEvent::FocusGained => self.check_images(),
            // A new size clears the screen.
            TerminalEvent::Resize(..) => self.reload_images(),
            _ => {}
        }
        let event = match event {
            TerminalEvent::Key(key) if key.kind == KeyEventKind::Release => return Ok(()),
            TerminalEvent::Key(key) => TuiEvent::Key(key),
            TerminalEvent::Paste(text) => TuiEvent::Paste(text),
            TerminalEvent::Mouse(mouse) => TuiEvent::Mouse(mouse),
            TerminalEvent::Resize(columns, rows) => TuiEvent::Resize(columns, rows),
            TerminalEvent::FocusGained => TuiEvent::Focus(true),
            TerminalEvent::FocusLost => TuiEvent::Focus(false),
        };
        self.handle_event(TuiEvent::Tick(now()));
        self.handle_event(event);
        Ok(self.draw()?)
    }

    /// Handles the event `first` and the events queued after it, until none is left or the time budget is used up.
    fn handle_client_events(&mut self, first: ClientEvent) {
        let mut next = Some(first);
        let begun = Instant::now();
        while let Some(event) = next {
            self.handle_event(TuiEvent::Tick(now()));
            self.files.servers.note(&event);
            self.save_sign_in(&event);
            self.note_rejected_name(&event);
            self.handle_event(TuiEvent::Net(event));
            let goes_on = begun.elapsed() < CLIENT_EVENTS_BUDGET;
            next = goes_on
                .then(|| self.client_events.try_recv().ok())
                .flatten();
        }
        self.needs_draw = true;
    }

    fn handle_event(&mut self, event: TuiEvent) {
        let effects = update::update(&mut self.state, event);
        self.needs_draw |= !effects.is_empty() || !self.state.requests.outgoing.is_empty();
        self.run_effects(effects);
    }

    fn run_effects(&mut self, effects: Vec<Effect>) {
        if !self.state.monitor.open && std::mem::take(&mut self.is_hidden) {
            self.enter_chat();
        }
        // A message in the saved outbox must not lack its files.
        self.save_attachments();
        for effect in effects {
            match effect {
                Effect::Keep(unsent) => {
                    // Save a new message or change at once, so that a crash cannot lose it. Removing an acknowledged
                    // entry from the file can wait until the next tick: if the client resends the entry after a crash,
                    // nodes deduplicate it by its nonce.
                    if unsent.iter().all(|unsent| self.unsent.contains(unsent)) {
                        self.outbox_file_is_stale = true;
                    } else {
                        self.save_unsent(&unsent);
                    }
                }
                Effect::KeepDrafts(on_disk) => self.save_drafts(on_disk),
                Effect::KeepRooms(rooms) => {
                    let kept = (self.config.keep_rooms)(&rooms);
                    self.report_save_error("the list of rooms", kept);
                }
                Effect::KeepQuiet(hours) => {
                    let kept = (self.config.keep_quiet)(hours);
                    self.report_save_error("the quiet hours", kept);
                }
                Effect::KeepMuted(rooms) => {
                    let kept = (self.config.keep_muted)(&rooms);
                    self.report_save_error("the muted rooms", kept);
                }
                Effect::KeepIgnored(people) => {
                    let kept = (self.config.keep_ignored)(&people);
                    self.report_save_error("the list of ignored people", kept);
                }
                Effect::KeepFormerUser(guest) => {
                    let path = self.config.kept.former_user();
                    let kept = former_user::save(&path, guest.as_ref());
                    self.report_save_error("your previous guest account", kept);
                }
                Effect::Bell => self.write_sequence("\x07"),
                Effect::Notify(notice) => {
                    self.write_sequence(&self.terminal_features.notification(&notice))
                }
                Effect::Copy(text) => self.copy(&text),
                Effect::Title(title) => self.write_sequence(&terminal::title(&title)),
                Effect::Redraw => {
                    // If the terminal has failed, the next draw reports the error.
                    let _ = terminal::wipe(&mut self.screen);
                    self.reload_images();
                    self.needs_draw = true;
                }
                Effect::Quit => self.quit = true,
            }
        }
        // A request is never dropped, because a handler waits for its answer.
        for command in self.state.take_commands() {
            if self.commands.len() < COMMANDS_MAX
                || matches!(command, Command::Ask { .. } | Command::Show(_))
            {
                self.commands.push_back(command);
            }
        }
        self.flush_commands();
        self.run_file_jobs();
        if let Some(uid) = self.state.ssh.key_accepted_by.take() {
            self.tell_of_key(KeyEvent::Accepted(uid));
        }
    }

    fn tell_of_key(&mut self, event: KeyEvent) {
        if !self.config.confinement.tell(event) {
            self.state
                .flash_error("the server is too busy to remember who you are");
        }
    }

    fn show_key_notice(&mut self, notice: KeyNotice) {
        match notice {
            KeyNotice::Question(key, uid) => key_question::ask(&mut self.state, key, uid),
            KeyNotice::News(text) => self.state.flash_news(text),
        }
        self.needs_draw = true;
    }

    /// Copies a text to the clipboard and reports the result to the user.
    fn copy(&mut self, text: &str) {
        let is_in_tmux = self
            .config
            .confinement
            .load_into_tmux(self.terminal_features, text);
        self.write_sequence(&self.terminal_features.copy_sequence(text, is_in_tmux));
        let is_copied = self.config.confinement.copy_on_mac(text);
        self.handle_event(TuiEvent::Copied {
            chars: text.chars().count(),
            arrives: is_copied || self.terminal_features.has_clipboard(),
        });
    }

    /// Writes an escape sequence that is not part of the screen. The next draw flushes it.
    fn write_sequence(&mut self, sequence: &str) {
        if self.editor.is_running() {
            return;
        }
        // If the terminal has failed, the next draw reports the error.
        let _ = self.screen.backend_mut().write_all(sequence.as_bytes());
        self.needs_draw = true;
    }

    /// Passes waiting commands to the network task until its queue is full.
    fn flush_commands(&mut self) {
        while let Some(command) = self.commands.front() {
            if self.client.command(command.clone()).is_err() {
                return;
            }
            self.commands.pop_front();
        }
    }
}

/// Panics on F12, so that tests can check the terminal after a panic. With `CHAT_TUI_PANIC=here` this thread panics;
/// with `CHAT_TUI_PANIC=task` a spawned task panics.
#[cfg(debug_assertions)]
fn panic_if_asked(event: &TerminalEvent) {
    use crossterm::event::KeyCode;
    let TerminalEvent::Key(key) = event else {
        return;
    };
    if key.code != KeyCode::F(12) {
        return;
    }
    match std::env::var("CHAT_TUI_PANIC").as_deref() {
        Ok("here") => panic!("as asked for"),
        Ok("task") => drop(tokio::spawn(async { panic!("as asked for") })),
        _ => {}
    }
}

fn connect(config: &mut Config) -> (Handle, mpsc::Receiver<ClientEvent>) {
    let options = Options {
        nodes: config.nodes.clone(),
        name: config.name.clone(),
        token: config.token.clone(),
        take_suggestion: false,
        admin: config.admin.clone(),
        stays_here: config.monitor && !config.admin.is_empty(),
    };
    Client::prepare(
        options,
        config.seek.take(),
        config.keyring.take(),
        config.monitor,
    )
}

fn now() -> Ts {
    Ts(Timestamp::now().as_microsecond())
}

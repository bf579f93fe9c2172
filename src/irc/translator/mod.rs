//! Translates between one IRC client and its session: lines and frames go in, and lines and requests come out. It has
//! no socket and no clock.
//!
//! The translator does one thing at a time, so commands are answered in order. That is a client's command, or a *job* that
//! a frame has caused, such as joining a room. Either consists of *steps*, each of which may ask the node and go on with
//! the answer ([`requests`]). Live frames pass meanwhile. Only messages may follow each other without
//! waiting ([`pipelining`]).

mod channels;
mod commands;
mod directory;
mod gaps;
mod history;
mod keep_alive;
mod live;
mod mentions;
mod moderation;
mod multiline;
mod nonces;
mod pipelining;
mod playback;
mod presence;
mod queries;
mod read_marker;
mod registration;
mod replies;
mod requests;
mod room_states;
mod sending;
mod service;
mod sign_in;
mod updates;
mod urgent_and_groups;

use std::collections::{HashMap, VecDeque};
use std::net::IpAddr;
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, Mutex};
use std::time::Instant;

use self::nonces::Nonces;
use chat_common::debounce::Debouncer;
use chat_protocol::fact::Rank;
use chat_protocol::paging::PrintedUrgent;
use chat_protocol::{MessageId, RoomRef, Ts, Uid};

use self::keep_alive::KeepAlive;
use self::mentions::Attention;
use self::multiline::Draft;
use self::pipelining::Pace;
use self::presence::Quits;
use self::registration::Registration;
use self::requests::Requests;
use super::capabilities::{Capabilities, Capability};
use super::frame_cache::{FrameCache, ParsedFrame};
use super::line::{Command, Splitter};
use super::names::{mask, room_of};
use super::output::Output;
use super::receipts::{ClientKey, Receipts};
use super::render::Style;
use super::room::Room;
use super::roster::People;

/// Maximum jobs that wait. A session has 200 rooms at most, and each may need one.
const JOBS_MAX: usize = 512;

/// Maximum direct conversations of which a connection remembers messages. The one that has been silent longest is evicted.
const CONVERSATIONS_MAX: usize = 200;

/// Maximum bytes from the client that wait. A paste is read at once, so that it survives a reset of the connection.
const INPUT_BYTES_MAX: usize = 64 * 1024;

/// No further command is handled while this many bytes wait for the client.
const OUTPUT_BYTES_MAX: usize = 16 * 1024;

/// The state that all IRC connections of a bridge share.
#[derive(Debug, Default)]
pub struct Shared {
    /// The server's name in IRC.
    pub server: String,
    /// The public address of the web app.
    pub public_url: Option<String>,
    pub started: Ts,
    pub frames: FrameCache,
    pub people: Arc<People>,
    pub receipts: Receipts,
    pub is_app_by_author: Mutex<HashMap<Uid, bool>>,
    /// Whether the bridge has had no node for longer than a change of nodes takes.
    pub is_link_lost: AtomicBool,
}

/// The other end of a connection.
#[derive(Clone, Copy, Debug)]
pub struct Peer {
    pub address: IpAddr,
    /// Whether nobody can eavesdrop on the connection.
    pub is_secure: bool,
}

/// A reading of both clocks.
#[derive(Clone, Copy, Debug)]
pub struct Now {
    pub instant: Instant,
    pub ts: Ts,
}

pub struct Translator {
    shared: Arc<Shared>,
    now: Now,
    is_secure: bool,
    nonces: Nonces,
    enabled: Capabilities,
    input: Splitter,
    /// A command that was taken from `input`, and has to wait.
    next: Option<Box<Command>>,
    pace: Pace,
    /// Set until the client has got its welcome.
    registration: Option<Box<Registration>>,
    me: Option<Me>,
    rooms: Vec<Room>,
    /// The read markers that the client has got or set, by room.
    markers: Vec<(Box<str>, Ts)>,
    attention: Attention,
    /// The number of direct messages that wait among the jobs.
    held_messages: usize,
    draft: Option<Box<Draft>>,
    /// The change that the present command makes. The command reports it, so its live frame must not.
    own_change: Option<OwnChange>,
    steps: VecDeque<Step>,
    jobs: VecDeque<Step>,
    /// Whether some room may have a backlog.
    has_backlog: bool,
    /// Whether notices about rooms may have been dropped together with the events of a gap.
    are_rooms_stale: bool,
    requests: Requests,
    quits: Option<Box<Quits>>,
    keep_alive: KeepAlive,
    printed_urgent: PrintedUrgent,
    held_edits: Debouncer<MessageId, updates::edits::Edit>,
    out: Output,
    is_closed: bool,
}

type Step = Box<dyn FnOnce(&mut Translator) + Send>;

/// The user of the session.
struct Me {
    name: String,
    uid: Uid,
    rank: Rank,
    is_app: bool,
    /// Signs this device in again. Only members have one.
    token: Box<str>,
    real_name: Box<str>,
    /// Whether the client gets unread messages when it connects. Others fetch them, or are no members.
    gets_playback: bool,
    /// The key of the client's receipts. Only members have one.
    client: Option<ClientKey>,
    /// Set once the user has seen the token, with which the client may come back instead.
    client_by_token: Option<ClientKey>,
}

#[derive(Debug, PartialEq)]
enum OwnChange {
    /// A deletion or a reaction.
    Message(MessageId),
    Topic,
    Nick,
}

impl Translator {
    pub fn new(shared: Arc<Shared>, peer: Peer, random: u64, now: Now) -> Translator {
        Translator {
            shared,
            now,
            is_secure: peer.is_secure,
            nonces: Nonces::new(random),
            enabled: Capabilities::default(),
            input: Splitter::default(),
            next: None,
            pace: Pace::new(now.instant),
            registration: Some(Registration::new(peer.address)),
            me: None,
            rooms: Vec::new(),
            markers: Vec::new(),
            attention: Attention::default(),
            held_messages: 0,
            draft: None,
            own_change: None,
            steps: VecDeque::new(),
            jobs: VecDeque::new(),
            has_backlog: false,
            are_rooms_stale: false,
            requests: Requests::default(),
            quits: None,
            held_edits: Debouncer::default(),
            printed_urgent: PrintedUrgent::default(),
            keep_alive: KeepAlive::new(now.instant),
            out: Output::default(),
            is_closed: false,
        }
    }

    /// Sets the time, and does what is due.
    pub fn tick(&mut self, now: Now) {
        self.now = now;
        if now.instant >= self.deadline() && !self.is_closed {
            self.retry_if_due();
            self.show_rested_edits();
            self.settle_quits_if_due();
            self.keep_alive_if_due();
        }
    }

    /// Returns when [`Translator::tick`] has something to do.
    pub fn deadline(&self) -> Instant {
        let others = [
            self.requests.retry_at(),
            self.quits_deadline(),
            self.held_edits.deadline(),
        ];
        let keep_alive = self.keep_alive_deadline();
        others.into_iter().flatten().fold(keep_alive, Instant::min)
    }

    pub fn wants_input(&self) -> bool {
        self.input.waiting() < INPUT_BYTES_MAX
    }

    /// Takes bytes from the client. [`Translator::run`] handles them.
    pub fn receive(&mut self, bytes: &[u8]) {
        self.input.push(bytes);
    }

    pub fn handle_frame(&mut self, parsed: &Arc<ParsedFrame>) {
        match &parsed.re {
            _ if self.is_closed => {}
            Some(re) => self.handle_answer(re, parsed),
            None => self.handle_live(parsed),
        }
    }

    /// Returns whether a command or a job waits for the node.
    pub fn is_waiting(&self) -> bool {
        self.requests.is_waiting()
    }

    pub fn output(&mut self) -> &mut Output {
        &mut self.out
    }

    /// Returns the frames that wait for the node. The caller removes those that it has passed on.
    pub fn requests(&mut self) -> &mut VecDeque<String> {
        &mut self.requests.unsent
    }

    /// Returns whether the connection ends after the waiting output.
    pub fn is_closed(&self) -> bool {
        self.is_closed
    }

    /// Runs steps, jobs and commands until one waits for the node, none is left, or the output has to be written first.
    /// Returns false in the last case.
    pub fn run(&mut self) -> bool {
        while !self.is_closed && self.out.waiting_bytes() < OUTPUT_BYTES_MAX {
            if self.is_waiting() {
                self.send_ahead();
                return true;
            }
            if let Some(step) = self.steps.pop_front() {
                step(self);
                continue;
            }
            self.own_change = None;
            self.out.end_response(&self.shared.server);
            if let Some(job) = self.jobs.pop_front() {
                job(self);
            } else if self.has_backlog {
                self.fetch_next_backlog();
            } else if std::mem::take(&mut self.are_rooms_stale) {
                self.refresh_rooms();
            } else if let Some(command) = self.next_command() {
                self.dispatch(command);
            } else {
                // An idle connection keeps no buffers.
                self.steps.shrink_to_fit();
                self.jobs.shrink_to_fit();
                self.requests.shrink();
                return true;
            }
        }
        self.is_closed
    }

    fn next_command(&mut self) -> Option<Command> {
        let command = self.next.take().map(|command| *command);
        let command = command.or_else(|| self.input.next_command())?;
        self.keep_alive.heard(self.now.instant);
        Some(command)
    }

    /// Adds a step to the end of the present command or job.
    fn queue_step(&mut self, step: impl FnOnce(&mut Translator) + Send + 'static) {
        self.steps.push_back(Box::new(step));
    }

    /// Queues a job. Returns false if too many wait.
    fn queue_job(&mut self, job: impl FnOnce(&mut Translator) + Send + 'static) -> bool {
        let fits = self.jobs.len() < JOBS_MAX;
        if fits {
            self.jobs.push_back(Box::new(job));
        }
        fits
    }

    fn has(&self, capability: Capability) -> bool {
        self.enabled.has(capability)
    }

    /// Returns whether the client shows replies and reactions. Many clients and bots request `message-tags` and ignore
    /// these tags; those that show them also fetch history.
    fn shows_replies(&self) -> bool {
        self.has(Capability::MessageTags) && self.has(Capability::ChatHistory)
    }

    fn style(&self) -> Style {
        Style::of(self.enabled)
    }

    /// Returns the client's nick, or `*` while it has none.
    fn nick(&self) -> &str {
        self.me.as_ref().map_or("*", |me| &me.name)
    }

    fn own_mask(&self) -> String {
        let me = self.me.as_ref();
        me.map_or_else(String::new, |me| mask(&me.name, &me.uid))
    }

    fn is_me(&self, uid: &Uid) -> bool {
        self.me.as_ref().is_some_and(|me| me.uid == *uid)
    }

    fn is_app(&self) -> bool {
        self.me.as_ref().is_some_and(|me| me.is_app)
    }

    fn is_member(&self) -> bool {
        let me = self.me.as_ref();
        me.is_some_and(|me| !me.is_app && me.rank != Rank::Guest)
    }

    fn room(&self, label: &str) -> Option<&Room> {
        self.find_room(label).map(|at| &self.rooms[at])
    }

    fn room_mut(&mut self, label: &str) -> Option<&mut Room> {
        self.find_room(label).map(|at| &mut self.rooms[at])
    }

    /// Returns the index of a room in `rooms`. It is valid until the present step returns.
    fn find_room(&self, label: &str) -> Option<usize> {
        let mut rooms = self.rooms.iter();
        rooms.position(|room| *room.label == *label || room.label.eq_ignore_ascii_case(label))
    }

    /// Returns the index of a channel that the client has joined, by any of its names.
    fn find_channel(&self, target: &str) -> Option<usize> {
        let room = room_of(target).ok().filter(|room| !room.is_direct())?;
        let label = room.to_string();
        let has_name = |room: &Room| room.names.contains(&label);
        self.find_room(&label)
            .or_else(|| self.rooms.iter().position(has_name))
    }

    /// Returns the room for a nick, or for a channel that the client has joined.
    fn reachable_room(&self, target: &str) -> Option<RoomRef> {
        let channel = self.find_channel(target);
        let channel = channel.map(|at| self.rooms[at].id.clone());
        channel.or_else(|| room_of(target).ok().filter(RoomRef::is_direct))
    }

    /// Like [`Translator::find_room`], but adds a direct conversation that is new to the connection.
    fn open_room(&mut self, label: &str) -> Option<usize> {
        if let Some(at) = self.find_room(label) {
            return Some(at);
        }
        let id = RoomRef::parse(label).ok().filter(RoomRef::is_direct)?;
        let rooms = self.rooms.iter().enumerate();
        let conversations = rooms.filter(|(_, room)| room.id.is_direct() && room.backlog.is_none());
        if conversations.clone().count() >= CONVERSATIONS_MAX
            && let Some((oldest, _)) = conversations.min_by_key(|(_, room)| room.last_ts)
        {
            self.rooms.remove(oldest);
        }
        Some(self.add_room(id, label))
    }

    fn open_room_mut(&mut self, label: &str) -> Option<&mut Room> {
        self.open_room(label).map(|at| &mut self.rooms[at])
    }

    fn add_room(&mut self, id: RoomRef, label: &str) -> usize {
        self.rooms.reserve_exact(1);
        let people = Arc::clone(&self.shared.people);
        self.rooms.push(Room::new(id, label, people));
        self.rooms.len() - 1
    }
}

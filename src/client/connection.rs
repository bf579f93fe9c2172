//! Does the I/O for the client's state machine: passes the received lines, the commands and the time to the state
//! machine, and carries out the effects that it returns.
//!
//! Each client has one task. If the program reads the client's events slowly, the task waits, and meanwhile reads
//! nothing from the node. No event is lost, because the node stores all events.

use std::ffi::OsStr;
use std::io;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicI64, Ordering};
use std::time::Duration;

use chat_protocol::bridge::NO_NODE_FRAME;
use chat_protocol::limits::SERVER_LINE_BYTES_MAX;
use chat_protocol::line::{Line, LineBuffer};
use chat_protocol::{ClientFrame, Nonce, Request, Response, RoomRef, ServerFrame, Ts};
use futures_util::future::BoxFuture;
use jiff::Timestamp;
use keys::SeenKeys;
use scout::Scout;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::sync::{Notify, mpsc};
use tokio::task::JoinHandle;
use tokio::time::{Instant, timeout};
use tokio_util::sync::CancellationToken;

use super::bridge_stream::{BadCertificate, NO_NODE};
use super::dialing::{self, Candidate, Progress};
use super::event::{ClientEvent, Command, Effect, Input, Moment, Options, Seek};
use super::keyring::Keyring;
use super::known_keys::KeyError;
use super::machine::{Machine, PROBE_TIMEOUT_MS, SILENCE_MS};
use super::node_stream::{Reader, Writer};
use super::ssh_bridge::{self, SshBridge};

/// Capacity of the channel that carries commands to the client's task.
const COMMANDS_MAX: usize = 256;

/// Capacity of the channel that carries events from the client's task to the application.
const EVENTS_MAX: usize = 1024;

/// Bytes to read from the socket at a time.
const READ_BYTES: usize = 64 * 1024;

/// Maximum time to write one line. After this time, the client treats the connection as lost. The limit equals the time
/// after which the client gives up on a node that sends nothing.
const WRITE_TIMEOUT: Duration = Duration::from_millis(SILENCE_MS + PROBE_TIMEOUT_MS);

/// Maximum time for sending `quit` and waiting until the node closes the connection.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(1);

/// The client compares the wall clock with the monotonic clock at least this often. If the wall clock has jumped ahead,
/// the computer has been asleep, and the connection may be dead.
const TICK_MAX: Duration = Duration::from_secs(1);

/// Starts clients. Each client keeps a connection to a node, in a task of its own.
#[derive(Debug)]
pub struct Client;

/// The client cannot accept a command, because its command queue is full or the client has ended.
#[derive(Debug, thiserror::Error)]
#[error("the connection is busy or closed")]
pub struct Busy;

/// Sends commands to a client. Dropping the handle ends the client.
#[derive(Debug)]
pub struct Handle {
    commands: mpsc::Sender<Command>,
    stop: CancellationToken,
    may_start: Arc<Notify>,
    task: Option<JoinHandle<()>>,
    last_re: AtomicI64,
}

impl Client {
    /// Starts a client that connects and stays connected until its handle is closed or dropped.
    pub fn connect(options: Options) -> (Handle, mpsc::Receiver<ClientEvent>) {
        Client::start(options, None)
    }

    /// Starts a client that also looks for other nodes whenever none of the known ones responds.
    pub fn connect_seeking(
        options: Options,
        seek: Box<dyn Seek>,
    ) -> (Handle, mpsc::Receiver<ClientEvent>) {
        Client::start(options, Some(seek))
    }

    fn start(
        options: Options,
        seek: Option<Box<dyn Seek>>,
    ) -> (Handle, mpsc::Receiver<ClientEvent>) {
        let (handle, events) = Client::prepare(options, seek, None, false);
        handle.start();
        (handle, events)
    }

    /// Creates a client that waits for [`Handle::start`]. The keyring holds the user's saved tokens. `brief` is for a
    /// script that only sends something: other users do not see it join, and the node does not reserve its name.
    pub fn prepare(
        options: Options,
        seek: Option<Box<dyn Seek>>,
        keyring: Option<Box<dyn Keyring>>,
        brief: bool,
    ) -> (Handle, mpsc::Receiver<ClientEvent>) {
        let (commands, commanded) = mpsc::channel(COMMANDS_MAX);
        let (events, told) = mpsc::channel(EVENTS_MAX);
        let stop = CancellationToken::new();
        let seed = getrandom::u64().unwrap_or_else(|_| u64::from(std::process::id()));
        let stays_here = options.stays_here;
        let mut machine = Machine::new(options, seed).on_device(device_name());
        if seek.is_some() {
            machine = machine.seeking();
        }
        if brief {
            machine = machine.brief();
        }
        let client = ClientTask {
            machine,
            discovery: seek,
            keyring,
            started: Instant::now(),
            connection: SocketState::Closed,
            stays_here,
            scout: Scout::default(),
            heard_at: Instant::now(),
            keys: SeenKeys::default(),
            is_private: false,
            lines: LineBuffer::new(SERVER_LINE_BYTES_MAX),
            events,
        };
        let may_start = Arc::new(Notify::new());
        let task = tokio::spawn(client.run(commanded, Arc::clone(&may_start), stop.clone()));
        let handle = Handle {
            commands,
            stop,
            may_start,
            task: Some(task),
            last_re: AtomicI64::new(0),
        };
        (handle, told)
    }
}

impl Handle {
    /// Lets a client of [`Client::prepare`] connect. It first handles the commands that it has been given, so that it
    /// does not join as a guest before a queued sign-in.
    pub fn start(&self) {
        self.may_start.notify_one();
    }

    /// Passes a command to the client, and does not wait for its result.
    ///
    /// # Errors
    /// If too many commands wait already, or the client has ended.
    pub fn command(&self, command: Command) -> Result<(), Busy> {
        self.commands.try_send(command).map_err(|_| Busy)
    }

    /// Sends a request that writes an event: send, edit, delete, react or topic. Gives the frame a nonce if it has
    /// none, and returns the nonce. The result arrives as [`ClientEvent::Sent`], `Done` or `Failed` with the same
    /// nonce.
    ///
    /// # Errors
    /// If too many commands wait already, or the client has ended.
    pub fn write(&self, mut frame: ClientFrame) -> Result<Nonce, Busy> {
        let nonce = ensure_nonce(&mut frame);
        self.command(Command::Write(frame)).map(|()| nonce)
    }

    /// Sends a request that writes no event. Returns the request's id, which the response repeats in its field `re`.
    ///
    /// # Errors
    /// If too many commands wait already, or the client has ended.
    pub fn ask(&self, request: impl Into<ClientFrame>) -> Result<i64, Busy> {
        let re = self.last_re.fetch_add(1, Ordering::Relaxed) + 1;
        let command = Command::Ask {
            re,
            request: request.into(),
            priority: None,
        };
        self.command(command).map(|()| re)
    }

    /// Joins a room and, after a reconnect, joins it again.
    ///
    /// # Errors
    /// If too many commands wait already, or the client has ended.
    pub fn join(&self, room: RoomRef, limit: Option<usize>) -> Result<(), Busy> {
        self.command(Command::Join { room, limit })
    }

    /// Sends `quit` and ends the client.
    pub async fn close(mut self) {
        self.stop.cancel();
        if let Some(task) = self.task.take() {
            // If the task does not end in time, it keeps running until the process ends. This does no harm, because the
            // task holds only a socket.
            let _ = timeout(CLOSE_TIMEOUT * 2, task).await;
        }
    }
}

impl Drop for Handle {
    fn drop(&mut self) {
        self.stop.cancel();
    }
}

/// Describes a connection error as part of a sentence, without the system's error number: `connection refused`.
pub(super) fn describe_io_error(error: &io::Error) -> String {
    let said = error.to_string();
    let said = said.split(" (os error").next().unwrap_or_default();
    if said.starts_with("failed to lookup address") {
        return "there is no such host, or DNS is down".to_owned();
    }
    let mut chars = said.chars();
    let first = chars.next().map(|c| c.to_ascii_lowercase());
    first.into_iter().chain(chars).collect()
}

/// Returns a new nonce. Nonces sort by the time of their creation.
pub fn new_nonce() -> Nonce {
    let ulid = ulid::Ulid::generate().to_string();
    Nonce::parse(&ulid).expect("a ULID is 26 letters and digits")
}

fn ensure_nonce(frame: &mut ClientFrame) -> Nonce {
    match frame {
        ClientFrame::Send { nonce, .. }
        | ClientFrame::Edit { nonce, .. }
        | ClientFrame::Delete { nonce, .. }
        | ClientFrame::React { nonce, .. }
        | ClientFrame::Topic { nonce, .. } => nonce.get_or_insert_with(new_nonce).clone(),
        _ => new_nonce(),
    }
}

struct ClientTask {
    machine: Machine,
    discovery: Option<Box<dyn Seek>>,
    keyring: Option<Box<dyn Keyring>>,
    started: Instant,
    connection: SocketState,
    stays_here: bool,
    scout: Scout,
    /// When the state machine last learned that something has arrived.
    heard_at: Instant,
    keys: SeenKeys,
    /// True if the current connection is encrypted or stays on this machine, which rules out eavesdropping.
    is_private: bool,
    lines: LineBuffer,
    events: mpsc::Sender<ClientEvent>,
}

enum SocketState {
    Closed,
    /// Dropping the future ends the attempt.
    Opening(BoxFuture<'static, io::Result<Candidate>>),
    Open {
        reader: Reader,
        writer: Writer,
        buffer: Vec<u8>,
        progress: Progress,
    },
}

enum ConnectionEvent {
    Opened(Box<Candidate>),
    Bytes(Vec<u8>),
    Lost(String),
    NotOpened(io::Error),
}

impl ClientTask {
    async fn run(
        mut self,
        mut commands: mpsc::Receiver<Command>,
        may_start: Arc<Notify>,
        stop: CancellationToken,
    ) {
        stop.run_until_cancelled(may_start.notified()).await;
        self.apply_input(Input::Tick).await;
        self.apply_queued(&mut commands).await;
        while !self.machine.is_closed() {
            let pause = self.time_until_wake();
            let going_on = tokio::select! {
                biased;
                () = stop.cancelled() => false,
                brought = self.connection.next_event() => self.handle_connection_event(brought).await,
                found = self.scout.result() => self.finish_look(found).await,
                command = commands.recv() => match command {
                    Some(command) => self.apply_input(Input::Command(command)).await,
                    None => false,
                },
                () = tokio::time::sleep(pause) => self.apply_input(Input::Tick).await,
            };
            if !going_on {
                break;
            }
        }
        // Before it exits, the task handles the commands that are still queued.
        self.apply_queued(&mut commands).await;
        self.send_quit().await;
    }

    async fn apply_queued(&mut self, commands: &mut mpsc::Receiver<Command>) {
        for _ in 0..COMMANDS_MAX {
            let Ok(command) = commands.try_recv() else {
                break;
            };
            if !self.apply_input(Input::Command(command)).await {
                break;
            }
        }
    }

    async fn handle_connection_event(&mut self, brought: ConnectionEvent) -> bool {
        match brought {
            ConnectionEvent::Opened(server) => self.open(*server).await,
            ConnectionEvent::NotOpened(error) => {
                self.connection = SocketState::Closed;
                if error
                    .get_ref()
                    .is_some_and(|cause| cause.is::<KeyError>() || cause.is::<BadCertificate>())
                {
                    // The event that follows notices if nobody reads any more.
                    let _ = self.events.send(ClientEvent::Distrusted).await;
                } else if dialing::is_too_old(&error) {
                    let reason = error.to_string();
                    let _ = self.events.send(ClientEvent::TooOld { reason }).await;
                }
                self.apply_input(Input::Lost(describe_io_error(&error)))
                    .await
            }
            ConnectionEvent::Lost(reason) => {
                self.connection = SocketState::Closed;
                self.apply_input(Input::Lost(reason)).await
            }
            ConnectionEvent::Bytes(bytes) => self.read_lines(&bytes).await,
        }
    }

    async fn open(&mut self, server: Candidate) -> bool {
        let reached = scout::describe(&server);
        let node = server.stream;
        self.turn_to(&server.address);
        if let (Some(route), Some(_)) = (&server.route, &server.chat) {
            route.host.worked(route.peer);
        }
        self.scout.route = server.route;
        self.scout.chat = server.chat;
        self.lines = LineBuffer::new(SERVER_LINE_BYTES_MAX);
        self.is_private = node.is_private;
        self.keys.proved = node.proved_keys;
        self.connection = SocketState::Open {
            reader: node.reader,
            writer: node.writer,
            buffer: vec![0; READ_BYTES],
            progress: node.progress,
        };
        if !self.apply_input(Input::Reached(reached)).await {
            return false;
        }
        if let Some(key) = node.key {
            self.pin_key(&key, node.former_key);
            if !self.apply_input(Input::Secured(key)).await {
                return false;
            }
        }
        self.read_lines(&node.received).await
    }

    /// Passes the received lines to the state machine. Drops the remaining lines if the state machine closes the
    /// connection.
    async fn read_lines(&mut self, bytes: &[u8]) -> bool {
        let mut rest = bytes;
        while let Some(line) = self.lines.next(&mut rest) {
            self.heard_at = Instant::now();
            let mut frame = match &line {
                Line::Text(text) => Response::decode(text).ok(),
                Line::Skipped(_) => None,
            };
            match frame.as_mut().map(|response| &mut response.frame) {
                Some(ServerFrame::Stats(stats)) => self.remember_listed_nodes(stats),
                Some(ServerFrame::Session(session)) => self.note_token(&session.token),
                // The node sets `secure` if the connection is safe from eavesdropping. Without TLS, an attacker could
                // forge the flag, so the client keeps it only if the connection really is encrypted or local.
                Some(ServerFrame::Connect(connect)) => {
                    connect.secure &= self.is_private;
                    self.check_token_issuer(connect);
                }
                _ => {}
            }
            let input = match (frame, &line) {
                (Some(frame), _) => Input::Frame(Box::new(frame)),
                // The bridge would go on answering pings, so the client would seem to be connected to a node.
                (None, Line::Text(text)) if text.trim_end() == NO_NODE_FRAME => {
                    Input::Lost(NO_NODE.to_owned())
                }
                (None, _) => Input::Noise,
            };
            if !self.apply_input(input).await {
                return false;
            }
            if !matches!(self.connection, SocketState::Open { .. }) {
                break;
            }
        }
        true
    }

    /// Passes one input to the state machine and applies the effects that it returns. Returns false if nobody reads the
    /// client's events any more.
    async fn apply_input(&mut self, input: Input) -> bool {
        if let SocketState::Open { progress, .. } = &self.connection
            && progress.last() > self.heard_at
        {
            self.heard_at = progress.last();
            let since_start = self.heard_at.duration_since(self.started);
            self.machine.note_bytes(since_start.as_millis() as u64);
        }
        let mut input = Some(input);
        while let Some(next) = input.take() {
            let effects = self.machine.update(self.now(), next);
            if let (Some(seek), Some(nodes)) = (&mut self.discovery, self.machine.take_learnt()) {
                seek.learnt(&nodes);
            }
            for effect in effects {
                match effect {
                    Effect::Scout(look) => self.start_look(look),
                    Effect::Move => self.move_to_offered(),
                    Effect::Tell(event) => {
                        self.note_event(&event);
                        if self.events.send(event).await.is_err() {
                            return false;
                        }
                    }
                    Effect::Dial(address) => self.dial(&address),
                    Effect::HangUp => {
                        self.connection = SocketState::Closed;
                        self.scout.looking = None;
                    }
                    Effect::Seek => {
                        let found = self.discovery.as_mut().map(|seek| seek.seek());
                        input = Some(Input::Found(found.unwrap_or_default()));
                    }
                    Effect::Write(line) => {
                        if let Err(error) = self.connection.write(&line).await {
                            self.connection = SocketState::Closed;
                            input = Some(Input::Lost(describe_io_error(&error)));
                        }
                    }
                }
            }
        }
        true
    }

    fn dial(&mut self, address: &str) {
        self.turn_to(address);
        let expected = self.expectations();
        let others = self.machine.addresses();
        let stays_here = self.stays_here;
        let opening = async move { dialing::connect(expected?, others, stays_here).await };
        self.connection = SocketState::Opening(Box::pin(opening));
    }

    /// Remembers where the client has had a session, and which machine has failed.
    fn note_event(&mut self, event: &ClientEvent) {
        if let ClientEvent::Online { address, .. } = event {
            self.confirm_key();
            if let Some(seek) = &mut self.discovery {
                seek.reached(address);
                if let Some(token) = self.machine.token() {
                    seek.token_issued(token, &self.keys.chat);
                }
            }
        } else if let ClientEvent::Offline { .. } = event
            && let Some(route) = self.scout.route.take()
        {
            route.host.failed(route.peer);
        }
    }

    fn now(&self) -> Moment {
        Moment {
            ms: self.started.elapsed().as_millis() as u64,
            wall: Ts(Timestamp::now().as_microsecond()),
        }
    }

    fn time_until_wake(&self) -> Duration {
        let until_ms = self.machine.wake_at_ms().saturating_sub(self.now().ms);
        Duration::from_millis(until_ms).min(TICK_MAX)
    }

    async fn send_quit(&mut self) {
        let quit = Request {
            re: None,
            frame: ClientFrame::Quit {},
        };
        let goodbye = async {
            let is_written = self.connection.write(&quit.encode()).await.is_ok();
            if is_written && self.machine.must_be_heard_out() {
                // Waits for the node to close the connection, which it does after reading `quit`. If the client closed
                // first, the node could miss the client's last frames.
                while let ConnectionEvent::Bytes(_) = self.connection.next_event().await {}
            }
        };
        let _ = timeout(CLOSE_TIMEOUT, goodbye).await;
    }
}

impl SocketState {
    /// Waits for the next event; without a connection it waits forever.
    async fn next_event(&mut self) -> ConnectionEvent {
        match self {
            SocketState::Closed => std::future::pending().await,
            SocketState::Opening(step) => match step.await {
                Ok(server) => ConnectionEvent::Opened(Box::new(server)),
                Err(error) => ConnectionEvent::NotOpened(error),
            },
            SocketState::Open { reader, buffer, .. } => match reader.read(buffer).await {
                Ok(0) => ConnectionEvent::Lost("the node closed the connection".to_owned()),
                Ok(count) => ConnectionEvent::Bytes(buffer[..count].to_vec()),
                Err(error) => ConnectionEvent::Lost(describe_io_error(&error)),
            },
        }
    }

    async fn write(&mut self, line: &[u8]) -> io::Result<()> {
        match self {
            SocketState::Open { writer, .. } => {
                let writing = async {
                    writer.write_all(line).await?;
                    // Without a flush, the TLS layer could keep some bytes in its buffer.
                    writer.flush().await
                };
                timeout(WRITE_TIMEOUT, writing).await?
            }
            // The connection was lost a moment ago. The caller reports this error to the state machine.
            SocketState::Closed | SocketState::Opening(_) => {
                Err(io::ErrorKind::NotConnected.into())
            }
        }
    }
}

/// Returns the program name and the host name, such as `chat-tui on kiwi`.
fn device_name() -> String {
    if SshBridge::of_process().is_some() {
        return ssh_bridge::DEVICE_NAME.to_owned();
    }
    // Uses `argv[0]` and not the executable's path, because the packages install all programs as links to `chat`.
    let program = std::env::args_os().next();
    let program = program
        .as_deref()
        .and_then(|called| Path::new(called).file_stem());
    let program = program.map_or("a program".into(), OsStr::to_string_lossy);
    match nix::unistd::gethostname() {
        Ok(machine) => format!("{program} on {}", machine.to_string_lossy()),
        Err(_) => program.into_owned(),
    }
}

mod keys;
mod scout;

#[cfg(test)]
mod tests;

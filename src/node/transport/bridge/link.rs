//! The event loop of the link to one web bridge: reads the requests of the web bridge's sessions, and writes the
//! responses and the new events of rooms.
//!
//! Back-pressure: while the socket does not accept the pending output, the loop begins no request, and takes no frames
//! from the rooms and no input from the web bridge. Requests that have begun run to their end, because they may hold a
//! lock or a place among the store's readers.

#[cfg(test)]
mod tests;

use std::collections::{HashMap, VecDeque};
use std::pin::pin;
use std::sync::Arc;
use std::task::Poll;
use std::time::Duration;
use std::{future, io};

use chat_common::listen::Counts;
use chat_protocol::bridge::{BRIDGE_SILENCE_MAX_MS, LINK_LINE_BYTES_MAX, SessionId, ToBridge};
use chat_protocol::presence::LeaveReason;
use chat_protocol::stats::Stats;
use chat_protocol::version::{VERSION_MARK, Version};
use chat_protocol::{Refusal, ServerFrame};
use tokio::time::{Instant, sleep_until, timeout};

use super::asks::{RunningAsk, next_answer};
use super::channels::BridgedChannels;
use super::handshake::is_private;
use super::sessions::BridgedSession;
use super::wake_queue::WakeQueue;
use crate::features::status;
use crate::hub::{ChannelKey, Drained, SubscriptionId, Subscriptions};
use crate::monitoring::linked_bridges::LinkedBridge;
use crate::session::{Answer, StatsEvery};
use crate::shared::Shared;
use crate::shared::replicator_trait::Later;
use crate::transport::client_socket::{ClientSocket, ReceiveOutcome};
use crate::transport::output::Output;
use crate::transport::replay::{LogReplay, ReplayPage};

/// When this many bytes wait for the socket, the loop adds no more output.
const OUTPUT_BYTES_HIGH: usize = 1024 * 1024;

/// Maximum bytes of room frames that the loop writes in one iteration, so that responses need not wait long.
const DRAIN_BYTES: usize = 256 * 1024;

/// Maximum bytes that one read adds to the input.
const READ_BYTES: usize = 64 * 1024;

/// Maximum number of rooms that the link replays at the same time. In a replay, a link that has fallen behind reads the
/// missed events from the node's event log.
const REPLAYS_MAX: usize = 8;

/// How long a stopping node waits for the web bridge to read the final frames.
const FINAL_WRITE_MAX: Duration = Duration::from_secs(1);

pub(super) struct BridgeLink {
    pub(super) shared: Arc<Shared>,
    pub(super) bridge: LinkedBridge,
    socket: ClientSocket,
    /// Whether the link is encrypted or does not leave this machine, so that nobody on the network can read it.
    pub(super) is_secure: bool,
    /// The revision of the account data at the last check of the sessions' access rights. The sessions need no new
    /// check until the revision changes.
    pub(super) accounts_checked: u64,
    /// The revision of the account data at the start of this loop iteration. A newer revision wakes the loop, which
    /// then checks the sessions' access rights again.
    pub(super) accounts_seen: u64,
    input: Vec<u8>,
    pub(super) output: Output,
    pub(super) sessions: HashMap<SessionId, Box<BridgedSession>>,
    /// The number of sessions from each browser address, or from each network for IPv6. The link enforces the
    /// per-address connection limit with these counts.
    pub(super) addresses: Counts,
    pub(super) wake_queue: Arc<WakeQueue>,
    /// The sessions whose next request waits for room in the output, the longest waiting first.
    pub(super) waiting_for_room: VecDeque<SessionId>,
    /// The responses of sessions that are entering a room in which the link has fallen behind. They wait until the link
    /// has caught up from the node's event log.
    pub(super) stalled: HashMap<SessionId, Answer>,
    /// The channels that the link has left in this round of its loop. Their replays never end, so `step` releases the
    /// stalled sessions. That cannot happen at once: `check_accounts` must finish before any room frame is written.
    pub(super) left_channels: Vec<ChannelKey>,
    pub(super) channels: BridgedChannels,
    pub(super) subscriptions: Subscriptions,
    /// Channels whose ring buffers have dropped frames before the link could read them. The link will read the missed
    /// events from the node's event log.
    pub(super) behind: VecDeque<SubscriptionId>,
    /// The running replays. Each reads the missed events of one channel from the node's event log.
    pub(super) replays: Vec<LogReplay>,
    /// The sessions that asked for periodic `stats` frames, each with the time at which its next frame is due.
    pub(super) repeated_stats: HashMap<SessionId, (StatsEvery, Instant)>,
    /// The web bridge's pending request for the statistics of all nodes, with the request's number.
    pending_figures: Option<(u32, Later<Stats>)>,
    pub(super) asks: Vec<RunningAsk>,
    /// When the web bridge last showed a sign of life: it sent data, or it read data while the link's output buffer was
    /// full. If this was too long ago, the node ends the link.
    last_active: Instant,
    pub(super) is_over: bool,
}

/// The event that woke the loop.
enum LinkWakeup {
    Stop,
    Sessions,
    Page(usize, ReplayPage),
    Rooms,
    Writable,
    Readable,
    Deadline,
    Figures(u32, Box<Stats>),
    Answered(u32, Result<String, Refusal>),
    Accounts,
}

/// Serves an authenticated bridge. `input` holds the bytes that were already read after the handshake.
pub(super) async fn run(shared: Arc<Shared>, socket: ClientSocket, input: Vec<u8>, name: &str) {
    let version = Version::of_bridge(name);
    let name = name.split(VERSION_MARK).next().unwrap_or(name);
    tracing::info!(bridge = ?name, "a bridge is linked");
    let address = socket.tcp().peer_addr().ok().map(|address| address.ip());
    let shown = address.map(|address| address.to_string());
    let bridge = shared.metrics.bridges.add(name, &shown.unwrap_or_default());
    let mut link = BridgeLink::new(shared, bridge, socket);
    link.is_secure = is_private(&link.socket);
    link.input = input;
    while version >= link.shared.accounts.gate.required() && link.step().await {}
    link.shutdown().await;
    tracing::info!(bridge = ?name, "a bridge has disconnected");
}

impl BridgeLink {
    fn new(shared: Arc<Shared>, bridge: LinkedBridge, socket: ClientSocket) -> BridgeLink {
        BridgeLink {
            shared,
            bridge,
            socket,
            is_secure: false,
            accounts_checked: 0,
            accounts_seen: 0,
            input: Vec::new(),
            output: Output::default(),
            sessions: HashMap::new(),
            addresses: Counts::default(),
            wake_queue: Arc::default(),
            waiting_for_room: VecDeque::new(),
            stalled: HashMap::new(),
            left_channels: Vec::new(),
            channels: BridgedChannels::default(),
            subscriptions: Subscriptions::default(),
            behind: VecDeque::new(),
            replays: Vec::new(),
            repeated_stats: HashMap::new(),
            pending_figures: None,
            asks: Vec::new(),
            last_active: Instant::now(),
            is_over: false,
        }
    }

    /// Runs one round of the loop. Returns false when the link has ended.
    async fn step(&mut self) -> bool {
        self.check_accounts();
        self.process_lines();
        self.process_waiting_sessions();
        for id in self.wake_queue.take() {
            self.process_session(id);
        }
        while let Some(key) = self.left_channels.pop() {
            self.release_stalled(&key);
        }
        let drained = self.fill_output();
        let waiting = self.output.len();
        if let Err(error) = self.output.write(&mut self.socket) {
            tracing::debug!(%error, "the connection to a bridge has failed");
            self.is_over = true;
        }
        // While the output buffer is full, the link reads no input. A shrinking buffer is then the only sign that the
        // web bridge is alive.
        if waiting >= OUTPUT_BYTES_HIGH && self.output.len() < waiting {
            self.last_active = Instant::now();
        }
        if self.is_over {
            return false;
        }
        if drained == Drained::Full && self.has_capacity() {
            // More room frames are pending. Lets other tasks run before the next round.
            tokio::task::yield_now().await;
            return true;
        }
        match self.wait().await {
            LinkWakeup::Stop => self.is_over = true,
            LinkWakeup::Page(at, page) => self.send_page(at, page),
            LinkWakeup::Sessions
            | LinkWakeup::Rooms
            | LinkWakeup::Writable
            | LinkWakeup::Accounts => {}
            LinkWakeup::Readable => self.receive(),
            LinkWakeup::Deadline => self.handle_deadline(),
            LinkWakeup::Figures(number, stats) => self.send_figures(number, stats),
            LinkWakeup::Answered(number, answer) => self.send_ask_answer(number, answer),
        }
        true
    }

    async fn wait(&mut self) -> LinkWakeup {
        let room = self.has_capacity();
        let silent = self.last_active + Duration::from_millis(BRIDGE_SILENCE_MAX_MS);
        let next_stats = self.repeated_stats.values().map(|every| every.1).min();
        let deadline = next_stats.map_or(silent, |next| next.min(silent));
        tokio::select! {
            biased;
            () = self.shared.stop.cancelled() => LinkWakeup::Stop,
            (number, answer) = next_answer(&mut self.asks), if room => {
                LinkWakeup::Answered(number, answer)
            }
            () = self.wake_queue.woken() => LinkWakeup::Sessions,
            (at, page) = next_page(&mut self.replays, room) => LinkWakeup::Page(at, page),
            () = self.subscriptions.woken(), if room => LinkWakeup::Rooms,
            _ = self.socket.tcp().writable(), if !self.output.is_empty() => LinkWakeup::Writable,
            _ = self.socket.tcp().readable(), if room => LinkWakeup::Readable,
            (number, stats) = next_figures(&mut self.pending_figures) => {
                LinkWakeup::Figures(number, Box::new(stats))
            }
            () = self.shared.accounts.changed_since(self.accounts_seen) => LinkWakeup::Accounts,
            () = sleep_until(deadline) => LinkWakeup::Deadline,
        }
    }

    pub(super) fn has_capacity(&self) -> bool {
        self.output.len() < OUTPUT_BYTES_HIGH
    }

    /// Handles the complete lines of the input.
    fn process_lines(&mut self) {
        let input = std::mem::take(&mut self.input);
        let mut taken = 0;
        while self.has_capacity() && !self.is_over {
            let Some(end) = input[taken..].iter().position(|b| *b == b'\n') else {
                break;
            };
            let line = &input[taken..taken + end];
            taken += end + 1;
            match std::str::from_utf8(line) {
                Ok(line) => self.handle_line(line),
                Err(_) => self.abort("what it said was not UTF-8"),
            }
        }
        self.input = input;
        self.input.drain(..taken);
        if self.input.len() > LINK_LINE_BYTES_MAX + READ_BYTES {
            self.abort("its line was too long");
        }
        if self.input.is_empty() {
            self.input = Vec::new();
        }
    }

    fn receive(&mut self) {
        let before = self.input.len();
        let received = self.socket.receive(&mut self.input);
        if self.input.len() > before {
            self.last_active = Instant::now();
        }
        match received {
            Ok(ReceiveOutcome::Open) => {}
            Ok(ReceiveOutcome::Closed) => self.is_over = true,
            Err(error) => {
                tracing::debug!(%error, "the connection to a bridge has failed");
                self.is_over = true;
            }
        }
    }

    /// Ends the link, because the web bridge has violated the protocol.
    pub(super) fn abort(&mut self, why: &str) {
        tracing::warn!("closing the connection to a bridge: {why}");
        self.is_over = true;
    }

    /// Writes the rooms' pending frames while the output buffer has space. If a room's ring buffer has dropped frames
    /// before the link read them, starts a replay from the node's event log.
    fn fill_output(&mut self) -> Drained {
        if !self.has_capacity() {
            return Drained::Full;
        }
        let drained = self.drain(DRAIN_BYTES);
        while let Some(slot) = self.subscriptions.next_behind() {
            self.queue_replay(slot);
        }
        while self.replays.len() < REPLAYS_MAX
            && let Some(slot) = self.behind.pop_front()
        {
            let replay = LogReplay::start(&self.shared, &self.subscriptions, slot);
            self.replays.extend(replay);
        }
        drained
    }

    /// Queues a channel whose missed events must be read from the node's event log. Rooms come before users' personal
    /// channels, because more users wait for a room.
    fn queue_replay(&mut self, slot: SubscriptionId) {
        match self.channels.get(slot).and_then(|heard| heard.handle()) {
            Some(_) => self.behind.push_front(slot),
            None => self.behind.push_back(slot),
        }
    }

    /// Writes about `budget` bytes of pending frames from the rooms.
    pub(super) fn drain(&mut self, budget: usize) -> Drained {
        let output = self.output.buffer();
        let heard = &self.channels;
        let mut lines = 0;
        let drained = self.subscriptions.drain(budget, |slot, line| {
            lines += heard.write(slot, line, output);
        });
        self.shared.metrics.deliveries.inc_by(lines as u64);
        drained
    }

    /// Requests the statistics of all nodes. The web bridge may see them, because it has proved that it
    /// knows the cluster's secret. A new request replaces an earlier one that has no response yet.
    pub(super) fn request_figures(&mut self, number: u32) {
        let shared = Arc::clone(&self.shared);
        let asking = async move { status::admin_stats(&shared, Some("*")).await };
        self.pending_figures = Some((number, Box::pin(asking)));
    }

    fn send_figures(&mut self, number: u32, stats: Box<Stats>) {
        self.pending_figures = None;
        let frame = ServerFrame::Stats(stats).encode();
        let json = std::str::from_utf8(&frame).expect("JSON is UTF-8");
        let json = json.trim_end();
        ToBridge::Figures { number, json }.write(self.output.buffer());
    }

    fn handle_deadline(&mut self) {
        let now = Instant::now();
        let silent = Duration::from_millis(BRIDGE_SILENCE_MAX_MS);
        if now.duration_since(self.last_active) >= silent {
            self.abort("it has fallen silent");
        }
        let due = |(id, (_, at)): (&SessionId, &(StatsEvery, Instant))| (*at <= now).then_some(*id);
        let all: Vec<SessionId> = self.repeated_stats.iter().filter_map(due).collect();
        for id in all {
            self.repeat_stats(id, now);
        }
    }

    /// Closes the sessions, so that their users are no longer online on this node. If the node is
    /// stopping, writes the remaining output first.
    async fn shutdown(&mut self) {
        let stopping = self.shared.stop.is_cancelled();
        if stopping
            && !matches!(
                timeout(FINAL_WRITE_MAX, self.write_final_lines()).await,
                Ok(Ok(()))
            )
        {
            tracing::debug!("a bridge did not take its last lines");
        }
        let reason = if stopping {
            LeaveReason::ShuttingDown
        } else {
            LeaveReason::Lost
        };
        self.subscriptions.leave_all();
        for bridged in self.sessions.values_mut() {
            bridged.session.close(reason);
        }
    }

    /// Sends the responses to all requests that the node has begun to handle; otherwise the web bridge
    /// would repeat these requests on another node.
    async fn write_final_lines(&mut self) -> io::Result<()> {
        for bridged in self.sessions.values_mut() {
            bridged.clear_queue();
        }
        while self.has_responses() {
            self.wake_queue.woken().await;
            for id in self.wake_queue.take() {
                self.process_session(id);
            }
        }
        self.drain(usize::MAX);
        self.write_output().await
    }

    /// Returns whether a stopping node still has to send responses. Stalled sessions do not count, because the node does
    /// not delay its shutdown for a replay from the event log.
    fn has_responses(&self) -> bool {
        let mut sessions = self.sessions.iter();
        sessions
            .any(|(id, bridged)| !bridged.responses.is_empty() && !self.stalled.contains_key(id))
    }

    async fn write_output(&mut self) -> io::Result<()> {
        while !self.output.is_empty() {
            self.socket.tcp().writable().await?;
            self.output.write(&mut self.socket)?;
        }
        Ok(())
    }
}

/// Returns the requested statistics. If none were requested, this future never ends.
async fn next_figures(asked: &mut Option<(u32, Later<Stats>)>) -> (u32, Stats) {
    match asked {
        Some((number, answer)) => (*number, answer.await),
        None => future::pending().await,
    }
}

/// Waits until one of `replays` has read a page of missed events from the node's event log. Returns the replay's index
/// and the page. If `replays` is empty, this future never completes.
async fn next_page(replays: &mut [LogReplay], has_room: bool) -> (usize, ReplayPage) {
    future::poll_fn(|context| {
        for (at, replay) in replays.iter_mut().enumerate() {
            if let Poll::Ready(page) = pin!(replay.next(has_room)).poll(context) {
                return Poll::Ready((at, page));
            }
        }
        Poll::Pending
    })
    .await
}

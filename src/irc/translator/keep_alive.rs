//! `PING` and `PONG`: they find dead connections, and confirm that the client has got its messages.

use std::time::{Duration, Instant};

use chat_protocol::requests::Either;
use chat_protocol::{VersionVector, answer, request};

use super::Translator;
use super::mentions::MENTIONS_RECEIPT;
use crate::line::{Command, Line};
use crate::receipts::{ClientKey, Receipt};

const REGISTRATION_TIMEOUT: Duration = Duration::from_secs(30);

/// A client gets `PING` after this long a silence, and is disconnected after twice as long.
const SILENCE_MAX: Duration = Duration::from_secs(120);

/// How long after a live message a client is asked to confirm it. One `PING` covers all messages of that time.
const CONFIRMATION_DELAY: Duration = Duration::from_secs(5);

pub(super) struct KeepAlive {
    opened_at: Instant,
    heard_at: Instant,
    /// Whether the client has got a `PING` since its last line.
    is_pinged: bool,
    confirm_at: Option<Instant>,
    pings: u32,
    /// The receipts that the answer to the last `PING` confirms.
    unconfirmed: Vec<Receipt>,
}

impl KeepAlive {
    pub(super) fn new(now: Instant) -> KeepAlive {
        KeepAlive {
            opened_at: now,
            heard_at: now,
            is_pinged: false,
            confirm_at: None,
            pings: 0,
            unconfirmed: Vec::new(),
        }
    }

    pub(super) fn heard(&mut self, now: Instant) {
        self.heard_at = now;
        self.is_pinged = false;
    }

    fn silent_at(&self) -> Instant {
        self.heard_at + SILENCE_MAX * (1 + u32::from(self.is_pinged))
    }
}

impl Translator {
    /// Answers after a round trip to the node, so that the frames that were on their way come first.
    pub(super) fn ping(&mut self, command: &Command) {
        let pong = self.server_line("PONG").param(&self.shared.server);
        let pong = pong.text(command.param(0));
        match self.registration {
            Some(_) => self.out.reply(&pong),
            None => self.ask(request::Ping {}, move |this, _| this.out.reply(&pong)),
        }
    }

    pub(super) fn pong(&mut self, command: &Command) {
        let client = self.me.as_ref().and_then(|me| me.client);
        if let Some(client) = client
            && command.params.contains(&self.ping_token())
        {
            let receipts = std::mem::take(&mut self.keep_alive.unconfirmed);
            let by_token = self.me.as_ref().and_then(|me| me.client_by_token);
            for client in by_token.into_iter().chain([client]) {
                self.confirm(client, receipts.clone());
            }
        }
    }

    fn confirm(&mut self, client: ClientKey, receipts: Vec<Receipt>) {
        if !receipts.is_empty() {
            self.shared.receipts.confirm(client, receipts);
            self.send_unanswered(client.request(Some(self.shared.receipts.newest(client))));
        }
    }

    /// Adds what the client has confirmed at other bridges, and then goes on.
    pub(super) fn fetch_receipts(&mut self, then: impl FnOnce(&mut Translator) + Send + 'static) {
        let Some(client) = self.me.as_ref().and_then(|me| me.client) else {
            return then(self);
        };
        self.ask(client.request(None), move |this, answer| {
            if let Ok(Either::First(answer::Receipts { rooms })) = answer {
                let receipts = rooms
                    .iter()
                    .map(|(room, got)| (room.as_str().into(), got.clone()));
                this.shared.receipts.confirm(client, receipts.collect());
            }
            then(this);
        });
    }

    /// Lets the receipts of this client hold when it comes back with its token in place of the password.
    pub(super) fn keep_receipts_for_token(&mut self) {
        if let Some(me) = &mut self.me
            && let Some(client) = me.client
        {
            let by_token = *me
                .client_by_token
                .insert(ClientKey::new(&me.uid, &me.token));
            self.confirm(by_token, self.shared.receipts.all(client));
            self.request_receipts();
        }
    }

    /// Notes that the client has got a message of the room, which it should confirm.
    pub(super) fn expect_receipt(&mut self, at: usize) {
        if self.gets_playback() {
            self.rooms[at].is_unconfirmed = true;
            self.plan_confirmation();
        }
    }

    pub(super) fn plan_confirmation(&mut self) {
        let due = self.now.instant + CONFIRMATION_DELAY;
        self.keep_alive.confirm_at.get_or_insert(due);
    }

    /// Returns the events that this client has confirmed under a room's name, also on earlier connections.
    pub(super) fn confirmed(&self, label: &str) -> VersionVector {
        let client = self.me.as_ref().and_then(|me| me.client);
        let confirmed = client.map(|client| self.shared.receipts.get(client, label));
        confirmed.unwrap_or_default()
    }

    /// Asks the client at once to confirm its messages, if it has got any.
    pub(super) fn request_receipts(&mut self) {
        if self.keep_alive.confirm_at.is_some() {
            self.send_ping();
        }
    }

    pub(super) fn keep_alive_deadline(&self) -> Instant {
        let state = &self.keep_alive;
        match (&self.registration, state.confirm_at) {
            (Some(_), _) => state.opened_at + REGISTRATION_TIMEOUT,
            (None, Some(confirm_at)) => state.silent_at().min(confirm_at),
            (None, None) => state.silent_at(),
        }
    }

    pub(super) fn keep_alive_if_due(&mut self) {
        let now = self.now.instant;
        if now < self.keep_alive_deadline() {
            return;
        }
        if self.registration.is_some() {
            let seconds = REGISTRATION_TIMEOUT.as_secs();
            return self.close(&format!("The registration took more than {seconds} s"));
        }
        if self.requests.is_waiting() {
            // The client's lines wait behind a request, so it may not be silent at all.
            self.keep_alive.heard(now);
        }
        if now >= self.keep_alive.silent_at()
            && std::mem::replace(&mut self.keep_alive.is_pinged, true)
        {
            return self.close("Ping timeout");
        }
        self.send_ping();
    }

    fn send_ping(&mut self) {
        let state = &mut self.keep_alive;
        state.confirm_at = None;
        state.pings = state.pings.wrapping_add(1);
        let mut receipts = Vec::new();
        let is_open = |label: &str| state.unconfirmed.iter().any(|(open, _)| **open == *label);
        for room in &mut self.rooms {
            if std::mem::take(&mut room.is_unconfirmed) || is_open(&room.label) {
                receipts.push((room.label.clone(), room.seen.clone()));
            }
        }
        if std::mem::take(&mut self.attention.is_unconfirmed) || is_open(MENTIONS_RECEIPT) {
            receipts.push((MENTIONS_RECEIPT.into(), self.attention.reported.clone()));
        }
        state.unconfirmed = receipts;
        self.out
            .send(&Line::new("", "PING").text(&self.ping_token()));
    }

    fn ping_token(&self) -> String {
        format!("chat{}", self.keep_alive.pings)
    }
}

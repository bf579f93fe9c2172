//! Asks the node, and goes on with the answer. A request that is refused for the moment is repeated.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::{Duration, Instant};

use chat_protocol::requests::{Lane, Page, Paginated, Relay, RoomCounts, RoomUnread, TypedRequest};
use chat_protocol::server::{History, RoomInfo};
use chat_protocol::{
    ClientFrame, ErrorCode, HistoryRange, Re, Refusal, RoomRef, ServerFrame, request,
};

use super::Translator;
use crate::frame_cache::ParsedFrame;
use crate::names::target_of;

/// How long a request is repeated before the client gets the refusal.
const PATIENCE: Duration = Duration::from_secs(60);

/// The same for a sign-in, which has to fit into the time for registering.
const SIGN_IN_PATIENCE: Duration = Duration::from_secs(20);

/// After this time, the switchboard may have repeated a sign-in on a new link. If the name is taken then, it may be taken
/// by the first attempt, which ends with the old link.
const SLOW_SIGN_IN: Duration = Duration::from_secs(4);

/// The pause before a repetition, if the refusal names none.
const RETRY_MS: u64 = 1_000;

/// Maximum requests that wait for the switchboard. Beyond that, those that expect no answer are dropped.
const UNSENT_MAX: usize = 64;

type Continuation = Box<dyn FnOnce(&mut Translator, &ServerFrame) + Send>;

/// A function that goes on with an answer, or with the node's refusal.
pub(super) trait Then<A>:
    FnOnce(&mut Translator, Result<A, Refusal>) + Send + 'static
{
}

impl<A, F: FnOnce(&mut Translator, Result<A, Refusal>) + Send + 'static> Then<A> for F {}

#[derive(Default)]
pub(super) struct Requests {
    pub(super) unsent: VecDeque<String>,
    /// The requests without an answer, oldest first. There are several only if all are messages.
    pending: VecDeque<Pending>,
    last_re: i64,
    /// Whether the client was told that the chat is unavailable.
    is_outage_reported: bool,
    is_link_lost: bool,
}

struct Pending {
    re: Re,
    json: String,
    room: Option<RoomRef>,
    /// Whether the request is repeated while no node serves it. Others fail at once then.
    outlasts_outage: bool,
    /// Whether the answer may name rooms other than `room`, and asking twice does no harm.
    may_name_any_room: bool,
    asked_at: Instant,
    is_sign_in: bool,
    /// Whether the request counts towards the node's limit of messages.
    is_write: bool,
    /// Present for a message. Says whether the user was told that it is not sent yet.
    is_delay_reported: Option<bool>,
    /// An answer that has come before that of an earlier request.
    answer: Option<Arc<ParsedFrame>>,
    retry_at: Option<Instant>,
    then: Continuation,
}

impl Requests {
    pub(super) fn is_waiting(&self) -> bool {
        !self.pending.is_empty()
    }

    pub(super) fn retry_at(&self) -> Option<Instant> {
        self.pending.front()?.retry_at
    }

    /// Returns the number of requests that wait, if all were made at this instant and none was refused.
    pub(super) fn count_made_at(&self, now: Instant) -> Option<usize> {
        let is_new = |pending: &Pending| pending.asked_at == now && pending.retry_at.is_none();
        self.pending
            .iter()
            .all(is_new)
            .then_some(self.pending.len())
    }

    pub(super) fn shrink(&mut self) {
        self.pending.shrink_to_fit();
        self.unsent.shrink_to_fit();
    }
}

impl Translator {
    /// Sends a request, and calls `then` with its answer. A step asks at most once, but `then` may ask again.
    pub(super) fn ask<R: TypedRequest>(&mut self, request: R, then: impl Then<R::Answer>) {
        self.begin_request(
            &request.into(),
            Box::new(|this, frame| then(this, frame.clone().into_answer())),
        );
    }

    /// Like [`Translator::ask`], but joins all pages of the list.
    pub(super) fn ask_all_pages<R: Paginated<Answer: Send> + Send + 'static>(
        &mut self,
        request: R,
        then: impl Then<R::Answer>,
    ) {
        self.ask_pages_after(None, request, then);
    }

    fn ask_pages_after<R: Paginated<Answer: Send> + Send + 'static>(
        &mut self,
        earlier: Option<R::Answer>,
        request: R,
        then: impl Then<R::Answer>,
    ) {
        self.ask(request.clone(), |this, page| {
            let next = page.as_ref().ok().and_then(|page| request.after(page));
            let all = page.map(|page| page.with_earlier(earlier));
            match next {
                Some(next) => this.ask_pages_after(all.ok(), next, then),
                None => then(this, all),
            }
        });
    }

    pub(super) fn ask_history(
        &mut self,
        room: RoomRef,
        range: HistoryRange,
        limit: usize,
        then: impl FnOnce(&mut Translator, Result<&History, Refusal>) + Send + 'static,
    ) {
        let limit = Some(limit);
        self.ask(request::History { room, range, limit }, |this, page| {
            then(this, page.as_ref().map_err(Refusal::clone))
        });
    }

    /// Asks for a room's unread messages and the user's membership. Apps may not ask.
    pub(super) fn ask_unread(
        &mut self,
        room: RoomRef,
        then: impl FnOnce(&mut Translator, Option<&RoomUnread>) + Send + 'static,
    ) {
        self.ask(unread_request(room), |this, answer| {
            then(
                this,
                answer.as_ref().ok().and_then(|counts| counts.rooms.first()),
            )
        });
    }

    /// Asks for the list of rooms. With counts, the user's own are enough.
    pub(super) fn ask_rooms(
        &mut self,
        counts: RoomCounts,
        then: impl FnOnce(&mut Translator, Result<&[RoomInfo], Refusal>) + Send + 'static,
    ) {
        let request = request::BrowseRooms {
            counts,
            bounded: (counts == RoomCounts::Own).then_some(true),
            ..Default::default()
        };
        self.ask_all_pages(request, |this, answer| match answer {
            Ok(all) => then(this, Ok(&all.rooms)),
            Err(refusal) => then(this, Err(refusal)),
        });
    }

    fn begin_request(&mut self, request: &ClientFrame, then: Continuation) {
        let is_message = matches!(request, ClientFrame::Send { .. });
        self.pace.is_last_request_a_message = is_message;
        self.requests.last_re += 1;
        let re = Re::Number(self.requests.last_re);
        let json = encode(request, &re);
        let rule = request.rule();
        let is_sign_in = matches!(rule.relay, Relay::UserJoin { .. });
        let may_name_any_room = matches!(
            request,
            ClientFrame::Unread { .. }
                | ClientFrame::BrowseRooms { .. }
                | ClientFrame::Mentions { .. }
                | ClientFrame::Notify { .. }
                | ClientFrame::Join { .. }
        );
        let room = rule.room.room().cloned();
        self.requests.unsent.push_back(json.clone());
        self.requests.pending.push_back(Pending {
            re,
            json,
            outlasts_outage: rule.lane == Lane::Write || room.is_some() || is_sign_in,
            room,
            may_name_any_room,
            asked_at: self.now.instant,
            is_sign_in,
            is_write: rule.lane == Lane::Write,
            is_delay_reported: is_message.then_some(false),
            answer: None,
            retry_at: None,
            then,
        });
    }

    /// Sends a request whose answer does not matter.
    pub(super) fn send_unanswered(&mut self, request: impl Into<ClientFrame>) {
        if self.requests.unsent.len() < UNSENT_MAX {
            // No step waits for the id 0.
            let json = encode(&request.into(), &Re::Number(0));
            self.requests.unsent.push_back(json);
        }
    }

    pub(super) fn handle_answer(&mut self, re: &Re, parsed: &Arc<ParsedFrame>) {
        let mut pending = self.requests.pending.iter_mut();
        if let Some(pending) = pending.find(|pending| pending.re == *re) {
            pending.answer = Some(Arc::clone(parsed));
            if pending.is_write {
                self.note_write();
            }
        } else if let ServerFrame::NodeState { rate, .. } = parsed.frame {
            self.pace.learn(rate, self.now.instant);
        }
        self.take_answers(Some(parsed));
    }

    /// Handles the answers that are next in order. `new` is the one that has just come.
    fn take_answers(&mut self, new: Option<&Arc<ParsedFrame>>) {
        while let Some(mut pending) = self
            .requests
            .pending
            .pop_front_if(|pending| pending.answer.is_some())
            && let Some(answer) = pending.answer.take()
        {
            let is_new = new.is_some_and(|new| Arc::ptr_eq(new, &answer));
            self.finish_request(pending, &answer.frame, is_new);
        }
    }

    /// Goes on with the answer, or plans a repetition. The pause of a refusal that has waited is over already.
    fn finish_request(&mut self, mut pending: Pending, frame: &ServerFrame, is_new: bool) {
        let ServerFrame::Error(error) = frame else {
            if pending.outlasts_outage {
                self.report_recovery();
            }
            if pending.is_delay_reported == Some(true) {
                self.report_delivery(&pending, "Sent now");
            }
            return (pending.then)(self, frame);
        };
        let is_outage = error.code == ErrorCode::Unavailable && pending.outlasts_outage;
        let pause = Duration::from_millis(error.retry_after_ms.unwrap_or(RETRY_MS));
        let waited = self.now.instant.saturating_duration_since(pending.asked_at);
        let patience = if pending.is_sign_in {
            SIGN_IN_PATIENCE
        } else {
            PATIENCE
        };
        let may_pass = match error.code {
            ErrorCode::RateLimited => true,
            ErrorCode::NameTaken => pending.is_sign_in && !error.member && waited >= SLOW_SIGN_IN,
            _ => is_outage,
        };
        if !may_pass || waited + pause > patience {
            return (pending.then)(self, frame);
        }
        if is_outage && is_new {
            self.report_outage(&error.message);
            if pending.is_delay_reported == Some(false) {
                pending.is_delay_reported = Some(true);
                let seconds = PATIENCE.as_secs();
                let text = format!(
                    "Not sent yet: the chat is unavailable. Retrying for {seconds} s; your next messages wait too"
                );
                self.report_delivery(&pending, &text);
            }
        }
        pending.retry_at = Some(self.now.instant + if is_new { pause } else { Duration::ZERO });
        self.requests.pending.push_front(pending);
    }

    /// Tells the state of a message where the user looks: a client shows its own line at once, as if it were sent.
    fn report_delivery(&mut self, message: &Pending, text: &str) {
        let Some(room) = &message.room else { return };
        let label = room.to_string();
        match self.find_room(&label).filter(|_| !room.is_direct()) {
            Some(at) => self.out.send(&self.room_notice(at, text)),
            None => self.service_message("PRIVMSG", &format!("To {}: {text}", target_of(&label))),
        }
    }

    /// Takes the state of the bridge's link. A client that only reads learns of an outage this way.
    pub fn set_link_lost(&mut self, is_lost: bool) {
        match (
            std::mem::replace(&mut self.requests.is_link_lost, is_lost),
            is_lost,
        ) {
            (false, true) => self.report_outage("no node can be reached"),
            (true, false) => self.report_recovery(),
            _ => {}
        }
    }

    fn report_outage(&mut self, reason: &str) {
        if !std::mem::replace(&mut self.requests.is_outage_reported, true) {
            let seconds = PATIENCE.as_secs();
            self.notice(&format!(
                "The chat is unavailable ({reason}). Each message waits for {seconds} s."
            ));
        }
    }

    /// Holds the request that was just made back for a second.
    pub(super) fn delay_request(&mut self) {
        if let Some(pending) = self.requests.pending.back_mut() {
            pending.retry_at = Some(self.now.instant + Duration::from_millis(RETRY_MS));
            self.requests.unsent.pop_back();
        }
    }

    fn report_recovery(&mut self) {
        if !self.requests.is_link_lost && std::mem::take(&mut self.requests.is_outage_reported) {
            self.notice("The chat is available again.");
        }
    }

    pub(super) fn retry_if_due(&mut self) {
        let now = self.now.instant;
        if let Some(pending) = self.requests.pending.front_mut()
            && pending.retry_at.take_if(|at| *at <= now).is_some()
        {
            self.requests.unsent.push_back(pending.json.clone());
        }
    }

    /// Fails the requests about a room that the user may no longer read. The switchboard discards the waiting frames of
    /// such a room, and perhaps the answers with them. So requests whose answer may name the room are repeated.
    pub(super) fn abandon_requests(&mut self, label: &str) {
        let refusal = Refusal::new(ErrorCode::NoSuchRoom, "you are not in this room any more");
        let error = ParsedFrame::of(refusal.into());
        for pending in &mut self.requests.pending {
            if pending
                .room
                .as_ref()
                .is_some_and(|room| room.to_string() == label)
            {
                pending.answer = Some(Arc::clone(&error));
            } else if pending.may_name_any_room {
                self.requests.unsent.push_back(pending.json.clone());
            }
        }
        self.take_answers(None);
    }
}

pub(super) fn unread_request(room: RoomRef) -> request::Unread {
    request::Unread {
        room: Some(room),
        ..Default::default()
    }
}

fn encode(request: &ClientFrame, re: &Re) -> String {
    String::from_utf8(request.encode(Some(re))).expect("JSON is UTF-8")
}

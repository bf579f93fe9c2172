//! The state of urgent messages, which follows from their facts, their reactions and the time.

pub(super) mod acknowledgements;
mod alarms;
pub(super) mod beginning;
mod changes;
pub(super) mod deferring;
pub(crate) mod devices;
pub(crate) mod forgotten_alerts;
mod inherited_wait;
mod responders;
pub(super) mod statistics;
pub(super) mod timeline;
pub(super) mod unpaged;
pub(super) mod wait;

use chat_common::lock::lock;
use chat_markup::{excerpt, headline};
use chat_protocol::fact::Rank;
use chat_protocol::fact::on_call::Pause;
use chat_protocol::requests::{URGENT_ROUNDS, Urgency, UrgentAlert, UrgentMessage};
use chat_protocol::time::DAY;
use chat_protocol::{RoomKey, Ts, Uid};

pub(crate) use self::responders::{Addressees, Responders};
use self::wait::{Wait, WaitCause};
use super::Paging;
use super::ringing::rhythm::round_at;
use crate::accounts::facts::Urgent;
use crate::features::{mentions, notifications};
use crate::store::{Reader, StoreError};

/// An unreadable message pages with this text, because its fact says who is needed, and where.
const UNREADABLE: &str = "(This server cannot read the message, because its database is damaged.)";

/// A frame holds so many messages, each with so many people.
pub(crate) const LISTED_MAX: usize = 100;
const NAMED_MAX: usize = 50;

#[derive(Clone)]
pub(crate) struct UrgentState {
    pub urgent: Urgent,
    pub wait: Wait,
    pub responders: Responders,
    pub author: String,
    pub text: String,
    pub state: Urgency,
    pub round: u32,
    /// It stays when the page is resolved. A snooze is no acknowledgement, although clients show it as one.
    pub acknowledged_by: Option<Uid>,
    /// False if the reactions are unreadable. An acknowledgement among them then does not count.
    pub knows_reactions: bool,
}

impl UrgentState {
    /// Returns the people for whom the message waits; once it is over, those whom it has named.
    pub(crate) fn people(&self) -> Vec<&Uid> {
        if self.state.waits() {
            self.responders.paged.iter().map(|(uid, _)| uid).collect()
        } else {
            self.urgent.people.iter().collect()
        }
    }

    /// Returns the end of its snooze or its pause, if only that keeps it silent.
    pub(crate) fn rings_at(&self) -> Option<Ts> {
        let is_held = self.state == Urgency::Acknowledged && self.acknowledged_by.is_none();
        is_held.then_some(self.wait.since)
    }

    /// Returns the person who has acknowledged or snoozed it.
    pub(crate) fn taker(&self) -> Option<&Uid> {
        let snooze = self.wait.deferral().filter(|_| self.rings_at().is_some());
        let snoozer = snooze.map(|snooze| &snooze.by);
        self.acknowledged_by.as_ref().or(snoozer)
    }

    /// Returns the pause that keeps it silent.
    pub(crate) fn pause(&self) -> Option<&Pause> {
        match &self.wait.cause {
            WaitCause::Pause(pause) if self.rings_at().is_some() => Some(pause),
            _ => None,
        }
    }
}

impl Paging<'_> {
    /// Returns the pages that clients list, the oldest first: those of the last day, and of any age each
    /// [lasting](Urgent::lasts) one, until a day after it was resolved. A forward step of the clock makes none of them older.
    pub(in crate::features::paging) fn listed_pages(&self) -> Vec<Urgent> {
        let earliest = self.shared.clock.earliest_date(DAY);
        let mut all = self
            .shared
            .accounts
            .read(|accounts| accounts.urgent.current_after(earliest));
        all.retain(|page| page.is_resolved() || !self.has_lapsed(page));
        all
    }

    /// Returns whether the page counts as resolved because of its age alone.
    pub(in crate::features::paging) fn has_lapsed(&self, page: &Urgent) -> bool {
        let beginning = || self.shared.clock.beginning_of(&page.id, page.since);
        !page.lasts() && beginning() <= self.shared.now() - DAY
    }

    /// Leaves out the messages that this node does not have.
    pub(in crate::features::paging) async fn urgent_states(
        &self,
        all: Vec<Urgent>,
    ) -> Result<Vec<UrgentState>, StoreError> {
        let node = self.shared.to_arc().ok_or(StoreError::Closed)?;
        let read = move |reader: &Reader| {
            let states = all
                .into_iter()
                .map(|urgent| node.paging().urgent_state(reader, urgent));
            states.filter_map(Result::transpose).collect()
        };
        self.shared.store.read(read).await
    }

    pub(in crate::features::paging) fn urgent_state(
        &self,
        reader: &Reader,
        mut urgent: Urgent,
    ) -> Result<Option<UrgentState>, StoreError> {
        let has_lapsed = self.has_lapsed(&urgent);
        urgent.since = self.shared.clock.beginning_of(&urgent.id, urgent.since);
        let (author, text) = match reader.unless_damaged(reader.readable_message(&urgent.id))? {
            Some(Some(message)) => (message.from, message.text),
            Some(None) => return Ok(None),
            None => (
                self.shared.named_user(&urgent.id.uid()).name,
                Some(UNREADABLE.to_owned()),
            ),
        };
        let wait = self.wait_of(&urgent);
        let responders = self.responders(&urgent);
        let may_acknowledge = |uid: &Uid| responders.may_acknowledge.contains(uid);
        let stored =
            reader.unless_damaged(self.acknowledgement(reader, &urgent, &wait, may_acknowledge))?;
        let knows_reactions = stored.is_some();
        let stored = stored.flatten().map(|acknowledgement| acknowledgement.by);
        let heard = lock(&self.state.pager).news(&wait.id);
        if stored.is_some() {
            lock(&self.state.pager).acknowledgement_is_stored(&wait.id);
        }
        let acknowledged_by = stored.or(heard.acknowledged_by);
        let now = self.shared.now();
        let round = round_at(wait.since, self.shared.notifications().waits(), now);
        let is_deleted = text.is_none();
        let state = if urgent.is_resolved() || heard.is_resolved || is_deleted || has_lapsed {
            Urgency::Resolved
        } else if acknowledged_by.is_some() || wait.is_ahead(now) {
            Urgency::Acknowledged
        } else if urgent.cause.rings_on || round < URGENT_ROUNDS {
            Urgency::Open
        } else {
            Urgency::Unanswered
        };
        let round = if state == Urgency::Open { round } else { 0 };
        Ok(Some(UrgentState {
            urgent,
            wait,
            responders,
            author,
            text: text.unwrap_or_default(),
            state,
            round,
            acknowledged_by,
            knows_reactions,
        }))
    }

    /// Returns `None` if the user may not read the message.
    pub(in crate::features::paging) fn show_urgent(
        &self,
        urgent_state: &UrgentState,
        uid: &Uid,
    ) -> Option<UrgentMessage> {
        self.shared
            .access()
            .may_see(&urgent_state.urgent.room, uid)
            .then(|| UrgentMessage {
                room: self
                    .shared
                    .access()
                    .room_label(&urgent_state.urgent.room, uid),
                id: urgent_state.urgent.id.clone(),
                from: urgent_state.author.clone(),
                text: excerpt(&urgent_state.text),
                headline: Some(headline(&urgent_state.text)),
                people: urgent_state
                    .people()
                    .into_iter()
                    .take(NAMED_MAX)
                    .map(|uid| self.shared.named_user(uid))
                    .collect(),
                since: urgent_state.urgent.since,
                state: urgent_state.state,
                round: urgent_state.round,
                alert: Some(self.urgent_alert(urgent_state, uid)),
                may_acknowledge: (urgent_state.state.waits()
                    && urgent_state.responders.may_acknowledge.contains(uid)
                    && !urgent_state.responders.pages(uid))
                .then_some(true),
                may_resolve: (urgent_state.state != Urgency::Resolved
                    && self.may_resolve(&urgent_state.urgent, &urgent_state.responders, uid))
                .then_some(true),
                may_snooze: (urgent_state.state != Urgency::Resolved
                    && urgent_state.responders.may_acknowledge.contains(uid))
                .then_some(true),
                acknowledged_by: urgent_state.taker().map(|uid| self.shared.named_user(uid)),
                rings_at: urgent_state.rings_at(),
                paused_by: urgent_state.pause().map(|pause| self.pauser_name(pause)),
                handed_over_by: urgent_state
                    .wait
                    .deferral()
                    .filter(|deferral| deferral.is_handover() && urgent_state.state.waits())
                    .map(|handover| self.shared.named_user(&handover.by)),
                deferred_at: urgent_state.wait.deferral().map(|deferral| deferral.at),
            })
    }

    /// The caller checks that the user can read the page.
    pub(in crate::features::paging) fn may_resolve(
        &self,
        page: &Urgent,
        responders: &Responders,
        uid: &Uid,
    ) -> bool {
        page.id.uid() == *uid
            || responders.may_acknowledge.contains(uid)
            || self.shared.accounts.read(|accounts| accounts.rank(uid)) >= Rank::Administrator
    }

    /// Decides how the message alerts the user, in all clients and on all devices.
    pub(in crate::features::paging) fn urgent_alert(
        &self,
        urgent_state: &UrgentState,
        uid: &Uid,
    ) -> UrgentAlert {
        if !urgent_state.state.waits()
            || !urgent_state.responders.pages(uid)
            || self.is_blocked_by(uid, urgent_state)
        {
            return UrgentAlert::None;
        }
        match self.alert_by_settings(
            uid,
            &urgent_state.urgent.id.uid(),
            &urgent_state.urgent.room,
        ) {
            UrgentAlert::Notify if urgent_state.state == Urgency::Unanswered => UrgentAlert::Show,
            alert => alert,
        }
    }

    /// Ignoring protects from a person who pages the user by name. A monitor's page rings all the same, and so does
    /// a page that reaches the user through a group.
    fn is_blocked_by(&self, uid: &Uid, page: &UrgentState) -> bool {
        let author = page.urgent.id.uid();
        self.shared.accounts.read(|accounts| {
            let is_personal = !page.responders.on_call.contains(uid) && !accounts.is_app(&author);
            let ignored = accounts.settings(uid).ignore.unwrap_or_default();
            is_personal && ignored.iter().any(|ignored| ignored.uid == author)
        })
    }

    fn alert_by_settings(&self, uid: &Uid, author: &Uid, room: &RoomKey) -> UrgentAlert {
        let settings = self.shared.accounts.read(|accounts| accounts.settings(uid));
        if uid == author || !mentions::can_be_notified(self.shared, uid, room) {
            UrgentAlert::None
        } else if settings.forbids_urgent_when_quiet
            && notifications::undisturbed_until(self.shared, uid).is_some()
        {
            UrgentAlert::Show
        } else {
            UrgentAlert::Notify
        }
    }
}

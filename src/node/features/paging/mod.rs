//! Paging: urgent messages that ring phones until somebody acknowledges them, and the rotations that say whose.
//!
//! A page is an ordinary message. A fact makes it urgent, a reaction acknowledges it, and another fact resolves it. Its state
//! follows from those and the time, so every node can ring, and no node has to hand anything over when it fails. A snooze, a handover
//! and a pause are facts too: they say from when the page waits for an answer again, so no timer has to survive a failure.
//!
//! | folder | job |
//! |---|---|
//! | `alerts` | what monitors report, and the messages and pages that follow from it |
//! | `pages` | the state of a page, whom it reaches, the facts that begin, defer and end it, and its timeline |
//! | `pauses` | maintenance windows, in which an app's pages stay silent |
//! | `ringing` | the job that repeats open pages on devices, and tells of unanswered ones |
//! | `on_call` | who is on call, escalation, and handovers |
//! | `calendar` | a person's shifts as iCalendar, and the secret link to them |
//! | `heartbeats` | pages when an app has stopped reporting |
//! | `requests`, `admin` | the handlers of requests, and the forms for administrators |
//!
//! The rest of the node uses only this file. `accounts/facts/paging.rs` folds the facts, and `notifications` talks to the devices.

mod admin;
mod alerts;
mod calendar;
mod heartbeats;
mod on_call;
mod pages;
mod pauses;
mod requests;
mod ringing;

use std::collections::{HashMap, HashSet};
use std::sync::{Arc, Mutex};

use chat_common::lock::lock;
use chat_protocol::fact::on_call::PageCause;
use chat_protocol::fact::targets::{Target, TargetId};
use chat_protocol::fact::{Change, Fact};
use chat_protocol::health::{Alarm, PagingNews};
use chat_protocol::register::alerts::AlertGroup;
use chat_protocol::requests::PageEvent;
use chat_protocol::soft::SoftRow;
use chat_protocol::time::SteadyTime;
use chat_protocol::{MessageId, Refusal, RoomKey, Ts, Uid};

pub(crate) use self::admin::fields::{DAY_S, DAYS_DEFAULT, ESCALATE_DEFAULT_S, duration_text};
pub(crate) use self::admin::{
    expectations, heartbeat_list, page_actions, page_list, pausing, rotations, shifts,
};
use self::alerts::AlertState;
pub(crate) use self::calendar::{link as calendar_link, subscribed as subscribed_calendar};
pub(crate) use self::on_call::{Roster, empty_groups, hours};
use self::pages::unpaged::Unpaged;
pub(crate) use self::requests::button::{Button, press_button};
use self::requests::{acknowledging, deferring, listing, messages, monitoring, previous_release};
pub(crate) use self::ringing::is_unanswered_reply;
use self::ringing::pager::Pager;
use crate::accounts::facts::Urgent;
use crate::clock::is_future;
use crate::features::notifications;
use crate::handler::routes;
use crate::shared::Shared;
use crate::shared::supervision::start_job;
use crate::store::{Reader, StoreError};

/// The handle that [`Shared::paging`] returns.
#[derive(Clone, Copy)]
pub(crate) struct Paging<'a> {
    shared: &'a Shared,
    state: &'a PagingState,
}

/// All of it can be lost in a restart.
pub(crate) struct PagingState {
    pager: Mutex<Pager>,
    /// A task holds it from reading whether a message is a page until it has made it one, or resolved it.
    changing_pages: tokio::sync::Mutex<()>,
    /// For each app that is over a limit, the refusal and the steady time until which it holds.
    recent_refusals: Mutex<HashMap<Uid, (SteadyTime, Refusal)>>,
    unpaged: Mutex<Unpaged>,
    alerts: AlertState,
}

impl PagingState {
    /// `rate` is that of an app's writes.
    pub(crate) fn new(rate: u32) -> PagingState {
        PagingState {
            pager: Mutex::default(),
            changing_pages: Default::default(),
            recent_refusals: Mutex::default(),
            unpaged: Mutex::default(),
            alerts: AlertState::new(rate),
        }
    }
}

pub(super) fn start_jobs(shared: &Arc<Shared>) {
    start_job(shared, "paging", ringing::run);
    start_job(shared, "alerts", alerts::job::run);
    start_job(shared, "on call", on_call::jobs::run);
    start_job(shared, "moved shifts", on_call::jobs::moved_shifts::run);
    start_job(shared, "heartbeats", heartbeats::run);
}

impl<'a> Paging<'a> {
    pub(crate) fn new(shared: &'a Shared, state: &'a PagingState) -> Paging<'a> {
        Paging { shared, state }
    }

    /// Lets one of the chat's own messages page this person.
    pub(crate) async fn page_person(
        &self,
        id: MessageId,
        room: RoomKey,
        uid: Uid,
    ) -> Result<(), Refusal> {
        self.make_urgent(id, room, vec![uid], PageCause::default())
            .await
    }

    /// Returns the people whose reaction acknowledges the page.
    fn may_acknowledge(&self, page: &Urgent) -> HashSet<Uid> {
        self.responders(page).may_acknowledge
    }

    /// Call this before these people are erased, so that a page which one of them has acknowledged stays so.
    pub(crate) async fn keep_acknowledgement(
        &self,
        page: Urgent,
        people: &[Uid],
    ) -> Result<(), Refusal> {
        self.repeat_acknowledgement(page, people).await
    }

    /// Returns the timelines of the pages among these messages, as one, the oldest event first.
    pub(crate) fn timeline(
        &self,
        reader: &Reader,
        messages: &[MessageId],
    ) -> Result<Vec<PageEvent>, StoreError> {
        self.events_of(reader, messages)
    }

    /// Takes what another node says about a page.
    pub(crate) fn hear(&self, news: PagingNews) {
        let now = self.shared.now();
        lock(&self.state.pager).hear(news, now);
    }

    /// Takes the rows that another node has changed.
    pub(crate) fn take_rows(&self, rows: &[SoftRow]) {
        self.look_at_alerts(rows.iter().filter_map(AlertGroup::of_row));
    }

    /// Takes new facts. Those of other nodes may begin or resolve the pages of alerts.
    pub(crate) fn take_facts(&self, facts: &[Arc<Fact>]) {
        let own = self.shared.store.origin();
        let changes = facts
            .iter()
            .filter(|fact| fact.origin != own)
            .flat_map(|fact| &fact.changes);
        self.look_at_alerts(changes.filter_map(|change| {
            match change {
                Change::Urgent { id, .. } | Change::UrgentResolved { id, .. } => self
                    .shared
                    .accounts
                    .read(|accounts| accounts.urgent.get(id)?.alert_group()),
                _ => None,
            }
        }));
    }

    /// Returns the alarms about messages of apps that could not page.
    pub(crate) fn alarms(&self) -> Vec<Alarm> {
        self.unpaged_alarms()
    }

    pub(crate) fn roster(&self, group: &str) -> Roster {
        let now = self.shared.now();
        self.shared
            .accounts
            .read(|accounts| Roster::from_facts(accounts, group, now))
    }

    /// Returns the name of a group as people have typed it. Rosters have folded names.
    pub(crate) fn group_spelling(&self, group: &str) -> String {
        self.shared
            .accounts
            .read(|accounts| accounts.groups.spelling(group).to_owned())
    }

    /// Returns the rotations in which the person has a place or a cover.
    pub(crate) fn rotations_of(&self, uid: &Uid) -> Vec<String> {
        let now = self.shared.now();
        let mut groups = self
            .shared
            .accounts
            .read(|accounts| accounts.groups.for_paging());
        groups.retain(|group| self.roster(group).schedule().takes_part(uid, now));
        groups
    }

    pub(crate) fn has_device(&self, uid: &Uid) -> bool {
        !notifications::usable_targets(self.shared, uid).is_empty()
    }

    /// Returns when a notification's button was last pressed on the device, unless a wrong clock has dated that ahead.
    pub(crate) fn confirmed_at(&self, uid: &Uid, device: &TargetId) -> Option<Ts> {
        let stored = self
            .shared
            .accounts
            .read(|accounts| accounts.target_confirmed_at(uid, device));
        stored.filter(|at| !is_future(*at, self.shared.now()))
    }

    /// Call this before a device is removed because its service has ended it.
    pub(crate) async fn tell_of_ended_device(&self, uid: &Uid, id: &TargetId, target: &Target) {
        self.tell_paged_person_of_ended_device(uid, id, target)
            .await;
    }
}

routes! {
    Urgent => member messages::change,
    Unreached => member messages::unreached,
    UrgentMessages => member listing::list,
    Acknowledge => member acknowledging::acknowledge,
    Snooze => member deferring::snooze,
    HandOver => member deferring::hand_over,
    Calendar => actor calendar::export,
    Unpageable => member monitoring::unpageable,
    ReportAlerts => member monitoring::report_alerts,
    OpenAlerts => member previous_release::open_alerts,
    RecordAlerts => member previous_release::record_alerts,
    EndAlerts => member previous_release::end_alerts,
    Alive => member monitoring::alive,
}

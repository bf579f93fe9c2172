//! Pages when an app's heartbeat is overdue, and resolves the page at the next beat.
//!
//! The id of the page follows from the last beat, so the pages of several nodes are one. A page of 0.7.0 may have
//! stopped unanswered. A page that rings on then replaces it, with an id that follows from the old one.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use chat_common::ticks;
use chat_protocol::fact::on_call::{Expectation, OverdueHeartbeat, PageCause};
use chat_protocol::health::units::duration;
use chat_protocol::health::{Alarm, AlarmKind, Fitness};
use chat_protocol::register::Register;
use chat_protocol::requests::{URGENT_SIGN, Urgency};
use chat_protocol::{MessageId, Refusal, RoomKey, Ts, Uid};
use jiff::tz::TimeZone;

use super::on_call::silent_since;
use super::pages::{Addressees, forgotten_alerts};
use super::ringing::rhythm::end_of_first_hour;
use crate::accounts::ALARMS_APP;
use crate::accounts::facts::Urgent;
use crate::shared::Shared;
use crate::shared::catching_up::Need;
use crate::shared::own_messages::{self, nonce_of};

/// After a pause of this length, the process has stood still, and may have missed beats.
const FROZEN: Duration = Duration::from_secs(10);

struct Heartbeats {
    shared: Arc<Shared>,
    /// Each app's stored time, and since when this node has seen it. That guards against wrong clocks.
    seen: HashMap<Uid, (Ts, Instant)>,
}

/// One expected heartbeat, as it stands now.
struct Watched<'a> {
    app: &'a Uid,
    expected: &'a Expectation,
    room: RoomKey,
    people: Vec<Uid>,
    /// The last beat, or the beginning of the expectation if that is later.
    last: Ts,
}

/// Never returns.
pub(crate) async fn run(shared: Arc<Shared>) {
    let mut job = Heartbeats {
        shared: Arc::clone(&shared),
        seen: HashMap::new(),
    };
    loop {
        let paused = Instant::now();
        ticks::pause(shared.health.tick()).await;
        if paused.elapsed() > FROZEN {
            job.seen.clear();
        }
        shared.up_to_date(Need::CaughtUp).await;
        let revision = shared.accounts.revision();
        let mut alarms = Vec::new();
        let (expected, pages) = shared.accounts.read(|accounts| {
            (
                accounts.heartbeats.clone(),
                accounts.urgent.about_heartbeats(),
            )
        });
        for (app, expected) in &expected {
            let own = pages
                .iter()
                .filter(|page| page.cause.overdue.iter().any(|overdue| overdue.app == *app));
            if let Err(reason) = job.look(app, expected, own.cloned().collect()).await {
                alarms.push(cannot_page(&shared.named_user(app).name, &reason));
            }
        }
        for page in pages.iter().filter(|page| {
            page.cause
                .overdue
                .iter()
                .all(|overdue| !expected.contains_key(&overdue.app))
        }) {
            if let Err(error) = job
                .resolve(page, "This heartbeat is no longer expected.")
                .await
            {
                tracing::debug!(%error, "cannot resolve a page about a heartbeat yet");
            }
        }
        shared.health.set_alarms("heartbeats", alarms);
        if expected.is_empty() && pages.is_empty() {
            shared.accounts.changed_since(revision).await;
        }
    }
}

impl Heartbeats {
    /// `pages` are the app's unresolved ones. The error says why nobody can be paged.
    async fn look(
        &mut self,
        app: &Uid,
        expected: &Expectation,
        pages: Vec<Urgent>,
    ) -> Result<(), String> {
        let shared = Arc::clone(&self.shared);
        let room = shared
            .accounts
            .read(|accounts| accounts.app_account(app)?.rooms.first().cloned());
        let room = RoomKey::Room(room.ok_or("the app is revoked, or has no room")?);
        let to = Addressees {
            groups: expected.groups.clone(),
            people: expected.people.clone(),
        };
        let people = shared.paging().first_paged(&to, &room, &ALARMS_APP);
        if people.is_empty() {
            return Err("none of its people can read the app's room".to_owned());
        }
        let register = Register::last_beat(app);
        let beat = shared
            .store
            .read(move |reader| reader.register(&register))
            .await
            .map_err(|error| error.to_string())?;
        let watched = Watched {
            app,
            expected,
            room,
            people,
            last: silent_since(expected, beat.time(), shared.now()),
        };
        self.judge(&watched, pages)
            .await
            .map_err(|refusal| refusal.message)?;
        // Heartbeats must not vouch for an app whose alerts would be rejected. The refusal may name a private room.
        shared
            .paging()
            .check_may_page(app, &watched.room)
            .map_err(|_| "it is silenced, or its room is archived".to_owned())
    }

    async fn judge(&mut self, watched: &Watched<'_>, pages: Vec<Urgent>) -> Result<(), Refusal> {
        let shared = Arc::clone(&self.shared);
        let waits = shared.notifications().waits();
        let now = shared.now();
        let period = Duration::from_secs(watched.expected.every_s.into());
        self.seen
            .retain(|app, (last, _)| app != watched.app || *last == watched.last);
        let unchanged_for = self
            .seen
            .entry(watched.app.clone())
            .or_insert((watched.last, Instant::now()))
            .1
            .elapsed();
        let last = watched.last.min(now - unchanged_for);
        let due = last + period;
        let has_turn = |due| shared.job_order().has_turn(due, waits.turn, now);

        // This also ends a page from the other side of a partition. A node that only lags behind ends none.
        let is_outdated = |page: &Urgent| {
            page.cause.overdue.as_ref().is_some_and(|missed| {
                missed.last != watched.last && (missed.last < watched.last || now < due)
            })
        };
        let (ended, mut open): (Vec<_>, Vec<_>) = pages.into_iter().partition(is_outdated);
        for page in &ended {
            let text = if watched.last > watched.expected.at {
                "A heartbeat has arrived."
            } else {
                "An administrator has changed this heartbeat, so its time counts anew."
            };
            self.resolve(page, text).await?;
        }
        if !has_turn(due) || unchanged_for < period.min(waits.urgent) {
            return Ok(());
        }
        open.sort_by_key(|page| shared.clock.beginning_of(&page.id, page.since));
        let Some(newest) = open.pop() else {
            return self.page(watched, None).await;
        };
        for replaced in open {
            self.end(&replaced).await?;
        }
        match shared.paging().urgent_states(vec![newest]).await?.pop() {
            Some(page)
                if page.state == Urgency::Unanswered
                    && has_turn(end_of_first_hour(page.urgent.since, waits)) =>
            {
                self.page(watched, Some(&page.urgent.id)).await
            }
            Some(page) => forgotten_alerts::remind(&shared, page.urgent).await,
            None => Ok(()),
        }
    }

    async fn page(
        &self,
        watched: &Watched<'_>,
        unanswered: Option<&MessageId>,
    ) -> Result<(), Refusal> {
        let shared = &self.shared;
        let nonce = nonce_of(&match unanswered {
            Some(id) => format!("heartbeat after {id}"),
            None => format!("heartbeat {} {}", watched.app, watched.last.0),
        });
        let id = MessageId::new(&ALARMS_APP, &nonce);
        if shared.accounts.urgent(&id).await?.is_some() {
            // An administrator has resolved it, which holds until the next beat.
            return Ok(());
        }
        let names = watched.expected.groups.iter().cloned().chain(
            watched
                .expected
                .people
                .iter()
                .map(|uid| shared.named_user(uid).name),
        );
        let mut text = format!(
            "@{} No heartbeat from `{}` since {}. One is expected every {}.",
            Vec::from_iter(names).join(" @"),
            shared.named_user(watched.app).name,
            watched.last.format(&TimeZone::UTC, "%Y-%m-%d %H:%M UTC"),
            duration(watched.expected.every_s.into()),
        );
        let down = Vec::from_iter(
            shared
                .replicator()
                .nodes()
                .into_iter()
                .filter(|node| !node.up)
                .map(|node| node.name),
        );
        if matches!(
            shared.health.fitness(),
            Fitness::Isolated | Fitness::Minority
        ) {
            text += " This server is cut off from the others, which may be getting the heartbeats.";
        } else if !down.is_empty() {
            text += &format!(" These servers are down or cut off: `{}`.", down.join(", "));
        }
        own_messages::post_own_message(shared, watched.room.clone(), nonce, &text).await?;
        let cause = PageCause {
            groups: watched.expected.groups.clone(),
            named: watched.expected.people.clone(),
            pause: shared.paging().pause_for(watched.app, &[]),
            continued: unanswered.is_some(),
            overdue: Some(OverdueHeartbeat {
                app: watched.app.clone(),
                last: watched.last,
            }),
            ..PageCause::default()
        };
        shared
            .paging()
            .make_urgent(
                id.clone(),
                watched.room.clone(),
                watched.people.clone(),
                cause,
            )
            .await?;
        own_messages::react_as_chat(shared, watched.room.clone(), id, URGENT_SIGN, true).await
    }

    async fn resolve(&self, page: &Urgent, why: &str) -> Result<(), Refusal> {
        match own_messages::reply_once(&self.shared, &page.room, &page.id, "heartbeat", why).await {
            Err(error) if error.code.is_passing() && !self.shared.store.is_damage(&error) => {
                return Err(error);
            }
            _ => {}
        }
        self.end(page).await
    }

    async fn end(&self, page: &Urgent) -> Result<(), Refusal> {
        self.shared
            .paging()
            .resolve_urgent(page, None, true)
            .await?;
        // The message may be deleted, and the sign serves only clients that know no states.
        let _ = own_messages::react_as_chat(
            &self.shared,
            page.room.clone(),
            page.id.clone(),
            URGENT_SIGN,
            false,
        )
        .await;
        Ok(())
    }
}

fn cannot_page(app: &str, reason: &str) -> Alarm {
    Alarm::new(
        AlarmKind::NobodyPaged,
        format!("{app} has a heartbeat, but cannot page anybody: {reason}"),
    )
    .about(format!("heartbeat of {app}"))
    .with_fix(format!(
        "chat app show {app}\nchat app expect {app} off     # if it is no longer needed"
    ))
}

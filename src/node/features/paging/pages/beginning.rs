//! Makes a message a page, if it names somebody and its author is within the limits.

use std::time::Duration;

use chat_common::lock::lock;
use chat_markup::signed_mentions;
use chat_protocol::fact::on_call::PageCause;
use chat_protocol::requests::{ACKNOWLEDGED, AlertKey, Urgency};
use chat_protocol::time::HOUR;
use chat_protocol::{ErrorCode, MessageId, Refusal, RoomKey, Uid};

use super::Addressees;
use crate::accounts::facts::Urgent;
use crate::features::paging::Paging;
use crate::features::rooms;
use crate::store::{Reader, StoreError};

pub(crate) const PEOPLE_MAX: usize = 50;

/// Maximum pages in an hour. That of an app only stops a runaway sender, whose facts would stay for good.
const PERSON_PER_HOUR_MAX: usize = 10;
const APP_PER_HOUR_MAX: usize = 2_000;

/// Maximum open pages of an app. A client can acknowledge so many within its rate limit.
pub(crate) const APP_OPEN_MAX: usize = 300;

/// Counting an app's open pages reads all of them, so the alerts of a storm share a refusal for this long.
const REFUSAL_LASTS: Duration = Duration::from_millis(500);

pub(crate) struct NewPage<'a> {
    pub id: &'a MessageId,
    pub room: &'a RoomKey,
    pub text: &'a str,
    /// A text about each thing for which it pages, by which a pause may match it. Empty if they are not all known.
    pub subjects: &'a [String],
    /// See [`PageCause`] for these two.
    pub continued: bool,
    pub alerts: Option<AlertKey>,
}

impl Paging<'_> {
    /// The caller holds the lock `changing_pages`, so that the limits count each page.
    pub(in crate::features::paging) async fn begin(
        &self,
        page: &NewPage<'_>,
    ) -> Result<(), Refusal> {
        let author = &page.id.uid();
        self.check_may_page(author, page.room)?;
        let to = self.addressees_of(page.room, author, page.text);
        let people = self.first_paged(&to, page.room, author);
        if people.is_empty() {
            return Err(forbidden(
                "a page has to mention somebody else who can read it, such as @ann, or a group that has such a member",
            ));
        }
        if people.len() > PEOPLE_MAX {
            return Err(forbidden(format!(
                "a page can mention {PEOPLE_MAX} people at most"
            )));
        }
        let is_app = self
            .shared
            .accounts
            .read(|accounts| accounts.is_app(author));
        if page.alerts.is_some() {
            self.check_limits_for_alerts(author).await?;
        } else {
            self.check_limits(author, is_app).await?;
        }
        let pause = self.pause_for(author, page.subjects);
        let waited_us = if is_app && !page.continued && pause.is_none() {
            self.inherited_wait(author, &to).await
        } else {
            None
        };
        let cause = PageCause {
            named: to.people,
            groups: to.groups,
            pause,
            continued: page.continued,
            waited_us,
            alerts: page.alerts.clone(),
            ..PageCause::default()
        };
        self.make_urgent(page.id.clone(), page.room.clone(), people, cause)
            .await
    }

    /// Returns those whom a message names. In a conversation, those are all others.
    pub(in crate::features::paging) fn addressees_of(
        &self,
        room: &RoomKey,
        author: &Uid,
        text: &str,
    ) -> Addressees {
        match rooms::conversation_people(self.shared, room, author) {
            Some(others) => Addressees {
                people: others.into_iter().map(|other| other.uid).collect(),
                groups: Vec::new(),
            },
            None => self.addressees(signed_mentions(text).into_iter().flatten()),
        }
    }

    /// An alert that is refused tries again, so its refusal may be slightly out of date.
    async fn check_limits_for_alerts(&self, app: &Uid) -> Result<(), Refusal> {
        let now = self.shared.steady();
        {
            let mut refusals = lock(&self.state.recent_refusals);
            refusals.retain(|_, (until, _)| now < *until);
            if let Some((_, refusal)) = refusals.get(app) {
                return Err(refusal.clone());
            }
        }
        self.check_limits(app, true).await.inspect_err(|refusal| {
            let until = self.shared.steady() + REFUSAL_LASTS;
            lock(&self.state.recent_refusals).insert(app.clone(), (until, refusal.clone()));
        })
    }

    async fn check_limits(&self, uid: &Uid, is_app: bool) -> Result<(), Refusal> {
        let shared = self.shared;
        let hour_ago = shared.now() - HOUR;
        let (in_hour, unresolved) = shared.accounts.read(|accounts| {
            let own = || accounts.urgent.of_author(uid);
            let in_hour = own().filter(|page| {
                page.since > hour_ago && shared.clock.beginning_of(&page.id, page.since) > hour_ago
            });
            let unresolved = own().filter(|page| {
                !page.is_resolved() && (page.cause.rings_on || page.since > hour_ago)
            });
            (in_hour.count(), Vec::from_iter(unresolved.cloned()))
        });
        let limit = if is_app {
            APP_PER_HOUR_MAX
        } else {
            PERSON_PER_HOUR_MAX
        };
        if in_hour >= limit {
            return Err(forbidden(format!("the limit is {limit} pages in an hour")));
        }
        if is_app
            && unresolved.len() >= APP_OPEN_MAX
            && self.count_open(unresolved).await? >= APP_OPEN_MAX
        {
            return Err(forbidden(format!(
                "this app has {APP_OPEN_MAX} open pages, which is the limit: acknowledge some of them"
            )));
        }
        Ok(())
    }

    /// An app may have thousands of acknowledged pages, so any ✅ rules a page out before its state is read.
    async fn count_open(&self, mut unresolved: Vec<Urgent>) -> Result<usize, StoreError> {
        let now = self.shared.now();
        unresolved.retain(|page| !self.wait_of(page).is_ahead(now));
        let read = move |reader: &Reader| {
            let mut unmarked = Vec::new();
            for page in unresolved {
                if reader
                    .or_empty(reader.reacted_by(&page.id, ACKNOWLEDGED))?
                    .is_empty()
                {
                    unmarked.push(page);
                }
            }
            Ok(unmarked)
        };
        let unmarked = self.shared.store.read(read).await?;
        let states = self.urgent_states(unmarked).await?;
        Ok(states
            .iter()
            .filter(|page| page.state == Urgency::Open)
            .count())
    }
}

fn forbidden(message: impl Into<String>) -> Refusal {
    Refusal::new(ErrorCode::Forbidden, message)
}

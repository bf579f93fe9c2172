//! Decides about a group under its lock, and carries the changes out.

use std::sync::Arc;

use chat_common::lock::lock;
use chat_protocol::fact::on_call::PageCause;
use chat_protocol::paging::report::Report;
use chat_protocol::register::alerts::AlertGroup;
use chat_protocol::requests::{ACKNOWLEDGED, URGENT_SIGN};
use chat_protocol::time::SteadyTime;
use chat_protocol::{Body, MessageId, Nonce, Refusal, Text, Uid, UserName};
use futures_util::future::{join, join_all};

use super::decide::{Changes, PageChange, PostChange, Reported, decide};
use super::stored::Stored;
use crate::accounts::facts::AppAccount;
use crate::features::apps;
use crate::features::paging::Paging;
use crate::features::paging::pages::beginning::NewPage;
use crate::features::paging::pages::forgotten_alerts;
use crate::features::paging::pages::unpaged::Waiting;
use crate::handler::{new_nonce, wait_for_confirmations};
use crate::online::presence::SessionId;
use crate::shared::{Shared, own_messages};
use crate::store::{NewEvent, Reader, StoreError, WriteReceipt};

/// One group of one app, at this node.
pub(in crate::features::paging) struct GroupOfApp<'a> {
    pub shared: &'a Arc<Shared>,
    pub app: &'a Uid,
    pub group: &'a AlertGroup,
}

#[derive(Default)]
struct Outcome {
    /// The messages that cannot page now.
    waiting: Vec<Waiting>,
    /// The node has met something that the decision did not know of.
    is_outdated: bool,
}

impl GroupOfApp<'_> {
    /// Returns why the report's alerts wait for their page, if they do.
    ///
    /// # Errors
    /// If the app may not write now, after the report's recoveries have been applied. After any error, it can be repeated.
    pub(in crate::features::paging) async fn take_report(
        &self,
        report: Arc<Report>,
        bots: Vec<String>,
        session: SessionId,
    ) -> Result<Option<String>, Refusal> {
        let shared = self.shared;
        let is_firing = report.is_firing();
        let facts = shared.accounts.facts_revision();
        let alone = self.paging().state.alerts.lock_group(self.group).await;
        let refusal = shared
            .access()
            .check_may_write(self.app, &self.group.room)
            .and_then(|()| apps::check_app_rate(shared, self.app))
            .err();
        let changes = self.decide(Some((report, bots)), refusal.is_some()).await?;
        match &refusal {
            Some(refusal) => self.count_unknown_ends(&changes, refusal)?,
            None => self.count_write(is_firing, &changes, session),
        }
        let waiting = self.apply(changes, shared.steady()).await?;
        drop(alone);
        if shared.accounts.facts_revision() != facts {
            wait_for_confirmations(shared).await;
        }
        match refusal {
            Some(refusal) if is_firing => Err(refusal),
            _ => Ok(waiting),
        }
    }

    /// Makes up the difference without a report. `since` is the group's place in the agenda.
    pub(super) async fn reconcile(&self, since: SteadyTime) -> Result<(), Refusal> {
        let _alone = self.paging().state.alerts.lock_group(self.group).await;
        let mut changes = self.decide(None, false).await?;
        // Revoking an app stops its storm. No recovery could end a further page.
        if self.shared.accounts.read(|accounts| {
            accounts
                .app_account(self.app)
                .is_none_or(AppAccount::is_revoked)
        }) {
            changes
                .pages
                .retain(|change| !matches!(change, PageChange::Begin { .. }));
        }
        self.apply(changes, since).await.map(drop)
    }

    async fn decide(
        &self,
        report: Option<(Arc<Report>, Vec<String>)>,
        only_ends: bool,
    ) -> Result<Changes, StoreError> {
        let shared = Arc::clone(self.shared);
        let (app, group) = (self.app.clone(), self.group.clone());
        let read = move |reader: &Reader| {
            let now = shared.now();
            let reported = report.as_ref().map(|(report, bots)| Reported {
                report,
                only_ends,
                bots,
            });
            let stored = Stored {
                paging: shared.paging(),
                reader,
                app: &app,
                group: &group,
            };
            let group = stored.load(reported.as_ref().map(|reported| reported.report), now)?;
            Ok(decide(group, reported.as_ref(), now))
        };
        self.shared.store.read(read).await
    }

    /// A report counts as one write, unless it only ends messages.
    fn count_write(&self, is_firing: bool, changes: &Changes, session: SessionId) {
        if is_firing
            || changes
                .posts
                .iter()
                .any(|post| matches!(post, PostChange::Send { .. }))
        {
            let write = (session, self.id(&new_nonce()));
            apps::count_app_write(self.shared, self.app, write);
        }
    }

    /// An alert may be open at another node, so the ends of unknown ones have a limit of their own.
    fn count_unknown_ends(&self, changes: &Changes, refusal: &Refusal) -> Result<(), Refusal> {
        if changes.ends_open_alert || changes.rows.is_empty() {
            return Ok(());
        }
        let now = self.shared.steady();
        let mut limits = lock(&self.paging().state.alerts.unknown_ends);
        limits.check(self.app, now).map_err(|_| refusal.clone())?;
        limits.spend(self.app.clone(), 1, now);
        Ok(())
    }

    /// Whatever is left undone goes on the job's agenda. Returns why alerts wait, if they do.
    async fn apply(&self, changes: Changes, since: SteadyTime) -> Result<Option<String>, Refusal> {
        let paging = self.paging();
        let is_unsettled = changes.is_unsettled;
        let mut outcome = Outcome::default();
        let applied = self.store(changes, &mut outcome).await;
        if outcome.is_outdated {
            paging.look_at_alerts([self.group.clone()]);
        }
        if applied.is_err() || is_unsettled || !outcome.waiting.is_empty() {
            paging.look_again(self.group, since);
        }
        applied?;
        let why = outcome.waiting.last().map(|waiting| waiting.why.clone());
        lock(&paging.state.unpaged).set_waiting(self.group, outcome.waiting);
        Ok(why)
    }

    async fn store(&self, changes: Changes, outcome: &mut Outcome) -> Result<(), Refusal> {
        let shared = self.shared;
        let receipts = self.store_posts(changes.posts, outcome).await?;
        let copies = join_all(receipts.iter().map(|receipt| shared.copies(receipt)));
        let rows = async {
            if changes.rows.is_empty() {
                return Ok(());
            }
            self.unless_damaged(
                shared
                    .store_rows(changes.rows)
                    .await
                    .map(drop)
                    .map_err(Refusal::from),
            )
        };
        join(copies, rows).await.1?;
        for change in changes.pages {
            self.change_page(change, outcome).await?;
        }
        Ok(())
    }

    /// The events share a commit.
    async fn store_posts(
        &self,
        posts: Vec<PostChange>,
        outcome: &mut Outcome,
    ) -> Result<Vec<WriteReceipt>, Refusal> {
        let mut tickets = Vec::new();
        for post in posts {
            let (nonce, body) = match post {
                PostChange::Send { message, text } => (
                    message,
                    Body::Message {
                        text: Text::parse(&text)?,
                        reply_to: None,
                    },
                ),
                PostChange::Edit { message, text } => (
                    new_nonce(),
                    Body::Edit {
                        id: self.id(&message),
                        text: Text::parse(&text)?,
                    },
                ),
            };
            let is_edit = matches!(body, Body::Edit { .. });
            let event = self.event(self.app, nonce, body)?;
            tickets.push((is_edit, self.shared.store.reserve().await?.submit(event)));
        }
        let mut receipts = Vec::new();
        for (is_edit, ticket) in tickets {
            match ticket.await {
                Ok(receipt) => {
                    // Another node has sent this message too, and may have ended it since.
                    outcome.is_outdated |= receipt.repeated;
                    receipts.push(receipt);
                }
                Err(StoreError::NoSuchMessage) if is_edit => outcome.is_outdated = true,
                Err(error) if is_edit => self.unless_damaged(Err(error.into()))?,
                Err(error) => return Err(error.into()),
            }
        }
        Ok(receipts)
    }

    async fn change_page(&self, change: PageChange, outcome: &mut Outcome) -> Result<(), Refusal> {
        let paging = self.paging();
        let id = self.id(change.message());
        let alone = paging.state.changing_pages.lock().await;
        match (change, self.shared.accounts.urgent(&id).await?) {
            (
                PageChange::Begin {
                    text,
                    alerts,
                    subjects,
                    continued,
                    ..
                },
                None,
            ) => {
                let page = NewPage {
                    id: &id,
                    room: &self.group.room,
                    text: &text,
                    subjects: &subjects,
                    continued,
                    alerts: Some(self.group.key.clone()),
                };
                let begun = paging.begin(&page).await;
                drop(alone);
                match begun {
                    Ok(()) => self.set_sign(id, true).await,
                    Err(refusal) if refusal.code.is_passing() => return Err(refusal),
                    Err(refusal) => outcome.waiting.push(Waiting {
                        id,
                        alerts,
                        why: refusal.message,
                    }),
                }
            }
            (PageChange::Adopt { .. }, Some(page)) => {
                let cause = PageCause {
                    alerts: Some(self.group.key.clone()),
                    ..page.cause.clone()
                };
                paging.adopt(&page, cause).await?;
            }
            (PageChange::Resolve { continued, .. }, Some(page)) if !page.is_resolved() => {
                paging.resolve_urgent(&page, None, continued).await?;
                drop(alone);
                self.set_sign(id, false).await;
            }
            (PageChange::Acknowledge { by, .. }, Some(page)) => {
                drop(alone);
                // The person may have left the group before the twin began. The chat's own reaction counts too.
                if paging.may_acknowledge(&page).contains(&by) {
                    self.react(&by, id, ACKNOWLEDGED, true).await?;
                } else {
                    own_messages::react_as_chat(self.shared, page.room, id, ACKNOWLEDGED, true)
                        .await?;
                }
            }
            (PageChange::Remind { .. }, Some(page)) => {
                drop(alone);
                if let Err(error) = forgotten_alerts::remind(self.shared, page).await {
                    tracing::warn!(%error, "cannot remind of an alert that is still firing");
                }
            }
            _ => {}
        }
        Ok(())
    }

    /// The sign serves only clients that know no pages, and the message may be deleted.
    async fn set_sign(&self, id: MessageId, on: bool) {
        if let Err(error) = self.react(self.app, id, URGENT_SIGN, on).await {
            tracing::debug!(%error, "cannot change the sign of a page");
        }
    }

    async fn react(&self, uid: &Uid, id: MessageId, emoji: &str, on: bool) -> Result<(), Refusal> {
        let event = self.event(
            uid,
            new_nonce(),
            Body::React {
                id,
                emoji: emoji.to_owned(),
                on,
            },
        )?;
        self.shared.store.reserve().await?.submit(event).await?;
        Ok(())
    }

    fn event(&self, uid: &Uid, nonce: Nonce, body: Body) -> Result<NewEvent, Refusal> {
        let name = UserName::parse(&self.shared.named_user(uid).name)?;
        Ok(NewEvent {
            room: self.group.room.clone(),
            uid: uid.clone(),
            name,
            nonce,
            body,
            after: None,
        })
    }

    /// A message and its fact are enough to page, so a damaged database may lack the rest.
    fn unless_damaged(&self, result: Result<(), Refusal>) -> Result<(), Refusal> {
        match result {
            Err(refusal) if self.shared.store.is_damage(&refusal) => Ok(()),
            result => result,
        }
    }

    fn id(&self, message: &Nonce) -> MessageId {
        MessageId::new(self.app, message)
    }

    fn paging(&self) -> Paging<'_> {
        self.shared.paging()
    }
}

//! Repeats urgent messages until somebody acknowledges them, and tells the room if nobody does.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;
use std::time::Duration;

use chat_common::spawn::SpawnBoxed;
use chat_protocol::fact::targets::{Target, TargetId};
use chat_protocol::notify::TargetKind;
use chat_protocol::register::{MessageKey, Register};
use chat_protocol::requests::{ExtensionBody, Urgency};
use chat_protocol::{MessageId, Refusal, RoomKey, RoomNameExt, Ts, Uid};
use tokio::time::{Instant, sleep};

use super::noting::is_open;
use crate::accounts::facts::Urgent;
use crate::notify::{Content, Excerpt, end_of_rounds};
use crate::shared::Shared;
use crate::shared::urgent::UrgentState;
use crate::store::{Reader, StoreError};

const LOOK_INTERVAL: Duration = Duration::from_millis(500);

/// The topic of the reply which says that nobody has acknowledged a message.
const UNANSWERED: &str = "unanswered";

#[derive(Default)]
struct Paging {
    revision: Option<u64>,
    /// The urgent messages of the last day that are not `over`.
    watched: Vec<Urgent>,
    over: HashSet<MessageId>,
    reported: HashSet<MessageId>,
    /// What the watchers were last told of each.
    told: HashMap<MessageId, (Urgency, u32)>,
    /// No target is tried again before its time here.
    tried: HashMap<(MessageId, TargetId), Instant>,
}

/// Never returns.
pub(super) async fn run(shared: &Arc<Shared>) {
    shared.accounts.current().await;
    let waits = shared.notifier.options().waits;
    let (mut paging, mut linked, mut last_look) = (Paging::default(), 0, shared.now());
    // After a start, a pause or a link's return, the acknowledgements from meanwhile have to arrive first.
    let mut back_at = last_look;
    loop {
        sleep(LOOK_INTERVAL.min(waits.urgent / 4)).await;
        let (now, settle_us) = (shared.now(), waits.settle.as_micros() as i64);
        let up = shared
            .replicator()
            .nodes()
            .iter()
            .filter(|node| node.up)
            .count();
        let has_paused = now.0 - std::mem::replace(&mut last_look, now).0 > settle_us;
        // A link that comes and goes must not stop the rounds for good.
        let is_calm = now.0 - back_at.0 > 2 * settle_us;
        if (std::mem::replace(&mut linked, up) < up || has_paused) && is_calm {
            back_at = now;
        }
        let since = if now.0 - back_at.0 < settle_us {
            back_at
        } else {
            Ts(0)
        };
        if let Err(error) = paging.look(shared, since).await {
            tracing::debug!(%error, "cannot look at the urgent messages yet");
        }
    }
}

impl Paging {
    /// Sends only for the messages that have become urgent after `since`.
    async fn look(&mut self, shared: &Arc<Shared>, since: Ts) -> Result<(), Refusal> {
        let revision = Some(shared.accounts.facts_revision());
        if std::mem::replace(&mut self.revision, revision) != revision {
            self.watched = shared.recent_urgent();
            let recent: HashSet<&MessageId> = self.watched.iter().map(|it| &it.id).collect();
            self.over.retain(|id| recent.contains(id));
            self.reported.retain(|id| recent.contains(id));
            self.told.retain(|id, _| recent.contains(id));
        }
        self.watched.retain(|it| !self.over.contains(&it.id));
        self.tried.retain(|_, next| *next > Instant::now());
        if self.watched.is_empty() {
            return Ok(());
        }
        let states = Arc::clone(shared)
            .urgent_states(self.watched.clone())
            .await?;
        for it in states {
            self.tell_watchers(shared, &it);
            let turn = shared.own_turn();
            if it.urgent.since < since {
                continue;
            }
            if it.state == Urgency::Open {
                self.page(shared, &it).await?;
            } else if turn.has_come(end_of_rounds(it.urgent.since, turn.waits), shared.now()) {
                self.close(shared, &it).await?;
            }
        }
        Ok(())
    }

    /// An unanswered message stays watched, because an acknowledgement may come late, or from a node that was cut off.
    async fn close(&mut self, shared: &Shared, it: &UrgentState) -> Result<(), Refusal> {
        let id = &it.urgent.id;
        if it.state == Urgency::Unanswered {
            if !self.reported.contains(id) {
                report_unanswered(shared, it).await?;
                self.reported.insert(id.clone());
            }
            return Ok(());
        }
        if let Some(uid) = &it.acknowledged_by
            && shared.has_replied(id, UNANSWERED).await?
        {
            let text = format!(
                "`{}` has acknowledged it after all.",
                shared.named_user(uid).name
            );
            shared
                .reply_once(&it.urgent.room, id, "acknowledged", &text)
                .await?;
        }
        self.over.insert(id.clone());
        Ok(())
    }

    fn tell_watchers(&mut self, shared: &Shared, it: &UrgentState) {
        let now = (it.state, it.round);
        if self.told.insert(it.urgent.id.clone(), now) != Some(now) {
            for uid in shared.watchers.all() {
                if let Some(shown) = shared.show_urgent(it, &uid) {
                    shared.tell_watchers(
                        [&uid],
                        ExtensionBody::UrgentMessages {
                            messages: vec![shown],
                        },
                    );
                }
            }
        }
    }

    async fn page(&mut self, shared: &Arc<Shared>, it: &UrgentState) -> Result<(), StoreError> {
        let (
            turn,
            Urgent {
                id, room, since, ..
            },
        ) = (shared.own_turn(), &it.urgent);
        let mut targets = Vec::from_iter(
            it.urgent
                .people
                .iter()
                .flat_map(|uid| targets_of(shared, it, uid)),
        );
        targets.retain(|(_, target, _)| !self.tried.contains_key(&(id.clone(), target.clone())));
        let register = |(_, target, _): &(Uid, TargetId, _)| {
            Register::paged(target, room.clone(), &MessageKey::of(id))
        };
        let registers = Vec::from_iter(targets.iter().map(register));
        let read = move |reader: &Reader| {
            registers
                .into_iter()
                .map(|it| Ok((reader.register(&it)?.0, it)))
                .collect()
        };
        let rounds: Vec<_> = shared.store.read(read).await?;
        for ((uid, target_id, target), (got, register)) in targets.into_iter().zip(rounds) {
            let is_mail = target.address.kind() == TargetKind::Mail;
            let round = turn
                .round_to_send(*since, got, shared.now())
                .filter(|_| !is_mail || got == 0);
            let Some(round) = round else { continue };
            let pause = if is_mail {
                turn.waits.urgent
            } else {
                turn.waits.retry.max(turn.waits.request)
            };
            self.tried
                .insert((id.clone(), target_id.clone()), Instant::now() + pause);
            let (node, content) = (
                Arc::clone(shared),
                Content::Urgent(excerpt(shared, it, &uid)),
            );
            shared.tasks.spawn_boxed(async move {
                let sending = node.send_to_target(&uid, (&target_id, &target), &content, None);
                if let Some(Ok(_)) = node.stop.run_until_cancelled(sending).await {
                    node.remember_rows(vec![register.rounds_row(round + 1)])
                        .await;
                }
            });
        }
        Ok(())
    }
}

/// Returns the targets by which this node may page the user now.
fn targets_of(shared: &Shared, it: &UrgentState, uid: &Uid) -> Vec<(Uid, TargetId, Arc<Target>)> {
    let (settings, mut targets) = shared
        .accounts
        .look(|it| (it.settings(uid), it.targets(uid)));
    let is_ignored = settings
        .ignore
        .iter()
        .flatten()
        .any(|ignored| ignored.uid == it.message.uid);
    let is_asleep = settings.forbids_urgent_when_quiet && shared.undisturbed_until(uid).is_some();
    if is_ignored || is_asleep || !shared.may_see(&it.urgent.room, uid) {
        return Vec::new();
    }
    let options = shared.notifier.options();
    targets
        .retain(|(_, it)| it.address.awaited_code().is_none() && options.offers(it.address.kind()));
    targets
        .into_iter()
        .map(|(id, target)| (uid.clone(), id, target))
        .collect()
}

fn excerpt(shared: &Shared, it: &UrgentState, uid: &Uid) -> Excerpt {
    let (message, room) = (it.message.clone(), &it.urgent.room);
    Excerpt {
        id: message.id,
        author: message.from,
        author_uid: message.uid,
        label: shared.room_label(room, uid),
        is_in_open_room: is_open(shared, room),
        room: room.clone(),
        text: message.text.unwrap_or_default(),
    }
}

/// Replies to the message. A conversation has no place for a third voice, so there its author alone is told.
async fn report_unanswered(shared: &Shared, it: &UrgentState) -> Result<(), Refusal> {
    let Urgent { id, room, .. } = &it.urgent;
    match room {
        RoomKey::Room(name) if !name.is_of_conversation() => {
            let text = "Nobody has acknowledged this urgent message within an hour.";
            shared.reply_once(room, id, UNANSWERED, text).await
        }
        _ => {
            let text = format!(
                "Nobody has acknowledged your urgent message within an hour: {}",
                shared.link_to(id)
            );
            shared
                .tell_member(&id.uid(), &format!("unanswered {id}"), &text)
                .await
        }
    }
}

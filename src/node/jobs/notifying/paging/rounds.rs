//! Sends the rounds of an open urgent message that are due, and finds out whether it has reached anybody.

use std::sync::Arc;

use chat_common::lock::lock;
use chat_common::spawn::SpawnBoxed;
use chat_protocol::Uid;
use chat_protocol::fact::targets::{Target, TargetId};
use chat_protocol::health::{Alarm, NodeFrame, PagedTarget, PagingNews};
use chat_protocol::notify::TargetKind;
use chat_protocol::register::{MessageKey, Register};
use chat_protocol::requests::UrgentAlert;

use crate::jobs::notifying::noting::is_open;
use crate::notify::{Content, Excerpt, Page, nobody_paged};
use crate::rota::{Rota, after};
use crate::shared::Shared;
use crate::shared::urgent::UrgentState;
use crate::store::{Reader, StoreError};

/// A message that has reached nobody after so many turns raises an alarm.
const ALARM_AFTER_TURNS: u32 = 3;

struct Recipient {
    uid: Uid,
    target: Arc<Target>,
    page: Page,
}

/// Returns an alarm if no service has accepted a page for the message, or if nobody is left to page, as after a ban.
pub(super) async fn page(
    shared: &Arc<Shared>,
    rota: &Rota,
    it: &UrgentState,
) -> Result<Option<Alarm>, StoreError> {
    let (recipients, options, pager) = (
        recipients(shared, it),
        shared.notifier.options(),
        &shared.notifier.pager,
    );
    let stored = stored_progress(shared, it, &recipients).await?;
    let (now, waits, has_devices) = (shared.now(), options.waits, !recipients.is_empty());
    lock(pager).hear(stored, now);
    for to in recipients
        .into_iter()
        .filter(|to| options.offers(to.target.address.kind()))
    {
        let Some(round) = lock(pager).begin(&to.page, rota, waits, now) else {
            continue;
        };
        let sending = send(Arc::clone(shared), excerpt(shared, it, &to.uid), to, round);
        shared
            .tasks
            .spawn_boxed(shared.stop.clone().run_until_cancelled_owned(sending));
    }
    let is_paged = lock(pager)
        .news(&it.urgent.id)
        .paged
        .iter()
        .any(|(_, it)| it.rounds > 0);
    let is_overdue = rota.has_turn(
        after(it.urgent.since, waits.turn * ALARM_AFTER_TURNS),
        Default::default(),
        now,
    );
    Ok((!(is_paged && has_devices) && is_overdue).then(|| alarm(shared, it, has_devices)))
}

fn recipients(shared: &Shared, it: &UrgentState) -> Vec<Recipient> {
    let people = it.urgent.people.iter();
    let people = people.filter(|uid| shared.urgent_alert(it, uid) == UrgentAlert::Notify);
    let all = people.flat_map(|uid| {
        shared
            .confirmed_targets(uid)
            .into_iter()
            .map(|(id, target)| Recipient {
                uid: uid.clone(),
                page: Page {
                    id: it.urgent.id.clone(),
                    since: it.urgent.since,
                    target: id,
                    is_mail: target.address.kind() == TargetKind::Mail,
                },
                target,
            })
    });
    all.collect()
}

async fn stored_progress(
    shared: &Shared,
    it: &UrgentState,
    recipients: &[Recipient],
) -> Result<PagingNews, StoreError> {
    let (mut news, room) = (PagingNews::about(&it.urgent.id), it.urgent.room.clone());
    let targets: Vec<(TargetId, bool)> = recipients
        .iter()
        .map(|to| (to.page.target.clone(), to.page.is_mail))
        .collect();
    let read = move |reader: &Reader| {
        for (target, is_mail) in targets {
            let rounds = reader
                .register(&Register::paged(
                    &target,
                    room.clone(),
                    &MessageKey::of(&news.id),
                ))?
                .0;
            // For mail, this register has the hour between two ordinary mails, which an urgent one does not wait for.
            let not_before = match is_mail {
                true => Default::default(),
                false => reader
                    .register(&Register::whole_target(&target))?
                    .held_until(),
            };
            news.paged
                .push((target, PagedTarget { rounds, not_before }));
        }
        Ok(news)
    };
    // The nodes also remember the progress, so unreadable registers cost one page too many at most.
    let unknown = PagingNews::about(&it.urgent.id);
    let read = move |reader: &Reader| reader.unless_damaged(read(reader));
    Ok(shared.store.read(read).await?.unwrap_or(unknown))
}

async fn send(shared: Arc<Shared>, excerpt: Excerpt, to: Recipient, round: u32) {
    let (page, room, content) = (&to.page, excerpt.room.clone(), Content::Urgent(excerpt));
    let sent = shared.send_to_target(&to.uid, (&page.target, &to.target), &content, None);
    let result = sent.await.map(drop).map_err(|failure| failure.kind);
    let (waits, now) = (shared.notifier.options().waits, shared.now());
    let Some(paged) = lock(&shared.notifier.pager).finish((page, round), result, waits, now) else {
        return;
    };
    shared
        .health
        .peers
        .send_to_all(&NodeFrame::Paging(PagingNews {
            paged: vec![(page.target.clone(), paged)],
            ..PagingNews::about(&page.id)
        }));
    let row = match result {
        Ok(()) => {
            Register::paged(&page.target, room, &MessageKey::of(&page.id)).rounds_row(paged.rounds)
        }
        Err(_) => Register::whole_target(&page.target).held_row(paged.not_before),
    };
    shared.remember_rows(vec![row]).await;
}

/// Administrators read alarms, so it names nothing of a private room.
fn alarm(shared: &Shared, it: &UrgentState, has_devices: bool) -> Alarm {
    let (room, author) = (&it.urgent.room, &it.author);
    let names = it
        .urgent
        .people
        .iter()
        .map(|uid| shared.named_user(uid).name);
    let which = match is_open(shared, room) {
        true => format!(
            "of {author} in {} for {}",
            shared.room_label(room, &it.urgent.id.uid()),
            Vec::from_iter(names).join(", ")
        ),
        false => "for people in a private room or conversation".to_owned(),
    };
    let why = match has_devices {
        true => "no push service or mail server has accepted it",
        false => "they have no notification device, are banned, or have silenced it",
    };
    nobody_paged(&it.urgent.id, &format!("an urgent message {which}"), why)
}

fn excerpt(shared: &Shared, it: &UrgentState, uid: &Uid) -> Excerpt {
    let (id, room) = (&it.urgent.id, &it.urgent.room);
    Excerpt {
        id: id.clone(),
        author: it.author.clone(),
        author_uid: id.uid(),
        label: shared.room_label(room, uid),
        is_in_open_room: is_open(shared, room),
        room: room.clone(),
        text: it.text.clone(),
    }
}

//! Sends each device its open pages when they are due, and finds the messages that have reached nobody.

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;

use chat_common::lock::lock;
use chat_common::spawn::SpawnBoxed;
use chat_protocol::fact::targets::{Target, TargetId};
use chat_protocol::health::{Alarm, NodeFrame, PagedTarget, PagingNews};
use chat_protocol::notify::TargetKind;
use chat_protocol::register::{MessageKey, PagedRounds, Register};
use chat_protocol::requests::UrgentAlert;
use chat_protocol::{MessageId, Ts, Uid};

use super::pager::{Bundle, Page};
use crate::features::notifications::{self, Content, Excerpt, FailureKind, Slots};
use crate::features::paging::pages::UrgentState;
use crate::features::paging::pages::wait::WaitCause;
use crate::job_order::JobOrder;
use crate::shared::Shared;
use crate::store::{Reader, StoreError};

#[derive(Clone)]
pub(super) struct Rounds {
    pub shared: Arc<Shared>,
    pub slots: Arc<Slots>,
}

#[derive(Clone)]
struct Device {
    owner: Uid,
    id: TargetId,
    target: Arc<Target>,
}

/// An open message, and the devices that it pages, each from a time on.
type Open<'a> = (&'a UrgentState, Vec<(Device, Ts)>);

impl Rounds {
    /// Takes the open messages, the oldest first. Returns the alarms about those that have paged nobody.
    pub(super) async fn page(
        &self,
        job_order: &JobOrder,
        open: &[UrgentState],
    ) -> Result<Vec<Alarm>, StoreError> {
        let shared = &self.shared;
        let options = self.shared.notifications().options();
        let waits = shared.notifications().waits();
        let by_id: HashMap<_, _> = open
            .iter()
            .map(|urgent_state| (&urgent_state.wait.id, urgent_state))
            .collect();
        let open = Vec::from_iter(
            open.iter()
                .map(|urgent_state| (urgent_state, paged_devices(shared, urgent_state))),
        );
        hear_stored_progress(shared, &open).await?;
        let bundles = bundles(&open);
        let now = shared.now();
        let resolved = lock(&shared.paging().state.pager).take_resolved(
            |target| bundles.contains_key(target),
            waits,
            now,
        );
        for (target, ids) in resolved {
            self.spawn(self.clone().tell_resolved(target, ids));
        }
        for (device, bundle) in bundles.into_values() {
            if !options.offers(device.target.address.kind()) {
                lock(&shared.paging().state.pager).skip(&bundle, waits, now);
                continue;
            }
            let Some(due) = lock(&shared.paging().state.pager).begin(bundle, job_order, waits, now)
            else {
                continue;
            };
            let excerpts = due
                .pages
                .iter()
                .map(|page| excerpt(shared, by_id[&page.id], &device.owner))
                .collect();
            self.spawn(self.clone().send_pages(device, due, excerpts));
        }
        Ok(open
            .iter()
            .filter_map(|paged| alarm(shared, job_order, paged))
            .collect())
    }

    async fn send_pages(self, to: Device, bundle: Bundle, excerpts: Vec<Excerpt>) {
        let registers =
            Vec::from_iter(bundle.pages.iter().zip(&excerpts).map(|(page, excerpt)| {
                Register::paged(&to.id, excerpt.room.clone(), &MessageKey::of(&page.id))
            }));
        let shared = &self.shared;
        let result = self.send(&to, Content::Urgent(excerpts)).await;
        let waits = shared.notifications().waits();
        let now = shared.now();
        let mut rows = Vec::new();
        let news = lock(&shared.paging().state.pager).finish(&bundle, result, waits, now);
        for (news, register) in news.into_iter().zip(registers) {
            rows.extend(news.paged.iter().map(|(_, paged)| match result {
                Ok(()) => register.rounds_row(paged.rounds),
                Err(_) => Register::whole_target(&to.id).held_row(paged.not_before),
            }));
            shared.health.peers.send_to_all(&NodeFrame::Paging(news));
        }
        if !rows.is_empty() {
            shared.remember_rows(rows).await;
        }
    }

    /// It tries only once. Mail gets nothing, and neither does a device for urgent messages, which may be a phone call.
    async fn tell_resolved(self, target: TargetId, ids: Vec<MessageId>) -> Option<()> {
        let shared = &self.shared;
        let pages = shared.accounts.read(|accounts| {
            ids.iter()
                .filter_map(|id| accounts.urgent.get(id).cloned())
                .collect()
        });
        let pages = shared.paging().urgent_states(pages).await.ok()?;
        let people = pages.last()?.responders.may_acknowledge.iter();
        let to = people
            .flat_map(|uid| devices_of(shared, uid))
            .find(|device| device.id == target)?;
        let readable = pages.iter().filter(|urgent_state| {
            !urgent_state.text.is_empty()
                && shared
                    .access()
                    .may_see(&urgent_state.urgent.room, &to.owner)
        });
        let excerpts =
            Vec::from_iter(readable.map(|urgent_state| excerpt(shared, urgent_state, &to.owner)));
        let kind = to.target.address.kind();
        if excerpts.is_empty()
            || to.target.only_urgent
            || kind == TargetKind::Mail
            || !shared.notifications().options().offers(kind)
        {
            return None;
        }
        self.send(&to, Content::Resolved(excerpts)).await.ok()
    }

    async fn send(&self, to: &Device, content: Content) -> Result<(), FailureKind> {
        let of_host = self
            .slots
            .of_host(self.shared.notifications().host_of(&to.target));
        let _permits = (of_host.acquire().await, self.slots.requests.acquire().await);
        let sent = notifications::send_to_target(
            &self.shared,
            &to.owner,
            (&to.id, &to.target),
            &content,
            None,
        );
        sent.await.map(drop).map_err(|failure| failure.kind)
    }

    fn spawn(&self, task: impl Future<Output: Send> + Send + 'static) {
        self.shared
            .tasks
            .spawn_boxed(self.shared.stop.clone().run_until_cancelled_owned(task));
    }
}

fn devices_of(shared: &Shared, uid: &Uid) -> Vec<Device> {
    let targets = notifications::usable_targets(shared, uid).into_iter();
    targets
        .map(|(id, target)| Device {
            owner: uid.clone(),
            id,
            target,
        })
        .collect()
}

fn paged_devices(shared: &Shared, urgent_state: &UrgentState) -> Vec<(Device, Ts)> {
    let people =
        urgent_state.responders.paged.iter().filter(|(uid, _)| {
            shared.paging().urgent_alert(urgent_state, uid) == UrgentAlert::Notify
        });
    people
        .flat_map(|(uid, from)| {
            devices_of(shared, uid)
                .into_iter()
                .map(|device| (device, *from))
        })
        .collect()
}

fn bundles(open: &[Open<'_>]) -> BTreeMap<TargetId, (Device, Bundle)> {
    let mut bundles = BTreeMap::new();
    for (UrgentState { urgent, wait, .. }, devices) in open {
        for (device, from) in devices {
            let (_, bundle) = bundles.entry(device.id.clone()).or_insert_with(|| {
                let is_mail = device.target.address.kind() == TargetKind::Mail;
                (
                    device.clone(),
                    Bundle {
                        target: device.id.clone(),
                        is_mail,
                        pages: Vec::new(),
                    },
                )
            });
            bundle.pages.push(Page {
                id: wait.id.clone(),
                since: wait.since,
                from: *from,
                is_continued: urgent.cause.continued && wait.cause == WaitCause::Beginning,
            });
        }
    }
    bundles
}

async fn hear_stored_progress(shared: &Shared, open: &[Open<'_>]) -> Result<(), StoreError> {
    let pages = Vec::from_iter(open.iter().flat_map(
        |(UrgentState { urgent, wait, .. }, devices)| {
            devices
                .iter()
                .map(|(device, _)| (wait.id.clone(), urgent.room.clone(), device.clone()))
        },
    ));
    if pages.is_empty() {
        return Ok(());
    }
    // The nodes also remember the progress, so unreadable registers cost one page too many at most.
    let read = move |reader: &Reader| {
        let mut all = Vec::new();
        for (id, room, device) in pages {
            let PagedRounds(rounds) = reader.or_empty(reader.register(&Register::paged(
                &device.id,
                room,
                &MessageKey::of(&id),
            )))?;
            // For mail, this register has the hour between two ordinary mails, which an urgent one does not wait for.
            let not_before = match device.target.address.kind() {
                TargetKind::Mail => Ts(0),
                _ => reader
                    .or_empty(reader.register(&Register::whole_target(&device.id)))?
                    .held_until(),
            };
            all.push(PagingNews {
                paged: vec![(device.id, PagedTarget { rounds, not_before })],
                ..PagingNews::about(&id)
            });
        }
        Ok(all)
    };
    let stored = shared.store.read(read).await?;
    let now = shared.now();
    let mut pager = lock(&shared.paging().state.pager);
    stored.into_iter().for_each(|news| pager.hear(news, now));
    Ok(())
}

/// Returns an alarm if no service has accepted a page for the message, or if nobody is left to page, as after a ban.
fn alarm(
    shared: &Shared,
    job_order: &JobOrder,
    (urgent_state, devices): &Open<'_>,
) -> Option<Alarm> {
    let waits = shared.notifications().waits();
    let now = shared.now();
    let urgent = &urgent_state.urgent;
    let patience = waits.patience();
    let is_paged = {
        let pager = lock(&shared.paging().state.pager);
        let waits_for_round = devices
            .iter()
            .any(|(device, _)| pager.reaches(&device.id, waits, now));
        waits_for_round
            || pager
                .news(&urgent_state.wait.id)
                .paged
                .iter()
                .any(|(_, progress)| progress.rounds > 0)
    };
    let why = if !job_order.has_turn(urgent_state.wait.since + patience, Default::default(), now) {
        return None;
    } else if devices.is_empty() {
        "they have no notification device, are banned, or have silenced it"
    } else if is_paged {
        return None;
    } else {
        "no push service or mail server has accepted it"
    };
    let which = if shared.paging().alarms_may_name(&urgent.room) {
        let people = urgent_state.people().into_iter();
        let names = Vec::from_iter(people.map(|uid| shared.named_user(uid).name));
        format!(
            "a page of {} in {} for {}",
            urgent_state.author,
            shared.access().room_label(&urgent.room, &urgent.id.uid()),
            names.join(", ")
        )
    } else if shared.is_public(&urgent.room) {
        "a page".to_owned()
    } else {
        "a page for people in a private room or conversation".to_owned()
    };
    Some(
        shared
            .paging()
            .nobody_paged(&urgent.id, &urgent.room, &which, why),
    )
}

fn excerpt(shared: &Shared, urgent_state: &UrgentState, uid: &Uid) -> Excerpt {
    let id = &urgent_state.urgent.id;
    let room = &urgent_state.urgent.room;
    Excerpt {
        id: id.clone(),
        author: urgent_state.author.clone(),
        author_uid: id.uid(),
        label: shared.access().room_label(room, uid),
        is_in_open_room: shared.is_public(room),
        room: room.clone(),
        text: urgent_state.text.clone(),
    }
}

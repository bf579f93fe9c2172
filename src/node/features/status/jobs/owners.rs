//! Tells the owners of alarms, by ordinary messages that the app `alarms` sends. They notify as any others do. If no
//! node can store such a message and read it back, it goes straight to the owners' devices.

use std::sync::Arc;
use std::time::{Duration, Instant};

use chat_common::backoff::Backoff;
use chat_common::lock::lock;
use chat_common::ticks;
use chat_markup::compose::{Document, Styled};
use chat_protocol::fact::Rank;
use chat_protocol::health::units::duration;
use chat_protocol::health::{ALARM_NONCE_PREFIX, AlarmKind, Health, ToldAlarm};
use chat_protocol::text::clean;
use chat_protocol::time::micros;
use chat_protocol::{ErrorCode, MessageId, Nonce, Refusal, RoomKey, RoomRef, Uid, UserName};
use futures_util::future::join_all;
use tokio::time::{sleep, timeout};

use crate::accounts::ALARMS_APP;
use crate::features::notifications::{self, Content, Excerpt};
use crate::health::{AlarmRoom, Notice};
use crate::job_order::Order;
use crate::shared::Shared;
use crate::shared::catching_up::Need;
use crate::shared::own_messages::{self, PAGE_ALARM_NONCE_PREFIX};

/// A message explains this many alarms, and lists this many ends. Both fit into its 4,000 characters.
const EXPLAINED_MAX: usize = 3;
const LISTED_MAX: usize = 8;

/// Maximum owners that a message in a room mentions.
const MENTIONED_MAX: usize = 10;

/// The disk may begin to hang while a message is on its way.
const POST_WAIT_MAX: Duration = Duration::from_secs(45);

pub(super) async fn tell(shared: Arc<Shared>) {
    let options = shared.health.options();
    if options.room == AlarmRoom::Off {
        return;
    }
    let mut backoff = Backoff::new(super::TICK);
    let mut retry_at = Instant::now();
    let mut fitness = shared.health.fitness();
    loop {
        ticks::pause(shared.health.tick()).await;
        shared.up_to_date(Need::CaughtUp).await;
        if std::mem::replace(&mut fitness, shared.health.fitness()) != fitness {
            retry_at = Instant::now();
        }
        let health = lock(&shared.health.latest).clone();
        let turns = shared
            .job_order()
            .turns(Order::ByName, shared.health.turn());
        let notice = lock(&shared.health.record)
            .notices
            .due(&health, turns.map(|turns| turns.delay));
        let Some(notice) = notice.filter(|_| retry_at <= Instant::now()) else {
            continue;
        };
        let nonce = |room: &RoomKey| nonce(&notice, room, &health, shared.health.minute());
        match post(&shared, compose(&notice), nonce).await {
            Ok(false) => {}
            Ok(true) => {
                backoff.reset();
                lock(&shared.health.record).notices.merge(notice.told());
                shared.health.changed.notify_one();
            }
            Err(refusal) => {
                tracing::warn!(
                    "the owners cannot be notified of an alarm yet: {}",
                    refusal.message
                );
                retry_at = Instant::now() + backoff.fail(None);
            }
        }
    }
}

/// Tells of a crash that raised no alarm, because the node is alone or was restarted at once.
pub(super) async fn tell_of_crash(shared: Arc<Shared>) {
    let watch = &shared.health;
    let name = &shared.config.name;
    if !lock(&watch.record).has_crashed || watch.options().room == AlarmRoom::Off {
        return;
    }
    shared.accounts.current().await;
    sleep(watch.minute() / 2).await;
    shared.up_to_date(Need::CaughtUp).await;
    let key = (AlarmKind::NodeDown, name.clone());
    if lock(&watch.record).notices.has_told(&key, watch.started()) {
        return;
    }
    // A node that keeps crashing sends one message in an hour.
    let hour = watch.started().0 / micros(60 * watch.minute());
    let text = format!(
        "The node `{name}` is running again after an unclean shutdown, such as a crash, a power cut or a disk failure. To find the cause, run `journalctl -u chat-node` on its machine."
    );
    let nonce = |room: &RoomKey| Nonce::parse(&digest(&format!("{room} {name} {hour}")));
    let mut backoff = Backoff::new(super::TICK);
    while let Err(refusal) = post(&shared, text.clone(), nonce).await {
        tracing::warn!(
            "the owners cannot be notified of the crash yet: {}",
            refusal.message
        );
        sleep(backoff.fail(None)).await;
    }
}

/// Returns false if the chat has no owner.
async fn post(
    shared: &Shared,
    text: String,
    nonce: impl Fn(&RoomKey) -> Result<Nonce, Refusal>,
) -> Result<bool, Refusal> {
    let owners: Vec<(Uid, UserName)> = shared.accounts.read(|accounts| {
        let owners = accounts
            .users()
            .filter(|(_, account)| account.rank == Rank::Owner && !account.removed);
        owners
            .filter_map(|(uid, account)| Some((uid.clone(), account.name.clone()?)))
            .collect()
    });
    if owners.is_empty() {
        return Ok(false);
    }
    let unavailable = |message| Refusal::new(ErrorCode::Unavailable, message);
    if shared.health.fitness().is_ready() {
        let stored = timeout(POST_WAIT_MAX, store(shared, &owners, text.clone(), &nonce)).await;
        let stored = stored.map_err(|_| unavailable("the disk does not answer"))?;
        if stored.is_ok() || !shared.store.is_damaged() {
            return stored.map(|()| true);
        }
    }
    let mut pushes = Vec::new();
    for (uid, _) in &owners {
        let id = MessageId::new(&ALARMS_APP, &nonce(&RoomKey::direct(&ALARMS_APP, uid))?);
        pushes.push(push_unstored(shared, uid, id, text.clone()));
    }
    if join_all(pushes).await.contains(&true) {
        Ok(true)
    } else {
        Err(unavailable(
            "the node cannot store, and no owner's device can be notified",
        ))
    }
}

/// Returns whether one of the owner's devices was notified.
async fn push_unstored(shared: &Shared, owner: &Uid, id: MessageId, text: String) -> bool {
    if notifications::undisturbed_until(shared, owner).is_some()
        && !notifications::passes_quiet_hours(shared, &id, owner)
    {
        return false;
    }
    let content = Content::Messages(vec![Excerpt {
        id,
        author: "alarms".to_owned(),
        author_uid: ALARMS_APP.clone(),
        room: RoomKey::direct(&ALARMS_APP, owner),
        label: "@alarms".to_owned(),
        is_in_open_room: false,
        text,
    }]);
    let mut targets = notifications::usable_targets(shared, owner);
    targets.retain(|(_, target)| {
        !target.only_urgent
            && shared
                .notifications()
                .options()
                .offers(target.address.kind())
    });
    let attempts = targets.iter().map(|(id, target)| {
        timeout(
            POST_WAIT_MAX,
            notifications::send_to_target(shared, owner, (id, target), &content, None),
        )
    });
    join_all(attempts)
        .await
        .iter()
        .any(|sent| matches!(sent, Ok(Ok(_))))
}

async fn store(
    shared: &Shared,
    owners: &[(Uid, UserName)],
    mut text: String,
    nonce: impl Fn(&RoomKey) -> Result<Nonce, Refusal>,
) -> Result<(), Refusal> {
    let mut rooms = Vec::from_iter(
        owners
            .iter()
            .map(|owner| RoomKey::direct(&ALARMS_APP, &owner.0)),
    );
    if let AlarmRoom::Room(wanted) = &shared.health.options().room {
        match find_room(shared, wanted, owners).await? {
            Some(room) => {
                let readers = owners
                    .iter()
                    .filter(|(uid, _)| shared.access().may_see(&room, uid));
                let mentions = readers
                    .take(MENTIONED_MAX)
                    .map(|(_, name)| format!("@{name}"));
                text += &format!("\n\n{}", Vec::from_iter(mentions).join(" "));
                rooms = vec![room];
            }
            None => {
                text +=
                    &format!("\n\n`--alarm-room` names `{wanted}`, but no owner has such a room.")
            }
        }
    }
    for room in rooms {
        let nonce = nonce(&room)?;
        let id = MessageId::new(&ALARMS_APP, &nonce);
        own_messages::post_own_message(shared, room, nonce, &text).await?;
        // In a damaged database, a stored message may be unreadable, and would notify nobody.
        shared
            .store
            .read(move |reader| reader.readable_message(&id))
            .await?;
    }
    Ok(())
}

async fn find_room(
    shared: &Shared,
    wanted: &RoomRef,
    owners: &[(Uid, UserName)],
) -> Result<Option<RoomKey>, Refusal> {
    let mut found = owners.iter().filter_map(|(uid, _)| {
        let room = shared.access().find_room(wanted, uid).ok()?;
        shared.access().may_see(&room, uid).then_some(room)
    });
    let Some(RoomKey::Room(name)) = found.next() else {
        return Ok(None);
    };
    let exists = shared.access().is_private(&name) || shared.room_exists(&name).await?;
    Ok((exists && !shared.access().is_archived(&name)).then_some(RoomKey::Room(name)))
}

/// The texts of alarms quote other services and members, so they stand as code, where they mention and link nothing.
fn compose(notice: &Notice) -> String {
    let mut message = Document::default();
    let heading = |word: &str, told: &ToldAlarm| {
        let (kind, subject): &(AlarmKind, String) = &told.key;
        let mut line = Styled::plain(word).bold();
        line.push_str(&format!(" {}: ", kind.title()));
        line.push(Styled::code(&clean(
            &String::from_iter(subject.chars().take(64)),
            false,
        )));
        line
    };
    for (_, told) in notice.begun.iter().take(LISTED_MAX) {
        let mut line = heading("Alarm:", told);
        if told.returns > 0 {
            line.push_str(" again. You will be notified when it has stayed resolved for a while");
        }
        message.line(line);
    }
    for (seen_at, told) in notice.ended.iter().take(LISTED_MAX) {
        let mut line = heading("Over:", told);
        let seconds = seen_at.since(told.since).as_secs();
        line.push_str(&format!(", after {}", duration(seconds)));
        message.line(line);
    }
    for (word, count) in [("Alarm", notice.begun.len()), ("Over", notice.ended.len())] {
        if count > LISTED_MAX {
            let more = count - LISTED_MAX;
            message.line(Styled::plain(&format!("{word}: {more} more")));
        }
    }
    let explained = notice.begun.iter().take(EXPLAINED_MAX).map(|(alarm, _)| {
        let text: String = format!("# {}\n{}", clean(&alarm.line(), false), alarm.fix);
        String::from_iter(clean(&text, true).chars().take(600))
    });
    message.code(&Vec::from_iter(explained).join("\n\n"));
    // A link in a code block cannot be opened.
    for (alarm, _) in notice.begun.iter().take(EXPLAINED_MAX) {
        alarm.link.iter().for_each(|link| message.markdown(link));
    }
    if notice.begun.len() > EXPLAINED_MAX {
        message.markdown("`chat doctor` explains all of them.");
    }
    message.into_markdown()
}

/// A second attempt has the same nonce, and so has the message of another node that could not hear of this one.
fn nonce(
    notice: &Notice,
    room: &RoomKey,
    health: &Health,
    minute: Duration,
) -> Result<Nonce, Refusal> {
    let about = Vec::from_iter(
        notice
            .told()
            .map(|alarm| (&alarm.key, alarm.is_over, alarm.returns)),
    );
    let period = health.time.0 / micros(10 * minute);
    let hash = digest(&serde_json::json!([about, room.to_string(), period]).to_string());
    let mut kinds = notice.begun.iter().map(|(_, told)| &told.key.0);
    let prefix = if notice.begun.is_empty() {
        ""
    } else if kinds.any(|kind| *kind == AlarmKind::NobodyPaged) {
        PAGE_ALARM_NONCE_PREFIX
    } else {
        ALARM_NONCE_PREFIX
    };
    Nonce::parse(&format!("{prefix}{hash}"))
}

fn digest(text: &str) -> String {
    blake3::hash(text.as_bytes()).to_hex()[..24].to_owned()
}

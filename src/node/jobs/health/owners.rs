//! Tells the owners of alarms, by ordinary messages that the app `alarms` sends. They notify as any others do.

use std::sync::Arc;

use chat_common::lock::lock;
use chat_markup::compose::{Document, Styled};
use chat_protocol::fact::Rank;
use chat_protocol::health::units::duration;
use chat_protocol::health::{AlarmKind, Health, Presence, ToldAlarm};
use chat_protocol::text::clean;
use chat_protocol::{Nonce, Refusal, RoomKey, RoomRef, Uid, UserName};
use tokio::time::sleep;

use crate::accounts::ALARMS_APP;
use crate::health::{AlarmRoom, Notice, Turn};
use crate::shared::Shared;

/// A message explains this many alarms, and lists this many ends. Both fit into its 4,000 characters.
const EXPLAINED_MAX: usize = 3;
const LISTED_MAX: usize = 8;

/// Maximum owners that a message in a room mentions.
const MENTIONED_MAX: usize = 10;

/// Never returns.
pub(super) async fn tell(shared: Arc<Shared>) {
    if shared.health.options().room == AlarmRoom::Off {
        return std::future::pending().await;
    }
    shared.accounts.current().await;
    let mut has_warned = false;
    loop {
        sleep(super::TICK).await;
        let health = lock(&shared.health.latest).clone();
        let turn = turn(&shared.config.name, &health);
        let notice = lock(&shared.health.record).notices.due(&health, turn);
        let Some(notice) = notice else { continue };
        match post(&shared, &notice, &health).await {
            Ok(false) => {}
            Ok(true) => {
                has_warned = false;
                lock(&shared.health.record).notices.merge(notice.told());
                shared.health.changed.notify_one();
            }
            Err(refusal) if !std::mem::replace(&mut has_warned, true) => {
                tracing::warn!(
                    "the owners cannot be told of an alarm yet: {}",
                    refusal.message
                );
            }
            Err(_) => {}
        }
    }
}

/// Nodes without a host are too old to tell.
pub(super) fn turn(own: &str, health: &Health) -> Turn {
    let nodes = health.nodes.iter().filter(|node| node.name.as_str() < own);
    let able = nodes.filter(|node| node.state == Presence::Up && !node.host.is_empty());
    Turn(able.count())
}

/// Returns false if the chat has no owner.
async fn post(shared: &Shared, notice: &Notice, health: &Health) -> Result<bool, Refusal> {
    let owners: Vec<(Uid, UserName)> = shared.accounts.look(|accounts| {
        let owners = accounts
            .users()
            .filter(|(_, it)| it.rank == Rank::Owner && !it.removed);
        owners
            .filter_map(|(uid, it)| Some((uid.clone(), it.name.clone()?)))
            .collect()
    });
    if owners.is_empty() {
        return Ok(false);
    }
    let mut text = compose(notice);
    let mut rooms = Vec::from_iter(owners.iter().map(|it| RoomKey::direct(&ALARMS_APP, &it.0)));
    if let AlarmRoom::Room(wanted) = &shared.health.options().room {
        match find_room(shared, wanted, &owners).await? {
            Some(room) => {
                let readers = owners.iter().filter(|(uid, _)| shared.may_see(&room, uid));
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
        let nonce = nonce(notice, &room, health, shared.health.options().minute_us())?;
        shared.post_own_message(room, nonce, &text).await?;
    }
    Ok(true)
}

async fn find_room(
    shared: &Shared,
    wanted: &RoomRef,
    owners: &[(Uid, UserName)],
) -> Result<Option<RoomKey>, Refusal> {
    let mut found = owners.iter().filter_map(|(uid, _)| {
        let room = shared.find_room(wanted, uid).ok()?;
        shared.may_see(&room, uid).then_some(room)
    });
    let Some(RoomKey::Room(name)) = found.next() else {
        return Ok(None);
    };
    let exists = shared.is_private(&name) || shared.room_exists(&name).await?;
    Ok((exists && !shared.is_archived(&name)).then_some(RoomKey::Room(name)))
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
            line.push_str(" again. Its end is told once it has stayed away for a while");
        }
        message.line(line);
    }
    for (seen_at, told) in notice.ended.iter().take(LISTED_MAX) {
        let mut line = heading("Over:", told);
        let seconds = u64::try_from((seen_at.0 - told.since.0) / 1_000_000).unwrap_or(0);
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
    minute_us: i64,
) -> Result<Nonce, Refusal> {
    let about = Vec::from_iter(notice.told().map(|it| (&it.key, it.is_over, it.returns)));
    let period = health.time.0 / (10 * minute_us);
    let hash = blake3::hash(
        serde_json::json!([about, room.to_string(), period])
            .to_string()
            .as_bytes(),
    );
    Nonce::parse(&hash.to_hex()[..24])
}

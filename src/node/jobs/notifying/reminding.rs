//! Sends the reminders of saved messages. Each is a direct message with a fixed id, so it exists once, whichever nodes
//! send it.

use std::collections::HashMap;
use std::sync::Arc;

use super::noting::is_open;
use chat_protocol::register::{ListedRow, Register, RegisterList};
use chat_protocol::{Refusal, Seq, Ts};
use tokio::time::sleep;

use crate::shared::Shared;
use crate::store::Reader;

/// Never returns.
pub(super) async fn run(shared: Arc<Shared>) {
    shared.accounts.current().await;
    let mut next_looks = HashMap::new();
    loop {
        sleep(shared.notifier.options().waits.reminders).await;
        if let Err(error) = look(&shared, &mut next_looks).await {
            tracing::debug!(%error, "cannot send the reminders yet");
        }
    }
}

/// `next_looks` says for each version of a reminder when it needs to be read again.
async fn look(shared: &Shared, next_looks: &mut HashMap<String, (Seq, Ts)>) -> Result<(), Refusal> {
    let listed = shared
        .store
        .read(|reader| reader.list(&RegisterList::reminders()));
    for row in listed.await? {
        let known = next_looks.get(&row.rest);
        if known.is_none_or(|(version, next)| *version != row.number || *next <= shared.now()) {
            let next = remind_if_due(shared, &row).await?;
            next_looks.insert(row.rest, (row.number, next));
        }
    }
    Ok(())
}

/// Returns when to look at the reminder again.
async fn remind_if_due(shared: &Shared, row: &ListedRow) -> Result<Ts, Refusal> {
    const NEVER: Ts = Ts(i64::MAX);
    let Some((uid, key)) = row.user_and_key() else {
        return Ok(NEVER);
    };
    let (register, room) = (
        Register::saved(&uid, row.room.clone(), &key),
        row.room.clone(),
    );
    let (read_register, topic) = (
        register.clone(),
        format!("reminder {} {}", row.rest, row.number),
    );
    let read = move |reader: &Reader| {
        let marks = reader.register(&read_register)?;
        Ok((reader.message_with_key(&room, marks.at, &key)?, marks))
    };
    let (id, marks) = shared.store.read(read).await?;
    let Some(due) = marks.remind_at else {
        // The other rows of a new reminder may still be on their way.
        let is_whole = marks.choice.changed_at() > row.choice().changed_at() || marks.is_reminded;
        return Ok(if is_whole { NEVER } else { shared.now() });
    };
    let turn = shared.notifier.options().waits.turn;
    if !shared.rota().has_turn(due, turn, shared.now()) {
        return Ok(due);
    }
    if !shared.accounts.look(|it| it.is_banned(&uid)) {
        // Push services may read these messages, so a private room is not named. No text is copied, as it may be deleted.
        let text = match id {
            Some(id) if is_open(shared, &row.room) && shared.may_see(&row.room, &uid) => {
                let (author, room) = (
                    shared.named_user(&id.uid()).name,
                    shared.room_label(&row.room, &uid),
                );
                format!(
                    "Reminder of the message of `{author}` in `{room}`: {}",
                    shared.link_to(&id)
                )
            }
            Some(id) => format!(
                "Reminder of a message that you have saved: {}",
                shared.link_to(&id)
            ),
            None => {
                "Reminder of a message that you have saved. It has expired meanwhile.".to_owned()
            }
        };
        shared.tell_member(&uid, &topic, &text).await?;
    }
    shared.show_marks(
        &shared
            .store_rows(vec![register.reminded_row(&marks)])
            .await?,
    );
    Ok(NEVER)
}

//! Sends the reminders of saved messages. Each is a direct message with a fixed id, so it exists once, whichever nodes
//! send it.

use std::sync::Arc;

use chat_common::ticks;
use chat_protocol::register::{MarkName, Register};
use chat_protocol::{Refusal, RoomKey};

use crate::features::unread;
use crate::shared::catching_up::Need;
use crate::shared::{Shared, own_messages};
use crate::store::Reader;

/// Never returns.
pub(super) async fn run(shared: Arc<Shared>) {
    let mut given_up = Vec::new();
    loop {
        ticks::pause(shared.notifications().waits().reminders).await;
        if let Err(error) = look(&shared, &mut given_up).await {
            tracing::debug!(%error, "cannot send the reminders yet");
        }
    }
}

/// `given_up` has the due reminders that have met damage in the database.
async fn look(shared: &Shared, given_up: &mut Vec<(MarkName, RoomKey)>) -> Result<(), Refusal> {
    let now = shared.now();
    let due = shared.store.read(move |reader| reader.due_reminders(now));
    let due = due.await?;
    given_up.retain(|reminder| due.contains(reminder));
    for reminder in due {
        if given_up.contains(&reminder) {
            continue;
        }
        match remind(shared, reminder.clone()).await {
            Err(error) if shared.store.is_damage(&error) => {
                tracing::warn!(%error, "cannot send a reminder, or record that it is sent");
                given_up.push(reminder);
            }
            result => result?,
        }
    }
    Ok(())
}

async fn remind(shared: &Shared, (name, room): (MarkName, RoomKey)) -> Result<(), Refusal> {
    shared.up_to_date(Need::CaughtUp).await;
    let uid = name.user;
    let key = name.key;
    let register = Register::saved(&uid, room.clone(), &key);
    let read_register = register.clone();
    let read_key = key.clone();
    let read = move |reader: &Reader| {
        let marks = reader.register(&read_register)?;
        let id = reader.message_with_key(&read_register.room, marks.at, &read_key);
        Ok((reader.unless_damaged(id)?, marks))
    };
    let (id, marks) = shared.store.read(read).await?;
    let turn = shared.notifications().waits().turn;
    if !marks
        .remind_at
        .is_some_and(|due| shared.job_order().has_turn(due, turn, shared.now()))
    {
        return Ok(());
    }
    if !shared.accounts.read(|accounts| accounts.is_banned(&uid)) {
        // Push services may read these messages, so a private room is not named. No text is copied, as it may be deleted.
        let text = match id {
            Some(Some(id)) if shared.is_public(&room) && shared.access().may_see(&room, &uid) => {
                let author = shared.named_user(&id.uid()).name;
                let room = shared.access().room_label(&room, &uid);
                format!(
                    "Reminder of the message of `{author}` in `{room}`: {}",
                    own_messages::link_to(shared, &id)
                )
            }
            Some(Some(id)) if room == RoomKey::direct(&uid, &uid) => {
                format!("Reminder of your note: {}", own_messages::link_to(shared, &id))
            }
            Some(Some(id)) => format!(
                "Reminder of a message that you have saved: {}",
                own_messages::link_to(shared, &id)
            ),
            None => "Reminder of a message that you have saved. This server cannot read it, because its database is damaged.".to_owned(),
            Some(None) => {
                "Reminder of a message that you have saved. It has expired meanwhile.".to_owned()
            }
        };
        let topic = format!(
            "reminder {uid}{} {}",
            key.as_str(),
            marks.reminder_version()
        );
        own_messages::tell_member(shared, &uid, &topic, &text).await?;
    }
    unread::show_marks(
        shared,
        &shared
            .store_rows(vec![register.reminded_row(&marks)])
            .await?,
    );
    Ok(())
}

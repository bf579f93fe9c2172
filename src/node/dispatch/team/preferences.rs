//! The requests `preferences`, `set_picture` and `picture`.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use chat_protocol::fact::Change;
use chat_protocol::register::{Preference, RoomFlag};
use chat_protocol::{Refusal, answer, request};

use super::settings::{decide, store_preferences};
use crate::dispatch::unread::existing_room;
use crate::dispatch::{RequestContext, RequestError};

/// Every node keeps all pictures in memory, with the other facts.
const PICTURE_BYTES_MAX: usize = 8 * 1024;
const JPEG_START: [u8; 3] = [0xff, 0xd8, 0xff];

pub(in crate::dispatch) async fn change(
    context: &RequestContext,
    change: request::Preferences,
) -> Result<answer::Preferences, RequestError> {
    let shared = &context.shared;
    let uid = &context.user.uid;
    let room = existing_room(context, change.room).await?;
    let mut flags = Vec::new();
    let wanted = [
        (RoomFlag::Favourite, change.favourite),
        (RoomFlag::Muted, change.muted),
    ];
    for (flag, on) in wanted
        .into_iter()
        .filter_map(|(flag, on)| Some((flag, on?)))
    {
        let room = room
            .clone()
            .ok_or_else(|| Refusal::field("room", "is missing"))?;
        let stored = shared.notifier.preferences.flag(uid, &room, flag);
        flags.extend(
            (stored.is_on() != on)
                .then(|| Preference::Flag(room, flag, stored.turned(shared.now(), on))),
        );
    }
    let before = shared.user_preferences(uid);
    let bare_names = change.bare_names.filter(|new| *new != before.bare_names);
    let urgent_when_quiet = change
        .urgent_when_quiet
        .filter(|new| *new != before.urgent_when_quiet);
    let alarms_when_quiet = change
        .alarms_when_quiet
        .filter(|new| *new != before.alarms_when_quiet.unwrap_or_default());
    if bare_names.is_some() || urgent_when_quiet.is_some() || alarms_when_quiet.is_some() {
        let change = Change::CallSettings {
            uid: uid.clone(),
            bare_names,
            urgent_when_quiet,
            alarms_when_quiet,
        };
        decide(context, change, "this setting").await?;
    }
    store_preferences(context, &flags).await?;
    shared.watchers.add(uid);
    Ok(shared.user_preferences(uid))
}

/// The node decodes no picture: clients do, as they do with any file.
pub(in crate::dispatch) async fn set_picture(
    context: &RequestContext,
    request::SetPicture { data }: request::SetPicture,
) -> Result<answer::Directory, Refusal> {
    let shared = &context.shared;
    let uid = &context.user.uid;
    let is_jpeg =
        |bytes: Vec<u8>| bytes.starts_with(&JPEG_START) && bytes.len() <= PICTURE_BYTES_MAX;
    if data
        .as_ref()
        .is_some_and(|data| !STANDARD.decode(data).is_ok_and(is_jpeg))
    {
        return Err(Refusal::field(
            "data",
            "must be a JPEG of 8 KiB at most, in base64",
        ));
    }
    let stored = shared
        .accounts
        .look(|accounts| accounts.settings(uid).picture);
    if data.as_deref() != stored.as_ref().map(|(_, data)| &**data) {
        shared.access().check_not_muted(uid, None)?;
        decide(
            context,
            Change::Picture {
                uid: uid.clone(),
                data,
            },
            "a profile picture",
        )
        .await?;
    }
    Ok(answer::Directory {
        people: shared.persons([uid]),
        apps: Vec::new(),
        next: None,
        partial: None,
    })
}

pub(in crate::dispatch) async fn picture(
    context: &RequestContext,
    request::Picture { user }: request::Picture,
) -> Result<answer::Picture, Refusal> {
    let (uid, _) = context.find_known_user(&user)?;
    let picture = context.shared.accounts.look(|accounts| {
        accounts
            .settings(&uid)
            .picture
            .filter(|_| !accounts.is_removed(&uid))
    });
    Ok(answer::Picture {
        uid,
        data: picture.map(|(_, data)| data.to_string()),
    })
}

//! The request `preferences`: favourite and muted rooms, and what may call the user.

use chat_protocol::fact::Change;
use chat_protocol::register::{Preference, RoomFlag};
use chat_protocol::{Refusal, answer, request};

use super::requests::store_preferences;
use super::user_settings::user_preferences;
use crate::handler::{RequestContext, RequestError, decide_own_settings, existing_room};

pub(super) async fn change(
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
        let stored = shared.notifications().preferences.flag(uid, &room, flag);
        flags.extend(
            (stored.is_on() != on)
                .then(|| Preference::Flag(room, flag, stored.turned(shared.now(), on))),
        );
    }
    let before = user_preferences(shared, uid);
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
        decide_own_settings(context, change, "this setting").await?;
    }
    store_preferences(context, &flags).await?;
    shared.watchers.add(uid);
    Ok(user_preferences(shared, uid))
}

//! Leads the answers about preferences, reading, saved messages, searches and pictures to their handlers.

use chat_protocol::requests::ExtensionBody as Body;
use chat_protocol::server::{ErrorFrame, Results};
use chat_protocol::{ErrorCode, Refusal};

use crate::dialogs::{card, search};
use crate::model::event::Effect;
use crate::model::state::State;
use crate::model::state::calls::Support;
use crate::model::state::personal::PersonalRequest;
use crate::people::directory;
use crate::personal::{preferences, saved};

pub(super) fn answer(state: &mut State, asked: PersonalRequest, body: Body) -> Vec<Effect> {
    match (asked, body) {
        (asked, Body::Preferences(new)) => {
            match asked {
                PersonalRequest::Prefer(text) => state.show_flash(text),
                PersonalRequest::PreferAlarms(on) => preferences::confirm_alarms(state, on, &new),
                PersonalRequest::Mute { room, on } => {
                    preferences::muting_answered(state, &room, on)
                }
                _ => {}
            }
            return preferences::apply(state, new);
        }
        (PersonalRequest::ToggleSaved { id, before }, Body::Saved { entries, next }) => {
            let outcome = saved::page_arrived(state, id, before, &entries, next);
            return state.flash_if_failed(outcome);
        }
        (PersonalRequest::Save(text), _) => state.show_flash(text),
        (
            PersonalRequest::Find { serial },
            Body::Found {
                messages,
                more,
                indexed,
            },
        ) => {
            search::apply_results(
                state,
                serial,
                Results {
                    re: None,
                    messages,
                    more,
                    indexed: Some(indexed),
                },
            );
        }
        (PersonalRequest::CardMessage(uid), Body::Found { messages, .. }) => {
            card::message_found(state, &uid, messages.first())
        }
        (
            PersonalRequest::CardPicture,
            Body::Picture {
                uid,
                data: Some(data),
            },
        ) => card::picture_arrived(state, uid, &data),
        (PersonalRequest::SetPicture(text), Body::Directory { people, .. }) => {
            state.show_flash(text);
            return directory::update(state, people);
        }
        _ => {}
    }
    Vec::new()
}

/// Handles a request that has failed. `code` is absent if the answer was lost with the connection.
pub(super) fn failed(
    state: &mut State,
    asked: PersonalRequest,
    code: Option<ErrorCode>,
    why: String,
) {
    let is_too_old = code == Some(ErrorCode::UnknownType);
    if is_too_old {
        state.calls.support = Support::No;
    }
    let is_passing = code.is_none_or(ErrorCode::is_passing);
    match asked {
        PersonalRequest::Mute { room, on } => {
            preferences::muting_failed(state, &room, on, code, &why)
        }
        PersonalRequest::ReadFolded(room) => {
            if let Some(room) = state.find(&room) {
                room.read_lost |= is_passing || is_too_old;
            }
        }
        PersonalRequest::ReadPart => {
            if let Some(room) = state.rooms.get_mut(state.active).filter(|_| is_passing) {
                room.count.read_up_to = None;
            }
        }
        PersonalRequest::Find { serial } => match code {
            Some(code) => search::refused(
                state,
                serial,
                &ErrorFrame::new(None, Refusal::new(code, why)),
            ),
            None => search::lost(state, serial),
        },
        // Without the answer, the client would act as at an older node for the whole session.
        PersonalRequest::Preferences if code.is_some() && is_passing => {
            state.calls.refused_at = Some(state.now)
        }
        PersonalRequest::Prefer(_)
        | PersonalRequest::PreferAlarms(_)
        | PersonalRequest::ToggleSaved { .. }
        | PersonalRequest::Save(_)
        | PersonalRequest::SetPicture(_) => state.flash_news(why),
        PersonalRequest::Preferences
        | PersonalRequest::CardMessage(_)
        | PersonalRequest::CardPicture => {}
    }
}

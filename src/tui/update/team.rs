//! Leads the answers and notices about unread messages, people, threads, pins and links to their handlers.

use std::sync::Arc;

use chat_protocol::ErrorCode;
use chat_protocol::requests::{ExtensionBody as Body, ExtensionRequest, NamedUser};

use super::{calls, personal};
use crate::controls::switcher;
use crate::dialogs::message_list;
use crate::model::event::Effect;
use crate::model::state::purposes::Asked;
use crate::model::state::{Overlay, PendingRequest, State};
use crate::notifications::{settings, targets};
use crate::people::{directory, groups, members, notify, team};
use crate::rooms::{links, room_states};
use crate::threads::{pane, summaries};
use crate::unread::counts;
use crate::writing::pins;

/// Handles a frame that answers no request.
pub(super) fn notice(state: &mut State, body: Body) -> Vec<Effect> {
    match body {
        Body::UnreadChanged { room } => {
            state.recount_threads_in(room.as_deref());
            counts::changed(state, room);
        }
        Body::Mentioned { message } => counts::mentioned(state, *message),
        // The switcher asks anew whenever it opens.
        Body::RoomsChanged {} if matches!(state.overlay, Overlay::Switcher(_)) => {
            return state.ask_rooms(PendingRequest::Switcher);
        }
        Body::RoomState(told) => return room_states::apply(state, &told),
        Body::Team(info) => team::apply(state, info),
        Body::Notify(node) => return settings::apply(state, *node),
        Body::Directory { people, apps, .. } => {
            state.directory.apps.extend(apps);
            return directory::update(state, people);
        }
        Body::MemberChanged { room, user, member } => {
            return members::changed(state, &room, user, member);
        }
        body => return calls::notice(state, body),
    }
    Vec::new()
}

pub(super) fn answer(state: &mut State, asked: Asked, body: Body) -> Vec<Effect> {
    match (asked, body) {
        (Asked::Unread { room, mut so_far }, Body::Unread { rooms, since, next }) => {
            let since = Arc::new(since);
            so_far.extend(rooms.into_iter().map(|entry| (entry, Arc::clone(&since))));
            return counts::apply(state, room.as_deref(), so_far, &since, next);
        }
        (Asked::Rooms { asked, mut so_far }, Body::RoomsPage { rooms, next }) => {
            so_far.extend(rooms);
            match next {
                None => return super::responses::room_list(state, Some(asked), &so_far),
                after => state.ask_rooms_after(asked, so_far, after),
            }
        }
        (Asked::Threads { room, ids }, Body::Threads { threads, roots, .. }) => {
            summaries::apply(state, &room, &ids, threads, roots)
        }
        (
            Asked::Thread(asked),
            Body::Thread {
                id, messages, more, ..
            },
        ) => pane::apply_page(state, &asked, id, messages, more),
        (Asked::Pins(room), Body::Pins { messages, more, .. }) => {
            pins::apply(state, &room, messages, more)
        }
        (Asked::List { kind, before }, Body::Pins { messages, more, .. }) => {
            let next = messages.last().map(|message| message.ts).filter(|_| more);
            message_list::apply_page(state, (&kind, before), messages, Vec::new(), next);
        }
        (
            Asked::List { kind, before },
            Body::Mentions {
                messages,
                unread,
                next,
            },
        ) => message_list::apply_page(state, (&kind, before), messages, unread, next),
        (
            Asked::List { kind, before },
            Body::RoomFiles {
                messages,
                more,
                indexed,
                ..
            },
        ) => {
            let next = messages.last().map(|message| message.ts).filter(|_| more);
            message_list::apply_page(state, (&kind, before), messages, Vec::new(), next);
            if !indexed {
                message_list::mark_incomplete(state, &kind);
            }
        }
        (Asked::CopyLink, Body::Located { id, url, .. }) => {
            return links::copy_located(state, &id, url);
        }
        (Asked::OpenLink, Body::Located { room, id, .. }) => {
            return links::go_to(state, &room, &id);
        }
        (Asked::List { before, .. }, Body::Saved { entries, next }) => {
            message_list::apply_saved(state, before, entries, next)
        }
        (Asked::Calls(asked), body) => return calls::answer(state, asked, body),
        (Asked::Personal(asked), body) => return personal::answer(state, asked, body),
        (asked, body) => return answer_about_people(state, asked, body),
    }
    Vec::new()
}

fn answer_about_people(state: &mut State, asked: Asked, body: Body) -> Vec<Effect> {
    match (asked, body) {
        (Asked::Directory { mut so_far }, Body::Directory { people, apps, next }) => {
            so_far.extend(people);
            state.directory.apps.extend(apps);
            if next.is_some() {
                state.ask_in_background(
                    Asked::Directory { so_far },
                    ExtensionRequest::Directory { after: next },
                );
                return Vec::new();
            }
            let effects = directory::replace(state, so_far);
            notify::request(state, Asked::Notify);
            if let Overlay::Switcher(open) = &state.overlay {
                let rooms = open.server_rooms.clone();
                switcher::apply_rooms(state, &rooms);
            }
            return effects;
        }
        (Asked::Profile, Body::Directory { people, .. }) => {
            state.show_flash("saved");
            return directory::update(state, people);
        }
        (Asked::FullName, Body::Directory { people, .. }) => {
            return directory::update(state, people);
        }
        (Asked::TeamInfo, Body::Team(info)) => team::apply(state, info),
        (Asked::TeamCommand, Body::Team(info)) => team::show_settings(state, info),
        (Asked::TeamCommand, Body::TeamInvitation(link)) => team::show_invitation(state, &link),
        (Asked::Notify, Body::Notify(node)) => {
            settings::hand_over(state, &node);
            return settings::apply(state, *node);
        }
        (Asked::Target(step), Body::Notify(node)) => {
            targets::answered(state, step, &node);
            return settings::apply(state, *node);
        }
        (Asked::Members { room, mut so_far }, Body::RoomMembers { members, next, .. }) => {
            so_far.extend(members.into_iter().map(|member| NamedUser {
                name: member.name,
                uid: member.uid,
            }));
            members::apply(state, room, so_far, next);
        }
        (Asked::Membership(room), _) => membership_answered(state, &room),
        (Asked::Invite { room, name }, Body::Done {}) => {
            state.add_note(&room, format!("{name} is in this room now"))
        }
        (Asked::Conversation { text, .. }, Body::Conversation { room, people }) => {
            return groups::opened(state, &room, people, &text);
        }
        (_, body @ Body::Notify(_)) => return notice(state, body),
        _ => {}
    }
    Vec::new()
}

fn membership_answered(state: &mut State, room: &str) {
    if let Some(room) = state.find(room) {
        room.wants_membership = false;
    }
}

/// Handles a request that has failed. `code` is absent if the answer was lost with the connection.
pub(super) fn failed(state: &mut State, asked: Asked, code: Option<ErrorCode>, why: String) {
    match asked {
        Asked::Unread { room, .. } => counts::failed(state, room, code, &why),
        Asked::Rooms { asked, .. } if asked.room().is_some() => state.flash_news(why),
        Asked::Membership(room) if code.is_some() => membership_answered(state, &room),
        Asked::Conversation { names, text } => groups::refused(state, &names, &text, why),
        Asked::List { kind, before } => message_list::failed(state, &kind, before, why),
        Asked::Calls(asked) => calls::failed(state, asked, code, why),
        Asked::Personal(asked) => personal::failed(state, asked, code, why),
        Asked::ChangeNotify => {
            state.flash_news(why);
            notify::request(state, Asked::RestoreNotify);
        }
        Asked::Thread(root) => {
            if state.thread.as_ref().is_some_and(|pane| pane.root == root) {
                state.close_thread();
                state.flash_news(why);
            }
        }
        Asked::Mark => {
            state.flash_news(why);
            counts::changed(state, None);
        }
        Asked::OpenLink if code == Some(ErrorCode::NoSuchMessage) => {
            state.flash_news("that message does not exist, or you may not read it")
        }
        Asked::Profile
        | Asked::FullName
        | Asked::TeamCommand
        | Asked::Target(_)
        | Asked::Invite { .. }
        | Asked::Unpin
        | Asked::CopyLink
        | Asked::OpenLink => state.flash_news(why),
        // Nobody waits for these, and the next session asks again.
        Asked::Membership(_)
        | Asked::Rooms { .. }
        | Asked::Directory { .. }
        | Asked::Notify
        | Asked::RestoreNotify
        | Asked::Seen
        | Asked::TeamInfo
        | Asked::Members { .. }
        | Asked::Threads { .. }
        | Asked::Pins(_) => {}
    }
}

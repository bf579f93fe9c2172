//! Selects the handler of a request that came after version 0.2.0. The table of requests has admitted it already.

use std::net::IpAddr;
use std::sync::Arc;

use chat_protocol::notify::{NotifyChange, TargetChange};
use chat_protocol::register::RoomFlag;
use chat_protocol::requests::{ExtensionBody, ExtensionFrame, ExtensionRequest};
use chat_protocol::text::parse_reason;
use chat_protocol::{ErrorCode, Re, Refusal, UserName};

use super::accounts::second_factor::{self, FactorRequest};
use super::accounts::{external_members, room_states, ways_in};
use super::calls::{groups, uncalled, urgent};
use super::team::preferences::{self, PreferenceChange};
use super::team::{conversations, directory, receipts, room_members, saved, settings, targets};
use super::unread::{self, MessageFilter, ThreadAction};
use super::{
    Actor, RequestContext, RequestError, accounts, bots, health, message_links, node_status, pins,
    room_list, search, threads,
};
use crate::session::{CodeExchange, Handling, NodeSession, PendingReply, Reply, Rights};
use crate::shared::Shared;

/// Runs the request, and returns the frame that answers it.
async fn answer(
    context: &RequestContext,
    request: ExtensionRequest,
    (is_secure, from): (bool, IpAddr),
) -> Result<ExtensionBody, RequestError> {
    match request {
        ExtensionRequest::ListRooms { after } => room_list::page(context, after, None).await,
        ExtensionRequest::BrowseRooms { counts, after } => {
            room_list::page(context, after, Some(counts)).await
        }
        ExtensionRequest::Unread {
            room,
            after,
            words,
            ignore,
        } => {
            let filter = MessageFilter::of(context).with(words, ignore)?;
            unread::counts(context, room, after, filter).await
        }
        ExtensionRequest::MarkUnread { room, id } => unread::mark_unread(context, &room, id).await,
        ExtensionRequest::MarkRead { room } => unread::mark_read(context, room).await,
        ExtensionRequest::Mentions {
            before,
            words,
            ignore,
        } => {
            let filter = MessageFilter::of(context).with(words, ignore)?;
            unread::mentions(context, before, filter).await
        }
        request @ (ExtensionRequest::Notify { .. } | ExtensionRequest::NotifyTarget { .. }) => {
            change_notifications(context, request, is_secure).await
        }
        ExtensionRequest::Seen { room, since } => settings::seen(context, room, since).await,
        ExtensionRequest::Receipts { client, rooms } => {
            Ok(receipts::save_or_show(context, client, rooms)?)
        }
        ExtensionRequest::Directory { after } => Ok(directory::page(context, after).await?),
        ExtensionRequest::Profile { full_name, status } => {
            Ok(settings::profile(context, full_name, status).await?)
        }
        ExtensionRequest::RoomMembers { room, after } => {
            room_members::page(context, &room, after).await
        }
        ExtensionRequest::AddMember { room, user } => room_members::add(context, &room, user).await,
        ExtensionRequest::Conversation { users } => Ok(conversations::open(context, &users).await?),
        ExtensionRequest::Threads { room, ids } => threads::summaries(context, &room, ids).await,
        ExtensionRequest::Thread { room, id, after } => {
            threads::page(context, &room, id, after).await
        }
        ExtensionRequest::Pins { room, before } => pins::page(context, &room, before).await,
        ExtensionRequest::Unpin { room, id } => pins::unpin(context, &room, id).await,
        ExtensionRequest::Locate { id } => message_links::locate(context, id).await,
        ExtensionRequest::MessageAt { room, ts } => {
            message_links::message_at(context, &room, ts).await
        }
        ExtensionRequest::FindUsers { users } => Ok(directory::find(context, &users)?),
        ExtensionRequest::AppRooms {} => bots::rooms(context).await,
        ExtensionRequest::AppEvents { after, since, done } => {
            bots::events(context, after, since.unwrap_or_default(), done).await
        }
        ExtensionRequest::RoomFiles { room, before } => search::files(context, &room, before).await,
        ExtensionRequest::ExtraFigures {} => Ok(health::extra_figures(context).await?),
        ExtensionRequest::Health {} => Ok(health::health(context).await?),
        ExtensionRequest::LoadHistory { node } => Ok(health::load_history(context, node).await?),
        request => answer_about_attention(context, request, (is_secure, from)).await,
    }
}

/// Runs the requests by which people read, follow, find and keep messages, and call each other.
async fn answer_about_attention(
    context: &RequestContext,
    request: ExtensionRequest,
    (is_secure, from): (bool, IpAddr),
) -> Result<ExtensionBody, RequestError> {
    use ExtensionRequest as R;
    match request {
        R::ThreadState { id } => unread::change_thread(context, id, ThreadAction::Look).await,
        R::FollowThread { id, on } => {
            unread::change_thread(context, id, ThreadAction::Follow(on)).await
        }
        R::ReadThread { id } => unread::change_thread(context, id, ThreadAction::Read).await,
        R::FollowedThreads { before, unread } => {
            unread::followed_threads(context, before, unread == Some(true)).await
        }
        R::ReadUpTo { room, id, folded } => {
            unread::read_up_to(context, &room, id, folded == Some(true)).await
        }
        R::ReadMessage { id } => unread::read_message(context, id).await,
        R::Uncalled { id } => uncalled::words(context, id).await,
        R::Urgent { id, on } => urgent::change(context, id, on != Some(false)).await,
        R::UrgentMessages {} => urgent::list(context).await,
        R::Acknowledge { id } => urgent::acknowledge(context, id).await,
        R::Find {
            query,
            room,
            before,
            limit,
        } => search::wide(context, &query, room, before, limit).await,
        R::Save { id, on, remind_at } => {
            saved::save(context, id, on != Some(false), remind_at).await
        }
        R::Saved { before } => saved::page(context, before).await,
        R::SetPicture { data } => Ok(preferences::set_picture(context, data).await?),
        R::Picture { user } => Ok(preferences::picture(context, &user)?),
        R::Preferences {
            room,
            favourite,
            muted,
            bare_names,
            urgent_when_quiet,
            alarms_when_quiet,
        } => {
            let flags = [(RoomFlag::Favourite, favourite), (RoomFlag::Muted, muted)];
            preferences::change(
                context,
                PreferenceChange {
                    room,
                    flags,
                    bare_names,
                    urgent_when_quiet,
                    alarms_when_quiet,
                },
            )
            .await
        }
        request => Ok(answer_about_accounts(context, request, is_secure, from).await?),
    }
}

async fn answer_about_accounts(
    context: &RequestContext,
    request: ExtensionRequest,
    is_secure: bool,
    from: IpAddr,
) -> Result<ExtensionBody, Refusal> {
    match request {
        ExtensionRequest::TeamInvitation { .. }
        | ExtensionRequest::InviteExternal { .. }
        | ExtensionRequest::SecondFactor {
            action: Some(_), ..
        } if !is_secure => Err(accounts::not_secure()),
        ExtensionRequest::ListDevices { after } => accounts::devices_page(context, after).await,
        ExtensionRequest::WaysIn { after } => ways_in::page(context, after),
        ExtensionRequest::EndAccess { id } => ways_in::end(context, id).await,
        ExtensionRequest::SecondFactor {
            action,
            setup,
            code,
            password,
        } => {
            let request = FactorRequest {
                action,
                setup,
                code,
                password,
            };
            second_factor::change(context, request, from).await
        }
        request => administrate_extension(&context.shared, &Actor::of(context), request).await,
    }
}

async fn change_notifications(
    context: &RequestContext,
    request: ExtensionRequest,
    is_secure: bool,
) -> Result<ExtensionBody, RequestError> {
    match request {
        ExtensionRequest::Notify {
            words,
            ignore,
            room,
            level,
            pause,
            quiet,
            zone,
        } => {
            let change = NotifyChange {
                words,
                ignore,
                room,
                level,
                pause,
                quiet,
                zone,
            };
            settings::notify(context, change, is_secure).await
        }
        ExtensionRequest::NotifyTarget {
            kind,
            url,
            p256dh,
            auth,
            key,
            page,
            token,
            to,
            text,
            id,
            code,
            on,
            test,
        } => {
            let change = TargetChange {
                kind,
                url,
                p256dh,
                auth,
                key,
                page,
                token,
                to,
                text,
                id,
                code,
                on,
                test,
            };
            Ok(targets::change(context, change, is_secure).await?)
        }
        _ => Err(Refusal::new(
            ErrorCode::Internal,
            "this request is not about notifications",
        )
        .into()),
    }
}

/// Runs a request that needs no session, so that it can also come from a shell on the node's machine.
pub(crate) async fn administrate_extension(
    shared: &Arc<Shared>,
    actor: &Actor,
    request: ExtensionRequest,
) -> Result<ExtensionBody, Refusal> {
    match request {
        ExtensionRequest::ListPeople { after, guests } => {
            accounts::people_page(shared, actor, after, guests == Some(true))
        }
        ExtensionRequest::NodeState {} => Ok(shared.node_state()),
        ExtensionRequest::Groups {} => Ok(shared.groups()),
        ExtensionRequest::SetGroup { name, users } => {
            groups::set(shared, actor, &name, &users).await
        }
        ExtensionRequest::AuditLog {
            room,
            before,
            limit,
        } => {
            let limit = limit.map(|limit| limit as usize);
            let (entries, more) =
                accounts::audit::page(shared, actor, before, limit, room.as_ref())?;
            Ok(ExtensionBody::AuditLog { entries, more })
        }
        ExtensionRequest::Team {} => Ok(accounts::team::show(shared, actor)),
        ExtensionRequest::SetTeam {
            name,
            rooms,
            welcomed,
        } => accounts::team::set(shared, actor, name, rooms, welcomed).await,
        ExtensionRequest::TeamInvitation { action } => {
            accounts::team::invitation(shared, actor, action).await
        }
        ExtensionRequest::Erase { user, confirm } => {
            accounts::erase(shared, actor, &user, confirm == Some(true)).await
        }
        ExtensionRequest::Ban { user, why } => {
            let why = parse_reason(&why.unwrap_or_default())?;
            accounts::remove(shared, actor, &user, true, &why)
                .await
                .map(ExtensionBody::Banned)
        }
        ExtensionRequest::Rename {
            user,
            name,
            keep_former,
        } => {
            accounts::rename(
                shared,
                actor,
                UserName::parse(&name)?,
                Some(&user),
                keep_former,
            )
            .await?;
            Ok(ExtensionBody::Done {})
        }
        ExtensionRequest::SecondFactorPolicy { required, reset } => {
            second_factor::policy(shared, actor, required, reset).await
        }
        request => administrate_rooms(shared, actor, request).await,
    }
}

/// Runs the requests that rename and archive rooms, and those about external members.
async fn administrate_rooms(
    shared: &Arc<Shared>,
    actor: &Actor,
    request: ExtensionRequest,
) -> Result<ExtensionBody, Refusal> {
    use ExtensionRequest as R;
    match request {
        R::RenameRoom { room, name } => room_states::rename(shared, actor, &room, &name).await,
        R::ArchiveRoom { room, on, confirm } => {
            room_states::archive(
                shared,
                actor,
                &room,
                on != Some(false),
                confirm == Some(true),
            )
            .await
        }
        R::ArchivedRooms { after } => Ok(room_list::archived(shared, actor.uid(), after).await?),
        R::InviteExternal {
            rooms,
            days,
            uses,
            until,
        } => external_members::invite(shared, actor, &rooms, days, uses, until).await,
        R::ExternalMembers { after } => external_members::page(shared, actor, after),
        R::SetExternal {
            user,
            on: Some(false),
            until: None,
            add: None,
            remove: None,
        } => external_members::make_full_member(shared, actor, &user).await,
        R::SetExternal {
            on: Some(false), ..
        } => Err(Refusal::field(
            "on",
            "is false, so the request has no other change",
        )),
        R::SetExternal {
            user,
            until,
            add,
            remove,
            ..
        } => {
            let (add, remove) = (add.unwrap_or_default(), remove.unwrap_or_default());
            external_members::set(shared, actor, &user, until, &add, &remove).await
        }
        _ => Err(Refusal::new(
            ErrorCode::UnknownType,
            "this request needs a session",
        )),
    }
}

/// Starts the request. It runs alone, so it sees the effects of the session's earlier requests.
pub(super) fn handle(
    session: &mut NodeSession,
    re: Option<Re>,
    request: ExtensionRequest,
) -> PendingReply {
    if matches!(request, ExtensionRequest::KeepAlive {}) {
        session.wants_pongs = true;
        return PendingReply::Released(node_status::pong(session.shared(), re));
    }
    if matches!(request, ExtensionRequest::Fitness {}) {
        return node_status::fitness(session, re);
    }
    let is_person = session
        .user()
        .is_some_and(|user| user.rights == Rights::Everything);
    let for_anybody = match &request {
        ExtensionRequest::OneTimeCode { code, setup } => {
            let exchange = CodeExchange::with(code.0.clone(), setup.clone());
            session.code_exchange = Some(Arc::new(exchange));
            Some(ExtensionBody::Done {})
        }
        ExtensionRequest::NodeState {} => Some(session.shared().node_state()),
        ExtensionRequest::AlarmCounts {} => Some(health::alarm_counts(session.shared())),
        ExtensionRequest::Team {} if !is_person => {
            Some(ExtensionBody::Team(session.shared().team_info(None)))
        }
        _ => None,
    };
    if let Some(body) = for_anybody {
        let reply = Reply::Extension(Box::new(ExtensionFrame { body, re }));
        return PendingReply::Extension(Box::pin(std::future::ready(reply)));
    }
    let Some(user) = session.user().cloned() else {
        return PendingReply::Released(Handling::refused(re, Refusal::not_joined()));
    };
    let shared = Arc::clone(session.shared());
    let context = RequestContext { shared, user, re };
    let connection = (session.is_secure(), session.address());
    PendingReply::Extension(Box::pin(async move {
        match answer(&context, request, connection).await {
            Ok(mut body) => {
                context.shared.restrict(&mut body, &context.user.uid);
                Reply::Extension(Box::new(ExtensionFrame {
                    body,
                    re: context.re,
                }))
            }
            Err(error) => Reply::Released(context.error_response(error).await),
        }
    }))
}

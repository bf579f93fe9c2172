//! Selects the handler of a request that came after version 0.2.0. The table of requests has admitted it already.

use std::net::IpAddr;
use std::sync::Arc;

use chat_protocol::admin::ClientZone;
use chat_protocol::requests::{ExtensionBody, ExtensionFrame, ExtensionRequest, TypedRequest};
use chat_protocol::text::parse_reason;
use chat_protocol::{ErrorCode, Re, Refusal, UserName, answer, request};
use futures_util::future::BoxFuture;

use super::accounts::{credentials, external_members, second_factor, team};
use super::admin::Admin;
use super::rooms::room_states;
use super::team::{
    conversations, directory, offline_copy, preferences, receipts, room_members, saved, settings,
    targets,
};
use super::unread::{self, MessageFilter, ThreadAction};
use super::urgent::{self, acknowledging, monitoring};
use super::{
    Actor, RequestContext, RequestError, accounts, audit, bots, groups, health, message_links,
    node_status, pins, questions, room_list, rooms, search, threads, trial, uncalled,
};
use crate::session::{CodeExchange, Handling, NodeSession, PendingReply, Reply, Rights};
use crate::shared::Shared;

/// A `match` over all requests, in which each handler has to return the answer that the table names.
macro_rules! handlers {
    (match $request:ident { $($name:ident($it:pat) => $handler:expr,)* } $($elsewhere:ident)|* => $error:expr) => {
        match $request {
            $(ExtensionRequest::$name($it) => {
                let answer: <request::$name as TypedRequest>::Answer = $handler;
                Ok(answer.into())
            })*
            $(ExtensionRequest::$elsewhere(_))|* => $error,
        }
    };
}

/// A request's session, with the client's address. A shell on the node's machine has none.
type Session<'a> = Option<(&'a RequestContext, IpAddr)>;

/// Runs the request. A shell may make those whose handlers need no `context`.
///
/// An `async fn` would be compiled with all handlers once for each caller.
#[inline(never)]
fn run<'a>(
    shared: &'a Arc<Shared>,
    actor: &'a Actor,
    session: Session<'a>,
    is_secure: bool,
    request: ExtensionRequest,
) -> BoxFuture<'a, Result<ExtensionBody, RequestError>> {
    Box::pin(run_handler(shared, actor, session, is_secure, request))
}

async fn run_handler(
    shared: &Arc<Shared>,
    actor: &Actor,
    session: Session<'_>,
    is_secure: bool,
    request: ExtensionRequest,
) -> Result<ExtensionBody, RequestError> {
    let context = || session.map(|session| session.0).ok_or_else(needs_session);
    let filter = |words, ignore| MessageFilter::of(context()?).with(words, ignore);
    let admin = |zone: &Option<ClientZone>| Admin {
        shared,
        actor,
        session: context().ok(),
        is_secure,
        zone: zone.clone().unwrap_or_default().resolve(),
    };
    if carries_secret(&request) && !is_secure {
        return Err(accounts::not_secure().into());
    }
    handlers! {
        match request {
            ListRooms(request) => room_list::list(context()?, request.after).await?,
            BrowseRooms(request) => room_list::browse(context()?, request).await?,
            ArchivedRooms(request) => room_list::archived(shared, actor.uid(), request.after).await.map_err(Refusal::from)?,
            RenameRoom(request) => room_states::rename(shared, actor, &request.room, &request.name).await?,
            ArchiveRoom(request) => room_states::archive(shared, actor, &request.room, request.on != Some(false), request.confirm == Some(true)).await?,
            RoomMembers(request) => room_members::page(context()?, request).await?,
            AddMember(request) => room_members::add(context()?, &request.room, request.user).await?,
            Conversation(request) => conversations::open(context()?, &request.users).await?,

            Unread(request) => unread::counts(context()?, request.room, request.after, request.folded, filter(request.words, request.ignore)?).await?,
            Mentions(request) => unread::mentions(context()?, request.before, filter(request.words, request.ignore)?).await?,
            UnreadMessages(request) => unread::messages(context()?, request, filter(None, None)?).await?,
            MarkUnread(request) => unread::mark_unread(context()?, &request.room, request.id).await?,
            MarkRead(request) => unread::mark_read(context()?, request.room).await?,
            ReadUpTo(request) => unread::read_up_to(context()?, &request.room, request.id, request.folded == Some(true)).await?,
            ReadMessage(request) => unread::read_message(context()?, request.id).await?,
            Receipts(request) => receipts::save_or_show(context()?, request.client, request.rooms)?,

            Threads(request) => threads::summaries(context()?, &request.room, request.ids).await?,
            Thread(request) => threads::page(context()?, &request.room, request.id, request.after).await?,
            BroadcastReply(request) => threads::broadcast(context()?, request.id).await?,
            ThreadState(request) => unread::change_thread(context()?, request.id, ThreadAction::Look).await?,
            FollowThread(request) => unread::change_thread(context()?, request.id, ThreadAction::Follow(request.on)).await?,
            ReadThread(request) => unread::change_thread(context()?, request.id, ThreadAction::Read).await?,
            FollowedThreads(request) => unread::followed_threads(context()?, request.before, request.unread == Some(true)).await?,

            Pins(request) => pins::page(context()?, &request.room, request.before).await?,
            Unpin(request) => pins::unpin(context()?, &request.room, request.id).await?,
            Save(request) => saved::save(context()?, request.id, request.on != Some(false), request.remind_at).await?,
            Saved(request) => saved::page(context()?, request.before).await?,
            OfflineCopy(request) => offline_copy::page(context()?, request).await?,
            LinkedMessage(request) => message_links::read(context()?, request.id).await?,
            Reactions(request) => questions::reactions(context()?, request).await?,
            FindWriters(request) => questions::writers(context()?, &request)?,
            SyncNodes(request) => questions::sync_nodes(context()?, request.id).await?,
            Locate(request) => message_links::locate(context()?, request.id).await?,
            MessageAt(request) => message_links::message_at(context()?, &request.room, request.ts, request.deleted == Some(true)).await?,
            Find(request) => search::wide(context()?, request).await?,
            RoomFiles(request) => search::files(context()?, &request.room, request.before).await?,

            Notify(request) => settings::notify(context()?, request, is_secure).await?,
            NotifyTarget(request) => targets::change(context()?, request, is_secure).await?,
            Seen(request) => settings::seen(context()?, request.room, request.since).await?,
            Preferences(request) => preferences::change(context()?, request).await?,
            Groups(_) => shared.groups(),
            SetGroup(request) => groups::set(shared, actor, &request.name, &request.users).await?,
            Uncalled(request) => uncalled::words(context()?, request.id).await?,
            Urgent(request) => urgent::messages::change(context()?, request).await?,
            Unreached(request) => urgent::messages::unreached(context()?, request.id).await?,
            UrgentMessages(_) => urgent::messages::list(context()?).await?,
            Acknowledge(request) => acknowledging::acknowledge(context()?, request.id).await?,
            Unpageable(request) => monitoring::unpageable(context()?, request)?,
            OpenAlerts(request) => monitoring::open_alerts(context()?, request).await?,
            RecordAlerts(request) => monitoring::record_alerts(context()?, request).await?,
            EndAlerts(request) => monitoring::end_alerts(context()?, request).await?,
            Alive(_) => monitoring::alive(context()?).await?,

            Directory(request) => directory::page(context()?, request).await?,
            FindUsers(request) => directory::find(context()?, &request.users, request.watch == Some(true))?,
            Profile(request) => settings::profile(context()?, request).await?,
            SetPicture(request) => preferences::set_picture(context()?, request.data).await?,
            Picture(request) => preferences::picture(context()?, &request.user)?,
            ListDevices(request) => accounts::devices_page(context()?, request.after).await?,
            WaysIn(request) => credentials::page(context()?, request.after)?,
            EndAccess(request) => credentials::end(context()?, request.id).await?,
            SecondFactor(request) => second_factor::change(context()?, request, session.ok_or_else(needs_session)?.1).await?,
            SecondFactorPolicy(request) => second_factor::policy(shared, actor, request.required, request.reset).await?,

            Team(_) => team::show(shared, actor),
            SetTeam(request) => team::set(shared, actor, request.name, request.rooms, request.welcomed).await?,
            TeamInvitation(request) => team::invitation(shared, actor, request.action).await?,
            BecomeOwner(request) => accounts::first_owner::become_owner(context()?, &request.ticket.0).await?,
            Trial(request) => trial::run_step(shared, actor, request).await?,
            ListPeople(request) => accounts::people_page(shared, actor, request.after, request.guests == Some(true))?,
            InviteExternal(request) => external_members::invite(shared, actor, &request.rooms, request.days, request.uses, request.until).await?,
            ExternalMembers(request) => external_members::page(shared, actor, request.after)?,
            SetExternal(request) => external_members::set(shared, actor, request).await?,
            Ban(request) => accounts::remove(shared, actor, &request.user, true, &parse_reason(&request.why.unwrap_or_default())?).await?,
            Erase(request) => accounts::erase(shared, actor, &request.user, request.confirm == Some(true)).await?,
            Rename(request) => {
                accounts::rename(shared, actor, UserName::parse(&request.name)?, Some(&request.user), request.keep_former).await?;
                answer::Done {}
            },
            AuditLog(request) => {
                let (entries, more) = audit::page(shared, actor, request.before, request.limit.map(|n| n as usize), request.room.as_ref(), |_| true)?;
                answer::AuditLog { entries, more }
            },

            AdminList(request) => admin(&request.zone).list(request).await?,
            AdminItem(request) => admin(&request.zone).item(request.list, &request.id).await?,
            AdminChange(request) => admin(&request.zone).change(request).await?,

            AppTurn(request) => bots::turn(context()?, request)?,
            AppConversations(request) => bots::conversations(context()?, request.after).await?,
            FindRoles(request) => bots::roles(context()?, &request.users)?,
            Bots(_) => bots::names(context()?),
            AppRooms(_) => bots::rooms(context()?).await?,
            AppEvents(request) => bots::events(context()?, request.after, request.since.unwrap_or_default(), request.done).await?,
            NodeState(_) => shared.node_state(),
            AlarmCounts(_) => health::alarm_counts(shared),
            ExtraFigures(_) => health::extra_figures(context()?).await?,
            Health(_) => health::health(context()?).await?,
            LoadHistory(request) => health::load_history(context()?, request.node).await?,
        }
        // These change the session itself, so `handle` has answered them.
        KeepAlive | Fitness | OneTimeCode | Unsubscribe => Err(needs_session().into())
    }
}

fn carries_secret(request: &ExtensionRequest) -> bool {
    match request {
        ExtensionRequest::TeamInvitation(_)
        | ExtensionRequest::InviteExternal(_)
        | ExtensionRequest::BecomeOwner(_) => true,
        ExtensionRequest::SecondFactor(request) => request.action.is_some(),
        _ => false,
    }
}

fn needs_session() -> Refusal {
    Refusal::new(ErrorCode::UnknownType, "this request needs a session")
}

/// Runs a request from a shell on the node's machine.
pub(crate) async fn administrate_extension(
    shared: &Arc<Shared>,
    actor: &Actor,
    request: ExtensionRequest,
) -> Result<ExtensionBody, Refusal> {
    let answer = run(shared, actor, None, true, request).await;
    answer.map_err(|error| match error {
        RequestError::Refused(refusal) => refusal,
        RequestError::Store(error) => error.into(),
        RequestError::NotInRoom(_) => needs_session(),
    })
}

/// Starts the request. It runs alone, so it sees the effects of the session's earlier requests.
pub(super) fn handle(
    session: &mut NodeSession,
    re: Option<Re>,
    request: ExtensionRequest,
) -> PendingReply {
    let shared = Arc::clone(session.shared());
    let is_person = session
        .user()
        .is_some_and(|user| user.rights == Rights::Everything);
    let for_anybody = match &request {
        ExtensionRequest::KeepAlive(_) => {
            session.wants_pongs = true;
            return PendingReply::Released(node_status::pong(&shared, re));
        }
        ExtensionRequest::Fitness(_) => return node_status::fitness(session, re),
        ExtensionRequest::OneTimeCode(request) => {
            let exchange = CodeExchange::with(request.code.0.clone(), request.setup.clone());
            session.code_exchange = Some(Arc::new(exchange));
            Some(ExtensionBody::Done {})
        }
        ExtensionRequest::NodeState(_) => Some(shared.node_state().into()),
        ExtensionRequest::AlarmCounts(_) => Some(health::alarm_counts(&shared).into()),
        ExtensionRequest::Team(_) if !is_person => Some(shared.team_info(None).into()),
        _ => None,
    };
    if let Some(body) = for_anybody {
        let reply = Reply::Extension(Box::new(ExtensionFrame { body, re }));
        return PendingReply::Extension(Box::pin(std::future::ready(reply)));
    }
    let Some(user) = session.user().cloned() else {
        return PendingReply::Released(Handling::refused(re, Refusal::not_joined()));
    };
    let context = RequestContext { shared, user, re };
    if let ExtensionRequest::Unsubscribe(unsubscribe) = &request {
        return PendingReply::Released(rooms::unsubscribe(context, &unsubscribe.room));
    }
    let is_secure = session.is_secure();
    let from = session.address();
    PendingReply::Extension(Box::pin(async move {
        let shared = &context.shared;
        let actor = Actor::of(&context);
        match run(shared, &actor, Some((&context, from)), is_secure, request).await {
            Ok(mut body) => {
                shared.access().restrict(&mut body, &context.user.uid);
                let re = context.re;
                Reply::Extension(Box::new(ExtensionFrame { body, re }))
            }
            Err(error) => Reply::Released(context.error_response(error).await),
        }
    }))
}

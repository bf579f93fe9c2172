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
    node_status, pins, room_list, rooms, search, threads, trial, uncalled,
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
    let context = || session.map(|it| it.0).ok_or_else(needs_session);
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
            ListRooms(it) => room_list::list(context()?, it.after).await?,
            BrowseRooms(it) => room_list::browse(context()?, it).await?,
            ArchivedRooms(it) => room_list::archived(shared, actor.uid(), it.after).await.map_err(Refusal::from)?,
            RenameRoom(it) => room_states::rename(shared, actor, &it.room, &it.name).await?,
            ArchiveRoom(it) => room_states::archive(shared, actor, &it.room, it.on != Some(false), it.confirm == Some(true)).await?,
            RoomMembers(it) => room_members::page(context()?, it).await?,
            AddMember(it) => room_members::add(context()?, &it.room, it.user).await?,
            Conversation(it) => conversations::open(context()?, &it.users).await?,

            Unread(it) => unread::counts(context()?, it.room, it.after, it.folded, filter(it.words, it.ignore)?).await?,
            Mentions(it) => unread::mentions(context()?, it.before, filter(it.words, it.ignore)?).await?,
            MarkUnread(it) => unread::mark_unread(context()?, &it.room, it.id).await?,
            MarkRead(it) => unread::mark_read(context()?, it.room).await?,
            ReadUpTo(it) => unread::read_up_to(context()?, &it.room, it.id, it.folded == Some(true)).await?,
            ReadMessage(it) => unread::read_message(context()?, it.id).await?,
            Receipts(it) => receipts::save_or_show(context()?, it.client, it.rooms)?,

            Threads(it) => threads::summaries(context()?, &it.room, it.ids).await?,
            Thread(it) => threads::page(context()?, &it.room, it.id, it.after).await?,
            BroadcastReply(it) => threads::broadcast(context()?, it.id).await?,
            ThreadState(it) => unread::change_thread(context()?, it.id, ThreadAction::Look).await?,
            FollowThread(it) => unread::change_thread(context()?, it.id, ThreadAction::Follow(it.on)).await?,
            ReadThread(it) => unread::change_thread(context()?, it.id, ThreadAction::Read).await?,
            FollowedThreads(it) => unread::followed_threads(context()?, it.before, it.unread == Some(true)).await?,

            Pins(it) => pins::page(context()?, &it.room, it.before).await?,
            Unpin(it) => pins::unpin(context()?, &it.room, it.id).await?,
            Save(it) => saved::save(context()?, it.id, it.on != Some(false), it.remind_at).await?,
            Saved(it) => saved::page(context()?, it.before).await?,
            OfflineCopy(it) => offline_copy::page(context()?, it).await?,
            LinkedMessage(it) => message_links::read(context()?, it.id).await?,
            Locate(it) => message_links::locate(context()?, it.id).await?,
            MessageAt(it) => message_links::message_at(context()?, &it.room, it.ts, it.deleted == Some(true)).await?,
            Find(it) => search::wide(context()?, it).await?,
            RoomFiles(it) => search::files(context()?, &it.room, it.before).await?,

            Notify(it) => settings::notify(context()?, it, is_secure).await?,
            NotifyTarget(it) => targets::change(context()?, it, is_secure).await?,
            Seen(it) => settings::seen(context()?, it.room, it.since).await?,
            Preferences(it) => preferences::change(context()?, it).await?,
            Groups(_) => shared.groups(),
            SetGroup(it) => groups::set(shared, actor, &it.name, &it.users).await?,
            Uncalled(it) => uncalled::words(context()?, it.id).await?,
            Urgent(it) => urgent::messages::change(context()?, it).await?,
            UrgentMessages(_) => urgent::messages::list(context()?).await?,
            Acknowledge(it) => acknowledging::acknowledge(context()?, it.id).await?,
            Unpageable(it) => monitoring::unpageable(context()?, it)?,
            OpenAlerts(it) => monitoring::open_alerts(context()?, it).await?,
            RecordAlerts(it) => monitoring::record_alerts(context()?, it).await?,
            EndAlerts(it) => monitoring::end_alerts(context()?, it).await?,
            Alive(_) => monitoring::alive(context()?).await?,

            Directory(it) => directory::page(context()?, it).await?,
            FindUsers(it) => directory::find(context()?, &it.users, it.watch == Some(true))?,
            Profile(it) => settings::profile(context()?, it).await?,
            SetPicture(it) => preferences::set_picture(context()?, it.data).await?,
            Picture(it) => preferences::picture(context()?, &it.user)?,
            ListDevices(it) => accounts::devices_page(context()?, it.after).await?,
            WaysIn(it) => credentials::page(context()?, it.after)?,
            EndAccess(it) => credentials::end(context()?, it.id).await?,
            SecondFactor(it) => second_factor::change(context()?, it, session.ok_or_else(needs_session)?.1).await?,
            SecondFactorPolicy(it) => second_factor::policy(shared, actor, it.required, it.reset).await?,

            Team(_) => team::show(shared, actor),
            SetTeam(it) => team::set(shared, actor, it.name, it.rooms, it.welcomed).await?,
            TeamInvitation(it) => team::invitation(shared, actor, it.action).await?,
            BecomeOwner(it) => accounts::first_owner::become_owner(context()?, &it.ticket.0).await?,
            Trial(it) => trial::run_step(shared, actor, it).await?,
            ListPeople(it) => accounts::people_page(shared, actor, it.after, it.guests == Some(true))?,
            InviteExternal(it) => external_members::invite(shared, actor, &it.rooms, it.days, it.uses, it.until).await?,
            ExternalMembers(it) => external_members::page(shared, actor, it.after)?,
            SetExternal(it) => external_members::set(shared, actor, it).await?,
            Ban(it) => accounts::remove(shared, actor, &it.user, true, &parse_reason(&it.why.unwrap_or_default())?).await?,
            Erase(it) => accounts::erase(shared, actor, &it.user, it.confirm == Some(true)).await?,
            Rename(it) => {
                accounts::rename(shared, actor, UserName::parse(&it.name)?, Some(&it.user), it.keep_former).await?;
                answer::Done {}
            },
            AuditLog(it) => {
                let (entries, more) = audit::page(shared, actor, it.before, it.limit.map(|n| n as usize), it.room.as_ref(), |_| true)?;
                answer::AuditLog { entries, more }
            },

            AdminList(it) => admin(&it.zone).list(it).await?,
            AdminItem(it) => admin(&it.zone).item(it.list, &it.id).await?,
            AdminChange(it) => admin(&it.zone).change(it).await?,

            AppTurn(it) => bots::turn(context()?, it)?,
            AppConversations(it) => bots::conversations(context()?, it.after).await?,
            FindRoles(it) => bots::roles(context()?, &it.users)?,
            Bots(_) => bots::names(context()?),
            AppRooms(_) => bots::rooms(context()?).await?,
            AppEvents(it) => bots::events(context()?, it.after, it.since.unwrap_or_default(), it.done).await?,
            NodeState(_) => shared.node_state(),
            AlarmCounts(_) => health::alarm_counts(shared),
            ExtraFigures(_) => health::extra_figures(context()?).await?,
            Health(_) => health::health(context()?).await?,
            LoadHistory(it) => health::load_history(context()?, it.node).await?,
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
        ExtensionRequest::SecondFactor(it) => it.action.is_some(),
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
        ExtensionRequest::OneTimeCode(it) => {
            let exchange = CodeExchange::with(it.code.0.clone(), it.setup.clone());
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
    if let ExtensionRequest::Unsubscribe(it) = &request {
        return PendingReply::Released(rooms::unsubscribe(context, &it.room));
    }
    let (is_secure, from) = (session.is_secure(), session.address());
    PendingReply::Extension(Box::pin(async move {
        let (shared, actor) = (&context.shared, Actor::of(&context));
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

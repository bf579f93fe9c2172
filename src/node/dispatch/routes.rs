//! Names the handler of each row in the table of requests. The compiler checks that none is missing, that each returns
//! its row's answer, and that a shell can reach exactly the rows that say so.
//!
//! | kind | the handler's other parameters | it runs |
//! |---|---|---|
//! | `member` | `&RequestContext` | alone, after the session's earlier requests |
//! | `actor` | `&Arc<Shared>, &Actor` | the same, and also for a shell |
//! | `admin` | `&Admin` | like `actor` |
//! | `anybody` | `&Shared, Option<&Actor>` | like `actor`, and also before the sign-in; it is not `async` |
//! | `pipelined` | `RequestContext` | at once; it returns a [`Started`], and so decides whether later requests wait |
//! | `session` | `&mut NodeSession, Option<Re>` | like `pipelined`, and also before the sign-in |

use chat_protocol::request;
use chat_protocol::requests::{Route, ShellUse, TypedRequest};

use super::accounts::{
    credentials, devices, erasing, external_members, first_owner, former_user, moderation, muting,
    names, password, second_factor, team, tickets,
};
use super::admin::Admin;
use super::call::Call;
use super::replies::IntoReply;
use super::rooms::{private_rooms, room_removal, room_states};
use super::team::{
    conversations, directory, offline_copy, preferences, receipts, room_members, saved, settings,
    targets,
};
use super::{
    Reply, Started, apps, audit, bots, groups, health, login, message_links, node_status, pins,
    questions, reads, retention, room_list, rooms, search, session_requests, threads, trial,
    uncalled, unread, writes,
};
use crate::features::paging;
use crate::session::Handling;

macro_rules! routes {
    (@shell_use member) => { ShellUse::NoShell };
    (@shell_use pipelined) => { ShellUse::NoShell };
    (@shell_use session) => { ShellUse::NoShell };
    (@shell_use $other:ident) => { ShellUse::Shell };

    (@member $call:ident $request:ident $answer:ty, $handler:path) => {
        $call.for_member(Box::new(move |context| Box::pin(async move {
            let result = $handler(&context, $request).await?;
            let reply: Reply<$answer> = result.into_reply(context.re);
            Ok(reply.into_answer())
        })))
    };
    (@actor $call:ident $request:ident $answer:ty, $handler:path) => {
        $call.for_actor(Box::new(move |by| Box::pin(async move {
            let answer: $answer = $handler(&by.shared, &by.actor, $request).await?;
            Ok(answer.into())
        })))
    };
    (@admin $call:ident $request:ident $answer:ty, $handler:path) => {
        $call.for_actor(Box::new(move |by| Box::pin(async move {
            let admin = Admin::new(&by, $request.zone.clone());
            let answer: $answer = $handler(&admin, $request).await?;
            Ok(answer.into())
        })))
    };
    (@anybody $call:ident $request:ident $answer:ty, $handler:path) => {
        $call.for_anybody(move |shared, actor| {
            let answer: $answer = $handler(shared, actor, $request);
            answer.into()
        })
    };
    (@pipelined $call:ident $request:ident $answer:ty, $handler:path) => {
        $call.with_user(|context| Started::<$answer>::into_handling($handler(context, $request)))
    };
    (@session $call:ident $request:ident $answer:ty, $handler:path) => {
        $call.with_session(|session, re| Started::<$answer>::into_handling($handler(session, re, $request)))
    };

    ($($row:ident => $kind:ident $handler:path,)*) => {$(
        const _: () = assert!(matches!(request::$row::SHELL_USE, routes!(@shell_use $kind)));

        impl Route<request::$row, Handling> for Call<'_> {
            fn route(self, request: request::$row) -> Handling {
                routes!(@$kind self request <request::$row as TypedRequest>::Answer, $handler)
            }
        }
    )*};
}

routes! {
    // The session
    UserJoin => session login::user_join,
    OneTimeCode => session session_requests::one_time_code,
    Ping => session node_status::ping,
    KeepAlive => session node_status::keep_alive,
    Away => pipelined rooms::away,
    Quit => session session_requests::quit,

    // Messages
    Send => pipelined writes::send,
    Edit => pipelined writes::edit,
    Delete => pipelined writes::delete,
    React => pipelined writes::react,
    Typing => pipelined rooms::typing,
    History => member reads::history,
    Pins => member pins::page,
    Unpin => member pins::unpin,
    Save => member saved::save,
    Saved => member saved::page,
    Locate => member message_links::locate,
    LinkedMessage => member message_links::read,
    MessageAt => member message_links::message_at,
    Reactions => member questions::reactions,
    FindWriters => member questions::writers,
    SyncNodes => member questions::sync_nodes,
    OfflineCopy => member offline_copy::page,
    Search => member search::search,
    Find => member search::wide,
    RoomFiles => member search::files,

    // Rooms
    Join => pipelined rooms::join,
    Create => member private_rooms::create,
    Leave => member rooms::leave,
    Unsubscribe => member rooms::unsubscribe,
    Topic => pipelined writes::set_topic,
    Who => member rooms::who,
    Rooms => member room_list::rooms,
    ListRooms => member room_list::list,
    BrowseRooms => member room_list::browse,
    ArchivedRooms => actor room_list::archived,
    RoomMembers => member room_members::page,
    AddMember => member room_members::add,
    Member => member private_rooms::set_member,
    Conversation => member conversations::open,
    CloseRoom => actor private_rooms::close,
    RenameRoom => actor room_states::rename,
    ArchiveRoom => actor room_states::archive,
    RemoveRoom => member room_removal::remove,
    Retention => actor retention::set,

    // Unread messages
    Read => member reads::move_read_marker,
    Unread => member unread::counts,
    UnreadMessages => member unread::messages,
    Mentions => member unread::mentions,
    MarkUnread => member unread::mark_unread,
    MarkRead => member unread::mark_read,
    ReadUpTo => member unread::read_up_to,
    ReadMessage => member unread::read_message,
    Receipts => member receipts::save_or_show,

    // Threads
    Threads => member threads::summaries,
    Thread => member threads::page,
    BroadcastReply => member threads::broadcast,
    ThreadState => member unread::thread_state,
    FollowThread => member unread::follow_thread,
    ReadThread => member unread::read_thread,
    FollowedThreads => member unread::followed_threads,

    // Notifications and paging
    Notify => member settings::notify,
    NotifyTarget => member targets::change,
    Seen => member settings::seen,
    Preferences => member preferences::change,
    Groups => actor groups::list,
    SetGroup => actor groups::set,
    Uncalled => member uncalled::words,
    Urgent => member paging::messages::change,
    Unreached => member paging::messages::unreached,
    UrgentMessages => member paging::listing::list,
    Acknowledge => member paging::acknowledging::acknowledge,
    Unpageable => member paging::monitoring::unpageable,
    ReportAlerts => member paging::monitoring::report_alerts,
    OpenAlerts => member paging::previous_release::open_alerts,
    RecordAlerts => member paging::previous_release::record_alerts,
    EndAlerts => member paging::previous_release::end_alerts,
    Alive => member paging::monitoring::alive,

    // The user's account
    UndoPassword => member password::undo,
    Password => session password::set,
    NickOf => actor names::rename_other,
    Nick => member names::rename_self,
    Profile => member settings::profile,
    SetPicture => member preferences::set_picture,
    Devices => member devices::list,
    ListDevices => member devices::page,
    SignOut => member devices::sign_out,
    FormerUser => member former_user::claim,
    WaysIn => member credentials::page,
    EndAccess => member credentials::end,
    SecondFactor => member second_factor::change,
    TicketLookup => session login::look_up_ticket,
    CreateTicket => actor tickets::create,
    Tickets => actor tickets::list,
    BecomeOwner => member first_owner::become_owner,

    // People and the team
    Directory => member directory::page,
    FindUsers => member directory::find,
    Picture => member preferences::picture,
    People => actor moderation::people,
    ListPeople => actor moderation::people_page,
    Team => anybody team::show,
    SetTeam => actor team::set,
    TeamInvitation => actor team::invitation,
    Access => actor moderation::access,
    SecondFactorPolicy => actor second_factor::policy,
    InviteExternal => actor external_members::invite,
    ExternalMembers => actor external_members::page,
    SetExternal => actor external_members::set,
    Rank => actor moderation::set_rank,
    Mute => actor muting::mute,
    Remove => actor moderation::remove,
    Ban => actor moderation::ban,
    Erase => actor erasing::erase,
    Rename => actor names::rename_keeping_former,
    Audit => actor audit::entries,
    AuditLog => actor audit::log,
    AdminList => admin Admin::list,
    AdminItem => admin Admin::item,
    AdminChange => admin Admin::change,
    Trial => actor trial::run_step,

    // Apps
    App => actor apps::make_or_revoke,
    AppRooms => member bots::rooms,
    AppEvents => member bots::events,
    AppTurn => member bots::turn,
    AppConversations => member bots::conversations,
    FindRoles => member bots::roles,
    Bots => member bots::names,

    // The nodes
    Stats => session node_status::request_stats,
    Fitness => session node_status::fitness,
    NodeState => anybody node_status::state,
    AlarmCounts => anybody health::alarm_counts,
    Health => member health::health,
    ExtraFigures => member health::extra_figures,
    LoadHistory => member health::load_history,
    Forget => actor health::forget_node,
}

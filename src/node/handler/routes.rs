//! `routes!`, by which each feature names the handlers of its rows in the table of requests. The compiler checks that none is
//! missing, that each returns its row's answer, and that a shell can reach exactly the rows that say so.
//!
//! | kind | the handler's other parameters | it runs |
//! |---|---|---|
//! | `member` | `&RequestContext` | alone, after the session's earlier requests |
//! | `actor` | `&Arc<Shared>, &Actor` | the same, and also for a shell |
//! | `admin` | `&Admin` | like `actor` |
//! | `anybody` | `&Shared, Option<&Actor>` | like `actor`, and also before the sign-in; it is not `async` |
//! | `pipelined` | `RequestContext` | at once; it returns a [`Started`](super::Started), and so decides whether later requests wait |
//! | `session` | `&mut NodeSession, Option<Re>` | like `pipelined`, and also before the sign-in |

macro_rules! routes {
    (@shell_use member) => { chat_protocol::requests::ShellUse::NoShell };
    (@shell_use pipelined) => { chat_protocol::requests::ShellUse::NoShell };
    (@shell_use session) => { chat_protocol::requests::ShellUse::NoShell };
    (@shell_use $other:ident) => { chat_protocol::requests::ShellUse::Shell };

    (@member $call:ident $request:ident $answer:ty, $handler:path) => {
        $call.for_member(Box::new(move |context| Box::pin(async move {
            let result = $handler(&context, $request).await?;
            let reply: $crate::handler::Reply<$answer> = $crate::handler::IntoReply::into_reply(result, context.re);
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
            let admin = $crate::handler::admin::Admin::new(&by, $request.zone.clone());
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
        $call.with_user(|context| $crate::handler::Started::<$answer>::into_handling($handler(context, $request)))
    };
    (@session $call:ident $request:ident $answer:ty, $handler:path) => {
        $call.with_session(|session, re| $crate::handler::Started::<$answer>::into_handling($handler(session, re, $request)))
    };

    ($($row:ident => $kind:ident $handler:path,)*) => {$(
        const _: () = {
            use chat_protocol::request::$row as Request;
            use chat_protocol::requests::{Route, TypedRequest};
            use $crate::handler::Call;
            use $crate::session::Handling;

            assert!(matches!(Request::SHELL_USE, routes!(@shell_use $kind)));

            impl Route<Request, Handling> for Call<'_> {
                fn route(self, request: Request) -> Handling {
                    routes!(@$kind self request <Request as TypedRequest>::Answer, $handler)
                }
            }
        };
    )*};
}
pub(crate) use routes;
